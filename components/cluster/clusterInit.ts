// Programs may import this path.
export { FirstMaster as ClusterInit, type InitArgs } from "./firstMaster";
