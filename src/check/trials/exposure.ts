/** Chooses the further trials that only some Services need, because only they are exposed to them. */
import { SECOND } from "../../base/units/time.ts";
import { LABEL_POD_TEMPLATE_HASH } from "../../kube/api/well-known.ts";
import { spotNodesOf } from "../../kube/providers/detect.ts";
import { allowedDisruptions } from "../../kube/rules/disruption-budgets.ts";
import { workloadKindOfSubject } from "../../kube/rules/workload-kinds.ts";
import { budgetsOf } from "../detection/budgets.ts";
import { specOf, templateOf } from "../detection/workload-facts.ts";
import { isProbed, statesListen } from "../timings/ranges.ts";
import { holdings, type StartingPlacement } from "./placement.ts";
import { type PlannedTrial, startUs } from "./plans.ts";
import { inRuns } from "./pruning.ts";
import type { TrialSetup, TrialTarget } from "./setup.ts";
import { fastestPaceOf } from "./upgrades.ts";

/**
 * Without a provider, the gap between drains is a guess. So is the start of pods that are Ready sooner than this,
 * unless `listen` states it: it is mostly one period of a probe. A finding must not rest on two unstated guesses.
 */
const GUESSED_START_MAX_US = 20 * SECOND;

/**
 * An upgrade takes the nodes in any order. For each Service that no PodDisruptionBudget protects, this returns the
 * upgrade that begins with its nodes, grouped into runs. It leaves out those whose pods are Ready before the last drain.
 */
export function unluckyUpgrades(
  setup: TrialSetup,
  placement: StartingPlacement,
  targets: readonly TrialTarget[],
): PlannedTrial[][] {
  const nodesOf = ({ backends }: TrialTarget) => [...holdings(setup, placement, backends, "node").keys()];
  const trials = targets.flatMap((target): PlannedTrial[] => {
    const { service, backends, application } = target;
    const nodes = service !== undefined && isUnprotected(setup, placement, target) ? nodesOf(target) : [];
    const [first = ""] = nodes;
    if (nodes.length < 2) return [];
    const { atOnce, gapUs } = fastestPaceOf(setup, first);
    const readyUs = Math.max(...backends.map((workload) => startUs(setup, workload)));
    // An application can stop serving with the loss of its second member.
    const gaps = Math.ceil((application ? 2 : nodes.length) / atOnce) - 1;
    const isStated = backends.some((workload) => statesListen(setup, workload));
    const isGuess = !setup.managedPools.has(first) && !isStated && readyUs <= GUESSED_START_MAX_US;
    if (isGuess || readyUs <= gaps * gapUs) return [];
    return [{ trial: { kind: "drain", target: first }, nodes, targets: [target] }];
  });
  const held = trials.flatMap(({ targets: own }) =>
    own.map((target) => ({ target, nodes: holdings(setup, placement, target.involved, "node") })),
  );
  return inRuns(trials, ({ nodes = [] }) =>
    held.flatMap((one) => (nodes.some((node) => one.nodes.has(node)) ? one.target : [])),
  );
}

/**
 * A ReplicaSet deletes pods of similar age in a random order. If each revision must spread by itself, a new pod may
 * not enter the zone in which an old one has just freed a node. That matters only if the nodes are known.
 */
export function dependsOnDeletionOrder(setup: TrialSetup, workload: string): boolean {
  return (
    setup.job.knowsNodes &&
    workloadKindOfSubject(workload)?.controller === "Deployment" &&
    specOf(setup, workload).topologySpreadConstraints.some(
      ({ whenUnsatisfiable, matchLabelKeys }) =>
        whenUnsatisfiable === "DoNotSchedule" && matchLabelKeys.includes(LABEL_POD_TEMPLATE_HASH),
    )
  );
}

/** Whether new pods are known to refuse requests. The outage of a zone does not show it if they stay Pending. */
export function refusesAtStart(setup: TrialSetup, { backends }: TrialTarget): boolean {
  return backends.some((workload) => statesListen(setup, workload) && !isProbed(specOf(setup, workload)));
}

/** Whether no PodDisruptionBudget makes the drains wait until enough of the target's pods serve. */
export function isUnprotected(
  setup: TrialSetup,
  placement: StartingPlacement,
  { backends, application }: TrialTarget,
): boolean {
  return backends.every((workload) => {
    if (workloadKindOfSubject(workload)?.size === "nodes" || setup.job.selfProtecting.includes(workload))
      return false;
    // Without a probe, a budget counts a new pod as healthy before it listens.
    if (application === undefined && !isProbed(specOf(setup, workload))) return true;
    const pods = placement.pods.get(workload)?.length ?? 0;
    // One pod suffices for a Service without an application.
    const harmless = application ? 1 : pods - 1;
    return budgetsOf(setup, workload).every((budget) => allowedDisruptions(budget, pods) > harmless);
  });
}

/**
 * Reclaims all spot nodes at once. Unless a snapshot shows where the pods are, it observes only the Services whose pods
 * can run nowhere else.
 */
export function spotTrials(setup: TrialSetup, placement: StartingPlacement): PlannedTrial[] {
  const nodes = setup.nodes.filter(({ labels }) => spotNodesOf(labels)).map(({ name }) => name);
  if (nodes.length === 0) return [];
  const spot = new Set(nodes);
  const isExposed = (workload: string): boolean =>
    workloadKindOfSubject(workload)?.size !== "nodes" &&
    (placement.pods.get(workload) ?? []).some(({ node }) => spot.has(node)) &&
    (setup.job.scope === "snapshot" ||
      setup.placements.eligibleNodes(templateOf(setup, workload)).every(({ labels }) => spotNodesOf(labels)));
  const targets = setup.targets.filter(
    ({ service, backends }) => service !== undefined && backends.some(isExposed),
  );
  return targets.length === 0
    ? []
    : [{ trial: { kind: "spotInterruption", target: "spot" }, nodes, targets }];
}
