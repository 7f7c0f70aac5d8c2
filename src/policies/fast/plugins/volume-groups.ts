/**
 * The volume plugins' rule for many nodes at once. It has no arithmetic of its own: the plugin's filter is asked, about one node of
 * each group and about those that the plugin sets apart.
 */
import type { GroupedRule, Plugin, PodInfo, Rejection } from "../../framework/types.js";
import type { VolumesView } from "../../framework/volumes.js";
import type { ClusterGroups } from "../cluster-groups.js";
import type { NodeCounts } from "../node-counts.js";

/** How a plugin tells nodes apart for one pod, besides by their groups. */
export interface NodesApart {
  /** Those that its filter may judge otherwise than the rest of their group. */
  readonly nodes: NodeCounts;
  /** Where it remembers what the filter said to such pods. */
  readonly recall?: Recall | undefined;
}

/** Has the groups tell apart what the filter does with this state. undefined: that is enough. */
export type TellApart<S> = (groups: ClusterGroups, volumes: VolumesView, state: S) => NodesApart | undefined;

/** A filter's word on one node. */
export type Verdict = (node: number) => Rejection | undefined;

/** Makes of a filter one that says the same, but remembers. */
export type Recall = (ask: Verdict) => Verdict;

/** The plugin with a rule. Its PreFilter limits no pod to nodes by name. */
export function withVolumeRule<S>(plugin: Plugin<S>, tellApart: TellApart<S>): Plugin<S> {
  return { ...plugin, grouped: new VolumeRule(plugin, tellApart) };
}

class VolumeRule<S> implements GroupedRule {
  readonly #plugin: Plugin<S>;
  readonly #tellApart: TellApart<S>;
  /** undefined: the plugin has nothing to say of the pod. */
  #verdict: Verdict | undefined;
  #apart: NodeCounts | undefined;

  constructor(plugin: Plugin<S>, tellApart: TellApart<S>) {
    this.#plugin = plugin;
    this.#tellApart = tellApart;
  }

  begin(groups: ClusterGroups, pod: PodInfo): boolean {
    this.#verdict = undefined;
    this.#apart = undefined;
    const { cache } = groups;
    if (pod.shape.volumes.length === 0 || cache.volumes === undefined) return true;
    return this.#turnTo(groups, cache.volumes, pod);
  }

  /** By itself: a function with closures allocates for them even where it returns at once. */
  #turnTo(groups: ClusterGroups, volumes: VolumesView, pod: PodInfo): boolean {
    const { cache } = groups;
    const asked = this.#plugin.preFilter?.(cache, pod);
    if (asked?.kind !== "state") return asked?.kind === "skip";
    const ask: Verdict = (node) => this.#plugin.filter?.(cache, pod, node, asked.state);
    const apart = this.#tellApart(groups, volumes, asked.state);
    this.#verdict = apart?.recall?.(ask) ?? ask;
    this.#apart = apart?.nodes;
    return true;
  }

  filter(nodes: Int32Array, count: number, verdicts: (Rejection | undefined)[]): void {
    const verdict = this.#verdict;
    if (verdict === undefined) return;
    for (let i = 0; i < count; i++) verdicts[i] ??= verdict(nodes[i] as number);
  }

  keep(nodes: Int32Array, from: number, end: number): number {
    const verdict = this.#verdict;
    if (verdict === undefined) return end;
    let kept = from;
    for (let i = from; i < end; i++) {
      const node = nodes[i] as number;
      if (verdict(node) === undefined) nodes[kept++] = node;
    }
    return kept;
  }

  apart(visit: (nodes: NodeCounts, areRefused: boolean) => void): void {
    if (this.#apart !== undefined) visit(this.#apart, false);
  }
}
