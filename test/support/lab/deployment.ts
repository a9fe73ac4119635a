import { stringify } from "yaml";
import { testImage } from "./testImage";

interface DeploymentParts {
    /** Default: that of Kubernetes, 1. */
    replicas?: number;
    /** Fields of the only container, which has the test image. */
    container: { name: string; command: string[]; [field: string]: unknown };
    /** Other fields of the pod's spec. */
    pod?: object;
}

/** The manifest of a Deployment whose pods have the label `app: NAME`. */
export function deployment(name: string, { replicas, container, pod }: DeploymentParts): string {
    const labels = { app: name };
    const template = { metadata: { labels }, spec: { ...pod, containers: [{ image: testImage, ...container }] } };
    const spec = { replicas, selector: { matchLabels: labels }, template };
    return stringify(
        { apiVersion: "apps/v1", kind: "Deployment", metadata: { name }, spec },
        { aliasDuplicateObjects: false, lineWidth: 0 },
    );
}
