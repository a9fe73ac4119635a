import { dnfRootfs } from "../lab/dnfRootfs";
import { labRootfs } from "../lab/rootfs";
import { sudoRs } from "../lab/sudoRs";
import { labVmImage } from "../lab/vmImage";
import { addons } from "./addons";
import { cilium } from "./cilium/cilium";
import { cloudController } from "./cloudController/cloudController";
import { database } from "./database/database";
import { goPiece } from "./go";
import { bundle, derivedBundles, earlierBundles } from "./kubernetes/bundle";
import { conformanceSuite } from "./kubernetes/conformance/suite";
import { kubernetesE2e } from "./kubernetes/kubernetesE2e";
import { oldContainerd } from "./kubernetes/oldContainerd";
import type { Piece } from "./piece";
import { policyAgentImage } from "./policyAgent/policyAgent";
import { engine } from "./pulumi/engine";
import { languages } from "./pulumi/languages";
import { plugins } from "./pulumi/plugins";
import { shfmt } from "./shfmt";
import { traefik } from "./traefik";
import { velero } from "./velero/velero";
import { versitygw } from "./versitygw";

/** Pieces that only the hosts of a lab run. */
export const piecesOfLab: Piece[] = [labRootfs[0], kubernetesE2e, oldContainerd];

/** Everything that the project needs, in the order in which it is made. The pieces for `pulumi` commands come first. */
export const neededPieces: Piece[] = [engine, ...plugins, shfmt, bundle, ...piecesOfLab];

/** All pieces that can be named on the command line. */
export const pieces: Piece[] = [
    ...neededPieces,
    ...earlierBundles,
    ...derivedBundles,
    ...labRootfs.slice(1),
    conformanceSuite,
    labVmImage,
    dnfRootfs,
    sudoRs,
    traefik,
    versitygw,
    addons,
    cilium,
    policyAgentImage,
    cloudController,
    velero,
    database,
    ...languages,
    goPiece,
];
