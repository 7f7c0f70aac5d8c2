/** Turns a summary into the verdict at the top of a page. */
import type { Assumption } from "../../base/assumption.js";
import { METRICS } from "../../base/metrics/metric-table.js";
import type { EvaluatedObjective, ReportInput } from "../report-input.js";
import { isHarmed } from "../summary/services.js";
import { runValueText } from "../summary/spread.js";
import type { Answer, KeyNumber, Spread, Summary } from "../summary/types.js";
import type { Health, LargeNumber, VerdictData } from "./report.js";

/** The verdict of any experiment. */
export function verdictOf(
  { verdict: { status, headline, detail }, question }: Pick<Answer, "verdict" | "question">,
  numbers: readonly LargeNumber[],
  assumptions: readonly Assumption[] = [],
): VerdictData {
  const sorted = assumptions.toSorted((a, b) => Number(b.isKey ?? false) - Number(a.isKey ?? false));
  return { status, question, headline, detail, numbers, assumptions: sorted.map(assumptionText) };
}

export function scenarioVerdict(summary: Summary, input: ReportInput): VerdictData {
  const numbers = summary.keyNumbers.map(
    (number) => lowestSuccess(number, summary, input) ?? largeNumber(number, summary, input),
  );
  return verdictOf(summary, numbers, summary.assumptions);
}

/** Whether the objectives were generated, and not chosen by the user. */
export function areObjectivesAssumed({ assumptions = [] }: Pick<ReportInput, "assumptions">): boolean {
  return assumptions.some(({ field }) => field === "objectives");
}

/** An objective counts as healthy only if the user chose it and every run met it. */
export function objectiveHealth(verdict: EvaluatedObjective, isAssumed: boolean): Health {
  if (verdict.judged === false) return "unknown";
  if (!verdict.met) return "down";
  if (verdict.missedRuns > 0) return "degraded";
  return isAssumed || verdict.runs === 0 ? "unknown" : "ok";
}

function largeNumber(number: KeyNumber, { policy }: Summary, input: ReportInput): LargeNumber {
  const { metric, of, label, unit, objective, median, worst, runs } = number;
  const verdict = input.objectives.find(
    (one) => one.policy === policy && one.of === of && one.objective.metric === metric,
  );
  // A metric that only describes a run has no worst value.
  const shown =
    METRICS.Scenario.find(metric)?.better === "neither"
      ? { value: runValueText(median, unit), notes: runs > 1 ? [`median of ${runs} runs`] : [] }
      : worstValue(number, unit);
  if (verdict === undefined || objective === null)
    return { label, ...shown, ...(worst.censored && { health: "degraded" }) };
  const isAssumed = areObjectivesAssumed(input);
  const health = objectiveHealth(verdict, isAssumed);
  const missed =
    verdict.missedRuns > 0 && runs > 1 ? `, missed in ${verdict.missedRuns} of ${verdict.runs}` : "";
  const note = `${isAssumed ? "assumed " : ""}objective ${objective.bound}${missed}`;
  return {
    label,
    value: shown.value,
    notes: [...shown.notes, note],
    ...(health !== "unknown" && { health }),
  };
}

/**
 * The success rate over a whole run depends on the run's length and hides a short outage. The lowest rate
 * replaces it, unless the scenario asks for the overall rate.
 */
function lowestSuccess(
  { metric, of, objective }: KeyNumber,
  { services }: Summary,
  { declaredMetrics = [] }: ReportInput,
): LargeNumber | undefined {
  const service = services.find((row) => row.of === of);
  if (metric !== "availability" || objective !== null || service?.lowestSuccess == null) return undefined;
  if (!isHarmed(service) || declaredMetrics.some((one) => one.metric === metric && one.of === of))
    return undefined;
  return {
    label: `Lowest success rate of ${service.name}`,
    ...worstValue(service.lowestSuccess, "share"),
    ...(service.outageRuns > 0 && { health: "down" }),
  };
}

function worstValue(
  { worst, median, runs, failure }: Spread,
  unit: string,
): Pick<LargeNumber, "value" | "notes"> {
  const [value, usual] = [runValueText(worst, unit), runValueText(median, unit)];
  const scope = failure === undefined ? "" : ` with ${failure}`;
  return { value, notes: runs > 1 ? [`worst of ${runs}, median ${usual}${scope}`] : [] };
}

/** Only the file's name is shown, so that a report does not depend on the folder in which it was made. */
function assumptionText({ text, file, line }: Assumption): string {
  return `${text} (${file.split(/[/\\]/).at(-1)}${line === undefined ? "" : `:${line}`})`;
}
