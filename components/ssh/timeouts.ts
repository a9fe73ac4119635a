import { loginSeconds } from "./loginFailure";
import type { Patience } from "./sshClient";

/** For steps, and for other work that a run cannot do without. The command may take as long as it needs. */
export const stepTimeouts: Patience = { connect: 10, login: loginSeconds };

/** Gives a host that is off up sooner. One that is up answers in much less time, also through a bastion. */
export const shortTimeouts: Patience = { connect: 5, login: loginSeconds };

/** Also limits the command, a script that only reports. PAM's session and sudo can be as slow as a login. */
export const reportTimeouts: Required<Patience> = { ...shortTimeouts, command: loginSeconds + 15 };
