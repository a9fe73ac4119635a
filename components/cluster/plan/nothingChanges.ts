/** Ends the summary of a run that has nothing to do on any host. `check-plan` says so only if the engine's plan agrees. */
export const nothingChanges = "The settings ask for no change on the hosts.";
