/** Evaluates the runs of one scenario under one or more scheduling policies, and writes their results. */

import { Assessment } from "../../assessment/assessment.ts";
import type { ChallengeRecord } from "../../assessment/challenge/challenge.ts";
import type { CandidateEvidence } from "../../assessment/choice/candidates.ts";
import type { TriedPolicy } from "../../assessment/choice/loss-trials.ts";
import { evidenceOf, withTrials } from "../../assessment/choice/policies/assess-policies.ts";
import { csvMetricsOf } from "../../assessment/choice/policies/csv-metrics.ts";
import { choosePolicy } from "../../assessment/choice/policies/policy-choice.ts";
import { gainOf } from "../../assessment/choice/policies/policy-gain.ts";
import type { PolicyNeed } from "../../assessment/choice/policies/policy-needs.ts";
import { policyTableOf } from "../../assessment/choice/policies/policy-table.ts";
import { missingChallenge, type Reason } from "../../assessment/judgement/reasons.ts";
import type { Margins } from "../../assessment/margins/types.ts";
import { SHARD_SETUP } from "../../assessment/released-reasons.ts";
import type { ScenarioResults } from "../../assessment/scenario-results.ts";
import { type LossFits, withSurvivors } from "../../assessment/survivors.ts";
import { commandLine } from "../../base/command-line.ts";
import type { ObjectLines } from "../../base/metrics/settings.ts";
import { type Former, withCurrentNames, withFormerNames } from "../../base/translation.ts";
import { VERSION } from "../../base/version.ts";
import type { Model, ScenarioModel } from "../../cluster/model/model.ts";
import type { ExperimentKind } from "../../experiments/execution/kind.ts";
import { unsettledWarnings } from "../../experiments/execution/until-settled.ts";
import { type RepeatOptions, repeatCommand, replayCommand } from "../../experiments/input/open-scenario.ts";
import { inputsHash, replicationCommand } from "../../experiments/input/provenance.ts";
import type { ExperimentInputs } from "../../experiments/results/csv.ts";
import { DIFFERENCES_FILE } from "../../experiments/results/differences.ts";
import { unmeasuredWarnings } from "../../experiments/results/rankings.ts";
import type { RenderedRun } from "../../experiments/results/run-table.ts";
import { scenarioTableNames } from "../../experiments/results/scenario-tables.ts";
import {
  type CompactResult,
  failedScenarioRun,
  resultOf,
  scenarioOutcome,
} from "../../experiments/runner/experiment.ts";
import { type LaterCosts, withCosts } from "../../experiments/runner/later-costs.ts";
import type { RunOutcome } from "../../experiments/runner/runs.ts";
import { constantWarnings } from "../../experiments/statistics/summary.ts";
import { RECOVERY_FILE } from "../../outages/recovery-csv.ts";
import { amountOf } from "../../policies/framework/pod-requests.ts";
import type { Improvements } from "../../remedies/improvements/types.ts";
import type { FixFiles } from "../../remedies/patch/fix-files.ts";
import { type CompareReport, compareReportOf } from "../../report/data/compare.ts";
import { type RunReport, type RunReportInput, runReportOf } from "../../report/data/run.ts";
import { DIAGNOSES_FILE } from "../../report/diagnoses-csv.ts";
import { LOSSES_FILE } from "../../report/losses-csv.ts";
import { solutionNotes } from "../../report/patch-notes.ts";
import { POLICIES_FILE } from "../../report/policies-csv.ts";
import type { SourcedInputs } from "../../report/print/inputs.ts";
import { REPORT_FILE } from "../../report/report-file-name.ts";
import { summaryOf } from "../../report/summary/summary.ts";
import type { Summary } from "../../report/summary/types.ts";
import type { NodePoolCount } from "../../scenario/compile/topology.ts";
import type { Objective } from "../../scenario/objectives.ts";
import type { ChooseFixes } from "./chosen-fixes.ts";
import { fixResultFiles } from "./fix-files.ts";
import { reportFile } from "./report-page.ts";
import { writeResult } from "./scenario-files.ts";
import { witnessFiles } from "./witness-files.ts";

export interface ScenarioDetails {
  readonly kind: "Scenario";
  readonly result: CompactResult;
  readonly model: Model;
  readonly answer: Summary;
  /** The same result in the form that the reports take. */
  readonly report: ScenarioResults;
  readonly inputs: ExperimentInputs;
  readonly sourcedInputs: SourcedInputs;
  /** Warnings about the input files. */
  readonly warnings: readonly string[];
  readonly skippedPolicies: number;
  /** Whether `seatrial run` accepts `--try-fixes` for the same input. */
  readonly hasTryFixes: boolean;
  /** The text of fixes.patch, without its comment. */
  readonly fixPatch?: string | undefined;
  /** It is set if a search for fixes has a solution. */
  readonly chooseFixes?: ChooseFixes;
}

export interface Setup {
  readonly scenario: ScenarioModel;
  readonly question: string;
  readonly objectives: readonly Objective[];
  readonly inputs: ExperimentInputs;
  /** Warnings about the input files, which the report page lists. */
  readonly warnings: readonly string[];
  readonly repeat: RepeatOptions;
  readonly nodes: readonly NodePoolCount[];
  /** The number of the scenario's policies that `run` left out by default. */
  readonly skippedPolicies: number;
  readonly settingLines: ObjectLines | undefined;
  readonly sourcedInputs: SourcedInputs;
  readonly improvements?: Improvements;
  readonly fixFiles?: FixFiles;
  readonly chooseFixes?: ChooseFixes;
  readonly margins?: Margins;
  readonly costs?: LaterCosts;
  readonly until?: number;
  /** It is absent if no placement can change the answer, or with `omission`. */
  readonly assessed?: readonly ChallengeRecord[];
  readonly omission?: Reason<"unchallenged"> | undefined;
  /** It is absent unless the test was made. */
  readonly fits?: LossFits;
  /** Whether the policies were given with `--policy`. */
  readonly namesPolicies?: boolean;
  /** It is absent if there are no other losses to try. */
  readonly tried?: readonly TriedPolicy[];
  readonly needs?: readonly PolicyNeed[] | undefined;
  readonly planned?: readonly ScenarioResults[];
}

export const SCENARIO: ExperimentKind<ScenarioDetails, Setup, RenderedRun> = {
  evaluate(setup, outcomes) {
    const { scenario, until, inputs, warnings, repeat, nodes, skippedPolicies } = setup;
    const { settingLines, improvements, margins } = setup;
    const result = ownResult(setup, outcomes);
    const { verdicts, report, evidence } = reportOf(setup, result);
    const summary = summaryOf(report, (run) =>
      replayCommand(repeat, { ...run, seed: result.header.seed }, nodes),
    );
    const answer = {
      ...summary,
      ...planHintOf(summary, setup),
      ...(improvements && { improvements }),
      ...(margins && { margins }),
    };
    const { model, eventsOf } = scenario;
    const runWarnings = result.replications.flatMap((run) => run.warnings);
    const details: ScenarioDetails = {
      kind: "Scenario",
      result,
      model,
      answer,
      report,
      inputs,
      sourcedInputs: setup.sourcedInputs,
      warnings,
      skippedPolicies,
      hasTryFixes:
        scenario.policies.length === 1 &&
        repeat.variantOf === undefined &&
        (model.failures.length > 0 || setup.assessed !== undefined || setup.objectives.length > 0),
      fixPatch: setup.fixFiles?.patch,
      ...(setup.chooseFixes && { chooseFixes: setup.chooseFixes }),
    };
    return {
      details,
      verdicts,
      warnings: [
        ...new Set([
          ...runWarnings,
          ...constantWarnings(result.comparison, result.summary, result.replications),
          ...(until === undefined
            ? []
            : unsettledWarnings({ ...scenario, replications: result.header.replications }, result, until)),
          ...unmeasuredWarnings(scenario.declaredMetrics ?? [], result.summary),
        ]),
      ],
      write: (folder, isStopped) =>
        writeResult(
          folder,
          isStopped ? { ...result, complete: false } : result,
          {
            version: VERSION,
            displayNames: model.displayNames,
            events: eventsOf !== undefined,
            inputs,
            recovery: report.recovery,
            compared: report.policies.length > 1 ? report : undefined,
            policyTable: summary.policyTable,
            csvMetrics: summary.policyTable && csvMetricsOf(report, model, summary.policyTable),
            ownTable: report.planned?.length ? policyTableOf(report, choosePolicy(report)) : undefined,
            settingLines,
            improvements,
            margins,
          },
          [
            reportFile(scenarioReport(details), model.displayNames),
            ...witnessFiles(evidence?.findings, evidence?.bases ?? {}, folder),
            ...fixResultFiles(setup.fixFiles, solutionNotes(answer), folder),
          ],
        ),
    };
  },
  files: ({ scenario, tried }) => [
    ...scenarioTableNames(scenario),
    DIAGNOSES_FILE,
    ...(scenario.model.failures.length > 0 ? [RECOVERY_FILE] : []),
    ...(scenario.policies.length > 1 ? [POLICIES_FILE, DIFFERENCES_FILE] : []),
    ...(tried ? [LOSSES_FILE] : []),
    REPORT_FILE,
  ],
  describeFailure: ({ scenario, repeat, nodes }, run) =>
    failedScenarioRun(scenario, run, run.error, (named) => repeatCommand(repeat, named, nodes)),
  storedSetup: {
    write: (setup) => withFormerNames(setup, SHARD_SETUP),
    read: (stored: Former<Setup, typeof SHARD_SETUP>) => withCurrentNames(stored, SHARD_SETUP),
  },
};

export function ownResult(
  { scenario, repeat, nodes, costs }: Setup,
  outcomes: readonly RunOutcome<RenderedRun>[],
) {
  // `--until` can add replications.
  const replications = Math.max(scenario.replications, outcomes.length / scenario.policies.length);
  return resultOf({ ...scenario, replications }, withCosts(outcomes, costs).map(scenarioOutcome), (run) =>
    repeatCommand(repeat, run, nodes),
  );
}

export function resultsWith(
  { scenario, objectives, margins }: Setup,
  result: CompactResult,
  evidence?: CandidateEvidence,
) {
  const compiled = { ...scenario, replications: result.header.replications };
  const hasBusyMargin = margins?.objectives.some((one) => one.margins.some(({ input }) => input === "busy"));
  const purpose = compiled.policies.length > 1 ? "comparison" : "verdict";
  return new Assessment({ compiled, objectives, purpose, hasBusyMargin }, () => result, evidence);
}

export function assessedResults(setup: Setup, result: CompactResult) {
  const { question, settingLines, needs, planned, assessed } = setup;
  const { evidence, isComplete = true } = assessed
    ? evidenceOf(result.header.policies, assessed, (some) => resultsWith(setup, result, some).results)
    : {};
  const omission =
    setup.omission ?? (isComplete ? evidence?.omission : missingChallenge({ cause: "stopped" }));
  const { verdicts, results: judged } = resultsWith(setup, result, evidence);
  const results = withSurvivors(judged, setup.scenario.model, setup.fits);
  return { verdicts, evidence, report: { ...results, question, settingLines, needs, planned, omission } };
}

export function reportOf(setup: Setup, result: CompactResult) {
  const own = assessedResults(setup, result);
  return { ...own, report: setup.tried ? withTrials(own.report, setup.tried) : own.report };
}

function planHintOf(
  { choice, rankings }: Summary,
  { repeat, needs, namesPolicies }: Setup,
): Pick<Summary, "planHint"> {
  const survivals = choice?.challenge?.survivals ?? [];
  const isByNodes = choice && gainOf(choice, rankings)?.ranking.unit === "nodes";
  if (!isByNodes || survivals.length === 0 || needs || repeat.variantOf) return {};
  const policies = namesPolicies ? repeat.policies.flatMap(({ argument }) => ["--policy", argument]) : [];
  const flag = `--survive ${survivals.join(" ")}`;
  return { planHint: { flag, command: `${commandLine(["compare", repeat.file, ...policies])} ${flag}` } };
}

export function scenarioReport(details: ScenarioDetails): RunReport | CompareReport {
  return details.report.policies.length > 1 ? compareReportOf(reportParts(details)) : runReport(details);
}

export function runReport(details: ScenarioDetails): RunReport {
  return runReportOf(reportParts(details));
}

function reportParts(details: ScenarioDetails): RunReportInput {
  const { result, model, answer, report, inputs, warnings, skippedPolicies } = details;
  return {
    input: report,
    summary: answer,
    runs: result.replications,
    warnings: [...warnings, ...constantWarnings(result.comparison, result.summary, result.replications)],
    skippedPolicies,
    hasTryFixes: details.hasTryFixes,
    files: inputs.files,
    hash: inputsHash(inputs),
    model,
    sourcedInputs: details.sourcedInputs,
    command: (replication) =>
      replication === undefined ? inputs.command : replicationCommand(inputs, replication),
    prices: poolPrices(model),
    nodes: model.topology.nodes.map(({ name, allocatable }) => ({
      name,
      cpuCores: amountOf("cpu", allocatable.cpu ?? 0n) / 1000,
    })),
  };
}

/** The hourly price of one node, by the name of its pool. */
export function poolPrices({ autoscaling }: Model): Record<string, number> {
  return Object.fromEntries((autoscaling?.nodes?.groups ?? []).map(({ name, price }) => [name, price]));
}
