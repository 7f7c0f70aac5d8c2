/** What PodTopologySpread has to count for pods of one shape, in terms of groups of nodes and classes of pods. */
import { labelOf, neededLabels } from "../../api/selectors.js";
import { orEmpty } from "../../units/lists.js";
import { ShapeMemory } from "../framework/shape-memory.js";
import type { NodeInfo, PodShape } from "../framework/types.js";
import type { ClusterGroups } from "../grouped/cluster-groups.js";
import { ClassSelection } from "../grouped/pod-classes.js";
import {
  type CountedConstraint,
  includesNode,
  type SpreadTask,
  type SpreadTasks,
} from "./spread-constraints.js";

/** A constraint without its selector. */
export type SpreadRule = Omit<CountedConstraint, "matches" | "countsNothing" | "domains">;

/** A constraint of one pod shape with the classes of pods that it counts. */
export interface GroupedConstraint {
  readonly rule: SpreadRule;
  readonly counted: ClassSelection;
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

export interface SpreadPlan {
  readonly hard: readonly GroupedConstraint[];
  readonly soft: readonly GroupedConstraint[];
  /** Groups whose nodes lack a key that scoring needs. */
  readonly isIgnored: GroupFact;
  /** Keys of node labels that the constraints look at, without the hostname. */
  readonly labels: readonly string[];
  /** Two constraints over hosts on one side, or a node affinity that looks at names: each node is asked. */
  readonly isTooSpecial: boolean;
}

/** Plans by shape. Most differ only in whom they count, and share all else: what is found out about groups, too. */
export class SpreadPlans {
  readonly #tasks: SpreadTasks;
  readonly #byShape = new ShapeMemory<SpreadPlan>();
  readonly #firstByRules = new Map<string, SpreadPlan>();

  constructor(tasks: SpreadTasks) {
    this.#tasks = tasks;
  }

  of(shape: PodShape): SpreadPlan {
    return this.#byShape.get(shape) ?? this.#make(shape);
  }

  #make(shape: PodShape): SpreadPlan {
    const task = this.#tasks.of(shape);
    const rules = [task.hard.map(ruleOf), task.soft.map(ruleOf), task.scoreNeedsAllKeys];
    const key = JSON.stringify([rules, shape.nodeAffinityKey, shape.tolerations]);
    const like = this.#firstByRules.get(key);
    const plan = planFor(shape, task, like);
    this.#firstByRules.set(key, like ?? plan);
    this.#byShape.set(shape, plan);
    return plan;
  }
}

function ruleOf({ matches, countsNothing, domains, ...rule }: CountedConstraint): SpreadRule {
  return rule;
}

function planFor(
  shape: PodShape,
  { hard, soft, scoreNeedsAllKeys }: SpreadTask,
  like: SpreadPlan | undefined,
): SpreadPlan {
  const selections = new Map<CountedConstraint["matches"], ClassSelection>();
  const grouped = (
    rule: CountedConstraint,
    same: GroupedConstraint | undefined,
    isLeftOut: (node: NodeInfo) => boolean,
  ): GroupedConstraint => {
    let counted = selections.get(rule.matches);
    if (counted === undefined || rule.countsNothing) {
      counted = new ClassSelection(
        neededLabels(rule.matches),
        ({ shape: other, terminating }) =>
          !rule.countsNothing &&
          !terminating &&
          other.namespace === shape.namespace &&
          rule.matches(other.labels),
      );
      if (!rule.countsNothing) selections.set(rule.matches, counted);
    }
    const takesPart =
      same?.takesPart ?? new GroupFact((node) => !isLeftOut(node) && includesNode(rule, shape, node));
    return { rule: same?.rule ?? rule, counted, takesPart };
  };
  const isIgnored = (node: NodeInfo): boolean => scoreNeedsAllKeys && !hasAllKeys(soft, node);
  const all = [...hard, ...soft];
  const honorsNames = shape.nodeLabelsAsked === undefined && all.some((rule) => rule.honorsNodeAffinity);
  const overHosts = (rules: readonly CountedConstraint[]) => rules.filter((rule) => rule.isHostname).length;
  const keys = all.filter((rule) => !rule.isHostname).map((rule) => rule.topologyKey);
  return {
    hard: orEmpty(hard.map((rule, i) => grouped(rule, like?.hard[i], (node) => !hasAllKeys(hard, node)))),
    soft: soft.map((rule, i) => grouped(rule, like?.soft[i], isIgnored)),
    isIgnored: like?.isIgnored ?? new GroupFact(isIgnored),
    labels: like?.labels ?? (all.length === 0 ? [] : [...keys, ...(shape.nodeLabelsAsked ?? [])]),
    isTooSpecial: honorsNames || overHosts(hard) > 1 || overHosts(soft) > 1,
  };
}

function hasAllKeys(constraints: readonly CountedConstraint[], { labels }: NodeInfo): boolean {
  return constraints.every((rule) => labelOf(labels, rule.topologyKey) !== undefined);
}
