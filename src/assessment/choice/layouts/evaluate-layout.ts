/**
 * Evaluates the runs of one layout, under each of its failures separately.
 *
 * A comparison shows a table of layouts and failures, so each failure has runs, verdicts and a recovery table of its own.
 * Not every objective applies to every failure. For example, a layout has an RTO objective for `web`, and loses centre a
 * in some runs and centre c in others. If `web` has an RTO only in the former, the objective gets a verdict only under the
 * loss of a. If it has none in any run, the objective is evaluated under both, so that it does not silently disappear.
 */

import type { CompactRun } from "../../../base/metrics/replication.ts";
import type { Problem } from "../../../base/problem.ts";
import type { CommitLatency } from "../../../cluster/etcd/commit-latency.ts";
import type { VariantVerdict } from "../../../experiments/execution/kind.ts";
import type { ExperimentHeader } from "../../../experiments/runner/experiment.ts";
import { narrowedTo, type ObjectiveContext } from "../../../experiments/runner/objective-context.ts";
import {
  evaluateObjectives,
  isUntested,
  untestedVerdicts,
  type Verdict,
} from "../../../experiments/runner/objectives.ts";
import type { RunSummary } from "../../../experiments/runner/task.ts";
import { injectedIn } from "../../../experiments/statistics/failure-runs.ts";
import { type SummaryRow, summarise } from "../../../experiments/statistics/summary.ts";
import { wasDownBefore } from "../../../outages/recovery-time.ts";
import { factsUnder, type TrialFacts } from "../../../outages/trial-facts.ts";
import type { Objective } from "../../../scenario/objectives.ts";
import type { ChallengeRecord } from "../../challenge/challenge.ts";
import { numberedRuns } from "../../challenge/chosen-runs.ts";
import { findingsUnder, openMisses } from "../../challenge/risk-reasons.ts";
import type { PlacementFindings } from "../../challenge/risks.ts";
import { recoveryTable } from "../../judgement/recovery-table.ts";
import type { ScenarioResults } from "../../scenario-results.ts";
import type { LayoutSketch } from "./layout-sketch.ts";
import type { LayoutView } from "./layouts-view.ts";

/** What a layout's file says. It is plain data, which a shard stores. */
export interface DescribedLayout {
  readonly header: ExperimentHeader;
  readonly question: string;
  readonly facts: TrialFacts;
  readonly sketch: LayoutSketch;
  readonly objectives: readonly Objective[];
  readonly context: ObjectiveContext;
  /** Set without `--objectives`. The objectives then guide the choice and its label, but not the exit code or the tables. */
  readonly isAdvisory?: true;
  /** Set if `seatrial run` would have several of its failures in one run. */
  readonly combinesFailures?: true;
  readonly unmodelled: readonly Problem[];
}

/** What was simulated of a layout. */
export interface LayoutRuns {
  /** The latencies of an etcd write without any failure. */
  readonly latencies: readonly CommitLatency[];
  readonly failures: readonly RunsOfLayoutFailure[];
}

interface RunsOfLayoutFailure {
  readonly name: string;
  readonly hasRandomTimes?: true;
  readonly runs: readonly RunSummary[];
}

/** Its runs are the own runs of the failure, followed by those on placements that the challenge chose. */
interface SummarisedFailure extends Omit<RunsOfLayoutFailure, "runs"> {
  readonly runs: readonly Omit<RunSummary | CompactRun, "series">[];
  readonly summary: readonly SummaryRow[];
}

export interface EvaluatedLayout {
  readonly view: LayoutView;
  /** The verdicts that decide the exit code. An advisory layout has none. */
  readonly verdicts: readonly VariantVerdict[];
}

export function evaluateLayout(
  layout: DescribedLayout,
  { latencies, failures }: LayoutRuns,
  { findings, chosenRuns = [] }: Partial<ChallengeRecord> = {},
): EvaluatedLayout {
  const { header, question, sketch, objectives, isAdvisory, facts, context } = layout;
  const summarised = failures.map((failure) => withChosenRuns(failure, chosenRuns, header));
  const neverMeasured = objectives.filter((objective) =>
    summarised.every(({ summary }) => isUntested(objective, summary)),
  );
  const failureNames = failures.map(({ name }) => name);
  const evaluated = summarised.map((failure) => {
    const verdicts = verdictsUnder(failure, layout, neverMeasured);
    const trialFacts = factsUnder(facts, failure.name, failureNames);
    return {
      failure: failure.name,
      verdicts,
      result: resultsUnder(failure, layout, verdicts, trialFacts, findings),
    };
  });

  const hasStandby = sketch.sites.some(({ centres }) => centres.some(({ isStandby }) => isStandby));
  const cells = evaluated.map(({ failure, result }) => ({ failure, result, hasStandby }));
  const [policy = ""] = header.policies;
  const untested = objectives.flatMap((objective) => untestedVerdicts(objective, policy, context));
  const view = { name: header.name, latencies, question, sketch, cells, hasUntested: untested.length > 0 };
  if (isAdvisory) return { view, verdicts: [] };

  const tested = evaluated.flatMap(({ failure, verdicts }) =>
    verdicts.map((verdict) => ({ variant: layoutVariantName(header.name, failure), ...verdict, failure })),
  );
  return {
    view,
    verdicts: [...tested, ...untested.map((verdict) => ({ variant: header.name, ...verdict }))],
  };
}

/** The name of a layout's runs under one failure, in the result files. */
export function layoutVariantName(layout: string, failure: string): string {
  return `${layout}, ${failure}`;
}

function withChosenRuns(
  failure: RunsOfLayoutFailure,
  chosenRuns: ChallengeRecord["chosenRuns"],
  { policies, replications }: ExperimentHeader,
): SummarisedFailure {
  const chosen = chosenRuns.filter((run) => run.failure === failure.name);
  const allRuns = [...failure.runs, ...numberedRuns(chosen, [failure.name], replications)];
  const runs = allRuns.map(({ series: _, ...run }) => run);
  return { ...failure, runs, summary: summarise(policies, runs).rows };
}

function verdictsUnder(
  { runs, summary }: SummarisedFailure,
  { header, objectives, context }: DescribedLayout,
  neverMeasured: readonly Objective[],
): Verdict[] {
  // A Service that was already down has no recovery time either, but its objectives still apply.
  const wasDown = runs.some((run) => Object.keys(run.backends ?? {}).some((of) => wasDownBefore(run, of)));
  const applicable = objectives.filter(
    (objective) => wasDown || neverMeasured.includes(objective) || !isUntested(objective, summary),
  );
  const verdicts = evaluateObjectives(
    applicable,
    header.policies,
    summary,
    narrowedTo(context, injectedIn(runs)),
  );
  // An objective that names another failure gets its verdict under that one.
  return verdicts.filter(({ untested }) => untested === undefined);
}

function resultsUnder(
  failure: SummarisedFailure,
  { header, objectives, isAdvisory }: DescribedLayout,
  verdicts: readonly Verdict[],
  trialFacts: TrialFacts,
  findings: PlacementFindings | undefined,
): ScenarioResults {
  const { name, hasRandomTimes, runs, summary } = failure;
  const placements = findings && !hasRandomTimes ? placementsUnder(findings, name, verdicts) : undefined;
  // The recovery table of an advisory layout marks nothing as missed.
  const { recovery: _, ...withoutRequirements } = trialFacts;
  const sources = {
    ...(isAdvisory ? { ...withoutRequirements, advisoryObjectives: objectives } : trialFacts),
    separateFailures: [],
    runs,
    verdicts: isAdvisory ? [] : verdicts,
    placements,
  };
  const recovery = header.policies.flatMap((policy) => recoveryTable(sources, policy) ?? []);
  return {
    ...header,
    question: "",
    runs,
    summary,
    comparison: [],
    objectives: verdicts,
    recovery,
    trialFacts,
    placements,
  };
}

/** Returns the results of a cell as `seatrial run` has them. The recovery table of an advisory layout marks no miss. */
export function withMarkedMisses(results: ScenarioResults): ScenarioResults {
  const { policies, trialFacts, runs, objectives: verdicts, placements } = results;
  const sources = { ...trialFacts, separateFailures: [], runs, verdicts, placements };
  return { ...results, recovery: policies.flatMap((policy) => recoveryTable(sources, policy) ?? []) };
}

/** The risks are narrowed here, because the table of an advisory layout has no verdicts by which to tell a risk from a miss. */
function placementsUnder(
  findings: PlacementFindings,
  failure: string,
  verdicts: readonly Verdict[],
): PlacementFindings {
  return {
    ...findingsUnder(findings, failure),
    risks: findings.risks.map((risk) => ({ ...risk, misses: openMisses(risk, failure, verdicts) })),
  };
}
