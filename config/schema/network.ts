import { z } from "zod";
import { chartValues } from "./addons";
import { cidr, domain, filePath } from "./formats";

const cni = z
    .union(
        [
            z.literal("flannel"),
            z.literal("calico"),
            z.literal("cilium"),
            z.literal("none"),
            z.strictObject({
                manifest: filePath.describe("File (relative to the project) or https:// URL of a manifest."),
            }),
        ],
        { error: 'is neither "flannel" nor "calico" nor "cilium" nor "none" nor { manifest: FILE OR URL }' },
    )
    .meta({ examples: [{ manifest: "./calico.yaml" }] });

export const network = z.strictObject({
    podSubnet: cidr.default("10.244.0.0/16").describe("IPv4 network of the pods. For dual stack, a pair: `IPV4,IPV6`."),
    serviceSubnet: cidr
        .meta({ examples: ["10.96.0.0/12"] })
        .default("10.96.0.0/12")
        .describe("IPv4 network of the Services. For dual stack, a pair: `IPV4,IPV6`."),
    dnsDomain: domain.default("cluster.local").describe("Domain of Services."),
    cni: cni
        .default("flannel")
        .describe(
            "Network add-on: `flannel`, `calico`, `cilium`, `none`, or `{ manifest: file or URL }`. To change the add-on of a running cluster, also set `removeCni`.",
        ),
    policies: z
        .boolean()
        .optional()
        .describe(
            "Whether NetworkPolicies are enforced with `cni: flannel`. Default: yes, except in a running cluster that has policies which were never enforced.",
        )
        .meta({ examples: [true] }),
    cniValues: chartValues
        .meta({ examples: [{ MTU: 1400 }] })
        .optional()
        .describe("Values of Cilium's Helm chart. They may contain secrets."),
    cniEnv: z
        .record(z.string(), z.unknown())
        .meta({ examples: [{ FELIX_LOGSEVERITYSCREEN: "Warning" }] })
        .optional()
        .describe("Environment variables of Calico's calico-node. They may contain secrets."),
    cniSource: filePath
        .meta({ examples: ["./cilium-1.20.0.tgz"] })
        .optional()
        .describe(
            "Path or URL of Cilium's chart or Calico's manifest. Default: its makers' site, and the version that this program pins.",
        ),
    removeCni: z
        .enum(["flannel", "calico", "cilium", "manifest"])
        .optional()
        .describe(
            "Confirms that `cni` may remove this add-on from the running cluster; use `manifest` for any other add-on. Remove the setting afterwards.",
        )
        .meta({ examples: ["flannel"] }),
});
