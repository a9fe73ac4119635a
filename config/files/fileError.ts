/** Something is wrong with a user's file, URL or text. The message completes the sentence "SETTING: …". */
export class FileError extends Error {}

/** Returns the result of `read`, or the FileError that it throws. */
export function orFileError<Result>(read: () => Result): Result | FileError {
    try {
        return read();
    } catch (error) {
        if (error instanceof FileError) {
            return error;
        }
        throw error;
    }
}

/** @param source name of the file, as in FileText */
export function errorAt(source: string, line: number, cause: string): FileError {
    return new FileError(`${source}, line ${line}: ${cause}`);
}
