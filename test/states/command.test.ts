import { describeUpdates } from "../support/states/update";

describeUpdates("command");
