import { z } from "zod";
import { oneWord, url } from "./formats";

const proxyUrl = url(["http", "https"], "http://proxy.example.com:3128").refine(
    (value) => !/^[^/]*\/\/[^/]*@/.test(value),
    {
        error: "contains a user or a password, which every user of a host could read; let the proxy identify the hosts by their addresses",
    },
);

/** Schema of `proxy`. */
export const proxy = z.strictObject({
    http: proxyUrl.optional().describe("Proxy for http:// URLs."),
    https: proxyUrl.optional().describe("Proxy for https:// URLs, such as the official repositories and registries."),
    noProxy: z
        .array(oneWord)
        .default([])
        .describe(
            "Domains, addresses and networks that hosts reach without the proxy, in addition to those of the cluster.",
        )
        .meta({ examples: [["registry.example.com"]] }),
});
