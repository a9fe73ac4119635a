import { chartFile } from "../../toolchain/cilium/release";
import { ciliumImages, ciliumValues } from "../support/lab/cilium";
import { type AddonInLab, networkPolicies } from "./networkPolicies";

const cilium: AddonInLab = {
    cni: "cilium",
    images: ciliumImages,
    source: chartFile,
    piece: "cilium",
    settings: { cniValues: ciliumValues },
};

describe("Cilium @long", function () {
    networkPolicies(this, cilium);
});

describe("Cilium without kube-proxy @long", function () {
    networkPolicies(this, { ...cilium, withoutKubeProxy: true });
});
