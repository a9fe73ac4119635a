/** The resource's name, which is the last part of its URN. */
export function nameInUrn(urn: string): string {
    return urn.slice(urn.lastIndexOf("::") + 2);
}
