/**
 * Searches for a short sequence of failures (a schedule) that makes a scenario miss an objective. Each
 * candidate schedule is simulated once, in place of the scenario's own failures.
 */

import { dirname, relative, resolve } from "node:path";
import { present } from "../../base/assert.js";
import { METRICS } from "../../base/metrics/metric-table.js";
import { formatDuration, type Micros } from "../../base/units/time.js";
import type { FailureModel } from "../../cluster/model/failures.js";
import type { Model, ScenarioModel } from "../../cluster/model/model.js";
import { BadInput } from "../../experiments/input/bad-input.js";
import { compileOpened, type OpenedScenario, openScenario } from "../../experiments/input/open-scenario.js";
import type { ScenarioOptions } from "../../experiments/input/options.js";
import { checkSingleResult, writeSingleResult } from "../../experiments/results/single-result.js";
import { keepingWorkers } from "../../experiments/runner/idle-workers.js";
import { type ObjectiveContext, objectiveContext } from "../../experiments/runner/objective-context.js";
import { evaluateObjectives, isUntested } from "../../experiments/runner/objectives.js";
import type { PoolOptions } from "../../experiments/runner/pool.js";
import { runPlan } from "../../experiments/runner/runner.js";
import { planRuns } from "../../experiments/runner/runs.js";
import { type SummaryRow, summarise } from "../../experiments/statistics/summary.js";
import { Problems } from "../../kube/read/problems.js";
import { compileWithFailures } from "../../outages/compile-failures.js";
import { longestUs, settlingUs } from "../../outages/settling.js";
import { type TrialFacts, trialFactsOf } from "../../outages/trial-facts.js";
import { harmText } from "../../report/phrases/harms.js";
import type { Objective } from "../../scenario/objectives.js";
import { withDerivedScenario } from "../../scenario/scenario.js";
import { parseFailures } from "../../scenario/schema/failures.js";
import { isMissed, isTested, judge, type PolicyOutcome } from "../judgement/judge.js";
import { outcomesOf } from "../judgement/outcomes.js";
import type { Reason } from "../judgement/reasons.js";
import { failsRequirement } from "../judgement/required-recovery.js";
import { requirementsOf } from "../judgement/requirements.js";
import { type FailureTargets, findWorst, type ScheduledFailure } from "./failure-schedules.js";

export interface WorstCaseOptions extends ScenarioOptions, PoolOptions {
  /** How many random failure schedules to try for each number of failures. */
  readonly tries: number;
  /** The largest number of failures in a schedule. */
  readonly maxFailures: number;
  /** If a schedule is found, it is written to this file as a Study. */
  readonly out?: string;
  /** Called with a message if the earlier file is kept under another name, because it may have been edited. */
  readonly onSetAside?: (line: string) => void;
  /**
   * Called before each batch of failure schedules is simulated. The argument is the number of failures in the
   * batch's first schedule.
   */
  readonly onBatch?: (failures: number) => void;
}

/** `detail` describes the objective that was missed, and `tried` counts the schedules that were simulated. */
export type WorstCaseResult =
  | { readonly kind: "missedWithoutFailure"; readonly detail: string }
  | {
      readonly kind: "found";
      readonly failures: readonly ScheduledFailure[];
      readonly detail: string;
      readonly tried: number;
    }
  /** `untested` lists the objectives whose metric no run produced, or whose failures no schedule had. */
  | {
      readonly kind: "notFound";
      readonly tried: number;
      readonly untested: readonly Objective[];
      /** Those on which the result of some schedule rests. */
      readonly simplifications: readonly Reason[];
    };

interface ScheduleMiss {
  /** It is absent for a miss of `spec.requirements`. */
  readonly objective?: Objective;
  readonly detail: string;
  /** Whether a longer run could still pass. */
  readonly isUndecided: boolean;
}

type FailureSchedule = readonly ScheduledFailure[];

interface ScheduleRun {
  readonly failures: FailureSchedule;
  /** Set if the run must be longer than the scenario's. */
  readonly horizonUs?: Micros | undefined;
}

/**
 * The number of random failure schedules that are simulated as one batch. It is fixed, so that the result
 * does not depend on the number of workers.
 */
const BATCH_SIZE = 8;
/**
 * Chooses the primary metric of the Study file that the search writes. That metric must apply to the whole
 * cluster, so a metric that does not (such as `rto`) is replaced by a cluster-wide one.
 */
function primaryMetricFor(metric: string): string {
  if (metric === "rto") return "availability";
  return METRICS.Scenario.find(metric)?.subjects.includes("cluster") === true ? metric : "podsPendingMax";
}

/** Throws {@link BadInput} if the scenario is invalid or has no objectives, and the signal's reason if it is aborted. */
export function searchWorstCase(file: string, options: WorstCaseOptions): Promise<WorstCaseResult> {
  return keepingWorkers(() => search(file, options));
}

async function search(file: string, options: WorstCaseOptions): Promise<WorstCaseResult> {
  const opened = await openScenario(file, options, "first");
  const { compiled: scenario, objectives } = await compileWithFailures(opened);
  const [firstObjective] = objectives;
  if (firstObjective === undefined && trialFactsOf(scenario.model).recovery === undefined) {
    throw new BadInput([
      `${file}: expected objectives, because the search looks for failures that break one`,
    ]);
  }
  const { out } = options;
  if (out !== undefined) checkSingleResult(out, UNSEALED_STUDY);
  const untested = new Set(objectives);
  const policy = present(scenario.policies[0], "a scenario has a policy").name;
  const simplifications = new Map<string, Reason>();
  const missesIn = async (candidates: readonly ScheduleRun[]): Promise<ScheduleMiss[][]> =>
    (await runCandidates(opened, candidates, options)).map(({ rows, context, facts, outcome }) => {
      const applicable = objectives.filter((objective) => !isUntested(objective, rows));
      const verdicts = evaluateObjectives(applicable, [policy], rows, context);
      for (const verdict of verdicts)
        if (isTested(verdict) && verdict.judged !== false) untested.delete(verdict.objective);
      const tried = verdicts.filter((one) => one.untested === undefined);
      const { reasons } = judge({ ...outcome, verdicts: tried }, requirementsOf(objectives, facts));
      for (const { failure: _, ...reason } of reasons)
        if (reason.kind === "simplification") simplifications.set(reason.name, reason);
      const unmet = reasons
        .filter(failsRequirement)
        .map(({ kind, harm }) => ({ detail: harmText(harm), isUndecided: kind === "runTooShort" }));
      const missed = verdicts.filter(isMissed).map((verdict) => ({
        ...verdict,
        isUndecided: judge({ ...outcome, verdicts: [verdict] }, { objectives }).result === "undecided",
      }));
      return [...missed, ...unmet];
    });
  const missedBy = (schedules: readonly FailureSchedule[]) => firstMisses(opened, schedules, missesIn);
  const [withoutFailure] = await missedBy([[]]);
  if (withoutFailure !== undefined) return { kind: "missedWithoutFailure", detail: withoutFailure.detail };
  const { warmUpUs, horizonUs, seed } = scenario.model;
  const { worst, tried } = await findWorst(
    targetsOf(scenario.model),
    {
      seed,
      fromUs: warmUpUs + (horizonUs - warmUpUs) / 10,
      toUs: warmUpUs + (horizonUs - warmUpUs) / 2,
      tries: options.tries,
      maxFailures: options.maxFailures,
      batch: BATCH_SIZE,
    },
    async (schedules) => {
      options.onBatch?.(schedules[0]?.length ?? 0);
      return (await missedBy(schedules)).map((miss) => miss !== undefined);
    },
  );
  if (worst === undefined)
    return {
      kind: "notFound",
      tried,
      untested: [...untested],
      simplifications: [...simplifications.values()],
    };
  const { failures } = worst;
  const miss = present((await missedBy([failures]))[0], "a schedule that missed an objective does so again");
  if (out !== undefined) {
    const text = studyText(
      { failures, horizonUs: miss.horizonUs },
      opened.parsed.file,
      out,
      firstObjective?.metric ?? "podsPendingAtEnd",
    );
    writeSingleResult(out, text, UNSEALED_STUDY, options.onSetAside);
  }
  return { kind: "found", failures, detail: miss.detail, tried };
}

/**
 * Returns the first missed objective of each schedule, or undefined if it meets all of them. If a run ended before a
 * recovery that could still have come in time, a run that lasts until the cluster has settled decides.
 */
async function firstMisses(
  opened: OpenedScenario,
  schedules: readonly FailureSchedule[],
  missesIn: (candidates: readonly ScheduleRun[]) => Promise<ScheduleMiss[][]>,
): Promise<({ readonly detail: string; readonly horizonUs?: Micros } | undefined)[]> {
  const first = await missesIn(schedules.map((failures) => ({ failures })));
  const longer = schedules.flatMap((failures, index) => {
    const misses = present(first[index], "every schedule was simulated");
    if (misses.length === 0 || !misses.every(({ isUndecided }) => isUndecided)) return [];
    const { model } = compiledWith(opened, { failures });
    const horizonUs = Math.max(...model.failures.map((failure) => settledAtUs(model, failure)));
    return horizonUs > model.horizonUs ? { index, failures, horizonUs } : [];
  });
  const second = longer.length === 0 ? [] : await missesIn(longer);
  return first.map((misses, index) => {
    const place = longer.findIndex((one) => one.index === index);
    const rerun = longer[place];
    if (rerun === undefined) return misses.find((one) => !one.isUndecided) ?? misses[0];
    // Other objectives, such as the availability, are about a run of the scenario's length.
    const again = present(second[place], "every longer run was simulated");
    const miss = again.find(({ objective }) => misses.some((one) => one.objective === objective));
    return miss && { detail: miss.detail, horizonUs: rerun.horizonUs };
  });
}

function settledAtUs(model: Model, failure: FailureModel): Micros {
  const atUs = failure.occurrence.kind === "at" ? Math.max(...failure.occurrence.timesUs) : 0;
  return atUs + longestUs(failure.repairUs) + settlingUs(model, failure);
}

interface ScheduleFacts {
  readonly context: ObjectiveContext;
  readonly facts: TrialFacts;
}

interface ScheduleOutcome {
  readonly rows: readonly SummaryRow[];
  readonly outcome: PolicyOutcome;
}

/** Simulates one replication for each failure schedule. */
async function runCandidates(
  opened: OpenedScenario,
  candidates: readonly ScheduleRun[],
  options: PoolOptions,
): Promise<(ScheduleFacts & ScheduleOutcome)[]> {
  const known: ScheduleFacts[] = [];
  const factsOf = (variant: number): ScheduleFacts => present(known[variant], "the schedule was compiled");
  const outcomes = await runPlan<"clusterSummary", ScheduleOutcome>(
    {
      variantCount: candidates.length,
      simulation: (variant) => {
        const scenario = compiledWith(opened, present(candidates[variant], "every variant is a schedule"));
        known[variant] = { context: objectiveContext(scenario.model), facts: trialFactsOf(scenario.model) };
        return { kind: "clusterSummary", ...scenario };
      },
      runs: () => planRuns(1, 1),
      keep: ({ series: _, ...run }, { variant }) => ({
        rows: summarise([run.policy], [run]).rows,
        outcome: present(
          outcomesOf({ ...factsOf(variant).facts, runs: [run], verdicts: [] }, run.policy)[0],
          "a run has an outcome",
        ),
      }),
    },
    options,
  );
  return outcomes.map((run) => {
    if (run.status === "done") return { ...run.read(), ...factsOf(run.variant) };
    throw run.status === "failed" ? new Error(run.error) : options.signal?.reason;
  });
}

function compiledWith(opened: OpenedScenario, { failures, horizonUs }: ScheduleRun): ScenarioModel {
  const { scenario } = opened.parsed;
  const spec = { ...scenario.spec, failures: parseFailures(failures) };
  const parsed = withDerivedScenario(opened.parsed, { ...scenario, spec });
  const problems = new Problems();
  const options = { ...opened.options, ...(horizonUs !== undefined && { horizon: horizonUs }) };
  const compiled = compileOpened({ ...opened, parsed, options }, [], problems)?.compiled;
  if (compiled === undefined) throw new BadInput(problems.list().map(({ message }) => message));
  return compiled;
}

function targetsOf({ topology, controlPlane, clusters }: ScenarioModel["model"]): FailureTargets {
  const { centres, racks } = topology;
  const nodes = topology.nodes.filter(({ isAdded }) => !isAdded);
  const centreOf = (id: number): string => centres[id]?.name ?? "";
  return {
    nodes: nodes.map(({ name, rack, centre }) => ({
      name,
      rack: racks[rack]?.name ?? "",
      centre: centreOf(centre),
    })),
    racks: racks.map(({ name, centre }) => ({ name, centre: centreOf(centre) })),
    centres: centres.map(({ name }) => name),
    ...(clusters && { clusters: clusters.map(({ name }) => name) }),
    etcdMembers: controlPlane.etcd.members.map(({ name }) => name),
    // A managed API server is the provider's responsibility, so the search does not crash it.
    apiServers: controlPlane.apiServers.instances
      .filter(({ centre }) => controlPlane.hosts?.[centre - centres.length]?.node !== -1)
      .map(({ name }) => name),
  };
}

/** How the file starts. Versions up to 0.3.0 wrote no hash. */
const UNSEALED_STUDY =
  /^# Question: .+\napiVersion: seatrial\.dev\/v1alpha1\nkind: Study\nmetadata: \{ name: worst \}\n/m;

/** A Study with one variant, in which these failures replace those of the scenario. */
function studyText(
  { failures, horizonUs }: ScheduleRun,
  scenario: string,
  out: string,
  metric: string,
): string {
  const base = relative(dirname(resolve(out)), resolve(scenario)).replaceAll("\\", "/");
  const horizon = horizonUs === undefined ? "" : `    spec.horizon: [${formatDuration(horizonUs)}]\n`;
  return `# Question: what happens under the shortest schedule of failures that was found to break an objective?
apiVersion: seatrial.dev/v1alpha1
kind: Study
metadata: { name: worst }
spec:
  base: ${JSON.stringify(base)}
  vary:
    spec.failures:
      - ${JSON.stringify(failures)}
${horizon}  primary: { metric: ${primaryMetricFor(metric)} }
`;
}
