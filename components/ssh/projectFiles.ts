import * as pulumi from "@pulumi/pulumi";
import { FileError, orFileError } from "../../config/files/fileError";
import { readText } from "../../config/files/readText";
import type { NamedFile } from "../../config/ssh/sshEndpoint";
import type { Mistake } from "../../config/validation/configError";

/** Placeholder in a preview for the content of a missing file that only `pulumi up` needs. */
export const unknownText = pulumi.output(pulumi.unknown as unknown as string);

/** Files that the configuration names. Paths are relative to the project or, after "~/", to the home folder. */
export class ProjectFiles {
    private readonly texts = new Map<string, string | undefined>();
    private readonly unread: Mistake[] = [];

    /** A file's text; undefined if it cannot be read, which is recorded as a mistake. */
    read({ file, path }: NamedFile): string | undefined {
        if (!this.texts.has(file)) {
            const read = orFileError(() => readText(file).text);
            if (read instanceof FileError) {
                this.unread.push({ path, words: read.message });
            }
            this.texts.set(file, read instanceof FileError ? undefined : read);
        }
        return this.texts.get(file);
    }

    /** The files that could not be read, each once. */
    mistakes(): Mistake[] {
        return this.unread;
    }
}
