/** The version of components/addons/cilium.ts and of module/go.mod. A test compares the three. */
export const version = "1.20.4";

export const chartFile: string = `cilium-${version}.tgz`;

export const imageNames: Record<"agent" | "operator", string> = {
    agent: `quay.io/cilium/cilium:v${version}`,
    operator: `quay.io/cilium/operator-generic:v${version}`,
};
