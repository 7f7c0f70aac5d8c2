/**
 * The volume plugins' rule for many nodes at once. It has no arithmetic of its own: the plugin's filter is asked, about one node of
 * each group and about those that the plugin sets apart.
 */
import type { SchedulerCache } from "../framework/cache.js";
import type { GroupedRule, Plugin, PodInfo, Rejection } from "../framework/types.js";
import type { VolumesView } from "../framework/volumes.js";
import type { ClusterGroups } from "../grouped/cluster-groups.js";
import type { NodeCounts } from "../grouped/node-counts.js";

/**
 * Has the groups tell apart what the filter does with this state, and returns the nodes that it may still judge otherwise than the
 * rest of their group. undefined: there are none.
 */
export type TellApart<S> = (groups: ClusterGroups, volumes: VolumesView, state: S) => NodeCounts | undefined;

/** The plugin with a rule. Its PreFilter limits no pod to nodes by name. */
export function withVolumeRule<S>(plugin: Plugin<S>, tellApart: TellApart<S>): Plugin<S> {
  return { ...plugin, grouped: new VolumeRule(plugin, tellApart) };
}

interface Attempt<S> {
  readonly cache: SchedulerCache;
  readonly pod: PodInfo;
  readonly state: S;
  readonly apart: NodeCounts | undefined;
}

class VolumeRule<S> implements GroupedRule {
  readonly #plugin: Plugin<S>;
  readonly #tellApart: TellApart<S>;
  /** undefined: the plugin has nothing to say of the pod. */
  #attempt: Attempt<S> | undefined;

  constructor(plugin: Plugin<S>, tellApart: TellApart<S>) {
    this.#plugin = plugin;
    this.#tellApart = tellApart;
  }

  begin(groups: ClusterGroups, pod: PodInfo): boolean {
    this.#attempt = undefined;
    const { cache } = groups;
    if (pod.shape.volumes.length === 0 || cache.volumes === undefined) return true;
    const asked = this.#plugin.preFilter?.(cache, pod);
    if (asked?.kind !== "state") return asked?.kind === "skip";
    const { state } = asked;
    this.#attempt = { cache, pod, state, apart: this.#tellApart(groups, cache.volumes, state) };
    return true;
  }

  filter(nodes: Int32Array, count: number, verdicts: (Rejection | undefined)[]): void {
    const attempt = this.#attempt;
    if (attempt === undefined) return;
    for (let i = 0; i < count; i++) verdicts[i] ??= this.#verdict(attempt, nodes[i] as number);
  }

  keep(nodes: Int32Array, from: number, end: number): number {
    const attempt = this.#attempt;
    if (attempt === undefined) return end;
    let kept = from;
    for (let i = from; i < end; i++) {
      const node = nodes[i] as number;
      if (this.#verdict(attempt, node) === undefined) nodes[kept++] = node;
    }
    return kept;
  }

  apart(visit: (nodes: NodeCounts, areRefused: boolean) => void): void {
    if (this.#attempt?.apart !== undefined) visit(this.#attempt.apart, false);
  }

  #verdict({ cache, pod, state }: Attempt<S>, node: number): Rejection | undefined {
    return this.#plugin.filter?.(cache, pod, node, state);
  }
}
