/** What preemption need not try, where all filters that have something to say of a pod are of the kinds whose ways are known. */
import type { SchedulerCache } from "../framework/cache.js";
import type { Nominator } from "../framework/nominator.js";
import { ShapeMemory } from "../framework/shape-memory.js";
import type { Plugin, PodInfo, Rejection } from "../framework/types.js";
import { ClusterGroups } from "./cluster-groups.js";

/** Of one attempt; `PostFilterContext` says what they mean. */
export interface Shortcuts {
  readonly situation: object | undefined;
  isBeyondHelp(node: number, rejection: Rejection): boolean;
}

/** Everything has to be tried. */
export const NO_SHORTCUTS: Shortcuts = { situation: undefined, isBeyondHelp: () => false };

interface Situation {
  readonly cacheVersion: number;
  readonly nominatorVersion: number;
}

export class DryRunShortcuts {
  readonly #cache: SchedulerCache;
  readonly #nominator: Nominator;
  /** The last one of each shape. */
  readonly #situations = new ShapeMemory<Situation>();

  constructor(cache: SchedulerCache, nominator: Nominator) {
    this.#cache = cache;
    this.#nominator = nominator;
  }

  /** `filters`: those that PreFilter has left in the pod's cycle. Valid until anything changes. */
  of(pod: PodInfo, filters: readonly Plugin[]): Shortcuts {
    const overDomains = filters.filter(({ grouped }) => grouped?.counts !== undefined);
    // Facts stay as they are when pods leave, and room only grows.
    const isKnown = (plugin: Plugin): boolean =>
      plugin.nodeLabelsAsked !== undefined ||
      plugin.grouped?.tallyLacking !== undefined ||
      overDomains.includes(plugin);
    if (!filters.every(isKnown)) return NO_SHORTCUTS;
    const names = overDomains.map(({ name }) => name);
    let mayChange: Uint8Array | undefined;
    return {
      situation: this.#situationOf(pod),
      isBeyondHelp: (node, { plugin }) => {
        if (!names.includes(plugin)) return false;
        mayChange ??= this.#whereDomainsMayChange(pod, overDomains);
        return mayChange[node] === 0;
      },
    };
  }

  /** Such filters look at a pod's shape, at the cache and at nominations, but not at a pod's own. */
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

  /** By node id: 1 where a rule may count a pod of a lower priority. */
  #whereDomainsMayChange(pod: PodInfo, rules: readonly Plugin[]): Uint8Array {
    const groups = ClusterGroups.of(this.#cache);
    const marks = new Uint8Array(this.#cache.nodeIdsEnd);
    for (const { grouped } of rules) {
      for (const { lowestPriority, on } of grouped?.counts?.(groups, pod) ?? [])
        if (lowestPriority < pod.shape.priority) for (const node of on.nodes) marks[node] = 1;
    }
    return marks;
  }
}
