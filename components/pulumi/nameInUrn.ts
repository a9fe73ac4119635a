import { parseUrn } from "./urn";

/** The resource's name, which is the last part of its URN. */
export function nameInUrn(urn: string): string {
    return parseUrn(urn).name;
}
