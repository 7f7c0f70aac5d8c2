/**
 * Searches for a short sequence of failures (a schedule) that makes a scenario miss an objective. Each
 * candidate schedule is simulated once, in place of the scenario's own failures.
 */

import { dirname, relative, resolve } from "node:path";
import { present } from "../../base/assert.js";
import { METRICS } from "../../base/metrics/metric-table.js";
import type { ScenarioModel } from "../../cluster/model/model.js";
import { externalLocation } from "../../cluster/network/rules/locations.js";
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
import type { Objective } from "../../scenario/objectives.js";
import { withDerivedScenario } from "../../scenario/scenario.js";
import { parseFailures } from "../../scenario/schema/failures.js";
import { compileWithFailures } from "../compile-failures.js";
import { type FailureTargets, findWorst, type ScheduledFailure } from "./failure-schedules.js";

export interface WorstCaseOptions extends ScenarioOptions, PoolOptions {
  /** How many random failure schedules to try for each number of failures. */
  readonly tries: number;
  /** The largest number of failures in a schedule. */
  readonly maxFailures: number;
  /** If a schedule is found, it is written to this file as a Study. */
  readonly out?: string;
  /**
   * Called before each batch of failure schedules is simulated. The argument is the number of failures in the
   * batch's first schedule.
   */
  readonly onBatch?: (failures: number) => void;
}

/** `detail` describes the objective that was missed, and `tried` counts the schedules that were simulated. */
export type WorstCase =
  | { readonly kind: "missedWithoutFailure"; readonly detail: string }
  | {
      readonly kind: "found";
      readonly failures: readonly ScheduledFailure[];
      readonly detail: string;
      readonly tried: number;
    }
  /** `untested` lists the objectives whose metric no run produced, or whose failures no schedule had. */
  | { readonly kind: "notFound"; readonly tried: number; readonly untested: readonly Objective[] };

type Schedule = readonly ScheduledFailure[];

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
export function searchWorstCase(file: string, options: WorstCaseOptions): Promise<WorstCase> {
  return keepingWorkers(() => search(file, options));
}

async function search(file: string, options: WorstCaseOptions): Promise<WorstCase> {
  const opened = await openScenario(file, options, "first");
  const { compiled: scenario, objectives } = await compileWithFailures(opened);
  const [firstObjective] = objectives;
  if (firstObjective === undefined) {
    throw new BadInput([
      `${file}: expected objectives, because the search looks for failures that break one`,
    ]);
  }
  const { out } = options;
  if (out !== undefined) checkSingleResult(out, UNSEALED_STUDY);
  const untested = new Set(objectives);
  /** Returns the first missed objective of each schedule, or undefined if the schedule meets all of them. */
  const missedBy = async (schedules: readonly Schedule[]): Promise<(string | undefined)[]> =>
    (await runSchedules(opened, schedules, options)).map(({ rows, context }) => {
      const applicable = objectives.filter((objective) => !isUntested(objective, rows));
      const verdicts = evaluateObjectives(applicable, [scenario.policies[0]?.name ?? ""], rows, context);
      for (const { objective, runs } of verdicts)
        if (objective.under === undefined || runs > 0) untested.delete(objective);
      return verdicts.find(({ met, judged }) => !met && judged !== false)?.detail;
    });
  const [withoutFailure] = await missedBy([[]]);
  if (withoutFailure !== undefined) return { kind: "missedWithoutFailure", detail: withoutFailure };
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
      return (await missedBy(schedules)).map((detail) => detail !== undefined);
    },
  );
  if (worst === undefined) return { kind: "notFound", tried, untested: [...untested] };
  const { failures } = worst;
  const [detail = ""] = await missedBy([failures]);
  if (out !== undefined) {
    const text = studyText(failures, opened.parsed.file, out, firstObjective.metric);
    writeSingleResult(out, text, UNSEALED_STUDY);
  }
  return { kind: "found", failures, detail, tried };
}

/** Simulates one replication for each failure schedule, and returns each run's metrics as summary rows. */
async function runSchedules(
  opened: OpenedScenario,
  schedules: readonly Schedule[],
  options: PoolOptions,
): Promise<{ readonly rows: readonly SummaryRow[]; readonly context: ObjectiveContext }[]> {
  const contexts: ObjectiveContext[] = [];
  const outcomes = await runPlan<"clusterSummary", readonly SummaryRow[]>(
    {
      variantCount: schedules.length,
      simulation: (variant) => {
        const scenario = withFailures(opened, present(schedules[variant], "every variant is a schedule"));
        contexts[variant] = objectiveContext(scenario.model);
        return { kind: "clusterSummary", ...scenario };
      },
      runs: () => planRuns(1, 1),
      keep: (run) => summarise([run.policy], [run]).rows,
    },
    options,
  );
  return outcomes.map((run) => {
    if (run.status === "done")
      return { rows: run.read(), context: present(contexts[run.variant], "the schedule was compiled") };
    throw run.status === "failed" ? new Error(run.error) : options.signal?.reason;
  });
}

function withFailures(opened: OpenedScenario, failures: Schedule): ScenarioModel {
  const { scenario } = opened.parsed;
  const spec = { ...scenario.spec, failures: parseFailures(failures) };
  const parsed = withDerivedScenario(opened.parsed, { ...scenario, spec });
  const problems = new Problems();
  const compiled = compileOpened({ ...opened, parsed }, [], problems)?.compiled;
  if (compiled === undefined) throw new BadInput(problems.list().map(({ message }) => message));
  return compiled;
}

function targetsOf({ topology, controlPlane }: ScenarioModel["model"]): FailureTargets {
  const { centres, racks, nodes } = topology;
  const centreOf = (id: number): string => centres[id]?.name ?? "";
  return {
    nodes: nodes.map(({ name, rack, centre }) => ({
      name,
      rack: racks[rack]?.name ?? "",
      centre: centreOf(centre),
    })),
    racks: racks.map(({ name, centre }) => ({ name, centre: centreOf(centre) })),
    centres: centres.map(({ name }) => name),
    etcdMembers: controlPlane.etcd.members.map(({ name }) => name),
    // A managed API server is the provider's responsibility, so the search does not crash it.
    apiServers: controlPlane.apiServers.instances
      .filter(({ centre }) => centre !== externalLocation({ topology, controlPlane }))
      .map(({ name }) => name),
  };
}

/** The whole file as versions up to 0.3.0 wrote it. */
const UNSEALED_STUDY =
  /^# Question: .+\napiVersion: seatrial\.dev\/v1alpha1\nkind: Study\nmetadata: \{ name: worst \}\nspec:\n {2}base: ".+"\n {2}vary:\n {4}spec\.failures:\n {6}- \[\{".+\}\]\n {2}primary: \{ metric: \w+ \}\n$/;

/** A Study with one variant, in which these failures replace those of the scenario. */
function studyText(
  failures: readonly ScheduledFailure[],
  scenario: string,
  out: string,
  metric: string,
): string {
  const base = relative(dirname(resolve(out)), resolve(scenario)).replaceAll("\\", "/");
  return `# Question: what happens under the shortest schedule of failures that was found to break an objective?
apiVersion: seatrial.dev/v1alpha1
kind: Study
metadata: { name: worst }
spec:
  base: ${JSON.stringify(base)}
  vary:
    spec.failures:
      - ${JSON.stringify(failures)}
  primary: { metric: ${primaryMetricFor(metric)} }
`;
}
