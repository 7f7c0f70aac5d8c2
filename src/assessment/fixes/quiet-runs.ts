/** Builds the runs that test ordinary operation, and reads from their pods how far the operation got. */
import { present } from "../../base/assert.js";
import type { PodRow } from "../../base/metrics/replication.js";
import { countsPods, type Operation } from "../../base/operations.js";
import { HOUR, MINUTE } from "../../base/units/time.js";
import type { FailureModel } from "../../cluster/model/failures.js";
import type { Model } from "../../cluster/model/model.js";
import type { RolloutModel } from "../../cluster/model/workload.js";
import { subjectOf } from "../../kube/rules/workload-kinds.js";

/** By this time, the members of a store that start in turn are running too. */
export const STARTED_US = 20 * MINUTE;
/** The time for each step, such as scaling. It covers the start of new nodes, and several rounds of evictions. */
const STEP_US = HOUR;

/** What one run does. `node` is the node to drain. */
export interface OperationRun extends Operation {
  readonly maximum?: number;
  readonly node?: string;
}

/** Returns the cluster without failures, runbooks, users or jobs, so that nothing but the operation changes it. */
export function quietModel(model: Model): Model {
  const { load: _load, finishJobs: _finishJobs, requirements: _requirements, clusters, ...kept } = model;
  const horizonUs = STARTED_US + 2 * STEP_US;
  return {
    ...kept,
    ...(clusters && {
      clusters: clusters.map((cluster) => ({ ...cluster, model: quietModel(cluster.model) })),
    }),
    warmUpUs: 0,
    horizonUs,
    earlyEnd: undefined,
    onlyFailure: undefined,
    metrics: { ...model.metrics, seriesIntervalUs: horizonUs },
    failures: [],
    actors: [],
    arrivals: [],
    rollouts: [],
    traffic: [],
  };
}

/** `quiet` is a result of {@link quietModel}. */
export function modelWith(quiet: Model, run: OperationRun): Model {
  const rollouts = rolloutsOf(quiet, run);
  const clusters = quiet.clusters?.map((cluster) =>
    cluster.name === run.cluster ? { ...cluster, model: { ...cluster.model, rollouts } } : cluster,
  );
  const failures = run.node === undefined ? [] : [drainOf(quiet, run.node, beginUsOf(run))];
  return { ...quiet, ...(clusters && { clusters }), rollouts, failures, horizonUs: beginUsOf(run) + STEP_US };
}

/** Returns what `RehearsedOperation.reached` means. An operation that still makes progress at the end counts as finished. */
export function reachedIn(pods: readonly PodRow[], run: OperationRun): number {
  const beginUs = beginUsOf(run);
  const alive = pods.filter(
    ({ workload, cluster, endedUs }) => workload === run.of && cluster === run.cluster && endedUs === null,
  );
  const scheduled = alive.filter(({ node }) => node !== "");
  if (countsPods(run)) return scheduled.length;
  const isFinished =
    run.kind === "drain"
      ? alive.every(({ node }) => node !== run.node)
      : alive.length === scheduled.length && alive.every(({ createdUs }) => createdUs >= beginUs);
  const isProgressing = alive.some(({ readyUs }) => readyUs !== null && readyUs > beginUs + STEP_US / 2);
  return Number(isFinished || isProgressing);
}

function beginUsOf({ isAtMaximum }: Operation): number {
  return isAtMaximum ? STARTED_US + STEP_US : STARTED_US;
}

function rolloutsOf({ objects }: Model, run: OperationRun): RolloutModel[] {
  const workload = objects.find((object) => subjectOf(object) === run.of);
  const { kind, metadata } = present(workload, "an operation has a workload");
  if (kind !== "Deployment" && kind !== "StatefulSet" && kind !== "ReplicaSet") return [];
  const target = { kind, namespace: metadata.namespace, name: metadata.name };
  const rollouts: RolloutModel[] = [];
  if (run.maximum !== undefined)
    rollouts.push({ ...target, atUs: STARTED_US, change: { kind: "scale", replicas: run.maximum } });
  if (run.kind === "rollout")
    rollouts.push({ ...target, atUs: beginUsOf(run), change: { kind: "template" } });
  return rollouts;
}

function drainOf({ topology }: Model, name: string, atUs: number): FailureModel {
  const node = present(
    topology.nodes.find((candidate) => candidate.name === name),
    "a drained node is in the topology",
  );
  return {
    name: `drain of ${name}`,
    kind: "drain",
    targets: [{ kind: "node", node: node.id }],
    occurrence: { kind: "at", timesUs: [atUs] },
  };
}
