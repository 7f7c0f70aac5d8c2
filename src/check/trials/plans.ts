/** Writes trials as the fields of a scenario. Several trials share a run by taking turns. */

import type { Trial } from "../../base/check/result.ts";
import type { FailureTarget } from "../../base/failures/targets.ts";
import { parseSubject, qualifiedName } from "../../base/metrics/subject.ts";
import { DAY, formatDuration, MINUTE, type Micros, SECOND } from "../../base/units/time.ts";
import { longestBootUs } from "../../cluster/failures/node-repairs.ts";
import { longestUs, readyAfterUs, settlingUs } from "../../cluster/horizon/settling.ts";
import type { PodTimings } from "../../cluster/model/kubelet.ts";
import { preStopSeconds } from "../../kube/api/pods.ts";
import { ANNOTATION_SCALE_DOWN_DELAY } from "../../kube/api/well-known.ts";
import { spotNodesOf } from "../../kube/providers/detect.ts";
import { isManagedByOperator } from "../../kube/rules/operator-managed.ts";
import { unreachableToleratedUs } from "../../kube/rules/taint-eviction.ts";
import { isWorkload, managedBy, podSpecOf } from "../../kube/rules/workload-kinds.ts";
import { mergedFields } from "../../scenario/init/part.ts";
import type { ScenarioFields } from "../../scenario/schema/scenario.ts";
import type { StartingPlacement } from "./placement.ts";
import type { TrialSetup, TrialTarget } from "./setup.ts";
import { fastUpgradeSteps, providerWaitUs, upgradeSteps } from "./upgrades.ts";

/** The time between two trials of a run, in which the cluster returns to its former state. */
const PAUSE_US = 10 * MINUTE;
/** An upper bound on the time for one node of an upgrade, apart from its drain. */
const NODE_UPGRADE_US = 5 * MINUTE;

/** A trial, and the targets whose outcome it shows. */
export interface PlannedTrial {
  readonly trial: Trial;
  /** Set if the trial takes several nodes that are not a zone. */
  readonly nodes?: readonly string[];
  readonly targets: readonly TrialTarget[];
  /** Set if the harm can outlast everything that Kubernetes does by itself. */
  readonly minLengthUs?: Micros;
}

export interface TimedTrial extends PlannedTrial {
  readonly fromUs: Micros;
  readonly untilUs: Micros;
  readonly replay: ScenarioFields;
}

export interface RunPlan {
  readonly fields: ScenarioFields;
  readonly trials: readonly TimedTrial[];
}

/** Plans one run in which the trials follow each other. The replay of each has only that trial. */
export function inTurn(
  setup: TrialSetup,
  placement: StartingPlacement,
  trials: readonly PlannedTrial[],
): RunPlan {
  const { warmUpUs } = setup;
  const parts: ScenarioFields[] = [];
  let nextUs = warmUpUs + MINUTE;
  const timed = trials.map((planned): TimedTrial => {
    const [fromUs, firstUs] = [nextUs, warmUpUs + MINUTE];
    const lengthUs = Math.max(lengthOf(setup, placement, planned), planned.minLengthUs ?? 0);
    nextUs += lengthUs + PAUSE_US + warmUpUs;
    const isLast = planned === trials.at(-1);
    parts.push(fieldsOf(setup, planned, fromUs, isLast ? undefined : lengthUs));
    const alone = fieldsOf(setup, planned, firstUs, undefined);
    const replay = runFields(setup, placement, [alone], firstUs + lengthUs);
    return { ...planned, fromUs, untilUs: fromUs + lengthUs, replay };
  });
  return { fields: runFields(setup, placement, parts, timed.at(-1)?.untilUs ?? nextUs), trials: timed };
}

/** The fields of a run that upgrades these nodes. With `skipsBlocked`, it gives up a drain that cannot finish. */
export function rollingUpgrade(
  setup: TrialSetup,
  placement: StartingPlacement,
  nodes: readonly string[],
  skipsBlocked = false,
): ScenarioFields {
  const atUs = setup.warmUpUs + MINUTE;
  const timeoutUs = (own: readonly string[]): Micros =>
    own.reduce((longest, node) => Math.max(longest, upgradeWaitUs(setup, placement, [node])), 0);
  const steps = upgradeSteps(setup, nodes, skipsBlocked ? timeoutUs : undefined);
  const actors = [{ name: "upgrade", at: formatDuration(atUs), do: steps }];
  const skippedUs = skipsBlocked ? nodes.length * timeoutUs(nodes) : 0;
  return runFields(setup, placement, [{ actors }], atUs + upgradeUs(setup, placement, nodes) + skippedUs);
}

/** Whether a change to the workload's template replaces its pods, without a person or an operator. */
export function rollsOut({ workloads, unstartable }: TrialSetup, name: string): boolean {
  const object = workloads.get(name);
  if (object === undefined || !isWorkload(object)) return false;
  if (isManagedByOperator(object) || unstartable.has(name)) return false;
  const deployment = managedBy("Deployment", object);
  if (deployment !== undefined) return !deployment.paused;
  const set = managedBy("StatefulSet", object);
  if (set !== undefined)
    return set.updateStrategy === "RollingUpdate" && set.members === undefined && (set.partition ?? 0) === 0;
  return managedBy("DaemonSet", object)?.updateStrategy === "RollingUpdate";
}

function runFields(
  setup: TrialSetup,
  placement: StartingPlacement,
  parts: readonly ScenarioFields[],
  horizonUs: Micros,
): ScenarioFields {
  const times = { warmUp: formatDuration(setup.warmUpUs), horizon: formatDuration(horizonUs) };
  return mergedFields(times, placement.fields, ...parts);
}

const ROLLOUT_KEYS: Readonly<Record<string, string>> = { statefulset: "statefulSet", daemonset: "daemonSet" };

/** Without `lengthUs`, the trial lasts until the end of the run. */
function fieldsOf(
  setup: TrialSetup,
  { trial: { kind, target }, nodes }: PlannedTrial,
  atUs: Micros,
  lengthUs: Micros | undefined,
): ScenarioFields {
  const at = formatDuration(atUs);
  const when = { at, ...(lengthUs !== undefined && { for: formatDuration(lengthUs) }) };
  switch (kind) {
    case "start":
      return {};
    case "zoneOutage":
      return { failures: [{ kind: "power", scope: { centre: target }, ...when }] };
    case "zonePartition":
      return {
        failures: [{ kind: "isolate", scope: { centre: target }, ...when }],
        // The clients inside a partitioned zone lose most requests whatever the manifests say.
        workload: {
          traffic: trafficOf(
            setup,
            setup.zones.filter((zone) => zone !== target),
          ),
        },
      };
    case "nodeFailure":
      return { failures: [{ kind: "power", scope: { node: target }, ...when }] };
    case "drain": {
      const name = `drain-${atUs / SECOND}`;
      if (nodes !== undefined) return { actors: [{ name, at, do: fastUpgradeSteps(setup, nodes) }] };
      const end = (afterUs: Micros) => ({
        name: `un${name}`,
        at: formatDuration(atUs + afterUs),
        do: [{ uncordon: { node: target } }],
      });
      const steps = setup.managedPools.has(target)
        ? upgradeSteps(setup, [target])
        : [{ drain: { node: target } }];
      const start = { name, at, do: steps };
      return { actors: lengthUs === undefined ? [start] : [start, end(lengthUs)] };
    }
    case "spotInterruption":
      return { failures: spotFailures(setup, at) };
    case "rollout": {
      const key = ROLLOUT_KEYS[parseSubject(target).kind] ?? "deployment";
      // Pods that keep serving after SIGTERM stand for those that a blue-green update keeps running.
      const stop = setup.workloads.get(target)?.metadata.annotations[ANNOTATION_SCALE_DOWN_DELAY];
      const timings = stop !== undefined && { timings: [{ of: target, stop }] };
      return {
        workload: { rollouts: [{ at, [key]: qualifiedName(target), change: "template" }], ...timings },
      };
    }
  }
}

/** The nodes get their provider's notice. New ones boot as soon as they are gone. */
function spotFailures({ model, nodes }: TrialSetup, at: string): NonNullable<ScenarioFields["failures"]> {
  const byNotice = Map.groupBy(nodes, ({ labels }) => spotNodesOf(labels)?.notice.us ?? 0);
  byNotice.delete(0);
  return [...byNotice].map(([noticeUs, own], index) => ({
    name: `spot-${index + 1}`,
    kind: "spotInterruption",
    scope: { all: own.map(({ name }) => ({ node: name })) },
    notice: formatDuration(noticeUs),
    at,
    for: formatDuration(noticeUs + longestBootUs(model)),
  }));
}

/** The traffic of every Service, with its clients in these zones. */
export function trafficOf({ model }: TrialSetup, zones: readonly string[]) {
  return model.traffic.map(({ namespace, service, ratePerSecond, inCluster }) => {
    const rate = ratePerSecond.reduce((sum, one) => sum + one, 0) / zones.length;
    const from = Object.fromEntries(zones.map((zone) => [zone, `${Number(rate.toFixed(3))}/s`]));
    return { service: `${namespace}/${service}`, from, ...(inCluster && { inCluster }) };
  });
}

/** Long enough for everything that Kubernetes does by itself. What is still missing then stays missing. */
function lengthOf(setup: TrialSetup, placement: StartingPlacement, planned: PlannedTrial): Micros {
  const { trial } = planned;
  const { model } = setup;
  if (trial.kind === "drain") {
    const isUpgrade = planned.nodes !== undefined || setup.managedPools.has(trial.target);
    return (isUpgrade ? upgradeUs : upgradeWaitUs)(setup, placement, planned.nodes ?? [trial.target]);
  }
  if (trial.kind === "rollout") {
    const pods = placement.pods.get(trial.target)?.length ?? 0;
    return PAUSE_US + pods * replacementUs(setup, trial.target);
  }
  // New spot nodes boot first.
  const bootUs = trial.kind === "spotInterruption" ? Math.ceil(longestBootUs(model) / MINUTE) * MINUTE : 0;
  return bootUs + settlingUs(model, { targets: failedBy(setup, trial) });
}

function failedBy({ model, nodes }: TrialSetup, { kind, target }: Trial): FailureTarget[] {
  if (kind === "nodeFailure")
    return nodes.flatMap(({ id, name }) => (name === target ? { kind: "node", node: id } : []));
  return model.topology.centres.flatMap(({ id, name }) =>
    name === target ? { kind: "centre", centre: id } : [],
  );
}

/** An upper bound on the time of an upgrade. A provider may drain its surge nodes too, so their pods count twice. */
function upgradeUs(setup: TrialSetup, placement: StartingPlacement, nodes: readonly string[]): Micros {
  const drainsUs = upgradeWaitUs(setup, placement, nodes) * (setup.managedPools.size > 0 ? 2 : 1);
  return nodes.length * NODE_UPGRADE_US + drainsUs + providerWaitUs(setup, nodes);
}

/** An upper bound on how long the drains of these nodes wait for budgets that allow one disruption at a time. */
function upgradeWaitUs(setup: TrialSetup, { pods }: StartingPlacement, nodes: readonly string[]): Micros {
  const waitsUs = new Map(nodes.map((node) => [node, 0]));
  for (const [workload, locations] of pods) {
    const stepUs = replacementUs(setup, workload);
    const counts = new Map<string, number>();
    for (const { node } of locations) counts.set(node, (counts.get(node) ?? 0) + 1);
    for (const [node, count] of counts) {
      const before = waitsUs.get(node);
      // Pods from nodes that were drained earlier may have joined them.
      if (before !== undefined) waitsUs.set(node, Math.max(before, (2 * count + 1) * stepUs));
    }
  }
  return [...waitsUs.values()].reduce((sum, one) => sum + one, PAUSE_US);
}

/** An upper bound on the time to replace one pod, in whole minutes. */
function replacementUs(setup: TrialSetup, name: string): Micros {
  const { workloads, model } = setup;
  const object = workloads.get(name);
  const spec = object && podSpecOf(object);
  if (object === undefined || spec === undefined) return MINUTE;
  const timings: PodTimings = model.kubelet.timings?.get(name) ?? model.kubelet;
  const hookSeconds = Math.max(0, ...spec.containers.map(({ preStop }) => preStopSeconds(preStop)));
  const stopUs = Math.min(
    spec.terminationGracePeriodSeconds * SECOND,
    hookSeconds * SECOND + longestUs(timings.terminationUs),
  );
  const minReadyUs = ("minReadySeconds" in object ? object.minReadySeconds : 0) * SECOND;
  // A replacement that takes more than a day counts as one that never finishes.
  const totalUs = Math.min(DAY, stopUs + startUs(setup, name) + minReadyUs);
  return Math.ceil(totalUs / MINUTE + 2) * MINUTE;
}

/** An upper bound on the time from the creation of a pod until it is Ready. */
export function startUs({ workloads, start, model }: TrialSetup, name: string): Micros {
  const object = workloads.get(name);
  const observedUs = (start.pods.get(name) ?? []).reduce(
    (longest, { createdUs, readyUs }) => Math.max(longest, (readyUs ?? 0) - createdUs),
    0,
  );
  // The pods of a snapshot did not start in the run, so their start is estimated too.
  return Math.max(observedUs, object === undefined ? 0 : readyAfterUs(model, object));
}

/** How long the pods stay on an unreachable node. It is Infinity if they are never evicted. */
export function tolerationSeconds({ workloads }: TrialSetup, name: string): number {
  const object = workloads.get(name);
  return unreachableToleratedUs((object && podSpecOf(object))?.tolerations ?? []) / SECOND;
}
