/**
 * The Cluster Autoscaler's scale-up: decides which node group to enlarge for the unschedulable pods, and by
 * how many nodes. Follows core/scaleup/orchestrator and core/podlistprocessor of the autoscaler for
 * Kubernetes 1.36.
 */
import { hasReason } from "../../../../policies/framework/decision.ts";
import type { PodInfo } from "../../../../policies/framework/pod-info.ts";
import { groupPods, type PodGroup } from "./equivalence.ts";
import { estimate } from "./estimate.ts";
import { DEFAULT_EXPANDER, EXPANDERS, type ExpanderPriorities, type ExpansionOption } from "./expanders.ts";
import { type ClusterLimits, Quota } from "./quota.ts";
import { balance, type Growth, isSimilar } from "./similar.ts";
import type { ClusterSimulation } from "./simulation.ts";
import type { FactsOf, NodeGroup, NodeTemplate } from "./types.ts";

export interface ScaleUpOptions {
  /** The expanders, in order. Each one narrows the choice left by the previous one. */
  readonly expanders: readonly string[];
  readonly priorities: ExpanderPriorities;
  /** --balance-similar-node-groups */
  readonly balanceSimilar: boolean;
  /** --max-nodes-total, or undefined for no limit. */
  readonly nodesMax?: number;
  readonly limits: ClusterLimits;
  /** --max-nodes-per-scaleup */
  readonly nodesPerScaleUpMax: number;
}

export const SCALE_UP_DEFAULTS: ScaleUpOptions = {
  expanders: [DEFAULT_EXPANDER],
  priorities: new Map(),
  balanceSimilar: false,
  limits: {},
  nodesPerScaleUpMax: 1_000,
};

/** Pods with a lower priority never trigger a scale-up (--expendable-pods-priority-cutoff). */
export const EXPENDABLE_PRIORITY_CUTOFF = -10;

export interface ScaleUpFacts {
  /**
   * The cluster snapshot. It contains the existing nodes, and the nodes that are still being provisioned as
   * empty Ready nodes.
   */
  readonly simulation: ClusterSimulation;
  /** The capacity of every node in the simulation. */
  readonly machines: readonly Pick<NodeTemplate, "capacity">[];
  readonly groups: readonly NodeGroup[];
  /** The unschedulable pods, in order of creation. */
  readonly pending: readonly PodInfo[];
  readonly factsOf: FactsOf;
  readonly options: ScaleUpOptions;
  /** Breaks the tie between options that the expanders rank equally. */
  readonly pick: (options: readonly ExpansionOption[]) => ExpansionOption;
}

/** A Pending pod that would not fit on a new node of any node group that was considered. */
export interface RemainingPod {
  readonly pod: PodInfo;
  /** For each group name, the reasons given by the scheduler plugin that rejected the pod. */
  readonly rejected: ReadonlyMap<string, readonly string[]>;
  /** Whether a spread constraint ruled out a new node that had passed the earlier filters. */
  readonly isSkewed: boolean;
}

export interface ScaleUp {
  /** Pending pods that turned out to fit on existing or upcoming nodes. */
  readonly fitting: readonly PodInfo[];
  readonly result: "Successful" | "NoOptionsAvailable" | "NotNeeded";
  readonly options: readonly ExpansionOption[];
  readonly chosen?: ExpansionOption;
  readonly growth: readonly Growth[];
  readonly remaining: readonly RemainingPod[];
  /** For each skipped group, the reasons why it was not considered. */
  readonly skipped: ReadonlyMap<string, readonly string[]>;
  /** Set if --max-nodes-total allows no further node. */
  readonly reachedNodesMax?: number;
  /**
   * The pods that would fit on another node group but not on the chosen one. They wait for the next iteration
   * of the autoscaler's loop.
   */
  readonly awaiting: readonly PodInfo[];
}

/**
 * Plans the scale-up for one iteration of the autoscaler's loop. The cluster snapshot in `facts.simulation`
 * is left unchanged.
 */
export function scaleUp(facts: ScaleUpFacts): ScaleUp {
  const { simulation } = facts;
  const mark = simulation.fork();
  const { fitting, unschedulable } = filterOutSchedulable(facts);
  // The pods that fit stay in the simulation, so that the capacity they need is not counted twice.
  const found = unschedulable.length === 0 ? NOT_NEEDED : planExpansion(facts, unschedulable);
  simulation.revert(mark);
  return { fitting, ...found };
}

/** The Cluster Autoscaler's reason to skip a node group that is at its maximum. */
export const MAX_SIZE_REACHED = "max node group size reached";

const EMPTY_RESULT = { options: [], growth: [], remaining: [], skipped: new Map(), awaiting: [] } as const;
const NOT_NEEDED: Omit<ScaleUp, "fitting"> = { ...EMPTY_RESULT, result: "NotNeeded" };

/**
 * Places the pods that fit on current nodes, highest priority first. Once a pod does not fit, equivalent pods
 * of the same controller are not tried.
 */
function filterOutSchedulable({ simulation, pending, factsOf }: ScaleUpFacts): {
  fitting: PodInfo[];
  unschedulable: PodInfo[];
} {
  const fitting: PodInfo[] = [];
  const unschedulable: PodInfo[] = [];
  const rejectedShapes = new Map<string, Set<PodInfo["shape"]>>();
  const candidates = pending.filter(({ shape }) => shape.priority >= EXPENDABLE_PRIORITY_CUTOFF);
  for (const pod of candidates.toSorted((a, b) => b.shape.priority - a.shape.priority)) {
    const { owner } = factsOf(pod);
    const known = owner === undefined ? undefined : (rejectedShapes.get(owner.uid) ?? new Set());
    const fits = known?.has(pod.shape) !== true && simulation.scheduleAnywhere(pod, () => true) >= 0;
    (fits ? fitting : unschedulable).push(pod);
    if (!fits && known !== undefined && owner !== undefined)
      rejectedShapes.set(owner.uid, known.add(pod.shape));
  }
  return { fitting, unschedulable };
}

/** A node group, and the pods that its new nodes could run. */
interface GroupFit {
  readonly group: NodeGroup;
  /**
   * The groups of equivalent pods that would fit on a new node. Only the first pod of each group is checked.
   */
  readonly schedulable: readonly PodGroup[];
}

function planExpansion(facts: ScaleUpFacts, pods: readonly PodInfo[]): Omit<ScaleUp, "fitting"> {
  const { simulation, groups, options: settings, machines } = facts;
  const podGroups = groupPods(pods, facts.factsOf);
  const quota = new Quota(settings.limits, machines);
  const skipped = new Map<string, readonly string[]>();
  for (const group of groups) {
    const reason = reasonToSkip(group, quota);
    if (reason !== undefined) skipped.set(group.name, [reason]);
  }
  const rejections = new Map<PodGroup, Map<string, readonly string[]>>(
    podGroups.map((group) => [group, new Map()]),
  );
  const skewed = new Set<PodGroup>();
  const considered = groups
    .filter(({ name }) => !skipped.has(name))
    .map((group) => ({
      group,
      schedulable: schedulableOn(simulation, group, podGroups, rejections, skewed),
    }));
  const helped = new Set(considered.flatMap(({ schedulable }) => schedulable));
  const options = considered
    .map((one) => optionOf(facts, one, considered))
    .filter(({ pods: found, nodeCount }) => found.length > 0 && nodeCount > 0);
  const remaining = podGroups
    .filter((group) => !helped.has(group))
    .flatMap((group) =>
      group.pods.map((pod) => ({
        pod,
        rejected: rejections.get(group) ?? new Map<string, readonly string[]>(),
        isSkewed: skewed.has(group),
      })),
    );
  const best = bestOf(options, settings);
  if (best.length === 0) {
    const { nodesMax = Number.POSITIVE_INFINITY } = settings;
    const limit = machines.length >= nodesMax && { reachedNodesMax: nodesMax };
    return { ...EMPTY_RESULT, result: "NoOptionsAvailable", options, remaining, skipped, ...limit };
  }
  const chosen = facts.pick(best);
  return {
    result: "Successful",
    options,
    chosen,
    growth: grow(facts, chosen, quota),
    remaining,
    skipped,
    awaiting: podGroups
      .filter((group) => helped.has(group) && rejections.get(group)?.has(chosen.group.name) === true)
      .flatMap((group) => group.pods),
  };
}

function reasonToSkip(group: NodeGroup, quota: Quota): string | undefined {
  if (group.unavailable !== undefined) return group.unavailable;
  if (group.targetSize >= group.maxSize) return MAX_SIZE_REACHED;
  const exceeded = quota.exceededBy(group.template);
  return exceeded.length === 0
    ? undefined
    : `exceeded quota: "cluster-wide", resources: ${exceeded.join(", ")}`;
}

function schedulableOn(
  simulation: ClusterSimulation,
  group: NodeGroup,
  podGroups: readonly PodGroup[],
  rejections: ReadonlyMap<PodGroup, Map<string, readonly string[]>>,
  skewed: Set<PodGroup>,
): PodGroup[] {
  const mark = simulation.fork();
  const node = simulation.addFromTemplate(group.template);
  const schedulable = podGroups.filter((podGroup) => {
    const rejection = simulation.check(podGroup.first, node);
    if (rejection !== undefined) rejections.get(podGroup)?.set(group.name, rejection.reasons);
    if (rejection !== undefined && hasReason(rejection, "spread")) skewed.add(podGroup);
    return rejection === undefined;
  });
  simulation.revert(mark);
  return schedulable;
}

function optionOf(
  { simulation, machines, options: settings }: ScaleUpFacts,
  { group, schedulable }: GroupFit,
  considered: readonly GroupFit[],
): ExpansionOption {
  if (schedulable.length === 0) return { group, nodeCount: 0, pods: [], similar: [] };
  const isBalanced = ({ pool, template }: NodeGroup): boolean =>
    (pool !== undefined && pool === group.pool) ||
    (settings.balanceSimilar && isSimilar(group.template, template));
  const similar = considered.filter(
    (other) =>
      other.group !== group &&
      isBalanced(other.group) &&
      schedulable.every((podGroup) => other.schedulable.includes(podGroup)),
  );
  const headroom = [group, ...similar.map((other) => other.group)].reduce(
    (sum, { maxSize, targetSize }) => sum + Math.max(0, maxSize - targetSize),
    0,
  );
  const nodesMax = Math.min(
    settings.nodesPerScaleUpMax,
    headroom,
    (settings.nodesMax ?? Number.POSITIVE_INFINITY) - machines.length,
  );
  return {
    group,
    ...estimate(simulation, schedulable, group.template, nodesMax),
    similar: similar.map((other) => other.group.name),
  };
}

/** Applies the expanders in turn and returns the options that remain. */
export function bestOf(
  options: readonly ExpansionOption[],
  { expanders, priorities }: Pick<ScaleUpOptions, "expanders" | "priorities">,
): readonly ExpansionOption[] {
  let left = options;
  for (const name of expanders) {
    const expander = EXPANDERS.find((known) => known.name === name);
    if (expander !== undefined && left.length > 1) left = expander.best(left, priorities);
  }
  return left;
}

/**
 * Caps the number of new nodes at the cluster-wide limits, and distributes the nodes across the chosen node
 * group and the groups that are similar to it.
 */
function grow({ groups, machines, options }: ScaleUpFacts, chosen: ExpansionOption, quota: Quota): Growth[] {
  const { group, nodeCount, similar } = chosen;
  const headroom = (options.nodesMax ?? Number.POSITIVE_INFINITY) - machines.length;
  const allowed = quota.allowed(group.template, Math.min(nodeCount, headroom));
  const similarGroups = groups.filter(
    (other) => similar.includes(other.name) && quota.exceededBy(other.template).length === 0,
  );
  const growth: Growth[] = [];
  for (const step of balance([group, ...similarGroups], allowed)) {
    const count = quota.allowed(step.group.template, step.to - step.from);
    quota.consume(step.group.template, count);
    if (count > 0) growth.push({ ...step, to: step.from + count });
  }
  return growth;
}
