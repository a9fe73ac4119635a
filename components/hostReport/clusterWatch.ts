import type { ClusterPlan } from "../../config/clusterPlan";
import { type Place, placesOf } from "../hostFiles/places";
import type { Login } from "../ssh/runOnHosts";
import { askForStatus } from "./askForStatus";
import type { AskedHost } from "./askHosts";
import { type ClusterStatus, statusOf } from "./clusterStatus";

/** Keeps the status of a cluster up to date, and asks only a part of its hosts. One master tells about all Nodes. */
export class ClusterWatch {
    private readonly places: Place[];
    private readonly answers = new Map<string, AskedHost>();
    private masters: Place[];

    /** @param hosts names of those that are asked at first */
    constructor(
        private readonly stack: string,
        private readonly plan: ClusterPlan,
        private readonly loginOf: (name: string) => Login | undefined,
        private readonly hosts: Set<string>,
    ) {
        this.places = placesOf(plan);
        const masters = this.places.filter(({ role }) => role === "master");
        const named = masters.filter(({ name }) => hosts.has(name));
        this.masters = named.length > 0 ? named : masters.slice(0, 1);
    }

    /** @param again names of the hosts whose last answers do not count. Those of masters never do */
    async status(again: string[] = []): Promise<ClusterStatus> {
        const isDue = ({ name }: Place): boolean =>
            this.hosts.has(name) && (!this.answers.has(name) || again.includes(name));
        await this.ask([...this.masters, ...this.places.filter((place) => place.role !== "master" && isDue(place))]);
        for (const other of this.places.filter((place) => place.role === "master" && !this.masters.includes(place))) {
            if (!this.masters.some(({ name }) => listsNodes(this.answers.get(name)))) {
                this.masters = [other, ...this.masters];
                await this.ask([other]);
            }
        }
        const all = this.places.map(({ settings: _, ...place }) => this.answers.get(place.name) ?? place);
        return statusOf(this.stack, this.plan, all);
    }

    private async ask(places: Place[]): Promise<void> {
        for (const host of await askForStatus(places, this.loginOf)) {
            this.answers.set(host.name, host);
        }
    }
}

function listsNodes(host?: AskedHost): boolean {
    return host !== undefined && "answer" in host && host.answer.facts.nodes === "listed";
}
