import { describeUpdates } from "../support/states/update";

describeUpdates("plugin");
