import type * as pulumi from "@pulumi/pulumi";
import { getMonitor } from "@pulumi/pulumi/runtime/settings";
import { stashType } from "./pluginTypes";

/** Stands for a key, a certificate or a random value that mocks do not return. */
export const placeholder = "mocked";
export const placeholderDate = "2099-01-01T00:00:00Z";

/** Whether this is a unit test on `pulumi.runtime.setMocks`. The test may have its own copy of the SDK, so `instanceof` does not tell. */
export function isMocked(): boolean {
    return "mocks" in (getMonitor() ?? {});
}

const outputsByType: Record<string, pulumi.Inputs> = {
    "tls:index/privateKey:PrivateKey": { privateKeyPem: placeholder, publicKeyPem: placeholder },
    "tls:index/certRequest:CertRequest": { certRequestPem: placeholder },
    "tls:index/selfSignedCert:SelfSignedCert": { certPem: placeholder, validityEndTime: placeholderDate },
    "tls:index/locallySignedCert:LocallySignedCert": { certPem: placeholder },
    "random:index/randomUuid:RandomUuid": { result: placeholder },
    "random:index/randomPassword:RandomPassword": { result: placeholder },
    "random:index/randomInteger:RandomInteger": { result: 1 },
    "random:index/randomBytes:RandomBytes": { base64: Buffer.alloc(32, placeholder).toString("base64") },
    "command:local:Command": { stdout: placeholder },
};

/** The usual mocks return a resource's inputs. So this adds the outputs that the cluster reads to the inputs. */
export const withMockOutputs: pulumi.ResourceTransformation = ({ type, props, opts }) => {
    const outputs = type === stashType ? { output: props.input } : outputsByType[type];
    return outputs && { props: { ...props, ...outputs }, opts };
};

/** Reads a key or a certificate. Mocks may return any text for one, so only there, `mocked` takes the place of an error. */
export function parsedOr<Value>(mocked: Value, parse: () => Value): Value {
    try {
        return parse();
    } catch (error) {
        if (isMocked()) {
            return mocked;
        }
        throw error;
    }
}
