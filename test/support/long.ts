/** For the end of a title. CI leaves tests with the tag @long to `npm run test:full`. */
export function longIf(isLong: boolean): string {
    return isLong ? " @long" : "";
}
