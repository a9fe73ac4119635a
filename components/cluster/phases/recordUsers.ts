import * as pulumi from "@pulumi/pulumi";
import * as random from "@pulumi/random";
import type { UserConfig } from "../../../config/schema/users";
import type { Login } from "../../hostFiles/userBindings";
import { secretIfAny } from "../../pulumi/keepSecret";
import { revealed } from "../../pulumi/markedSecrets";
import { kubeconfigsRecord } from "../../pulumi/resourceNames";
import { nextNumbers, type UserNumbers } from "../plan/userNumbers";
import type { Run } from "../run";
import { createKeys } from "./createKeys";

const record = "user-numbers";

export interface RecordedUsers {
    logins: pulumi.Output<Login[]>;
    /** No right changes before these are saved. Otherwise, a name that returns after a failed run would get its former number. */
    saved: pulumi.Resource[];
}

/** Gives each entry of `users` its group, and saves its kubeconfig. */
export function recordUsers(run: Run): RecordedUsers {
    const { inputs, plan, previous, child } = run;
    const users = plan.users ?? [];
    const former = revealed(previous.outputs.get(record)?.input) as UserNumbers | undefined;
    if (users.length === 0 && !former) {
        return { logins: pulumi.output([]), saved: [] };
    }
    const numbers = nextNumbers(users, former);
    const stash = new pulumi.Stash(
        `${inputs.name}-${record}`,
        { input: secretIfAny(pulumi.output(numbers), /^cluster\.users\b/) },
        child,
    );
    const logins = numbers.logins.map(({ name, end, number }) => {
        // After the loss of a state, or the import of an older one, numbers are given again.
        const { result } = new random.RandomString(
            `${inputs.name}-login-${number}`,
            { length: 16, special: false },
            child,
        );
        const user = users.find((one) => one.name === name) as UserConfig;
        return result.apply((id): Login => ({ ...user, end, group: `kubeadm-ha:login-${id}` }));
    });
    const all = pulumi.all(logins);
    const input = run.of(createKeys).pki.userKubeconfigs(all);
    new pulumi.Stash(`${inputs.name}-${kubeconfigsRecord}`, { input }, child);
    return { logins: all, saved: [stash] };
}
