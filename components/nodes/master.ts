// Programs may import this path.
export { certificatesEnd, JoiningMaster as Master, reversedUpgrade } from "./joiningMaster";
