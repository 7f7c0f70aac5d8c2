/**
 * Prepares a pod's topology spread constraints for the fast scan. For each constraint it determines
 * which groups of equivalent nodes are eligible and which existing pods are counted. The result is a
 * `SpreadPlan`, which is cached for all pods with the same spec.
 */

import { orEmpty } from "../../../base/units/lists.ts";
import { neededLabels } from "../../../kube/api/selectors.ts";
import type { PodShape } from "../../framework/pod-info.ts";
import type { NodeInfo } from "../../framework/view.ts";
import {
  type ConstraintCache,
  type CountedConstraint,
  hasAllLabels,
  includesNode,
  type ShapeConstraints,
} from "../../kubernetes/spread-constraints.ts";
import type { ClusterGroups } from "../cluster-groups.ts";
import type { PodClass } from "../pod-class.ts";
import { ClassSelection, type PodClasses } from "../pod-classes.ts";
import { ShapeMap } from "../shape-map.ts";

/** A topology spread constraint without its label selector. */
export type SpreadRule = Omit<CountedConstraint, "matches" | "countsNothing" | "domains">;

/** A topology spread constraint together with the groups of equivalent nodes that are eligible for it. */
export interface GroupedConstraint {
  readonly rule: SpreadRule;
  /** Its index among the pod's constraints, with the DoNotSchedule constraints first. */
  readonly index: number;
  /**
   * For each group of equivalent nodes, whether its nodes are eligible, which means that their pods are
   * counted.
   */
  readonly isEligible: GroupPredicate;
}

/**
 * A predicate on nodes that is evaluated on only one node of each group of equivalent nodes. The result is
 * cached for the whole group.
 */
class GroupPredicate {
  readonly #test: (node: NodeInfo, group: number) => boolean;
  #generation = -1;
  #results: boolean[] = [];

  constructor(test: (node: NodeInfo, group: number) => boolean) {
    this.#test = test;
  }

  /** Returns the predicate's result for each group of equivalent nodes. */
  byGroup({ nodes }: ClusterGroups): readonly boolean[] {
    if (this.#generation !== nodes.generation) {
      this.#generation = nodes.generation;
      this.#results = [];
    }
    const results = this.#results;
    for (let group = results.length; group < nodes.count; group++)
      results.push(this.#test(nodes.sample(group), group));
    return results;
  }
}

/**
 * The part of a pod's topology spread constraints that does not depend on label selectors. The constraints of
 * most workloads differ only in their selectors, so they share this object and its cached results.
 */
export interface SpreadRules {
  readonly hard: readonly GroupedConstraint[];
  readonly soft: readonly GroupedConstraint[];
  /** For each group of equivalent nodes, whether its nodes lack a topology key that scoring requires. */
  readonly isIgnored: GroupPredicate;
  /** The node label keys that the constraints read, without the hostname. */
  readonly labels: readonly string[];
  /**
   * True if the fast scan cannot handle these constraints, so that the plugin must run on each
   * node. This is the case with several DoNotSchedule or several ScheduleAnyway constraints over hostnames,
   * or if a constraint honours a node affinity that matches on node names.
   */
  readonly needsReferenceScan: boolean;
}

/**
 * The topology spread constraints of pods with the same spec, and the existing pods that each constraint
 * counts.
 */
export class SpreadPlan {
  readonly rules: SpreadRules;
  /** For each constraint, the sets of pods with the same namespace and labels that its selector matches. */
  readonly #selections: readonly ClassSelection[];

  constructor(rules: SpreadRules, selections: readonly ClassSelection[]) {
    this.rules = rules;
    this.#selections = selections;
  }

  /** Returns the pods that the constraint counts, as sets with the same namespace and labels. */
  countedBy({ index }: GroupedConstraint, pods: PodClasses): readonly PodClass[] {
    return (this.#selections[index] as ClassSelection).among(pods);
  }
}

/** Caches one {@link SpreadPlan} for each distinct pod spec. */
export class SpreadPlans {
  readonly #tasks: ConstraintCache;
  readonly #byShape = new ShapeMap<SpreadPlan>();
  readonly #rulesByKey = new Map<string, SpreadRules>();

  constructor(tasks: ConstraintCache) {
    this.#tasks = tasks;
  }

  of(shape: PodShape): SpreadPlan {
    return this.#byShape.get(shape) ?? this.#make(shape);
  }

  #make(shape: PodShape): SpreadPlan {
    const task = this.#tasks.of(shape);
    const constraints = [task.hard.map(ruleOf), task.soft.map(ruleOf), task.scoreNeedsAllKeys];
    const key = JSON.stringify([constraints, shape.nodeAffinityKey, shape.tolerations]);
    const rules = this.#rulesByKey.getOrInsertComputed(key, () => rulesFor(shape, task));
    const plan = new SpreadPlan(rules, selectionsFor(shape, task));
    this.#byShape.set(shape, plan);
    return plan;
  }
}

function ruleOf({ matches, countsNothing, domains, ...rule }: CountedConstraint): SpreadRule {
  return rule;
}

/**
 * Returns, for each constraint, an object that tracks which existing pods the constraint counts. Constraints
 * with the same label selector share one object.
 */
function selectionsFor({ namespace }: PodShape, { hard, soft }: ShapeConstraints): ClassSelection[] {
  const bySelector = new Map<CountedConstraint["matches"], ClassSelection>();
  return [...hard, ...soft].map(({ matches, countsNothing }) => {
    if (countsNothing) return new ClassSelection(neededLabels(matches), () => false);
    return bySelector.getOrInsertComputed(
      matches,
      () =>
        new ClassSelection(
          neededLabels(matches),
          ({ shape, terminating }) => !terminating && shape.namespace === namespace && matches(shape.labels),
        ),
    );
  });
}

function rulesFor(shape: PodShape, { hard, soft, scoreNeedsAllKeys }: ShapeConstraints): SpreadRules {
  const grouped = (
    rule: CountedConstraint,
    index: number,
    isExcluded: (node: NodeInfo) => boolean,
  ): GroupedConstraint => ({
    rule,
    index,
    isEligible: new GroupPredicate((node) => !isExcluded(node) && includesNode(rule, shape, node)),
  });
  const isIgnored = (node: NodeInfo): boolean => scoreNeedsAllKeys && !hasAllLabels(soft, node);
  const all = [...hard, ...soft];
  const honorsNames = shape.nodeLabelsAsked === undefined && all.some((rule) => rule.honorsNodeAffinity);
  const hostnameCount = (rules: readonly CountedConstraint[]) =>
    rules.filter((rule) => rule.isHostname).length;
  const keys = all.filter((rule) => !rule.isHostname).map((rule) => rule.topologyKey);
  return {
    hard: orEmpty(hard.map((rule, i) => grouped(rule, i, (node) => !hasAllLabels(hard, node)))),
    soft: soft.map((rule, i) => grouped(rule, hard.length + i, isIgnored)),
    isIgnored: new GroupPredicate(isIgnored),
    labels: all.length === 0 ? [] : [...keys, ...(shape.nodeLabelsAsked ?? [])],
    needsReferenceScan: honorsNames || hostnameCount(hard) > 1 || hostnameCount(soft) > 1,
  };
}
