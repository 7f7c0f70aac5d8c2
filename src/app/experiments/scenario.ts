/**
 * The experiment that runs one scenario under one or more scheduling policies. `seatrial run` and `seatrial
 * compare` use it for a Scenario file, and for a single variant of a Study.
 */

import { type Assessment, needsAssessment } from "../../assessment/assess.js";
import type { Evidence } from "../../assessment/candidates.js";
import { assessPolicies, evidenceOf, tryContenders, withTrials } from "../../assessment/policies.js";
import { isWitness } from "../../assessment/witnesses.js";
import { commandLine } from "../../base/command-line.js";
import { isImprovedByHarm } from "../../base/metrics/before-failure.js";
import type { ObjectLines } from "../../base/metrics/settings.js";
import { VERSION } from "../../base/version.js";
import type { Model, RunOptions, ScenarioModel } from "../../cluster/model/model.js";
import { measuringBeforeFailure } from "../../cluster/under-policy.js";
import type { Experiment, ExperimentKind } from "../../experiments/execution/kind.js";
import { checkSeriesMemory } from "../../experiments/execution/size-limits.js";
import { unsettledWarnings, untilSettled } from "../../experiments/execution/until-settled.js";
import { BadInput } from "../../experiments/input/bad-input.js";
import type { OpenedScenario } from "../../experiments/input/open-scenario.js";
import {
  openScenario,
  type RepeatOptions,
  repeatCommand,
  repeatOptions,
  replayCommand,
} from "../../experiments/input/open-scenario.js";
import { openVariant } from "../../experiments/input/open-study.js";
import type { ExperimentInputOptions } from "../../experiments/input/options.js";
import { checkMeasured } from "../../experiments/input/primary.js";
import { inputsOfScenario, policyFiles, replicationCommand } from "../../experiments/input/provenance.js";
import type { ExperimentInputs } from "../../experiments/results/csv.js";
import { DIFFERENCES_FILE } from "../../experiments/results/differences.js";
import { unmeasuredWarnings } from "../../experiments/results/rankings.js";
import { renderRun } from "../../experiments/results/rendered-runs.js";
import type { RenderedRun } from "../../experiments/results/run-table.js";
import { scenarioTableNames } from "../../experiments/results/scenario-tables.js";
import {
  type CompactResult,
  failedScenarioRun,
  resultOf,
  scenarioOutcome,
  scenarioPlan,
} from "../../experiments/runner/experiment.js";
import {
  type LaterCosts,
  laterCosts,
  runsWithoutCost,
  withCosts,
} from "../../experiments/runner/later-costs.js";
import type { ExpectRuns } from "../../experiments/runner/pool.js";
import { planRuns, type RunOutcome } from "../../experiments/runner/runs.js";
import { constantWarnings } from "../../experiments/statistics/summary.js";
import type { FileSource } from "../../kube/read/file-source.js";
import { challengedResults } from "../../outages/challenged-results.js";
import { LOSSES_FILE, type TriedPolicy } from "../../outages/choices/loss-trials.js";
import { gainOf } from "../../outages/choices/policy-doubts.js";
import { NEEDS_FILE, type PolicyNeed } from "../../outages/choices/policy-needs.js";
import { compileWithFailures } from "../../outages/compile-failures.js";
import { reliesOn } from "../../outages/judgement/judge.js";
import { lossKindsOf } from "../../outages/loss-kinds.js";
import { RECOVERY_FILE } from "../../outages/recovery-csv.js";
import type { Omission } from "../../outages/risks.js";
import type { ScenarioResults } from "../../outages/scenario-results.js";
import { amountOf } from "../../policies/framework/pod-requests.js";
import { IMPROVEMENTS_FILE } from "../../remedies/improvements/improvements-csv.js";
import type { Improvements } from "../../remedies/improvements/types.js";
import { MARGINS_FILE } from "../../remedies/margins/margins-csv.js";
import type { Margins } from "../../remedies/margins/types.js";
import { type CompareReport, compareReportOf } from "../../report/data/compare.js";
import { type RunReport, type RunReportInput, runReportOf } from "../../report/data/run.js";
import { DIAGNOSES_FILE } from "../../report/diagnoses-csv.js";
import { REPORT_FILE } from "../../report/report-file-name.js";
import { summaryOf } from "../../report/summary/summary.js";
import type { Summary } from "../../report/summary/types.js";
import type { NodePoolCount } from "../../scenario/compile/topology.js";
import { SCENARIO_DEFAULTS } from "../../scenario/defaults.js";
import type { Objective } from "../../scenario/objectives.js";
import { checkFollowUp, checkSurvive } from "./follow-up-options.js";
import { PENDING, PendingParts } from "./pending.js";
import { reportFile } from "./report-page.js";
import { writeResult } from "./scenario-files.js";
import { witnessFiles } from "./witness-files.js";

export interface ScenarioDetails {
  readonly kind: "Scenario";
  readonly result: CompactResult;
  readonly model: Model;
  readonly answer: Summary;
  /** The same result in the form that the reports take. */
  readonly report: ScenarioResults;
  readonly inputs: ExperimentInputs;
  /** Warnings about the input files. */
  readonly warnings: readonly string[];
  readonly skippedPolicies: number;
  /** Whether `seatrial run` accepts `--try-fixes` for the same input. */
  readonly hasTryFixes: boolean;
}

interface Setup {
  readonly scenario: ScenarioModel;
  readonly question: string;
  readonly objectives: readonly Objective[];
  readonly inputs: ExperimentInputs;
  /** Warnings about the input files, which the report page lists. */
  readonly warnings: readonly string[];
  readonly repeat: RepeatOptions;
  readonly nodes: readonly NodePoolCount[];
  /** The number of the scenario's policies that `run` left out by default. Older shards lack it. */
  readonly skippedPolicies?: number;
  /** Older shards lack it. */
  readonly settingLines?: ObjectLines | undefined;
  readonly improvements?: Improvements;
  readonly margins?: Margins;
  readonly costs?: LaterCosts;
  readonly until?: number;
  /** It is absent if no placement can change the answer, or with `omission`. */
  readonly assessed?: readonly Assessment[];
  readonly omission?: Omission | undefined;
  /** Whether the policies were given with `--policy`. */
  readonly namesPolicies?: boolean;
  /** It is absent if there are no other losses to try, and in older shards. */
  readonly tried?: readonly TriedPolicy[];
  readonly needs?: readonly PolicyNeed[] | undefined;
}

export const SCENARIO: ExperimentKind<ScenarioDetails, Setup, RenderedRun> = {
  evaluate(setup, outcomes) {
    const { scenario, until, inputs, warnings, repeat, nodes, skippedPolicies = 0 } = setup;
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
      warnings,
      skippedPolicies,
      hasTryFixes: scenario.policies.length === 1 && repeat.variantOf === undefined,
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
      write: (folder) =>
        writeResult(
          folder,
          result,
          {
            version: VERSION,
            events: eventsOf !== undefined,
            inputs,
            recovery: report.recovery,
            compared: report.policies.length > 1 ? report : undefined,
            settingLines,
            improvements,
            margins,
          },
          [
            reportFile(scenarioReport(details)),
            ...witnessFiles(evidence?.findings.risks ?? [], evidence?.bases ?? {}, folder),
          ],
        ),
    };
  },
  files: ({ scenario, tried }) => [
    ...scenarioTableNames(scenario),
    DIAGNOSES_FILE,
    ...(scenario.model.failures.length > 0 ? [RECOVERY_FILE] : []),
    ...(scenario.policies.length > 1 ? [DIFFERENCES_FILE] : []),
    ...(tried ? [LOSSES_FILE] : []),
    REPORT_FILE,
  ],
  describeFailure: ({ scenario, repeat, nodes }, run) =>
    failedScenarioRun(scenario, run, run.error, (named) => repeatCommand(repeat, named, nodes)),
};

function ownResult({ scenario, repeat, nodes, costs }: Setup, outcomes: readonly RunOutcome<RenderedRun>[]) {
  // `--until` can add replications.
  const replications = Math.max(scenario.replications, outcomes.length / scenario.policies.length);
  return resultOf({ ...scenario, replications }, withCosts(outcomes, costs).map(scenarioOutcome), (run) =>
    repeatCommand(repeat, run, nodes),
  );
}

function resultsWith({ scenario, objectives, margins }: Setup, result: CompactResult, evidence?: Evidence) {
  const compiled = { ...scenario, replications: result.header.replications };
  const hasBusyMargin = margins?.objectives.some((one) => one.margins.some(({ input }) => input === "busy"));
  return challengedResults({ compiled, objectives }, result, evidence, hasBusyMargin);
}

function assessedResults(setup: Setup, result: CompactResult) {
  const { question, settingLines, needs, assessed } = setup;
  const { evidence, isComplete = true } = assessed
    ? evidenceOf(result.header.policies, assessed, (some) => resultsWith(setup, result, some).results)
    : {};
  const omission = setup.omission ?? (isComplete ? evidence?.omission : ({ kind: "stopped" } as const));
  const { verdicts, results } = resultsWith(setup, result, evidence);
  return { verdicts, evidence, report: { ...results, question, settingLines, needs, omission } };
}

function reportOf(setup: Setup, result: CompactResult) {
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

export async function openScenarioExperiment(
  file: string,
  options: ExperimentInputOptions,
  defaultPolicies: "first" | "all",
  expectRuns?: ExpectRuns,
  from?: FileSource,
): Promise<Experiment<ScenarioDetails, Setup, RenderedRun>> {
  const { variant, replication, nodes = [], until, primary, survive } = options;
  const opened =
    variant === undefined
      ? await openScenario(file, options, defaultPolicies, from)
      : await openVariant(file, variant, options);
  const replications =
    options.replications ?? opened.parsed.scenario.spec.replications ?? SCENARIO_DEFAULTS.replications;
  expectRuns?.(opened.policies.length * (replication === undefined ? replications : 1));
  const { compiled, objectives, warnings, settingLines } = await compileWithFailures(opened, nodes);
  const scenario = withSelection(compiled, options);
  const inputs = inputsOfScenario(opened, scenario, options);
  const runs =
    replication === undefined
      ? planRuns(scenario.policies.length, scenario.replications)
      : scenario.policies.map((_, policyIndex) => ({ policyIndex, replication }));
  checkSeriesMemory(file, scenario.model, runs.length);
  const isDefaultChoice = options.policy === undefined && variant === undefined;
  const ownPolicies = isDefaultChoice ? (opened.parsed.scenario.spec.policies?.length ?? 0) : 0;
  const identity = { name: scenario.model.name, policies: scenario.policies.map(({ name }) => name) };
  if (options.margins === true) checkFollowUp("--margins", file, scenario, options, { objectives });
  if (survive !== undefined) checkSurvive(file, scenario, options);
  const omission = omissionOf(opened, options);
  const { onlyFailure } = compiled.model;
  const areStandard = onlyFailure?.isStandard ?? options.eachFailure === true;
  const isAssessed = omission === undefined && needsAssessment({ compiled, objectives }, areStandard);
  // A drain or an upgrade can put an objective at risk in a scenario without failures.
  if (options.tryFixes === true) checkFollowUp("--try-fixes", file, scenario, options, { isAssessed });
  const improves = options.tryFixes === true && scenario.model.failures.length > 0;
  const hasOtherLosses =
    omission === undefined && scenario.policies.length > 1 && !areStandard && !onlyFailure;
  const kinds = hasOtherLosses ? lossKindsOf(scenario.model, survive) : [];
  const planWith = (more: RunOptions) => {
    const plan = scenarioPlan(withReportOptions(scenario, options, more), runs, (run, { policyIndex }) => {
      if (primary !== undefined && policyIndex === 0 && run.replication === 0)
        checkMeasured(primary, run.metrics);
      return renderRun(run, replication);
    });
    return until === undefined ? plan : untilSettled(plan, scenario, until);
  };
  // An error in a policy file has to fail the run in which it occurs.
  const defersCosts =
    scenario.model.failures.some(({ expected }) => expected) && policyFiles(scenario).length === 0;
  const pending = [
    isAssessed && PENDING.placements,
    survive !== undefined && PENDING.needs,
    kinds.length > 0 && PENDING.losses,
    defersCosts && PENDING.costs,
    improves && PENDING.fixes,
    options.margins === true && PENDING.margins,
  ].filter((part) => part !== false);
  const experiment: Experiment<ScenarioDetails, Setup, RenderedRun> = {
    kind: SCENARIO,
    head: { seatrial: VERSION, kind: "Scenario", ...identity, inputs },
    setup: {
      scenario,
      question: opened.question,
      objectives,
      inputs,
      warnings,
      repeat: repeatOptions(opened),
      nodes,
      settingLines,
      skippedPolicies: Math.max(0, ownPolicies - opened.policies.length),
      ...(until !== undefined && { until }),
      ...(isAssessed && { assessed: [] }),
      ...(omission && { omission }),
      ...(kinds.length > 0 && { tried: [], namesPolicies: !isDefaultChoice }),
    },
    plan: planWith({}),
    source: {
      command: "compare",
      entryFiles: [opened.parsed.file],
      files: [...opened.read, ...policyFiles(scenario)],
    },
    warnings,
    ...(replication !== undefined && { isSingleReplication: true, sideFolder: `replication-${replication}` }),
  };
  if (pending.length === 0) return experiment;
  return {
    ...experiment,
    followUpFiles: [
      ...(improves ? [IMPROVEMENTS_FILE] : []),
      ...(options.margins ? [MARGINS_FILE] : []),
      ...(survive ? [NEEDS_FILE] : []),
    ],
    ...(!options.tryFixes && !options.margins && { followsUpInShard: "first" }),
    ...(defersCosts && { earlyPlan: planWith({ defersCost: true }) }),
    followUp: async (outcomes, runner, shard) => {
      const subject = { opened, compiled, objectives, outcomes };
      const uncosted = defersCosts && !shard ? runsWithoutCost(scenario, outcomes) : [];
      const parts = new PendingParts(
        pending.filter((part) => part !== PENDING.costs || uncosted.length > 0),
        runner,
      );
      const { assessed: _, tried: _tried, ...unchallenged } = experiment.setup;
      const onSampling = (): void => parts.announceFirst(() => summarySoFar(unchallenged, outcomes).verdict);
      if (survive !== undefined || kinds.length > 0) onSampling();

      // A shard has too few runs to rank the policies.
      const result = shard ? undefined : ownResult(experiment.setup, outcomes);
      const ranked = result && ((some?: Evidence) => resultsWith(experiment.setup, result, some).results);
      const assessed = isAssessed
        ? await assessPolicies(subject, ranked, { ...runner, onSampling })
        : undefined;
      parts.ended(PENDING.placements, assessed?.length === scenario.policies.length);
      const needs =
        survive && (await (await import("./policy-plans.js")).planPolicies(opened, survive, runner));
      parts.ended(PENDING.needs);
      const challenged = { ...experiment.setup, needs, ...(assessed && { assessed }) };
      const tried =
        kinds.length > 0 &&
        (await tryContenders(subject, kinds, result && assessedResults(challenged, result).report, runner));
      parts.ended(PENDING.losses);
      const setup = { ...challenged, ...(tried && { tried }) };
      parts.announce(() => {
        const { verdict, judgement } = summarySoFar(setup, outcomes);
        // The margin of the load answers that doubt.
        return { verdict, isFinal: !(options.margins && reliesOn(judgement, "unlimitedPods")) };
      });

      const isStopped = (): boolean => runner.signal?.aborted === true;
      const costs = uncosted.length > 0 ? await laterCosts(scenario, uncosted, runner) : undefined;
      parts.ended(PENDING.costs);
      const costed = { ...subject, outcomes: withCosts(outcomes, costs) };
      const [only] = assessed ?? [];
      const improvements =
        improves &&
        !isStopped() &&
        (await (await import("./improvements.js")).tryFixes(costed, only, runner));
      parts.ended(PENDING.fixes);
      const margins =
        options.margins &&
        !isStopped() &&
        (await (await import("./margins.js")).marginsOf(subject, only?.chosenRuns ?? [], runner));
      parts.ended(PENDING.margins);
      return {
        ...setup,
        ...(costs && { costs }),
        ...(margins && { margins }),
        ...(improvements && { improvements }),
      };
    },
  };
}

function summarySoFar(setup: Setup, outcomes: readonly RunOutcome<RenderedRun>[]): Summary {
  return summaryOf(reportOf(setup, ownResult(setup, outcomes)).report, () => "");
}

function omissionOf({ parsed }: OpenedScenario, options: ExperimentInputOptions): Omission | undefined {
  if (options.challenge === false) return { kind: "declined" };
  if (options.replication !== undefined) return { kind: "oneReplication" };
  const asksForMore = options.eachFailure === true || options.survive !== undefined;
  return isWitness(parsed.scenario) && !asksForMore ? { kind: "witness" } : undefined;
}

/** Every run is recorded, because which runs the report plays back is known only when all have ended. */
function withReportOptions(
  scenario: ScenarioModel,
  options: ExperimentInputOptions,
  more: RunOptions,
): ScenarioModel {
  const playback = options.playback ?? (options.replication !== undefined || !isPlainJobLog(scenario.model));
  const { policies, declaredMetrics = [], model: own } = scenario;
  const ranksUse = declaredMetrics.length === 0 || declaredMetrics.some(isImprovedByHarm);
  const model =
    policies.length > 1 && own.failures.length > 0 && ranksUse ? measuringBeforeFailure(own) : own;
  return { ...scenario, model, options: { ...scenario.options, playback, controlRun: true, ...more } };
}

/** The single pods of a log would be nine tenths of its report, and say nothing about the waits unless something fails. */
function isPlainJobLog({ arrivals, traffic, failures }: Model): boolean {
  const isLog = arrivals.some(({ classes }) => classes.some(({ logged }) => logged !== undefined));
  return isLog && traffic.length === 0 && failures.length === 0;
}

/** Applies `--replication` and `--events`. */
function withSelection(
  scenario: ScenarioModel,
  { replication, events, eachFailure }: ExperimentInputOptions,
): ScenarioModel {
  const eventsOf = events === undefined ? undefined : (replication ?? events);
  const last = scenario.replications - 1;
  if (replication === undefined && eventsOf !== undefined && eventsOf > last)
    throw new BadInput([`--events: expected a replication from 0 to ${last}, got ${eventsOf}`]);
  // The nodes to fail were chosen only for the planned runs.
  const areStandard = scenario.model.onlyFailure?.isStandard ?? eachFailure === true;
  if (areStandard && replication !== undefined && replication > last)
    throw new BadInput([`--replication: expected a replication from 0 to ${last}, got ${replication}`]);
  return {
    ...scenario,
    ...(replication === undefined ? {} : { replications: 1 }),
    ...(eventsOf === undefined ? {} : { eventsOf }),
  };
}
