/**
 * The format of states and hosts. Each release has a higher one than those before it, which lack its guards and so must refuse both.
 * The files of this folder and of hosts/migrations have the number of the first format that does not need them.
 *
 *   1: 0.1.0 and 0.2.0, which save no number    2: 0.3.0 to 0.5.0    3: 0.6.0    4: 0.7.0
 */
export const stateFormat = 4;

const refusal =
    "A newer version of kubeadm-ha has set up this host, so nothing was changed on it. Use that version, or a later one.";

/** Shell command that fails on a host of a later format. The state does not tell that if it comes from a backup. */
export const refuseNewerHost: string = `{ [ "$(cat /var/lib/kubeadm-ha/format 2>/dev/null || echo 0)" -le ${stateFormat} ] || ! echo "${refusal}" >&2; }`;
