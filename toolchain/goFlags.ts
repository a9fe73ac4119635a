/** Build tags of the official Kubernetes binaries. */
export const kubernetesTags: string[] = ["selinux", "notest", "grpcnotrace"];

/** Leaves out DirectPath, an optional gRPC route to Google's storage that is a tenth of the engine's source. */
const withoutDirectPath = "disable_grpc_modules";

/**
 * Neither flag changes the machine code. The linker drops debug information anyway, and most packages are compiled
 * before the compiler's heap reaches this size in MB, at which it first collects garbage.
 */
const cheaper = "-dwarf=false -d=gcstart=256";

/** Compiles every package with Go's usual optimizations. On a command line it overrides `sharedFlags`. */
export const fullyOptimized: string = `-gcflags=all=${cheaper}`;

/**
 * Large parts of the engine and the plugins in which a deployment spends little time. Kubernetes must import none of
 * them, or they and all packages above them are compiled twice.
 */
const withoutInlining: string[] = [
    "cloud.google.com",
    "go.mongodb.org",
    "go.opentelemetry.io/collector",
    "gocloud.dev",
    "google.golang.org/api",
    "helm.sh",
    "oras.land",
    ...[
        ...["aws", "Azure", "AzureAD", "hashicorp", "zclconf"], // clouds and Terraform
        ...["cloudflare", "git-pkgs", "go-git", "ProtonMail"], // Git
        ...["charmbracelet", "olekukonko", "pb33f", "pgavlin", "sourcegraph", "uber", "yuin"], // documents and traces
        ...["pulumi-labs", "pulumi/esc", "pulumi/pulumi-...", "pulumi/pulumi/sdk/v3/go/pulumi"], // providers and SDKs
        ...["pulumi/pulumi/pkg/v3/cmd", "pulumi/pulumi/pkg/v3/codegen"],
    ].map((path) => `github.com/${path}`),
];

/** The value of GOFLAGS. Builds, `go vet` and `go test` share compiled packages only if these flags are equal. */
export const sharedFlags: string = [
    "-buildvcs=false",
    "-modcacherw",
    "-trimpath",
    `-tags=${[...kubernetesTags, withoutDirectPath].join(",")}`,
    `'${fullyOptimized}'`,
    ...withoutInlining.map((path) => `'-gcflags=${path}/...=${cheaper} -l'`),
].join(" ");
