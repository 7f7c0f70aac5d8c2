/**
 * Lets preemption skip dry runs whose result is already known. The shortcuts apply only if every active
 * filter is NodeResourcesFit, InterPodAffinity, PodTopologySpread or a plugin that ignores the pods on a
 * node, such as TaintToleration.
 *
 * There are two shortcuts. First, a node that InterPodAffinity or PodTopologySpread rejected is skipped if
 * neither plugin counts a lower-priority pod on it, because removing victims cannot change that result.
 * Second, if preemption found no candidate node, that result is reused for all pods with the same
 * scheduling-relevant spec (`PodShape`) until the scheduler cache or a nomination changes.
 */
import type { SchedulerCache } from "../framework/cache.ts";
import type { Rejection } from "../framework/decision.ts";
import type { Nominator } from "../framework/nominator.ts";
import type { Plugin } from "../framework/plugin.ts";
import type { PodInfo } from "../framework/pod-info.ts";
import { ClusterGroups } from "./cluster-groups.ts";
import { ShapeMap } from "./shape-map.ts";

/** The preemption shortcuts for one scheduling attempt. `PostFilterContext` documents the members. */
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
  /**
   * For each distinct pod spec, the versions that the scheduler cache and the nominator had when such a pod
   * last attempted preemption.
   */
  readonly #situations = new ShapeMap<Situation>();

  constructor(cache: SchedulerCache, nominator: Nominator) {
    this.#cache = cache;
    this.#nominator = nominator;
  }

  /**
   * Returns the preemption shortcuts for this pod, valid until the cluster changes. `filters` are the plugins
   * that PreFilter did not skip for the pod.
   */
  of(pod: PodInfo, filters: readonly Plugin[]): AttemptShortcuts {
    const domainFilters = filters.filter(({ grouped }) => grouped?.counts !== undefined);
    // The effect of evicting pods is known for three kinds of filter: those that read only the Node object,
    // NodeResourcesFit (free capacity can only increase), and those that report which pods they count.
    const isKnown = (plugin: Plugin): boolean =>
      plugin.nodeLabelsAsked !== undefined ||
      plugin.grouped?.readsFreeCapacity === true ||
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
   * Returns a key under which a preemption result can be reused. Pods with the same spec get the same key
   * until the scheduler cache or a nomination changes, because the supported filters depend on nothing else.
   * Returns undefined for a pod that is itself nominated, since it ignores its own nomination.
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

  /**
   * Returns an array indexed by node id. An entry is 1 if the node may run a lower-priority pod that one of
   * these plugins counts, so that evicting it could change the plugin's result.
   */
  #markNodesWithCountedVictims(pod: PodInfo, rules: readonly Plugin[]): Uint8Array {
    const groups = ClusterGroups.of(this.#cache);
    const marks = new Uint8Array(this.#cache.nodeIdsEnd);
    for (const { grouped } of rules) {
      for (const { lowestPriority, on } of grouped?.counts?.(groups, pod) ?? [])
        if (lowestPriority < pod.shape.priority) for (const node of on.keys()) marks[node] = 1;
    }
    return marks;
  }
}
