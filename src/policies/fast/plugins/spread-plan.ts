/** What PodTopologySpread has to count for pods of one shape, in terms of groups of nodes and classes of pods. */

import { orEmpty } from "../../../base/units/lists.js";
import { labelOf, neededLabels } from "../../../kube/api/selectors.js";
import { ShapeMemory } from "../../framework/shape-memory.js";
import type { NodeInfo, PodShape } from "../../framework/types.js";
import {
  type CountedConstraint,
  includesNode,
  type SpreadTask,
  type SpreadTasks,
} from "../../kubernetes/spread-constraints.js";
import type { ClusterGroups } from "../cluster-groups.js";
import type { PodClass } from "../pod-class.js";
import { ClassSelection, type PodClasses } from "../pod-classes.js";

/** A constraint without its selector. */
export type SpreadRule = Omit<CountedConstraint, "matches" | "countsNothing" | "domains">;

/** A constraint in terms of groups of nodes. */
export interface GroupedConstraint {
  readonly rule: SpreadRule;
  /** Its place among those of the pod, the hard ones first. */
  readonly index: number;
  /** Groups whose nodes take part in counting. */
  readonly takesPart: GroupFact;
}

/** What holds of the nodes of each group, found out once, from a sample. */
export class GroupFact {
  readonly #test: (node: NodeInfo, group: number) => boolean;
  #generation = -1;
  #holds: boolean[] = [];

  constructor(test: (node: NodeInfo, group: number) => boolean) {
    this.#test = test;
  }

  /** By group. */
  among({ nodes }: ClusterGroups): readonly boolean[] {
    if (this.#generation !== nodes.generation) {
      this.#generation = nodes.generation;
      this.#holds = [];
    }
    const holds = this.#holds;
    for (let group = holds.length; group < nodes.count; group++)
      holds.push(this.#test(nodes.sample(group), group));
    return holds;
  }
}

/** Most shapes differ only in whom they count, and share all of this: what is found out about groups, too. */
export interface SpreadRules {
  readonly hard: readonly GroupedConstraint[];
  readonly soft: readonly GroupedConstraint[];
  /** Groups whose nodes lack a key that scoring needs. */
  readonly isIgnored: GroupFact;
  /** Keys of node labels that the constraints look at, without the hostname. */
  readonly labels: readonly string[];
  /** Two constraints over hosts on one side, or a node affinity that looks at names: each node is asked. */
  readonly isTooSpecial: boolean;
}

/** The constraints of one shape, and whom each counts. */
export class SpreadPlan {
  readonly rules: SpreadRules;
  /** Where all count one and the same class, as a Service's do: that one, for as long as there are so many classes. */
  #only: PodClass | undefined;
  #onlyAmong = 0;
  /** By constraint. */
  readonly #selections: readonly ClassSelection[];
  readonly #isOneSelection: boolean;

  constructor(rules: SpreadRules, selections: readonly ClassSelection[]) {
    this.rules = rules;
    this.#selections = selections;
    this.#isOneSelection = new Set(selections).size === 1;
  }

  /** Valid until any plan is asked again. */
  countedBy({ index }: GroupedConstraint, pods: PodClasses): readonly PodClass[] {
    if (this.#only !== undefined && this.#onlyAmong === pods.all.length) return pods.asList(this.#only);
    const classes = (this.#selections[index] as ClassSelection).among(pods);
    this.#only = this.#isOneSelection && classes.length === 1 ? classes[0] : undefined;
    this.#onlyAmong = pods.all.length;
    return classes;
  }
}

/** Plans by shape. */
export class SpreadPlans {
  readonly #tasks: SpreadTasks;
  readonly #byShape = new ShapeMemory<SpreadPlan>();
  readonly #rulesByKey = new Map<string, SpreadRules>();

  constructor(tasks: SpreadTasks) {
    this.#tasks = tasks;
  }

  of(shape: PodShape): SpreadPlan {
    return this.#byShape.get(shape) ?? this.#make(shape);
  }

  #make(shape: PodShape): SpreadPlan {
    const task = this.#tasks.of(shape);
    const constraints = [task.hard.map(ruleOf), task.soft.map(ruleOf), task.scoreNeedsAllKeys];
    const key = JSON.stringify([constraints, shape.nodeAffinityKey, shape.tolerations]);
    const rules = this.#rulesByKey.get(key) ?? rulesFor(shape, task);
    this.#rulesByKey.set(key, rules);
    const plan = new SpreadPlan(rules, selectionsFor(shape, task));
    this.#byShape.set(shape, plan);
    return plan;
  }
}

function ruleOf({ matches, countsNothing, domains, ...rule }: CountedConstraint): SpreadRule {
  return rule;
}

/** By constraint; those with one selector have one. */
function selectionsFor({ namespace }: PodShape, { hard, soft }: SpreadTask): ClassSelection[] {
  const bySelector = new Map<CountedConstraint["matches"], ClassSelection>();
  return [...hard, ...soft].map(({ matches, countsNothing }) => {
    if (countsNothing) return new ClassSelection(neededLabels(matches), () => false);
    const selection =
      bySelector.get(matches) ??
      new ClassSelection(
        neededLabels(matches),
        ({ shape, terminating }) => !terminating && shape.namespace === namespace && matches(shape.labels),
      );
    bySelector.set(matches, selection);
    return selection;
  });
}

function rulesFor(shape: PodShape, { hard, soft, scoreNeedsAllKeys }: SpreadTask): SpreadRules {
  const grouped = (
    rule: CountedConstraint,
    index: number,
    isLeftOut: (node: NodeInfo) => boolean,
  ): GroupedConstraint => ({
    rule,
    index,
    takesPart: new GroupFact((node) => !isLeftOut(node) && includesNode(rule, shape, node)),
  });
  const isIgnored = (node: NodeInfo): boolean => scoreNeedsAllKeys && !hasAllKeys(soft, node);
  const all = [...hard, ...soft];
  const honorsNames = shape.nodeLabelsAsked === undefined && all.some((rule) => rule.honorsNodeAffinity);
  const overHosts = (rules: readonly CountedConstraint[]) => rules.filter((rule) => rule.isHostname).length;
  const keys = all.filter((rule) => !rule.isHostname).map((rule) => rule.topologyKey);
  return {
    hard: orEmpty(hard.map((rule, i) => grouped(rule, i, (node) => !hasAllKeys(hard, node)))),
    soft: soft.map((rule, i) => grouped(rule, hard.length + i, isIgnored)),
    isIgnored: new GroupFact(isIgnored),
    labels: all.length === 0 ? [] : [...keys, ...(shape.nodeLabelsAsked ?? [])],
    isTooSpecial: honorsNames || overHosts(hard) > 1 || overHosts(soft) > 1,
  };
}

function hasAllKeys(constraints: readonly CountedConstraint[], { labels }: NodeInfo): boolean {
  return constraints.every((rule) => labelOf(labels, rule.topologyKey) !== undefined);
}
