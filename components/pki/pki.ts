import { createHash, createPublicKey } from "node:crypto";
import * as pulumi from "@pulumi/pulumi";
import type { ClusterPlan } from "../../config/clusterPlan";
import { administratorsGroup } from "../hostFiles/accessRules";
import type { DeliveredFile } from "../hostFiles/delivery";
import { signingCaFile } from "../hostFiles/kubeadmConfiguration";
import { withClientAccess } from "../hostFiles/kubeconfig";
import { renderOidcKubeconfig } from "../hostFiles/oidcKubeconfig";
import type { Login } from "../hostFiles/userBindings";
import { pkiType } from "../pulumi/clusterTypes";
import { secretIfAny } from "../pulumi/keepSecret";
import { parsedOr, placeholder } from "../pulumi/mocks";
import { endOf } from "./certificateEnd";
import type { Ends } from "./certificateWarnings";
import { ClientCertificate } from "./clientCertificate";
import { type EtcdClient, etcdClient } from "./etcdClient";
import { GivenCertificates } from "./externalCaCertificates";
import { presentPki } from "./pkiRotation";
import type { CaPair, ImportedPki, PkiImport, PkiSource, TokenKey } from "./pkiSource";
import { lostEtcdKey, type RecoveredPki } from "./recovered";
import { RenewalClock } from "./renewalTrigger";
import { caFiles, StepIdentities } from "./stepIdentities";
import { type UserKubeconfig, userKubeconfigs } from "./userKubeconfigs";

const folder = "/etc/kubernetes/pki";

export interface PkiArgs {
    plan: ClusterPlan;
    /** Key of the client certificate for a user-provided etcd. */
    etcdClientKey?: pulumi.Input<string>;
    /** Of the first generation. Default: Pulumi makes it. */
    importFrom?: PkiImport | ImportedPki;
    /** What `recover --state` has read, if the cluster still has that generation. It comes before `importFrom`. */
    recovered?: RecoveredPki;
    /** When the certificates expire that the masters had at such a recovery: RFC 3339. */
    recoveredUntil?: string;
}

/**
 * The PKI that all masters share and every client trusts: the CAs of Kubernetes, etcd and the front proxy, and the key
 * pair that signs service-account tokens. kubeadm finds the files in its default places, and issues every leaf
 * certificate from them (https://kubernetes.io/docs/setup/best-practices/certificates/).
 */
export class Pki extends pulumi.ComponentResource {
    /** Files that a master needs before `kubeadm init` or `kubeadm join`, a secret. */
    readonly masterFiles: pulumi.Output<DeliveredFile[]>;
    /** The CAs that sign and the key for tokens, from which a restore builds the PKI again; a secret. */
    readonly signing: pulumi.Output<RecoveredPki>;
    /** etcd's CA, if this program manages etcd. Its key is on masters that run etcd, and on no other host. */
    readonly etcdCa?: CaPair;
    /** Identity of the API servers for an etcd that does not run on the masters. */
    readonly etcdClient?: EtcdClient;

    /** Determines when the certificates of masters are due for renewal. */
    readonly renewalClock: RenewalClock;
    /** Expiry of the CAs, and of the client certificate for a user-provided etcd. */
    readonly lastingEnds: pulumi.Output<Ends>;
    /** Certificates that kubeadm cannot make without the CAs' keys; undefined if it has the keys. */
    readonly given?: GivenCertificates;
    /** Identities of the steps on hosts. */
    readonly identities: StepIdentities;

    private readonly plan: ClusterPlan;
    private readonly kubernetesCa: CaPair;
    /** In a rotation, it is the new one from the first phase on. So users need a new kubeconfig only once. */
    private readonly caOfUsers: CaPair;
    private readonly tokenKey: pulumi.Output<string>;
    private readonly admin: ClientCertificate;

    constructor(
        private readonly name: string,
        args: PkiArgs,
        opts: pulumi.ComponentResourceOptions,
    ) {
        super(pkiType, name, {}, opts);
        const child = { parent: this };
        const source = presentPki(name, args.plan, args.importFrom, child, args.recovered);
        this.plan = args.plan;
        this.kubernetesCa = source.kubernetesCa;
        this.caOfUsers = source.nextKubernetesCa ?? source.kubernetesCa;
        this.tokenKey = source.serviceAccount.publicKey;
        this.etcdCa = source.etcdCa;
        this.etcdClient = etcdClient(
            `${name}-etcd-client`,
            { plan: args.plan, key: args.etcdClientKey, ca: this.etcdCa },
            child,
        );
        const { administrator } = args.plan.pki;
        this.admin = new ClientCertificate(
            `${name}-admin${administrator > 1 ? `-${administrator}` : ""}`,
            { ca: this.kubernetesCa, commonName: "kubernetes-admin", organization: administratorsGroup(args.plan) },
            child,
        );
        this.renewalClock =
            source.renewalClock ??
            new RenewalClock(`${name}-renewal`, args.plan, this.admin.privateKey, child, args.recoveredUntil);
        if (this.etcdCa?.issued) {
            pulumi.log.warn(lostEtcdKey, this);
        }
        if (args.plan.pki.external) {
            this.given = new GivenCertificates(name, { plan: args.plan, source }, child);
        }
        this.identities = new StepIdentities({
            plan: args.plan,
            ca: this.kubernetesCa,
            until: this.renewalClock.until,
            administrator: this.given?.admin,
        });

        this.lastingEnds = endsOf({
            "the CA of Kubernetes": this.kubernetesCa.certificate,
            "the CA of the front proxy": source.frontProxyCa.certificate,
            "the CA of etcd": this.etcdCa?.certificate,
            "the client certificate for etcd": this.etcdCa ? undefined : this.etcdClient?.certificate,
        });
        this.masterFiles = pulumi.secret(
            pulumi
                .all([
                    pair("ca", this.kubernetesCa),
                    this.etcdClient ? etcdClientFiles(this.etcdClient) : pair("etcd/ca", this.etcdCa as CaPair),
                    pair("front-proxy-ca", source.frontProxyCa),
                    keyPair(source.serviceAccount),
                    args.plan.pki.rotate ? signingCertificate(this.kubernetesCa) : [],
                ])
                .apply((files) => files.flat()),
        );
        this.signing = signingFiles(source);
        this.registerOutputs({});
    }

    /** The masters' files in a separate folder, a secret. A master starts to use them when it is updated. */
    masterFilesBeside(place: string): pulumi.Output<DeliveredFile[]> {
        const moved = ({ path, ...file }: DeliveredFile) => ({ ...file, path: path.replace(folder, place) });
        return this.masterFiles.apply((files) => files.map(moved));
    }

    /** The certificate of etcd's CA as a file for a host, without the key. */
    get etcdCaFile(): pulumi.Output<DeliveredFile> {
        const { trusted } = this.etcdCa as CaPair;
        return trusted.apply((content) => ({ path: `${folder}/etcd/ca.crt`, mode: "0644", content }));
    }

    /**
     * File with the id ("kid") of the key that signs service-account tokens. With it a node checks that its pods have
     * no token of an earlier key before that key is removed. No file during a rotation, or before the first.
     */
    get tokenKeyFiles(): pulumi.Output<DeliveredFile[]> {
        const { generation, rotate } = this.plan.pki;
        if (generation === 1 || rotate) {
            return pulumi.output([]);
        }
        return this.tokenKey.apply((key) => [
            {
                path: "/run/kubeadm-ha/token-key",
                mode: "0644",
                content: `${parsedOr(placeholder, () => keyId(key))}\n`,
            },
        ]);
    }

    /** Kubeconfig of the cluster's administrator, a secret. It is saved on no host. */
    adminKubeconfig(endpoint: string): pulumi.Output<string> {
        return this.admin.kubeconfig(endpoint).apply((text) => withClientAccess(text, this.plan.clientAccess));
    }

    /** The kubeconfigs of `users`, a secret. */
    userKubeconfigs(logins: pulumi.Output<Login[]>): pulumi.Output<UserKubeconfig[]> {
        const { certificate, privateKey } = this.caOfUsers;
        const ca = { certificate, privateKey: privateKey as pulumi.Output<string>, trusted: this.kubernetesCa.trusted };
        return pulumi.secret(
            pulumi
                .all([logins, ca])
                .apply(([all, known]) => parsedOr([], () => userKubeconfigs(all, known, this.plan))),
        );
    }

    /** Kubeconfig for the people of `oidc`; undefined without an issuer. */
    oidcKubeconfig(): pulumi.Output<string> | undefined {
        const { endpoint, clientAccess, oidc = [] } = this.plan;
        if (oidc.length === 0) {
            return undefined;
        }
        // A certificate is public, but is marked as a secret if it was read together with its key.
        const text = pulumi
            .unsecret(this.kubernetesCa.trusted)
            .apply((ca) => withClientAccess(renderOidcKubeconfig(endpoint, ca, oidc), clientAccess));
        return secretIfAny(text, /^cluster\.(oidc|clientAccess)\b/);
    }

    /** File by which a host checks which cluster a step is for. It comes first on stdin. */
    get clusterFile(): pulumi.Output<DeliveredFile> {
        return this.kubernetesCa.trusted.apply((content) => ({ path: caFiles.given, mode: "0644", content }));
    }

    /** The cluster's file and an administrator's kubeconfig. They also work on a master that has not joined yet. */
    get administratorFiles(): pulumi.Output<DeliveredFile[]> {
        return pulumi
            .all([this.clusterFile, this.identities.administratorFiles(caFiles.given)])
            .apply(([cluster, admin]) => [cluster, ...admin]);
    }

    /** Certificate with which a host can act as this node and as nothing else, if the user keeps the CA's key. */
    nodeCertificate(node: string, opts: pulumi.CustomResourceOptions): ClientCertificate {
        return new ClientCertificate(
            `${this.name}-${node}`,
            { ca: this.kubernetesCa, commonName: `system:node:${node}`, organization: "system:nodes" },
            opts,
        );
    }
}

function signingFiles({ kubernetesCa, frontProxyCa, etcdCa, serviceAccount }: PkiSource): pulumi.Output<RecoveredPki> {
    const cas = Object.entries({ ca: kubernetesCa, "front-proxy-ca": frontProxyCa, "etcd/ca": etcdCa });
    const files = [
        ...cas.flatMap(([name, ca]) => [
            [`${name}.crt`, ca?.certificate],
            [`${name}.key`, ca?.privateKey],
        ]),
        ["sa.key", serviceAccount.privateKey],
        ["sa.pub", serviceAccount.publicKey],
    ];
    return pulumi.secret(Object.fromEntries(files.filter(([, content]) => content))) as pulumi.Output<RecoveredPki>;
}

/** Expiry of certificates in PEM. */
function endsOf(certificates: Record<string, pulumi.Output<string> | undefined>): pulumi.Output<Ends> {
    const given = Object.entries(certificates).filter(([, pem]) => pem !== undefined);
    return pulumi.output(Object.fromEntries(given) as Record<string, pulumi.Output<string>>).apply((texts) => {
        return Object.fromEntries(Object.entries(texts).map(([name, pem]) => [name, endOf(pem)]));
    });
}

/** Id of a key, as kube-apiserver computes it: the digest of the public key's SubjectPublicKeyInfo. */
function keyId(publicKey: string): string {
    const der = createPublicKey(publicKey).export({ type: "spki", format: "der" });
    return createHash("sha256").update(der).digest("base64url");
}

function etcdClientFiles({ ca, certificate, privateKey }: EtcdClient): pulumi.Output<DeliveredFile[]> {
    return pulumi.all([ca, certificate, privateKey]).apply(([caContent, certificateContent, keyContent]) => [
        { path: `${folder}/etcd/ca.crt`, mode: "0644", content: caContent },
        { path: `${folder}/apiserver-etcd-client.crt`, mode: "0644", content: certificateContent },
        { path: `${folder}/apiserver-etcd-client.key`, mode: "0600", content: keyContent },
    ]);
}

/** Files of a CA: its certificates, and its key if there is one. */
function pair(name: string, ca: CaPair): pulumi.Output<DeliveredFile[]> {
    return pulumi
        .all([ca.trusted, ca.privateKey])
        .apply(([trusted, privateKey]) => [
            { path: `${folder}/${name}.crt`, mode: "0644", content: trusted },
            ...(privateKey === undefined ? [] : [{ path: `${folder}/${name}.key`, mode: "0600", content: privateKey }]),
        ]);
}

function keyPair(key: TokenKey): pulumi.Output<DeliveredFile[]> {
    return pulumi.all([key.privateKey, key.trusted]).apply(([privateKey, trusted]) => [
        { path: `${folder}/sa.key`, mode: "0600", content: privateKey },
        { path: `${folder}/sa.pub`, mode: "0600", content: trusted },
    ]);
}

/** kube-controller-manager must sign with a single certificate, but `ca.crt` contains two during a rotation. */
function signingCertificate({ certificate }: CaPair): pulumi.Output<DeliveredFile[]> {
    return certificate.apply((content) => [{ path: signingCaFile, mode: "0644", content }]);
}
