import { z } from "zod";
import { hostAndPort, url } from "./formats";

/** Schema of `clientAccess`. */
export const clientAccess = z.strictObject({
    endpoint: hostAndPort
        .optional()
        .describe("host:port that leads to the API servers. Default: the cluster's endpoint."),
    proxyUrl: url(["socks5", "http", "https"], "socks5://127.0.0.1:1080")
        .optional()
        .describe("Proxy, such as that of `ssh -D`."),
});
