import { z } from "zod";
import { filePath, imageTag, nodeName, url } from "./formats";
import { hostFields, lostField, nodeIpField, resetField } from "./host";
import { argumentsOf } from "./kubeadm";

const etcdHost = z
    .strictObject({
        name: nodeName.describe("Name of the member and of the host's resources in Pulumi."),
        ...hostFields,
        nodeIp: nodeIpField.describe(
            "IP address that the member announces. Required if `host` is a name. Default: `host`.",
        ),
        reset: resetField,
        lost: lostField,
    })
    .meta({ examples: [{ name: "e1", host: "192.0.2.31" }] });

/** Location of the cluster's etcd: on the masters, on dedicated hosts, or an existing etcd. */
export const etcd = z.discriminatedUnion("topology", [
    z.strictObject({
        topology: z.literal("stacked").describe("A member on each master."),
    }),
    z.strictObject({
        topology: z
            .literal("external")
            .describe("Members on dedicated hosts, which this program sets up and maintains."),
        hosts: z
            .array(etcdHost)
            .min(1)
            .describe("Hosts of the members. Use an odd number.")
            .meta({ examples: [[{ name: "e1", host: "192.0.2.31" }]] }),
        initHost: nodeName
            .meta({ examples: ["e2"] })
            .optional()
            .describe(
                "Host of the first member. Default: the first of `hosts` when the stack is created. Set it only in the cases of `initMaster` (docs/emergencies.md#the-first-master-fails).",
            ),
        version: imageTag
            .optional()
            .describe(
                "Tag of etcd's image. A new tag is rolled out to one member at a time. Default: existing members keep their tag, and new members get kubeadm's tag for `kubernetesVersion`.",
            ),
        extraArgs: argumentsOf
            .describe(
                "Arguments of etcd, for example `quota-backend-bytes` for a database of more than 2 GiB. A change is rolled out to one member at a time. Needs `version`.",
            )
            .meta({ examples: [[{ name: "quota-backend-bytes", value: '"8589934592"' }]] }),
        certificates: z
            .strictObject({
                validityDays: z
                    .int()
                    .min(1)
                    .max(3650)
                    .default(365)
                    .describe("Days for which members' certificates are valid."),
                renewalDays: z
                    .int()
                    .min(1)
                    .max(3650)
                    .default(60)
                    .describe(
                        "`pulumi up` renews members' certificates in the second half of their validity, or this many days before they expire if that is earlier.",
                    ),
            })
            .prefault({})
            .describe("Certificates of the members; Pulumi issues them."),
    }),
    z.strictObject({
        topology: z.literal("existing").describe("Your own etcd, which this program uses but does not manage."),
        endpoints: z
            .array(url(["https"], "https://192.0.2.31:2379"))
            .min(1)
            .describe("Client URLs of etcd.")
            .meta({ examples: [["https://192.0.2.31:2379"]] }),
        caFile: filePath.describe("File with the certificate of etcd's CA, relative to the project."),
        certificateFile: filePath.describe(
            "File with the client certificate for the API servers, relative to the project. Its key is the stack's secret `etcdClientKey`.",
        ),
    }),
]);
