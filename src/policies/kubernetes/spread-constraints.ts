import { untoleratedTaints } from "../../kube/api/tolerations.ts";
import { LABEL_HOSTNAME, LABEL_ZONE } from "../../topology/topology.ts";
import type { PodTopologySpreadArgs } from "../args.ts";
import { ShapeMap } from "../fast/shape-map.ts";
import type { LabelPredicate, PodInfo, PodShape, SpreadConstraint } from "../framework/pod-info.ts";
import type { NodeInfo } from "../framework/view.ts";
import type { DomainColumn, TopologyDomains } from "./topology-domains.ts";

/** One spread constraint of one pod shape, ready for counting. */
export interface CountedConstraint {
  readonly topologyKey: string;
  readonly maxSkew: number;
  readonly minDomains: number;
  readonly domains: DomainColumn;
  readonly isHostname: boolean;
  readonly honorsNodeAffinity: boolean;
  readonly honorsNodeTaints: boolean;
  readonly matches: LabelPredicate;
  /**
   * True if the selector is empty. Such a selector counts no existing pods, although it does match the
   * incoming pod.
   */
  readonly countsNothing: boolean;
  /** 1 if the incoming pod's own labels match the selector, and 0 otherwise. */
  readonly selfMatch: 0 | 1;
}

/** The constraints that PodTopologySpread applies to a pod shape. */
export interface ShapeConstraints {
  /** DoNotSchedule constraints, in the order given. */
  readonly hard: readonly CountedConstraint[];
  /** ScheduleAnyway constraints, in the order given. */
  readonly soft: readonly CountedConstraint[];
  /**
   * If true, scoring ignores the nodes that lack the topology key of any ScheduleAnyway constraint. It is
   * false only for the system default constraints.
   */
  readonly scoreNeedsAllKeys: boolean;
}

/** A constraint for pods that have none of their own. */
type DefaultConstraint = Omit<SpreadConstraint, "matches" | "selectorIsEmpty" | "labelSelector">;

/**
 * The constraints for pods without their own when `defaultingType` is System (systemDefaultConstraints in
 * podtopologyspread/plugin.go).
 */
const SYSTEM_DEFAULTS: readonly DefaultConstraint[] = [
  { topologyKey: LABEL_HOSTNAME, maxSkew: 3, ...softDefaults() },
  { topologyKey: LABEL_ZONE, maxSkew: 5, ...softDefaults() },
];

/** Compiles and caches the constraints of each pod shape, including the defaults. */
export class ConstraintCache {
  readonly #domains: TopologyDomains;
  readonly #defaults: readonly DefaultConstraint[];
  readonly #systemDefaulted: boolean;
  readonly #byShape = new ShapeMap<ShapeConstraints>();

  constructor(args: PodTopologySpreadArgs, domains: TopologyDomains) {
    this.#domains = domains;
    this.#systemDefaulted = args.defaultingType === "System";
    this.#defaults = this.#systemDefaulted ? SYSTEM_DEFAULTS : args.defaultConstraints;
  }

  of(shape: PodShape): ShapeConstraints {
    let compiled = this.#byShape.get(shape);
    if (compiled === undefined) {
      compiled = this.#compile(shape);
      this.#byShape.set(shape, compiled);
    }
    return compiled;
  }

  #compile(shape: PodShape): ShapeConstraints {
    const explicit = shape.spreadConstraints.length > 0;
    const constraints = explicit ? shape.spreadConstraints : this.#defaultsFor(shape);
    const hard: CountedConstraint[] = [];
    const soft: CountedConstraint[] = [];
    for (const constraint of constraints) {
      const column = this.#domains.column(constraint.topologyKey);
      (constraint.whenUnsatisfiable === "DoNotSchedule" ? hard : soft).push(
        counted(constraint, shape, column),
      );
    }
    return { hard, soft, scoreNeedsAllKeys: explicit || !this.#systemDefaulted };
  }

  #defaultsFor(shape: PodShape): readonly SpreadConstraint[] {
    const matches = shape.defaultSpreadSelector;
    return matches === undefined
      ? []
      : this.#defaults.map((constraint) => ({ ...constraint, matches, selectorIsEmpty: false }));
  }
}

/** Returns true if the node has the topology keys of all these constraints. */
export function hasAllKeys(constraints: readonly CountedConstraint[], node: NodeInfo): boolean {
  for (const constraint of constraints) {
    if (constraint.domains.of(node) < 0) return false;
  }
  return true;
}

/** Like {@link hasAllKeys}, but it reads the node's labels instead of the cached domains. */
export function hasAllLabels(constraints: readonly CountedConstraint[], { labels }: NodeInfo): boolean {
  return constraints.every(({ topologyKey }) => Object.hasOwn(labels, topologyKey));
}

/** Returns true if the constraint's nodeAffinityPolicy and nodeTaintsPolicy make the node eligible. */
export function includesNode(constraint: CountedConstraint, shape: PodShape, node: NodeInfo): boolean {
  if (constraint.honorsNodeAffinity && shape.nodeAffinity !== undefined && !shape.nodeAffinity(node))
    return false;
  return !constraint.honorsNodeTaints || untoleratedTaints(shape.tolerations, node.taints).length === 0;
}

/** Returns true if the constraint of an incoming pod in `namespace` counts this pod. */
export function countsPod(constraint: CountedConstraint, namespace: string, pod: PodInfo): boolean {
  if (constraint.countsNothing || pod.terminating) return false;
  return pod.shape.namespace === namespace && constraint.matches(pod.shape.labels);
}

/** Returns how many of these pods the constraint counts. */
export function countPods(
  constraint: CountedConstraint,
  namespace: string,
  pods: readonly PodInfo[],
): number {
  if (constraint.countsNothing) return 0;
  let count = 0;
  // Pods of one template are usually adjacent, so the previous result can often be reused.
  let shape: PodShape | undefined;
  let matched = false;
  for (let i = 0; i < pods.length; i++) {
    const pod = pods[i] as PodInfo;
    if (pod.terminating) continue;
    if (pod.shape !== shape) {
      shape = pod.shape;
      matched = shape.namespace === namespace && constraint.matches(shape.labels);
    }
    if (matched) count++;
  }
  return count;
}

function counted(constraint: SpreadConstraint, shape: PodShape, domains: DomainColumn): CountedConstraint {
  return {
    topologyKey: constraint.topologyKey,
    maxSkew: constraint.maxSkew,
    minDomains: constraint.minDomains ?? 1,
    domains,
    isHostname: constraint.topologyKey === LABEL_HOSTNAME,
    honorsNodeAffinity: constraint.nodeAffinityPolicy === "Honor",
    honorsNodeTaints: constraint.nodeTaintsPolicy === "Honor",
    matches: constraint.matches,
    countsNothing: constraint.selectorIsEmpty,
    selfMatch: constraint.matches(shape.labels) ? 1 : 0,
  };
}

/** Returns the remaining fields of the system default constraints, as API defaulting sets them. */
function softDefaults() {
  return {
    whenUnsatisfiable: "ScheduleAnyway",
    nodeAffinityPolicy: "Honor",
    nodeTaintsPolicy: "Ignore",
    matchLabelKeys: [],
  } as const;
}
