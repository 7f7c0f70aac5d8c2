/** Summarises the verdicts of each objective over all its subjects and policies. */
import { METRICS } from "../../base/metrics/metric-table.js";
import { boundText, preciseValueText } from "../../base/metrics/metric-text.js";
import { groupedBy } from "../../base/units/lists.js";
import { listText, nameText } from "../../base/words.js";
import type { Health } from "../data/report.js";
import type { EvaluatedObjective, ReportInput } from "../report-input.js";
import { isHarmed, REQUEST_METRICS } from "./services.js";
import { closeAmountText, lowerCased, metricTitle } from "./spread.js";
import type { ObjectiveResult, ServiceRow, Status } from "./types.js";

const WORST_FIRST: readonly Status[] = ["fail", "warn", "pass", "none"];

/**
 * Returns one result for each objective, the missed ones first. `areAssumed` means that the user did not choose
 * the objectives, so that meeting them is no pass.
 */
export function objectiveResults(
  verdicts: readonly EvaluatedObjective[],
  areAssumed = false,
): ObjectiveResult[] {
  const hasPolicies = new Set(verdicts.map(({ policy }) => policy)).size > 1;
  const groups = groupedBy(verdicts, ({ objective }) => JSON.stringify(objective));
  return [...groups.values()]
    .flatMap((group) => resultOf(group, hasPolicies))
    .map(
      (result): ObjectiveResult =>
        areAssumed && result.status === "pass" ? { ...result, status: "none" } : result,
    )
    .sort((a, b) => WORST_FIRST.indexOf(a.status) - WORST_FIRST.indexOf(b.status));
}

/** Says in one sentence which objective was missed first and under which policies, or else which were met. */
export function objectiveNote(
  results: readonly ObjectiveResult[],
  verdicts: readonly EvaluatedObjective[],
): string {
  const title = ({ metric, of, bound }: ObjectiveResult): string =>
    `${lowerCased(metricTitle(METRICS.Scenario.find(metric)?.label ?? metric, of))} ${bound}`;
  const missed = results.find(({ status }) => status === "fail");
  if (missed === undefined) {
    if (results.length > 2) return `All ${results.length} objectives are met.`;
    return `${results.length === 1 ? "The objective is" : "Both objectives are"} met: ${results.map(title).join("; ")}.`;
  }
  if (new Set(verdicts.map(({ policy }) => policy)).size === 1) return `Missed objective: ${title(missed)}.`;
  const policies = verdicts
    .filter(
      (one) => isMissed(one) && one.objective.metric === missed.metric && one.objective.of === missed.of,
    )
    .map(({ policy }) => policy);
  return `Objective missed with ${listText([...new Set(policies)], 4)}: ${title(missed)}.`;
}

/** Like a result's text, but with the metric's label in place of its name, for a headline. */
export function missedObjectiveSentence({ metric, of, bound, outcome }: ObjectiveResult): string {
  return `Objective for ${titleOf(lowerCased(METRICS.Scenario.find(metric)?.label ?? metric), of, bound)}: ${outcome}.`;
}

function titleOf(metric: string, of: string, bound: string): string {
  return `${metric}${of === "cluster" ? "" : ` of ${nameText(of)}`} ${bound}`;
}

/** Returns the Services that had a total outage, and whose requests no objective bounds. A PASS must not approve it. */
export function uncoveredOutages(
  services: readonly ServiceRow[],
  objectives: readonly EvaluatedObjective[],
): ServiceRow[] {
  const covered = new Set(
    objectives.flatMap(({ objective, of }) => (REQUEST_METRICS.includes(objective.metric) ? of : [])),
  );
  if (covered.has("cluster")) return [];
  return services.filter(
    (service) =>
      isHarmed(service) &&
      service.outageRuns > 0 &&
      ![service.of, ...service.workloads].some((of) => covered.has(of)),
  );
}

export function worstStatus(statuses: readonly Status[]): Status {
  return WORST_FIRST.find((status) => statuses.includes(status)) ?? "none";
}

/** Returns the verdict that is furthest from meeting its objective. */
export function worstVerdict(verdicts: readonly EvaluatedObjective[]): EvaluatedObjective | undefined {
  const excess = ({ objective: { atLeast, atMost = 0 }, value, missedRuns }: EvaluatedObjective): number => {
    if (value === null) return missedRuns > 0 ? Number.MAX_VALUE : -Number.MAX_VALUE;
    return atLeast === undefined ? value - atMost : atLeast - value;
  };
  return verdicts.toSorted(
    (a, b) =>
      Number(isMissed(b)) - Number(isMissed(a)) || b.missedRuns - a.missedRuns || excess(b) - excess(a),
  )[0];
}

export function isMissed({ met, judged }: EvaluatedObjective): boolean {
  return !met && judged !== false;
}

function resultOf(group: readonly EvaluatedObjective[], hasPolicies: boolean): ObjectiveResult[] {
  const worst = worstVerdict(group);
  if (worst === undefined) return [];
  const { metric, of } = worst.objective;
  const bound = boundText(worst.objective, group.find(({ unit }) => unit !== "")?.unit ?? "");
  const missed = group.filter(isMissed);
  const distinct = (
    some: readonly EvaluatedObjective[],
    name: (one: EvaluatedObjective) => string,
  ): string[] => [...new Set(some.map(name))];
  const hasSubjects = distinct(group, (one) => one.of).length > 1;
  const where = (some: readonly EvaluatedObjective[]): string =>
    (hasSubjects
      ? ` for ${listText(
          distinct(some, (one) => nameText(one.of)),
          2,
        )}`
      : "") + (hasPolicies ? ` with ${listText(distinct(some, (one) => one.policy))}` : "");
  const result =
    missed.length > 1
      ? `missed${where(missed)}. Worst${where([worst])}: ${measuredText(worst)}`
      : `${measuredText(worst)}${worst.missedRuns > 0 || isMissed(worst) ? where([worst]) : ""}`;
  const unevaluated = distinct(
    group.filter(({ judged }) => judged === false),
    (one) => one.policy,
  );
  const note =
    unevaluated.length === 0 ? "" : `; not evaluated with ${listText(unevaluated)}, because no run finished`;
  const isDoubtful = worst.missedRuns > 0 || worst.runs === 0 || unevaluated.length > 0;
  return [
    {
      metric,
      of,
      bound,
      status: missed.length > 0 ? "fail" : isDoubtful ? "warn" : "pass",
      outcome: result + note,
      text: `${titleOf(metric, of, bound)}: ${result}${note}.`,
    },
  ];
}

/** Always says in how many runs the bound was missed. */
function measuredText(verdict: EvaluatedObjective): string {
  const { objective, met, value, unit, runs, missedRuns } = verdict;
  if (runs === 0) return met ? "not tested, because no failure affected it" : "no run produced this metric";
  const bound = objective.atLeast ?? objective.atMost ?? 0;
  const isClose = value !== null && closeAmountText(value, unit) === closeAmountText(bound, unit);
  const amount = value === null ? undefined : (isClose ? preciseValueText : closeAmountText)(value, unit);
  if (runs === 1)
    return `${met ? "met" : "missed"} (${amount ?? "the run ended before it could be measured"})`;
  const count = `missed in ${missedRuns} of ${runs} runs`;
  if (objective.runsFraction !== undefined)
    return `${met ? "met, " : ""}${missedRuns === 0 ? "missed in no run" : count}`;
  if (amount === undefined) return `${count} (some ended before it could be measured)`;
  if (!met) return `mean ${amount}, ${count}`;
  return missedRuns === 0 ? `met in all ${runs} runs` : `met on average (${amount}), but ${count}`;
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
