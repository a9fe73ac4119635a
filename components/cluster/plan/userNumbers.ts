import { endOfLogin, type UserConfig } from "../../../config/schema/users";

/** The number of a login names the resource with its group. No number is given twice, so a revoked file never gets rights again. */
export interface UserNumbers {
    last: number;
    /** `end` is RFC 3339. */
    logins: { name: string; end?: string; number: number }[];
}

/** A login keeps its number as long as it stays listed with the same end. With an earlier end, its file would outlive that. */
export function nextNumbers(users: UserConfig[], former: UserNumbers = { last: 0, logins: [] }): UserNumbers {
    let { last } = former;
    const logins = users.map(({ name, until }) => {
        const end = until && endOfLogin(until)?.toISOString();
        const kept = former.logins.find((one) => one.name === name && one.end === end);
        return { name, ...(end && { end }), number: kept?.number ?? ++last };
    });
    return { last, logins: logins.sort((one, other) => one.number - other.number) };
}
