/**
 * Simulates one ordinary operation, for ordinary-operation.ts, and reads from the pods how far it got.
 *
 * The run is *quiet*: it has no failures and no users, so nothing but the operation can hold a pod back. For example, the run
 * for a drain at the autoscaler's maximum lets the cluster start for 20 minutes, scales the workload, drains the node an hour
 * later, and ends after another hour. The drain has finished if no pod of the workload is left on the node.
 */

import { present } from "../../base/assert.ts";
import type { PodRow, Replication } from "../../base/metrics/replication.ts";
import { formatSubject } from "../../base/metrics/subject.ts";
import { countsPods, type Operation } from "../../base/operations.ts";
import { HOUR, MINUTE } from "../../base/units/time.ts";
import type { FailureModel } from "../../cluster/model/failures.ts";
import type { Model, ScenarioModel } from "../../cluster/model/model.ts";
import type { RolloutModel } from "../../cluster/model/workload.ts";
import type { RunnerOptions } from "../../experiments/runner/runner.ts";
import { subjectOf } from "../../kube/rules/workload-kinds.ts";
import type { DiagnosedNeed } from "../../remedies/fixes/fix.ts";
import { assess } from "../assess.ts";
import { ChallengeStopped, FailedTrial } from "../challenge/errors.ts";
import { compactRun } from "../own-runs.ts";
import { resultsOfAssessment, type VersionResults } from "../version-results.ts";
import { needsOf } from "./needs.ts";

/** By this time, the members of a store that start in turn are running too. */
export const STARTED_US = 20 * MINUTE;
/** The time for each step, such as scaling. It covers the start of new nodes, and several rounds of evictions. */
const STEP_US = HOUR;

/** What one run does. */
export interface OperationRun extends Operation {
  /** The number of replicas to which it first scales the workload. */
  readonly maximum?: number;
  /** The node to drain. */
  readonly node?: string;
}

export interface SimulatedOperation {
  /** As in {@link reachedIn}. */
  readonly reached: number;
  /** The ResourceQuota that has refused a pod of the workload. */
  readonly quota: string | undefined;
  /** The fixes that might let it get further. */
  readonly needs: () => DiagnosedNeed[];
}

/** `quiet` is a result of {@link quietScenario}. Throws {@link ChallengeStopped} if it was interrupted. */
export async function simulateOperation(
  quiet: ScenarioModel,
  operation: OperationRun,
  runner: RunnerOptions,
): Promise<SimulatedOperation> {
  const compiled = { ...quiet, model: modelWith(quiet.model, operation) };
  const keep = (run: Replication) => ({ ...compactRun(run), reached: reachedIn(run.pods, operation) });
  const assessment = await assess(
    { compiled, objectives: [], purpose: "verdict", runs: { keep } },
    "runs",
    runner,
  );
  if (assessment === undefined) throw new ChallengeStopped();
  const { failed, replications } = assessment.ownRuns;
  if (failed[0] !== undefined) throw new FailedTrial(failed[0].error);

  const { reached, conditions = [] } = present(replications[0], "a quiet scenario has a run");
  const refusal = conditions.find(({ condition, of }) => condition === "overQuota" && of === operation.of);
  const needs = (): DiagnosedNeed[] => needsToUnblock(operation, resultsOfAssessment(assessment, false));
  return { reached, quota: refusal?.facts?.quota, needs };
}

function needsToUnblock({ kind, of, node }: OperationRun, results: VersionResults): DiagnosedNeed[] {
  const subjects = node === undefined ? [of] : [of, formatSubject({ kind: "node", name: node })];
  const diagnosed = subjects.flatMap((subject) => needsOf(results, { kind: "state", of: subject }));
  if (kind !== "rollout") return diagnosed;
  // Whatever keeps the surge pod from running, a rollout can stop an old pod first.
  const run = present(results.runs[0], "a quiet scenario has a run");
  return [{ fix: "unblockRollout", subject: of, model: results.model, run, failures: [] }, ...diagnosed];
}

/** Returns one quiet run under the first policy. */
export function quietScenario(compiled: ScenarioModel): ScenarioModel {
  return {
    ...compiled,
    model: quietModel(compiled.model),
    policies: compiled.policies.slice(0, 1),
    replications: 1,
    options: { ...compiled.options, controlRun: false, playback: false, events: false },
  };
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

/** Adds the operation to a result of {@link quietModel}. */
export function modelWith(quiet: Model, run: OperationRun): Model {
  const rollouts = rolloutsOf(quiet, run);
  const clusters = quiet.clusters?.map((cluster) =>
    cluster.name === run.cluster ? { ...cluster, model: { ...cluster.model, rollouts } } : cluster,
  );
  const failures = run.node === undefined ? [] : [drainOf(quiet, run.node, beginUsOf(run))];
  return { ...quiet, ...(clusters && { clusters }), rollouts, failures, horizonUs: beginUsOf(run) + STEP_US };
}

/**
 * For running and scaling, it returns the number of pods that have a node. For a drain or a rollout, it returns 1 if that has
 * finished, and otherwise 0. One that has made a pod Ready in its last half hour is only slow, and counts as finished.
 */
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
