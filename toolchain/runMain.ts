import { completePathOfRoot } from "./commandOnPath";

/**
 * Runs a command's main function. Prints only the message of an error, without a stack: it says what to do next.
 * @param failure status after an error
 */
export function runMain(main: () => Promise<number> | Promise<void>, failure = 1): void {
    completePathOfRoot();
    main().then(
        (status) => {
            process.exitCode = status || 0;
        },
        (error: Error) => {
            console.error(`\n${process.env.KUBEADM_HA_DEBUG ? error.stack : error.message}`);
            process.exitCode = failure;
        },
    );
}
