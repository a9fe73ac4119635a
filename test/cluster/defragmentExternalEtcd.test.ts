import { describeQuota } from "./etcdQuota";

const members = ["e1", "e2", "e3"];

describeQuota("an external etcd", {
    lab: "defragext",
    masters: ["m1"],
    members,
    etcd: ({ lab }) => ({
        topology: "external",
        hosts: members.map((name) => ({ name, host: lab.host(name).address })),
        version: "3.7.0-0",
    }),
});
