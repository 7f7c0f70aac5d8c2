/** Writes trials as the fields of a scenario. Several trials share a run by taking turns. */

import type { Trial } from "../../../base/check/result.js";
import { parseSubject, qualifiedName } from "../../../base/metrics/subject.js";
import { DAY, formatDuration, MINUTE, type Micros, SECOND } from "../../../base/units/time.js";
import type { Variate } from "../../../base/units/variate.js";
import type { PodTimings } from "../../../cluster/model/kubelet.js";
import { quantile } from "../../../engine/variates.js";
import { preStopSeconds } from "../../../kube/api/pods.js";
import { isManagedByOperator } from "../../../kube/rules/operator-managed.js";
import { unreachableToleratedUs } from "../../../kube/rules/taint-eviction.js";
import { isWorkload, managedBy, podSpecOf } from "../../../kube/rules/workload-kinds.js";
import { mergedFields } from "../../../scenario/init/part.js";
import type { ScenarioFields } from "../../../scenario/schema/scenario.js";
import type { Placement } from "./placement.js";
import { type TrialSetup, type TrialTarget, zoneOf } from "./setup.js";

/** The default toleration and the forced detach of a volume take 11 minutes together. */
const OUTAGE_BASE_US = 15 * MINUTE;
const DEFAULT_TOLERATION_US = 5 * MINUTE;
/** The time between two trials of a run, in which the cluster returns to its former state. */
const PAUSE_US = 10 * MINUTE;
/** How long a node is off in an upgrade. It then needs time to boot. */
const REBOOT_US = MINUTE;

/** A trial, and the targets whose outcome it shows. */
export interface PlannedTrial {
  readonly trial: Trial;
  readonly targets: readonly TrialTarget[];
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
export function inTurn(setup: TrialSetup, placement: Placement, trials: readonly PlannedTrial[]): RunPlan {
  const { warmUpUs } = setup;
  const parts: ScenarioFields[] = [];
  let nextUs = warmUpUs + MINUTE;
  const timed = trials.map((planned): TimedTrial => {
    const [fromUs, lengthUs, firstUs] = [nextUs, lengthOf(setup, placement, planned), warmUpUs + MINUTE];
    nextUs += lengthUs + PAUSE_US + warmUpUs;
    const isLast = planned === trials.at(-1);
    parts.push(fieldsOf(setup, planned.trial, fromUs, isLast ? undefined : lengthUs));
    const alone = fieldsOf(setup, planned.trial, firstUs, undefined);
    const replay = runFields(setup, placement, [alone], firstUs + lengthUs);
    return { ...planned, fromUs, untilUs: fromUs + lengthUs, replay };
  });
  return { fields: runFields(setup, placement, parts, timed.at(-1)?.untilUs ?? nextUs), trials: timed };
}

/** The fields of a run that upgrades these nodes, each as soon as the one before it is back. */
export function rollingUpgrade(
  setup: TrialSetup,
  placement: Placement,
  nodes: readonly string[],
): ScenarioFields {
  const atUs = setup.warmUpUs + MINUTE;
  const steps = nodes.map((node) => ({ upgrade: { nodes: { node }, duration: formatDuration(REBOOT_US) } }));
  const actors = [{ name: "upgrade", at: formatDuration(atUs), do: steps }];
  const lengthUs = nodes.length * (5 * MINUTE) + upgradeWaitUs(setup, placement, nodes);
  return runFields(setup, placement, [{ actors }], atUs + lengthUs);
}

/** Whether a change to the workload's template replaces its pods, without a person or an operator. */
export function rollsOut({ workloads }: TrialSetup, name: string): boolean {
  const object = workloads.get(name);
  if (object === undefined || !isWorkload(object)) return false;
  if (isManagedByOperator(object)) return false;
  const deployment = managedBy("Deployment", object);
  if (deployment !== undefined) return !deployment.paused;
  const set = managedBy("StatefulSet", object);
  if (set !== undefined)
    return set.updateStrategy === "RollingUpdate" && set.members === undefined && (set.partition ?? 0) === 0;
  return managedBy("DaemonSet", object)?.updateStrategy === "RollingUpdate";
}

function runFields(
  setup: TrialSetup,
  placement: Placement,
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
  { kind, target }: Trial,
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
        workload: { traffic: trafficOutside(setup, target) },
      };
    case "nodeFailure":
      return { failures: [{ kind: "power", scope: { node: target }, ...when }] };
    case "drain": {
      const name = `drain-${atUs / SECOND}`;
      const end = (afterUs: Micros) => ({
        name: `un${name}`,
        at: formatDuration(atUs + afterUs),
        do: [{ uncordon: { node: target } }],
      });
      const start = { name, at, do: [{ drain: { node: target } }] };
      return { actors: lengthUs === undefined ? [start] : [start, end(lengthUs)] };
    }
    case "rollout": {
      const key = ROLLOUT_KEYS[parseSubject(target).kind] ?? "deployment";
      return { workload: { rollouts: [{ at, [key]: qualifiedName(target), change: "template" }] } };
    }
  }
}

/**
 * The clients inside a partitioned zone lose most requests whatever the manifests say. A partition is therefore
 * judged by the clients outside it.
 */
function trafficOutside({ model, zones }: TrialSetup, cut: string) {
  const others = zones.filter((zone) => zone !== cut);
  return model.traffic.map(({ namespace, service, ratePerSecond, inCluster }) => {
    const rate = ratePerSecond.reduce((sum, one) => sum + one, 0) / others.length;
    const from = Object.fromEntries(others.map((zone) => [zone, `${Number(rate.toFixed(3))}/s`]));
    return { service: `${namespace}/${service}`, from, ...(inCluster && { inCluster }) };
  });
}

/** Long enough for everything that Kubernetes does by itself. What is still missing then stays missing. */
function lengthOf(setup: TrialSetup, placement: Placement, { trial, targets }: PlannedTrial): Micros {
  const { model, nodes, warmUpUs } = setup;
  const involved = [...new Set(targets.flatMap((target) => target.involved))];
  if (trial.kind === "drain") return upgradeWaitUs(setup, placement, [trial.target]);
  if (trial.kind === "rollout") {
    const pods = placement.pods.get(trial.target)?.length ?? 0;
    return PAUSE_US + pods * replacementUs(setup, trial.target);
  }
  const lost =
    trial.kind === "nodeFailure" ? 1 : nodes.filter((node) => zoneOf(model, node) === trial.target).length;
  const evictionsUs = (lost / Math.max(0.01, model.controlPlane.controllerManager.nodeEvictionRate)) * SECOND;
  // Pods that stay for more than a day count as never evicted.
  const toleratedUs = involved
    .map((name) => tolerationSeconds(setup, name) * SECOND)
    .reduce((longest, us) => (us <= DAY ? Math.max(longest, us) : longest), 0);
  const extraUs = Math.max(0, toleratedUs - DEFAULT_TOLERATION_US);
  return Math.ceil((OUTAGE_BASE_US + warmUpUs + evictionsUs + extraUs) / MINUTE) * MINUTE;
}

/** An upper bound on how long the drains of these nodes wait for budgets that allow one disruption at a time. */
function upgradeWaitUs(setup: TrialSetup, { pods }: Placement, nodes: readonly string[]): Micros {
  const longestUs = new Map(nodes.map((node) => [node, 0]));
  for (const [workload, locations] of pods) {
    const stepUs = replacementUs(setup, workload);
    const counts = new Map<string, number>();
    for (const { node } of locations) counts.set(node, (counts.get(node) ?? 0) + 1);
    for (const [node, count] of counts) {
      const before = longestUs.get(node);
      // Pods from nodes that were drained earlier may have joined them.
      if (before !== undefined) longestUs.set(node, Math.max(before, (2 * count + 1) * stepUs));
    }
  }
  return [...longestUs.values()].reduce((sum, one) => sum + one, PAUSE_US);
}

/** An upper bound on the time to replace one pod, in whole minutes. */
function replacementUs({ workloads, start, model }: TrialSetup, name: string): Micros {
  const object = workloads.get(name);
  const spec = object && podSpecOf(object);
  if (object === undefined || spec === undefined) return MINUTE;
  const timings: PodTimings = model.kubelet.timings?.get(name) ?? model.kubelet;
  const longestUs = (variate: Variate | undefined): Micros => (variate ? quantile(variate, 0.999) : 0);
  const hookSeconds = Math.max(0, ...spec.containers.map(({ preStop }) => preStopSeconds(preStop)));
  const stopUs = Math.min(
    spec.terminationGracePeriodSeconds * SECOND,
    hookSeconds * SECOND + longestUs(timings.terminationUs),
  );
  const observedUs = (start.pods.get(name) ?? []).reduce(
    (longest, { createdUs, readyUs }) => Math.max(longest, (readyUs ?? 0) - createdUs),
    0,
  );
  // The pods of a snapshot did not start in the run, so their start is estimated too.
  const probeSeconds = spec.containers
    .flatMap(({ startupProbe, readinessProbe }) => [startupProbe, readinessProbe])
    .reduce((sum, probe) => sum + (probe ? probe.initialDelaySeconds + probe.periodSeconds : 0), 0);
  const { sandboxUs, readinessUs } = timings.start;
  const estimatedUs =
    longestUs(sandboxUs) + longestUs(timings.readyUs ?? readinessUs) + probeSeconds * SECOND;
  const minReadyUs = ("minReadySeconds" in object ? object.minReadySeconds : 0) * SECOND;
  // A replacement that takes more than a day counts as one that never finishes.
  const totalUs = Math.min(DAY, stopUs + Math.max(observedUs, estimatedUs) + minReadyUs);
  return Math.ceil(totalUs / MINUTE + 2) * MINUTE;
}

/** How long the pods stay on an unreachable node. It is Infinity if they are never evicted. */
export function tolerationSeconds({ workloads }: TrialSetup, name: string): number {
  const object = workloads.get(name);
  return unreachableToleratedUs((object && podSpecOf(object))?.tolerations ?? []) / SECOND;
}
