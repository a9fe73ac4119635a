import { rememberedSecrets } from "./secrets";

const host = String.raw`(loadBalancer|(loadBalancers|masters|workers|etcd\.hosts)\[\d+\])`;

/** Settings that are in the names of resources, in the stack's outputs or in certificates. */
const identifying = [
    String.raw`${host}\.(name|host|nodeIp|port)`,
    String.raw`virtualIp\.(address|port)|forward\[\d+\]\.port`,
    String.raw`network\.(podSubnet|serviceSubnet|dnsDomain)`,
    String.raw`kubeadm\.clusterConfiguration\.(apiServer\.certSANs|etcd\.local\.(server|peer)CertSANs)`,
    String.raw`kubernetesVersion|endpoint|initMaster|etcd\.initHost|pki\.revoked|encryption|audit`,
];
const pattern = new RegExp(String.raw`^cluster\.(${identifying.join("|")})\b`);

/** Checks whether a setting cannot be kept secret. */
export function isPublicSetting(path: string): boolean {
    return pattern.test(path);
}

export function secretWarnings(): string[] {
    const paths = rememberedSecrets()
        .map(({ path }) => path)
        .filter(isPublicSetting);
    return paths.length === 0
        ? []
        : [
              `${paths.join(", ")} cannot be kept secret: names, addresses and versions are in the stack's outputs, in certificates and in the plain part of the state. Set them without --secret, and limit who can read the state`,
          ];
}
