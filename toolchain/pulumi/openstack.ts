import { goArchitecture } from "../go";
import { unpackPublished } from "../officialDownload";
import type { Piece } from "../piece";

const version = "3.15.2";
// As in plugin.ts. An export there would change the recipes of the other plugins, and so rebuild them.
const release = `https://github.com/pulumi/pulumi-openstack/releases/download/v${version}`;

/** The plugin for examples/openstack. No test needs it, but its name is a released argument of `npm run toolchain`. */
export const openstackPlugin: Piece = {
    name: "openstack-plugin",
    version,
    recipe: ["pulumi/openstack.ts"],
    buildTools: [],
    sources: [
        {
            title: "official download",
            make: (into, workshop) => {
                const url = `${release}/pulumi-resource-openstack-v${version}-${process.platform}-${goArchitecture()}.tar.gz`;
                const checksumsUrl = `${release}/pulumi-openstack_${version}_checksums.txt`;
                return unpackPublished({ url, checksumsUrl }, into, 0, workshop);
            },
        },
    ],
};
