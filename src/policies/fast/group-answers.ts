import type { BaseView } from "../framework/cache.js";
import { ShapeMemory } from "../framework/shape-memory.js";
import type { Plugin, PodInfo, PodShape, Rejection } from "../framework/types.js";
import type { ClusterGroups } from "./cluster-groups.js";
import type { NodeGroups } from "./node-groups.js";

/** By group of nodes; undefined: not asked yet. null: the plugins take the node. */
type Verdicts = (Rejection | null | undefined)[];

/** What plugins of facts said of pods that look the same to them, once a group of nodes. */
class Answers {
  /** Nodes are told apart by the labels that the plugins ask for, and so they stay. */
  areToldApart = false;
  generation = -1;
  verdicts: Verdicts = [];
  /** All of the first so many groups take the pod. */
  open = 0;
  /** By plugin, then group: raw scores. */
  readonly scores = new Map<Plugin, (number | undefined)[]>();
}

/** Asks plugins of facts, and remembers. *Invariant:* nodes are told apart by all the labels that these plugins ask for. */
export class GroupAnswers {
  readonly #filters: readonly Plugin[];
  readonly #answers = new ShapeMemory<Answers>();
  readonly #byFacts = new Map<string, Answers>();
  readonly #plugins: readonly Plugin[];

  /** `plugins`: all of facts. `filters`: those that refuse nodes before anybody else does, in their order. */
  constructor(plugins: readonly Plugin[], filters: readonly Plugin[]) {
    this.#plugins = plugins;
    this.#filters = filters;
  }

  /** Has nodes told apart by what the plugins look at for such a pod; false: each node has to be asked. */
  tellApart(groups: ClusterGroups, shape: PodShape): boolean {
    if (this.#answers.get(shape)?.areToldApart === true) return true;
    for (const plugin of this.#plugins) {
      if (plugin.grouped !== undefined) continue;
      const labels = plugin.nodeLabelsAsked?.(shape);
      if (labels === undefined || !groups.ask(labels)) return false;
    }
    this.#of(shape, groups.nodes).areToldApart = true;
    return true;
  }

  /** Is it known that the group's nodes refuse such pods? */
  isClosed(groups: NodeGroups, shape: PodShape, group: number): boolean {
    return Boolean(this.#of(shape, groups).verdicts[group]);
  }

  /** The first refusal of each node. */
  filter(
    groups: NodeGroups,
    view: BaseView,
    pod: PodInfo,
    nodes: Int32Array,
    count: number,
    verdicts: (Rejection | undefined)[],
  ): void {
    const known = this.#of(pod.shape, groups).verdicts;
    const { of } = groups;
    for (let i = 0; i < count; i++) {
      const node = nodes[i] as number;
      const group = of[node] as number;
      let verdict = known[group];
      if (verdict === undefined) {
        verdict = this.#ask(view, pod, node);
        known[group] = verdict;
      }
      verdicts[i] = verdict ?? undefined;
    }
  }

  /** Moves those of `nodes[from..end)` that nobody refuses together, in order, and returns their end. */
  keep(
    groups: NodeGroups,
    view: BaseView,
    pod: PodInfo,
    nodes: Int32Array,
    from: number,
    end: number,
  ): number {
    const answers = this.#of(pod.shape, groups);
    const known = answers.verdicts;
    while (known[answers.open] === null) answers.open++;
    if (answers.open === groups.count) return end;
    const { of } = groups;
    let kept = from;
    for (let i = from; i < end; i++) {
      const node = nodes[i] as number;
      const group = of[node] as number;
      let verdict = known[group];
      if (verdict === undefined) {
        verdict = this.#ask(view, pod, node);
        known[group] = verdict;
      }
      if (verdict === null) nodes[kept++] = node;
    }
    return kept;
  }

  /** The plugin's raw scores of pods of this shape by group, to be filled in by whoever asks the plugin. */
  scoresOf(plugin: Plugin, shape: PodShape, groups: NodeGroups): (number | undefined)[] {
    const { scores } = this.#of(shape, groups);
    let known = scores.get(plugin);
    if (known === undefined) {
      known = [];
      scores.set(plugin, known);
    }
    for (let missing = known.length; missing < groups.count; missing++) known.push(undefined);
    return known;
  }

  #of(shape: PodShape, { generation }: NodeGroups): Answers {
    const answers = this.#answers.get(shape) ?? this.#meet(shape);
    if (answers.generation === generation) return answers;
    answers.generation = generation;
    answers.verdicts = [];
    answers.open = 0;
    answers.scores.clear();
    return answers;
  }

  #meet(shape: PodShape): Answers {
    const facts = this.#plugins.map((plugin) => plugin.podFactsAsked?.(shape));
    const key = JSON.stringify(facts);
    const answers = this.#byFacts.get(key) ?? new Answers();
    if (!facts.includes(undefined)) this.#byFacts.set(key, answers);
    this.#answers.set(shape, answers);
    return answers;
  }

  #ask(view: BaseView, pod: PodInfo, node: number): Rejection | null {
    for (const plugin of this.#filters) {
      const rejection = plugin.filter?.(view, pod, node, undefined);
      if (rejection !== undefined) return rejection;
    }
    return null;
  }
}
