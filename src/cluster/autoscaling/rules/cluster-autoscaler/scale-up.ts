/**
 * The Cluster Autoscaler's scale-up: which group grows, and by how many nodes, for the pods that found no place.
 * Rule: core/scaleup/orchestrator and core/podlistprocessor of the autoscaler for Kubernetes 1.36.
 */
import type { PodInfo } from "../../../../policies/framework/types.js";
import { groupPods, type PodGroup } from "./equivalence.js";
import { estimate } from "./estimate.js";
import { DEFAULT_EXPANDER, EXPANDERS, type ExpanderPriorities, type ExpansionOption } from "./expanders.js";
import { type ClusterLimits, Quota } from "./quota.js";
import { balance, type Growth, isSimilar } from "./similar.js";
import type { ClusterSimulation } from "./simulation.js";
import type { FactsOf, NodeGroup, NodeTemplate } from "./types.js";

export interface ScaleUpOptions {
  /** Expanders in the order in which each narrows the last one's choice. */
  readonly expanders: readonly string[];
  readonly priorities: ExpanderPriorities;
  /** --balance-similar-node-groups */
  readonly balanceSimilar: boolean;
  /** --max-nodes-total; undefined: no limit. */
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

/** Pods of a lower priority never make the cluster grow (--expendable-pods-priority-cutoff). */
export const EXPENDABLE_PRIORITY_CUTOFF = -10;

export interface ScaleUpFacts {
  /** Existing nodes, with those on their way as empty ready ones. */
  readonly simulation: ClusterSimulation;
  /** The machines of all nodes of the simulation. */
  readonly machines: readonly Pick<NodeTemplate, "capacity">[];
  readonly groups: readonly NodeGroup[];
  /** Unschedulable pods in order. */
  readonly pending: readonly PodInfo[];
  readonly factsOf: FactsOf;
  readonly options: ScaleUpOptions;
  /** Chooses among options that the expanders find equally good. */
  readonly pick: (options: readonly ExpansionOption[]) => ExpansionOption;
}

/** A pod that no group can help, and why. */
export interface RemainingPod {
  readonly pod: PodInfo;
  /** Group → reasons of the scheduler's plugin. */
  readonly rejected: ReadonlyMap<string, readonly string[]>;
}

export interface ScaleUp {
  /** Pods that fit on nodes there are after all. */
  readonly fitting: readonly PodInfo[];
  readonly result: "Successful" | "NoOptionsAvailable" | "NotNeeded";
  readonly options: readonly ExpansionOption[];
  readonly chosen?: ExpansionOption;
  readonly growth: readonly Growth[];
  readonly remaining: readonly RemainingPod[];
  /** Group → why it was not considered. */
  readonly skipped: ReadonlyMap<string, readonly string[]>;
  /** Pods that another group could help, but not the chosen one: they wait for the next loop. */
  readonly awaiting: readonly PodInfo[];
}

/** Decides; the simulation is as before afterwards. */
export function scaleUp(facts: ScaleUpFacts): ScaleUp {
  const { simulation } = facts;
  const mark = simulation.fork();
  const { fitting, helpless } = dropFitting(facts);
  // What fits stays in the simulation, so that its room is not promised twice.
  const found = helpless.length === 0 ? NOT_NEEDED : help(facts, helpless);
  simulation.revert(mark);
  return { fitting, ...found };
}

const NOTHING = { options: [], growth: [], remaining: [], skipped: new Map(), awaiting: [] } as const;
const NOT_NEEDED: Omit<ScaleUp, "fitting"> = { ...NOTHING, result: "NotNeeded" };

/** Pods that fit somewhere now, highest priority first; one that does not speaks for its like. */
function dropFitting({ simulation, pending, factsOf }: ScaleUpFacts): {
  fitting: PodInfo[];
  helpless: PodInfo[];
} {
  const fitting: PodInfo[] = [];
  const helpless: PodInfo[] = [];
  const hopeless = new Map<string, Set<PodInfo["shape"]>>();
  const candidates = pending.filter(({ shape }) => shape.priority >= EXPENDABLE_PRIORITY_CUTOFF);
  for (const pod of candidates.toSorted((a, b) => b.shape.priority - a.shape.priority)) {
    const { owner } = factsOf(pod);
    const known = owner === undefined ? undefined : (hopeless.get(owner.uid) ?? new Set());
    const fits = known?.has(pod.shape) !== true && simulation.scheduleAnywhere(pod, () => true) >= 0;
    (fits ? fitting : helpless).push(pod);
    if (!fits && known !== undefined && owner !== undefined) hopeless.set(owner.uid, known.add(pod.shape));
  }
  return { fitting, helpless };
}

/** What one node group can do. */
interface Considered {
  readonly group: NodeGroup;
  /** Pod groups whose first pod fits on a new node. */
  readonly schedulable: readonly PodGroup[];
}

function help(facts: ScaleUpFacts, pods: readonly PodInfo[]): Omit<ScaleUp, "fitting"> {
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
  const considered = groups
    .filter(({ name }) => !skipped.has(name))
    .map((group) => ({ group, schedulable: schedulableOn(simulation, group, podGroups, rejections) }));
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
      })),
    );
  const best = bestOf(options, settings);
  if (best.length === 0) return { ...NOTHING, result: "NoOptionsAvailable", options, remaining, skipped };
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
  if (group.targetSize >= group.maxSize) return "max node group size reached";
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
): PodGroup[] {
  const mark = simulation.fork();
  const node = simulation.addFromTemplate(group.template);
  const schedulable = podGroups.filter((podGroup) => {
    const rejection = simulation.check(podGroup.first, node);
    if (rejection !== undefined) rejections.get(podGroup)?.set(group.name, rejection.reasons);
    return rejection === undefined;
  });
  simulation.revert(mark);
  return schedulable;
}

function optionOf(
  { simulation, machines, options: settings }: ScaleUpFacts,
  { group, schedulable }: Considered,
  considered: readonly Considered[],
): ExpansionOption {
  if (schedulable.length === 0) return { group, nodeCount: 0, pods: [], similar: [] };
  const similar = settings.balanceSimilar
    ? considered.filter(
        (other) =>
          other.group !== group &&
          isSimilar(group.template, other.group.template) &&
          schedulable.every((podGroup) => other.schedulable.includes(podGroup)),
      )
    : [];
  const room = [group, ...similar.map((other) => other.group)].reduce(
    (sum, { maxSize, targetSize }) => sum + Math.max(0, maxSize - targetSize),
    0,
  );
  const nodesMax = Math.min(
    settings.nodesPerScaleUpMax,
    room,
    (settings.nodesMax ?? Number.POSITIVE_INFINITY) - machines.length,
  );
  return {
    group,
    ...estimate(simulation, schedulable, group.template, nodesMax),
    similar: similar.map((other) => other.group.name),
  };
}

/** What the chain of expanders leaves over. */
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

/** The option's nodes within all limits, dealt out between the group and those similar to it. */
function grow({ groups, machines, options }: ScaleUpFacts, chosen: ExpansionOption, quota: Quota): Growth[] {
  const { group, nodeCount, similar } = chosen;
  const room = (options.nodesMax ?? Number.POSITIVE_INFINITY) - machines.length;
  const allowed = quota.allowed(group.template, Math.min(nodeCount, room));
  const partners = groups.filter(
    (other) => similar.includes(other.name) && quota.exceededBy(other.template).length === 0,
  );
  const growth: Growth[] = [];
  for (const step of balance([group, ...partners], allowed)) {
    const count = quota.allowed(step.group.template, step.to - step.from);
    quota.consume(step.group.template, count);
    if (count > 0) growth.push({ ...step, to: step.from + count });
  }
  return growth;
}
