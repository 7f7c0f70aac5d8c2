/**
 * Tries a candidate of a comparison under the losses that its scenario does not have.
 *
 * A policy can win only because its pods are not where the scenario's failure is. For example, one that packs every pod into
 * centre b loses nothing when centre a fails. This module therefore moves the failure to each other centre, site, rack or node
 * (moved-failures.ts), simulates those runs, and searches for bad placements under all of them. choice/loss-trials.ts compares
 * the results of two candidates.
 */

import { present } from "../../base/assert.ts";
import type { CompactRun } from "../../base/metrics/replication.ts";
import { turnsOf } from "../../cluster/horizon/failure-turns.ts";
import type { Model, ScenarioModel } from "../../cluster/model/model.ts";
import type { Version } from "../../experiments/input/derived-scenario.ts";
import type { OpenedScenario } from "../../experiments/input/open-scenario.ts";
import { concurrently } from "../../experiments/runner/concurrency.ts";
import { scenarioPlan } from "../../experiments/runner/experiment.ts";
import { runPlan } from "../../experiments/runner/runner.ts";
import { heldRun, planRuns } from "../../experiments/runner/runs.ts";
import { subjectOf } from "../../kube/rules/workload-kinds.ts";
import type { LossKind } from "../../outages/loss-kinds.ts";
import type { LossTrial, LostPods } from "../choice/loss-trials.ts";
import { versionResults } from "../version-results.ts";
import { resultOfTrial, unlessStopped } from "./errors.ts";
import { isOfMachines, type MovedFailures, movedToEachPlace } from "./moved-failures.ts";
import { searchPlacements } from "./placements.ts";
import type { TrialOptions } from "./trials.ts";
import { worseRuns } from "./worse-runs.ts";

/** `version` has one policy. Returns undefined if it was interrupted. */
export function tryOtherLosses(
  opened: OpenedScenario,
  version: Version,
  kinds: readonly LossKind[],
  options: TrialOptions,
): Promise<LossTrial[] | undefined> {
  return unlessStopped(() => concurrently(kinds, options, (kind) => tryKind(opened, version, kind, options)));
}

async function tryKind(
  opened: OpenedScenario,
  { compiled: scenario, objectives }: Version,
  kind: LossKind,
  options: TrialOptions,
): Promise<LossTrial> {
  const { survival, isLoss } = kind;
  const moved = await movedToEachPlace(scenario, kind);
  if (moved.originals.length === 0) return { survival, isLoss, others: [], originals: [], searched: [] };
  const runs = await runsOf(moved, scenario.model, options);

  const version = { compiled: moved.compiled, objectives };
  // As with `--each-failure`, the machines that were selected stand for all.
  const files = { ...opened, options: { ...opened.options, eachFailure: isOfMachines(kind) } };
  const known = (replication: number): CompactRun | undefined => runs[replication];
  const search = await searchPlacements(files, version, { ...options, known }, "everything");
  const challenge = { findings: search.findings, chosenRuns: await worseRuns(search) };

  const outcomes = runs.map((run, replication) =>
    heldRun({ variant: 0, policyIndex: 0, replication }, { ...run, replication }),
  );
  const originalNames = new Set(moved.originals.map((original) => original?.name));
  const unchallenged = versionResults(version, outcomes, true).table.failures;
  return {
    survival,
    isLoss,
    lostPods: lostPodsIn(runs, moved.compiled),
    others: unchallenged.filter(({ failure }) => !originalNames.has(failure)),
    originals: unchallenged.filter(({ failure }) => originalNames.has(failure)),
    searched: versionResults(version, outcomes, true, challenge).table.failures,
  };
}

/** Returns the runs by their number. Those that the scenario itself has made are not simulated again. */
async function runsOf(
  { compiled, originals }: MovedFailures,
  originalModel: Model,
  { known, progress, ...runner }: TrialOptions,
): Promise<CompactRun[]> {
  const originalTurns = turnsOf(originalModel);
  const planned = planRuns(1, compiled.replications);
  const runs = planned.map(({ replication }) => {
    const original = originals[replication % originals.length];
    const round = Math.floor(replication / originals.length);
    return original && known?.(round * originalTurns.length + originalTurns.indexOf(original));
  });
  const missing = planned.filter(({ replication }) => runs[replication] === undefined);
  const plan = scenarioPlan(compiled, missing, ({ pods: _pods, nodes: _nodes, ...run }): CompactRun => run);
  progress?.runsBegan(missing.length);
  for (const outcome of await runPlan(plan, { ...runner, onProgress: () => progress?.runEnded() }))
    runs[outcome.replication] = resultOfTrial(outcome);
  return runs.map((run) => present(run, "every run is known or simulated"));
}

/** Returns how many pods each failure took from the Deployments and StatefulSets that have no RTO. */
function lostPodsIn(runs: readonly CompactRun[], { model }: ScenarioModel): LostPods[] {
  const replicasByWorkload = new Map<string, number | undefined>();
  for (const object of model.objects)
    if (object.kind === "Deployment" || object.kind === "StatefulSet")
      replicasByWorkload.set(subjectOf(object), object.replicas);
  const rows = runs.flatMap((run) => run.failures);
  return rows.flatMap(({ workload: of, failure, capacity, rtoUs, censored }): LostPods | [] => {
    const replicas = replicasByWorkload.get(of);
    if (rtoUs !== null || censored || replicas === undefined) return [];
    const value = capacity?.lostPods ?? 0;
    return { measure: "lostPods", of, value, failure, isAll: replicas > 1 && value >= replicas };
  });
}
