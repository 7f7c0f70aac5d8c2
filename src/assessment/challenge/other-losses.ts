/**
 * A policy can win because its pods are not where the scenario's failure is. This module moves that failure to each other
 * centre, site, rack or node, and searches for bad placements under all of them (challenge.ts).
 */
import { present } from "../../base/assert.js";
import { partsOfName, standardName } from "../../base/failures/occurrence-names.js";
import type { CompactRun } from "../../base/metrics/replication.js";
import { isDeepEqual } from "../../base/units/plain-data.js";
import type { FailureModel } from "../../cluster/model/failures.js";
import type { ScenarioModel } from "../../cluster/model/model.js";
import type { Version } from "../../experiments/input/derived-scenario.js";
import type { OpenedScenario } from "../../experiments/input/open-scenario.js";
import { concurrently } from "../../experiments/runner/concurrency.js";
import { scenarioPlan } from "../../experiments/runner/experiment.js";
import { runPlan } from "../../experiments/runner/runner.js";
import { heldRun, planRuns } from "../../experiments/runner/runs.js";
import { subjectOf } from "../../kube/rules/workload-kinds.js";
import { failuresToTry } from "../../outages/each-failure.js";
import { type LossKind, survivalOf } from "../../outages/loss-kinds.js";
import { BEFORE_FAILURE_US, settlingUs } from "../../outages/settling.js";
import type { LossTrial, LostPods } from "../choice/loss-trials.js";
import { versionResults } from "../version-results.js";
import { resultOfTrial, unlessStopped } from "./errors.js";
import { failuresWith, turnsOf } from "./failure-runs.js";
import { searchPlacements } from "./placements.js";
import type { TrialOptions } from "./trials.js";
import { worseRuns } from "./worse-runs.js";

/** The search covers the placements that these few runs lack. */
const ROUNDS_MAX = 2;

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
  { compiled: given, objectives }: Version,
  kind: LossKind,
  { known, ...runner }: TrialOptions,
): Promise<LossTrial> {
  const { survival, isLoss } = kind;
  const { compiled, originals } = await inEachPlace(given, kind);
  if (originals.length === 0) return { survival, isLoss, others: [], searched: [] };
  const turns = turnsOf(given.model);
  const planned = planRuns(1, compiled.replications);
  const runs = planned.map(({ replication }) => {
    const original = originals[replication % originals.length];
    const round = Math.floor(replication / originals.length);
    return original && known?.(round * turns.length + turns.indexOf(original));
  });
  const missing = planned.filter(({ replication }) => runs[replication] === undefined);
  const plan = scenarioPlan(compiled, missing, ({ pods: _pods, nodes: _nodes, ...run }): CompactRun => run);
  for (const outcome of await runPlan(plan, runner)) runs[outcome.replication] = resultOfTrial(outcome);
  const version = { compiled, objectives };
  // As with `--each-failure`, the machines that were selected stand for all.
  const files = { ...opened, options: { ...opened.options, eachFailure: isOfMachines(kind) } };
  const options = { ...runner, known: (replication: number) => runs[replication] };
  const search = await searchPlacements(files, version, options, "everything");
  const challenge = { findings: search.findings, chosenRuns: await worseRuns(search) };
  const ended = runs.flatMap((run, replication) =>
    run ? heldRun({ variant: 0, policyIndex: 0, replication }, { ...run, replication }) : [],
  );
  const { failures } = versionResults(version, ended, true).table;
  return {
    survival,
    isLoss,
    lostPods: lostPodsIn(
      runs.flatMap((run) => run?.failures ?? []),
      compiled,
    ),
    others: failures.filter(({ failure }) => !originals.some((one) => one?.name === failure)),
    searched: versionResults(version, ended, true, challenge).table.failures,
  };
}

function lostPodsIn(rows: CompactRun["failures"], { model }: ScenarioModel): LostPods[] {
  const replicas = new Map(
    model.objects.flatMap((one) =>
      one.kind === "Deployment" || one.kind === "StatefulSet"
        ? [[subjectOf(one), one.replicas] as const]
        : [],
    ),
  );
  return rows.flatMap(({ workload: of, failure, capacity, rtoUs, censored }): LostPods | [] => {
    const [value, size] = [capacity?.lostPods ?? 0, replicas.get(of)];
    if (rtoUs !== null || censored || size === undefined) return [];
    return { measure: "lostPods", of, value, failure, isAll: size > 1 && value >= size };
  });
}

function isOfMachines({ survival }: LossKind): boolean {
  return survival === "anyNode" || survival === "anyRack";
}

/** `originals` has the scenario's own failure for each place that has one, if that is alone in its runs. */
async function inEachPlace(
  given: ScenarioModel,
  kind: LossKind,
): Promise<{ compiled: ScenarioModel; originals: (FailureModel | undefined)[] }> {
  const { model } = given;
  const timed = kind.failures.find(({ occurrence }) => occurrence.kind === "at");
  const occurrence =
    timed?.occurrence.kind === "at"
      ? timed.occurrence
      : ({ kind: "at", timesUs: [model.warmUpUs + BEFORE_FAILURE_US] } as const);
  const [atUs = 0] = occurrence.timesUs;
  // Machines are selected by the pods that they hold, so one round has a bad case of each kind.
  const rounds = isOfMachines(kind)
    ? 1
    : Math.min(ROUNDS_MAX, Math.ceil(given.replications / (turnsOf(model).length || 1)));
  const standard = await failuresToTry(given, {
    atUs,
    rounds,
    ...(isOfMachines(kind) ? { exhaustiveMax: 0 } : { survive: [kind.survival] }),
  });
  const places = standard.filter(
    (one) => survivalOf(one) === kind.survival && one.kind === "power" && one.sampleOf === undefined,
  );
  const originals = places.map(({ targets }) =>
    kind.failures.find(
      (one) =>
        one.occurrence.kind === "at" &&
        isDeepEqual(one.targets, targets) &&
        failuresWith(one, model).length === 1 &&
        turnsOf(model).includes(one),
    ),
  );
  const failures = places.map(({ name, targets }, index): FailureModel => {
    const like = timed ?? kind.failures[0];
    const parts = present(partsOfName(name), "a standard failure has a standard name");
    const { expected: _, ...failure } = originals[index] ?? {
      kind: "power",
      ...like,
      name: kind.isLoss
        ? standardName({ ...parts, state: like?.kind === "isolate" ? "isolated" : "lost" })
        : `${like?.kind} in ${parts.subject}${parts.suffix}`,
      targets,
      occurrence,
    };
    return { ...failure, separateRuns: true };
  });
  const horizonUs = timed ? model.horizonUs : atUs + settlingUs(model);
  const compiled = {
    ...given,
    model: { ...model, failures, horizonUs },
    replications: rounds * failures.length,
    options: { ...given.options, controlRun: true },
  };
  return { compiled, originals };
}
