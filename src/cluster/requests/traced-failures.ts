/**
 * Links nodes and pods to the failures that were injected into them. Any other cause gets its failure from paired runs
 * (../attribution).
 */
import { type FailureKindName, hasTrait } from "../../base/failures/failure-kinds.ts";
import { occurrenceName } from "../../base/failures/occurrence-names.ts";
import type { FailureTarget } from "../../base/failures/targets.ts";
import type { Micros } from "../../base/units/time.ts";
import type { ClusterCore } from "../core.ts";
import { nameOf } from "../failures/failure-targets.ts";
import type { FailureModel } from "../model/failures.ts";

/** A place is described by the names of at most this many targets. */
const NAMES_MAX = 3;

export interface TracedFailure {
  /** The name in failures.csv. */
  readonly name: string;
  readonly kind: FailureKindName;
  readonly nodes: ReadonlySet<number>;
  /** Where the nodes are, such as `on node a-0` or `in zone-a`. */
  readonly place: string;
  /** The cluster among the targets, if there is exactly one. */
  readonly cluster: string | undefined;
  readonly targets: readonly FailureTarget[];
}

export class TracedFailures {
  /** Whether the latest partition was that of a link, which a detour could bypass, and not an isolation. */
  isLinkDown = false;
  readonly #core: ClusterCore;
  /** The failures that are in effect, in the order in which they began. */
  #failures: TracedFailure[] = [];
  readonly #begun = new Map<string, { readonly atUs: Micros; readonly nodes: ReadonlySet<number> }>();

  constructor(core: ClusterCore) {
    this.#core = core;
  }

  begin(
    failure: number,
    occurrence: number,
    targets: readonly FailureTarget[],
    nodes: ReadonlySet<number>,
  ): TracedFailure {
    const { kind } = this.#core.model.failures[failure] as FailureModel;
    const name = this.#nameOf(failure, occurrence);
    this.#begun.set(name, { atUs: this.#core.sim.now, nodes });
    if (
      hasTrait(kind, "partitionsNetwork") &&
      targets.some((one) => one.kind !== "node" && one.kind !== "rack")
    )
      this.isLinkDown = kind === "linkDown";
    const [first, second] = targets.filter((one) => one.kind === "cluster");
    const cluster = first && !second ? nameOf(this.#core.model, first).name : undefined;
    const begun = { name, kind, nodes, targets, cluster, place: this.#placeOf(targets) };
    this.#failures.push(begun);
    return begun;
  }

  end(failure: number, occurrence: number): TracedFailure | undefined {
    const name = this.#nameOf(failure, occurrence);
    const ended = this.#failures.find((one) => one.name === name);
    this.#failures = this.#failures.filter((one) => one !== ended);
    return ended;
  }

  /** Returns when the failure of this name began, or 0 for no failure. */
  beganUs(name: string | undefined): Micros {
    return this.#begun.get(name ?? "")?.atUs ?? 0;
  }

  /** Returns the nodes that the failure of this name affected, however long ago. */
  nodesOf(name: string): ReadonlySet<number> | undefined {
    return this.#begun.get(name)?.nodes;
  }

  /** Returns the latest matching failure that is in effect. */
  active(matches: (failure: TracedFailure) => boolean): TracedFailure | undefined {
    return this.#failures.findLast(matches);
  }

  /** Returns the failure that stopped the node or cut it off. One that finds it in that state takes nothing from it. */
  disrupting(node: number): TracedFailure | undefined {
    return this.#failures.find(({ nodes, kind }) => nodes.has(node) && hasTrait(kind, "disruptsPods"));
  }

  #nameOf(failure: number, occurrence: number): string {
    const { name } = this.#core.model.failures[failure] as FailureModel;
    return occurrenceName(name, occurrence);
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
