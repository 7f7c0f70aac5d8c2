/**
 * Lets preemption skip dry runs whose result is already known. The shortcuts apply only if every active
 * filter is a static plugin, the resource filter, or a built-in rule about topology domains.
 *
 * There are two shortcuts. A node is skipped if a domain rule rejected it and counts no lower-priority pod on
 * it, because removing victims cannot change that result. And if no node was a candidate, the result holds
 * for all pods of the same shape until the cache or a nomination changes.
 */
import type { SchedulerCache } from "../framework/cache.js";
import type { Nominator } from "../framework/nominator.js";
import type { Plugin, PodInfo, Rejection } from "../framework/types.js";
import { ClusterGroups } from "./cluster-groups.js";
import { ShapeMap } from "./shape-map.js";

/** The shortcuts of one attempt. `PostFilterContext` documents the members. */
export interface AttemptShortcuts {
  readonly situation: object | undefined;
  isBeyondHelp(node: number, rejection: Rejection): boolean;
}

/** Makes preemption try every node. */
export const NO_SHORTCUTS: AttemptShortcuts = { situation: undefined, isBeyondHelp: () => false };

interface Situation {
  readonly cacheVersion: number;
  readonly nominatorVersion: number;
}

export class DryRunShortcuts {
  readonly #cache: SchedulerCache;
  readonly #nominator: Nominator;
  /** The most recent situation of each shape. */
  readonly #situations = new ShapeMap<Situation>();

  constructor(cache: SchedulerCache, nominator: Nominator) {
    this.#cache = cache;
    this.#nominator = nominator;
  }

  /**
   * `filters` are the plugins that PreFilter did not skip for this pod. The result is valid until the cluster
   * changes.
   */
  of(pod: PodInfo, filters: readonly Plugin[]): AttemptShortcuts {
    const domainFilters = filters.filter(({ grouped }) => grouped?.counts !== undefined);
    // Removing pods does not change the result of a static plugin, and it can only increase free capacity.
    const isKnown = (plugin: Plugin): boolean =>
      plugin.nodeLabelsAsked !== undefined ||
      plugin.grouped?.tallyLacking !== undefined ||
      domainFilters.includes(plugin);
    if (!filters.every(isKnown)) return NO_SHORTCUTS;
    const names = domainFilters.map(({ name }) => name);
    let mayChange: Uint8Array | undefined;
    return {
      situation: this.#situationOf(pod),
      isBeyondHelp: (node, { plugin }) => {
        if (!names.includes(plugin)) return false;
        mayChange ??= this.#markNodesWithCountedVictims(pod, domainFilters);
        return mayChange[node] === 0;
      },
    };
  }

  /**
   * Such filters depend on the pod's shape, the cache and the nominations. A pod that is itself nominated
   * sees different nominations, so it gets no situation.
   */
  #situationOf({ shape, nominatedNode }: PodInfo): Situation | undefined {
    if (nominatedNode >= 0) return undefined;
    const cacheVersion = this.#cache.version;
    const nominatorVersion = this.#nominator.version;
    const last = this.#situations.get(shape);
    if (last?.cacheVersion === cacheVersion && last.nominatorVersion === nominatorVersion) return last;
    const situation = { cacheVersion, nominatorVersion };
    this.#situations.set(shape, situation);
    return situation;
  }

  /** Returns, by node id, 1 where a rule may count a pod of lower priority. */
  #markNodesWithCountedVictims(pod: PodInfo, rules: readonly Plugin[]): Uint8Array {
    const groups = ClusterGroups.of(this.#cache);
    const marks = new Uint8Array(this.#cache.nodeIdsEnd);
    for (const { grouped } of rules) {
      for (const { lowestPriority, on } of grouped?.counts?.(groups, pod) ?? [])
        if (lowestPriority < pod.shape.priority) for (const node of on.nodes) marks[node] = 1;
    }
    return marks;
  }
}
