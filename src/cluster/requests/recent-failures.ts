/** Remembers which injected failures are in effect, so that causes can name the failure that they follow from. */
import type { FailureTrait } from "../../base/failures/failure-kind.js";
import { type FailureKindName, hasTrait } from "../../base/failures/failure-kinds.js";
import type { FailureTarget } from "../../base/failures/targets.js";
import { MINUTE, type Micros } from "../../base/units/time.js";
import type { ClusterCore } from "../core.js";
import { nameOf } from "../failures/failure-targets.js";
import type { FailureModel } from "../model/failures.js";

/** A repaired failure can have effects for this long, for example while its nodes boot. */
export const AFTERMATH_US = 5 * MINUTE;
/** A place is described by the names of at most this many targets. */
const NAMES_MAX = 3;

export interface RecentFailure {
  /** The name in failures.csv. */
  readonly name: string;
  readonly kind: FailureKindName;
  readonly nodes: ReadonlySet<number>;
  /** Where the nodes are, such as `on node a-0` or `in zone-a`. */
  readonly place: string;
  /** Whether the failure kills containers rather than infrastructure. */
  readonly isOnPods: boolean;
  /** Whether it can take a machine outside the cluster, such as the host of a load balancer. */
  readonly isOnHosts: boolean;
  endedUs: Micros | undefined;
}

export class RecentFailures {
  readonly #core: ClusterCore;
  /** In the order in which they began. */
  #failures: RecentFailure[] = [];
  readonly #begun = new Map<string, { readonly atUs: Micros; readonly nodes: ReadonlySet<number> }>();

  constructor(core: ClusterCore) {
    this.#core = core;
  }

  begin(
    failure: number,
    occurrence: number,
    targets: readonly FailureTarget[],
    nodes: ReadonlySet<number>,
  ): RecentFailure {
    const { kind } = this.#core.model.failures[failure] as FailureModel;
    const name = this.#nameOf(failure, occurrence);
    this.#begun.set(name, { atUs: this.#core.sim.now, nodes });
    const isOnPods = targets.every((target) => target.kind === "podsOf");
    const isOnHosts = targets.some(
      ({ kind }) => kind === "centre" || kind === "site" || kind === "entryPoint",
    );
    const begun = {
      name,
      kind,
      isOnPods,
      isOnHosts,
      nodes,
      place: this.#placeOf(targets),
      endedUs: undefined,
    };
    this.#failures = [...this.#failures.filter((one) => this.#isRecent(one)), begun];
    return begun;
  }

  end(failure: number, occurrence: number): void {
    const name = this.#nameOf(failure, occurrence);
    const found = this.#failures.findLast((one) => one.name === name);
    if (found !== undefined) found.endedUs = this.#core.sim.now;
  }

  /** Returns when the failure of this name began, or 0 for no failure. */
  beganUs(name: string | undefined): Micros {
    return this.#begun.get(name ?? "")?.atUs ?? 0;
  }

  /** Returns the nodes that the failure of this name affected, however long ago. */
  nodesOf(name: string): ReadonlySet<number> | undefined {
    return this.#begun.get(name)?.nodes;
  }

  /** Returns the latest matching failure that is in effect, or else the latest that was repaired recently. */
  find(matches: (failure: RecentFailure) => boolean = () => true): RecentFailure | undefined {
    return this.active(matches) ?? this.#failures.findLast((one) => this.#isRecent(one) && matches(one));
  }

  active(matches: (failure: RecentFailure) => boolean = () => true): RecentFailure | undefined {
    return this.#failures.findLast((one) => one.endedUs === undefined && matches(one));
  }

  /** Returns the name of a failure of the infrastructure, preferring those with one of these traits. */
  blameFor(...traits: readonly FailureTrait[]): string | undefined {
    const likely = this.find(
      ({ kind, isOnPods }) => !isOnPods && traits.some((trait) => hasTrait(kind, trait)),
    );
    return (likely ?? this.find(({ isOnPods }) => !isOnPods))?.name;
  }

  #isRecent({ endedUs }: RecentFailure): boolean {
    return endedUs === undefined || this.#core.sim.now - endedUs < AFTERMATH_US;
  }

  #nameOf(failure: number, occurrence: number): string {
    const { name } = this.#core.model.failures[failure] as FailureModel;
    return occurrence === 0 ? name : `${name}#${occurrence + 1}`;
  }

  #placeOf(targets: readonly FailureTarget[]): string {
    const namesOf = (...kinds: FailureTarget["kind"][]): string[] =>
      targets
        .filter(({ kind }) => kinds.includes(kind))
        .map((target) => nameOf(this.#core.model, target).name);
    const phrase = (one: string, many: string, names: readonly string[]): string[] => {
      if (names.length <= 1) return names.map((name) => `${one} ${name}`);
      const shown =
        names.length > NAMES_MAX ? [...names.slice(0, NAMES_MAX), `${names.length - NAMES_MAX} more`] : names;
      return [`${many} ${shown.slice(0, -1).join(", ")} and ${shown.at(-1)}`];
    };
    return [
      ...phrase("on node", "on nodes", namesOf("node")),
      ...phrase("in rack", "in racks", namesOf("rack")),
      ...phrase("in", "in", namesOf("centre", "site")),
      ...phrase("in cluster", "in clusters", namesOf("cluster")),
    ].join(" and ");
  }
}
