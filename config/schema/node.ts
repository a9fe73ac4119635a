import { z } from "zod";
import { nodeIp, nodeName, oneWord } from "./formats";
import { adoptField, hostFields, lostField, resetField } from "./host";
import { kubeadmOfHost } from "./kubeadm";
import { labels, taint } from "./pool";

const { paused: _, ...ofAnyHost } = hostFields;

/** Schema of an entry of `masters` or `workers`. */
export const node = z
    .strictObject({
        name: nodeName.describe("Name of the Node and of the host's resources in Pulumi."),
        ...ofAnyHost,
        nodeIp: nodeIp
            .optional()
            .describe(
                "Address that kubelet and API server announce. Default: `host` if it is an IP address; otherwise kubeadm chooses. For dual stack, a pair: `IPV4,IPV6`.",
            ),
        providerId: oneWord
            .optional()
            .meta({ examples: ["hcloud://4711"] })
            .describe("`spec.providerID` of the Node, by which a cloud controller finds its machine."),
        pool: oneWord
            .optional()
            .meta({ examples: ["gpu"] })
            .describe("Name of the entry of `pools` whose settings this node has. Workers only."),
        labels: labels.default({}).describe("Labels of the Node. Later changes are applied, too."),
        taints: z
            .array(taint)
            .optional()
            .describe(
                "Taints of the Node. Your changes to this list are applied, and the Node keeps its other taints. Default: kubeadm's taints.",
            ),
        kubeadm: kubeadmOfHost.prefault({}).describe("kubeadm configuration of this node; it overrides the cluster's."),
        drained: z
            .boolean()
            .default(false)
            .describe("Cordons and drains this node. After you remove the setting, the node accepts pods again."),
        paused: z
            .boolean()
            .optional()
            .describe(
                "No run connects to this worker or changes its Node, so it may be off. It catches up after you remove the setting. Workers only. Default: that of its pool.",
            ),
        adopt: adoptField,
        reset: resetField,
        lost: lostField,
    })
    .meta({ examples: [{ name: "m1", host: "192.0.2.11" }] });
