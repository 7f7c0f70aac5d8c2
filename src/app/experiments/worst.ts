/** Opens a scenario, searches for the failures that make it miss an objective, and saves them as a Study. */

import { dirname, relative, resolve } from "node:path";
import type { ScheduledFailure } from "../../assessment/worst-case/failure-schedules.ts";
import type { ScheduleRun } from "../../assessment/worst-case/schedule-trials.ts";
import {
  type ScheduleSearchOptions,
  type ScheduleSearchResult,
  searchSchedules,
} from "../../assessment/worst-case/worst.ts";
import { METRICS } from "../../base/metrics/metric-table.ts";
import { formatDuration } from "../../base/units/time.ts";
import { BadInput } from "../../experiments/input/bad-input.ts";
import { openScenario } from "../../experiments/input/open-scenario.ts";
import type { ScenarioOptions } from "../../experiments/input/options.ts";
import { checkSingleResult, writeSingleResult } from "../../experiments/results/single-result.ts";
import { keepingWorkers } from "../../experiments/runner/idle-workers.ts";
import { UNSEALED_WORST_CASE } from "../../migration/results-folder.ts";
import { compileWithFailures } from "../../outages/compile-failures.ts";
import { trialFactsOf } from "../../outages/trial-facts.ts";
import { scheduleMissText } from "../../report/worst-case.ts";
import type { Objective } from "../../scenario/objectives.ts";

export interface WorstCaseOptions extends ScenarioOptions, ScheduleSearchOptions {
  /** If a schedule is found, it is written to this file as a Study. */
  readonly out?: string;
  /** Called with a message if the earlier file is kept under another name, because it may have been edited. */
  readonly onSetAside?: (line: string) => void;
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
  | Extract<ScheduleSearchResult, { kind: "notFound" }>;

/** Throws {@link BadInput} if the scenario is invalid or has no objectives, and the signal's reason if it is aborted. */
export function searchWorstCase(file: string, options: WorstCaseOptions): Promise<WorstCaseResult> {
  return keepingWorkers(() => searchAndSave(file, options));
}

async function searchAndSave(file: string, options: WorstCaseOptions): Promise<WorstCaseResult> {
  const opened = await openScenario(file, options, "first");
  const { compiled, objectives } = await compileWithFailures({ ...opened, keepsFailures: true });
  if (objectives.length === 0 && trialFactsOf(compiled).recovery === undefined) {
    throw new BadInput([
      `${file}: expected objectives, because the search looks for failures that break one`,
    ]);
  }
  const { out, onSetAside } = options;
  // A file that may not be replaced is refused before the search, which can take minutes.
  if (out !== undefined) checkSingleResult(out, UNSEALED_WORST_CASE);

  const result = await searchSchedules(opened, { compiled, objectives }, options);
  if (result.kind === "notFound") return result;
  const detail = scheduleMissText(result.miss);
  if (result.kind === "missedWithoutFailure") return { kind: result.kind, detail };

  if (out !== undefined) {
    const text = studyText(result, opened.parsed.file, out, primaryMetricFor(objectives[0]));
    writeSingleResult(out, text, UNSEALED_WORST_CASE, onSetAside);
  }
  return { kind: "found", failures: result.failures, detail, tried: result.tried };
}

/** The primary metric of the Study applies to the whole cluster, so a metric that does not, such as `rto`, is replaced. */
function primaryMetricFor(objective: Objective | undefined): string {
  const metric = objective?.metric ?? "podsPendingAtEnd";
  if (metric === "rto") return "availability";
  return METRICS.Scenario.find(metric)?.subjects.includes("cluster") === true ? metric : "podsPendingMax";
}

/** A Study with one variant, in which these failures replace those of the scenario. */
function studyText(
  { failures, horizonUs }: ScheduleRun,
  scenario: string,
  out: string,
  primaryMetric: string,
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
${horizon}  primary: { metric: ${primaryMetric} }
`;
}
