import { existsSync } from "node:fs";
import { join } from "node:path";
import { runCli } from "../cli/program";
import { commandOnPath } from "./commandOnPath";
import { isStateOfAnotherUser, projectFolder, stateFolder } from "./projectState";
import { selectDevStackIfThere } from "./pulumiCommand";

/** The user's backend (`pulumi login`), and that of the lab. The CLI of this clone is only made if it is needed. */
async function backends(stack: string | undefined): Promise<NodeJS.ProcessEnv[]> {
    const ofUser = commandOnPath("pulumi") ? [{ ...process.env }] : [];
    const usesLab = process.env.PULUMI_BACKEND_URL === undefined && existsSync(join(stateFolder(), "pulumi"));
    if (ofUser.length > 0 && (!usesLab || isStateOfAnotherUser())) {
        return ofUser;
    }
    const { preparePulumi } = require("./preparePulumi") as typeof import("./preparePulumi");
    const ofLab = await preparePulumi();
    if (stack === undefined && process.cwd() === projectFolder) {
        selectDevStackIfThere(ofLab);
    }
    return [...ofUser, ofLab];
}

runCli({ folder: projectFolder, backends });
