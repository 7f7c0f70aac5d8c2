/**
 * The summary of a scenario's results as sentences: what failed, how long recovery took and which stages took
 * longest, what never recovered and why, whether the policies differ, and which objectives were missed.
 */

import type { ConditionRow } from "../base/metrics/conditions.js";
import { type Metric, type MetricName, scenarioMetric } from "../base/metrics/metric-table.js";
import { boundText, percentText, valueText } from "../base/metrics/metric-text.js";
import { CAPACITY_STAGES, USER_STAGES } from "../base/metrics/recovery-breakdown.js";
import type { FailureRow } from "../base/metrics/replication.js";
import { durationText } from "../base/units/duration-text.js";
import { SECOND } from "../base/units/time.js";
import { workloadKindOfSubject } from "../kube/rules/workload-kinds.js";
import { conditionSentences } from "./condition-sentences.js";
import { incidentSentence, incidentsOf } from "./incidents.js";
import { type MeanBreakdown, meanBreakdowns } from "./mean-breakdowns.js";
import type { EvaluatedObjective, MetricComparison, MetricSummary, ReportInput } from "./report-input.js";
import { capitalised, countText, listText, nameText, ninesText, subjectText } from "./words.js";

export interface Summary {
  /** The failures and their effect on users and replicas. */
  readonly main: readonly string[];
  /** The abnormal conditions that occurred, each with its cause. */
  readonly conditions: readonly string[];
  /** How the policies differ. Empty if there is only one policy. */
  readonly policies: readonly string[];
  readonly objectives: readonly string[];
  readonly hasMissedObjective: boolean;
}

/** The summary describes at most this many missed objectives, and gives only the number of the rest. */
const MISSED_MAX = 4;

export function summaryOf(result: ReportInput): Summary {
  const [baseline = ""] = result.policies;
  const finished = result.runs.filter(({ policy }) => policy === baseline).length;
  if (finished === 0) {
    return {
      main: ["No run finished."],
      conditions: [],
      policies: [],
      objectives: objectiveLines(result),
      hasMissedObjective: result.objectives.some(isMissed),
    };
  }
  const incident = incidentSentence(incidentsOf(result), result.terms);
  return {
    main: [
      ...(incident === "" ? [] : [capitalised(incident)]),
      ...recoveryLines(result, baseline),
      ...ninesLines(result, baseline),
      ...capacityLines(result, baseline),
      ...jobLines(result, baseline),
      ...(incident === "" ? placementLines(result, baseline) : []),
    ],
    conditions: conditionSentences(result, baseline),
    policies: policyLines(result),
    objectives: objectiveLines(result),
    hasMissedObjective: result.objectives.some(isMissed),
  };
}

/**
 * Describes how long the request success rate took to recover, for the workload that was slowest. If no
 * failure affected the success rate, it reports the number of failed requests instead.
 */
function recoveryLines(result: ReportInput, policy: string): string[] {
  const breakdowns = meanBreakdowns(result, policy, "users");
  const availability = rowOf(result, policy, "availability", "cluster");
  const lost = result.summary
    .filter((row) => row.policy === policy && row.metric === "requestsLost")
    .reduce((sum, { mean }) => sum + (mean ?? 0), 0);
  const [slowest] = breakdowns;
  if (slowest === undefined) {
    if (availability?.mean == null) return [];
    if (lost < 0.05) return ["All requests succeeded."];
    return [`${requestsText(lost)} failed; the success rate was ${percentText(availability.mean)}.`];
  }
  const name = nameText(slowest.workload);
  const others = breakdowns.length > 1 ? `, the slowest of ${breakdowns.length}` : "";
  if (slowest.censored > 0) {
    // If there is an `unanswered` condition (requests kept failing until the end), its sentence already
    // reports this, with the start time and the failure rate.
    if (hasCondition(result, policy, ({ condition }) => condition === "unanswered")) return [];
    const runs = slowest.censored + slowest.runs;
    const runsNote = slowest.censored < runs ? ` in ${slowest.censored} of ${runs} runs` : "";
    return [`The success rate of ${name} had not recovered by the end of the run${runsNote}.`];
  }
  if (slowest.totalUs === 0)
    return [`Users noticed nothing${lost < 0.05 ? "" : ` lasting, but ${requestsText(lost)} failed`}.`];
  const finished = result.runs.filter((run) => run.policy === policy).length;
  const runsNote =
    slowest.runs < finished
      ? [
          `The failure affected ${name} in ${slowest.runs} of ${finished} runs; the times cover only those runs.`,
        ]
      : [];
  return [
    `The success rate recovered after ${durationText(slowest.totalUs)} (${name}${others}).${mainDelayText(slowest, USER_STAGES)} ${lowestSuccessRateText(result, policy, slowest.workload)}${lost < 0.05 ? "" : `${capitalised(requestsText(lost))} failed.`}`.trimEnd(),
    ...runsNote,
  ];
}

/** The shortest measured period (7 days) for which availability is extrapolated to downtime per year. */
const YEARLY_MIN_US = 7 * 24 * 3600 * SECOND;

/**
 * For a long run, gives the availability in nines with its confidence interval, and the equivalent downtime
 * per year.
 */
function ninesLines(result: ReportInput, policy: string): string[] {
  const row = rowOf(result, policy, "availability", "cluster");
  if (row?.mean == null || result.horizonUs - result.warmUpUs < YEARLY_MIN_US) return [];
  const { mean, ci95Low, ci95High } = row;
  const interval =
    ci95Low === null || ci95High === null
      ? ""
      : ` (95 % interval: ${ninesText(ci95Low)} to ${ninesText(ci95High)})`;
  const lostUs = (1 - mean) * 365 * 24 * 3600 * SECOND;
  return [
    `Availability is ${ninesText(mean)} nines${interval}, or ${durationText(lostUs)} of downtime a year.`,
  ];
}

/**
 * Reports the workload's lowest success rate during a run, averaged over the runs in which a failure affected
 * it.
 */
function lowestSuccessRateText({ runs }: ReportInput, policy: string, workload: string): string {
  const rates = runs
    .filter((run) => run.policy === policy)
    .map((run) =>
      Math.min(
        ...run.failures
          .filter((row) => row.workload === workload && isAffected(row))
          .map((row) => row.minShare),
      ),
    )
    .filter(Number.isFinite);
  const mean = rates.reduce((sum, rate) => sum + rate, 0) / rates.length;
  return rates.length === 0 ? "" : `At worst ${percentText(mean)} of its requests succeeded. `;
}

/** Whether the failure cost the workload any pods or requests in this run. */
function isAffected({ capacity, minShare, preShare }: FailureRow): boolean {
  return capacity === undefined || capacity.lostPods > 0 || minShare < preShare;
}

function requestsText(count: number): string {
  return `${count < 10 ? Number(count.toFixed(1)) : Math.round(count)} request${count === 1 ? "" : "s"}`;
}

/**
 * Reports how long it took until all lost replicas were back. It also names the workloads that never returned
 * to full capacity, unless another sentence of the summary already explains why.
 */
function capacityLines(result: ReportInput, policy: string): string[] {
  const breakdowns = meanBreakdowns(result, policy, "capacity").filter(
    ({ workload }) => workloadKindOfSubject(workload)?.size === "replicas",
  );
  const recovered = breakdowns.filter(({ runs }) => runs > 0).sort((a, b) => b.totalUs - a.totalUs);
  const unrecovered = breakdowns.filter(
    ({ workload, censored }) =>
      censored > 0 && !hasCondition(result, policy, (row) => reportsMissingPods(row, workload)),
  );
  const [slowest] = recovered;
  const lines: string[] = [];
  if (slowest !== undefined && slowest.totalUs > 0) {
    const subject =
      breakdowns.length === 1
        ? ""
        : ` (${nameText(slowest.workload)}${recovered.length > 1 ? `, the slowest of ${recovered.length}` : ""})`;
    lines.push(
      `${breakdowns.some(({ censored }) => censored > 0) ? "The replicas that recovered were back after" : "All replicas were back after"} ${durationText(slowest.totalUs)}${subject}.${mainDelayText(slowest, CAPACITY_STAGES)}`,
    );
  }
  if (unrecovered.length > 0)
    lines.push(
      `${capitalised(listText(unrecovered.map(({ workload }) => subjectText(workload))))} did not return to full capacity.`,
    );
  return lines;
}

/** Whether the sentence of this condition already says that the workload is missing pods. */
function reportsMissingPods({ of, condition, cause }: ConditionRow, workload: string): boolean {
  return (
    of === workload &&
    (condition === "notReplaced" || condition === "unscheduled") &&
    cause !== "noControllers"
  );
}

function hasCondition(
  { runs }: ReportInput,
  policy: string,
  matches: (row: ConditionRow) => boolean,
): boolean {
  return runs.some((run) => run.policy === policy && (run.conditions ?? []).some(matches));
}

/** A stage is mentioned if it takes at least this fraction of the recovery. */
const MAIN_STAGE_FRACTION = 0.2;

/**
 * Returns a sentence, with a leading space, that lists the recovery stages that took at least
 * `MAIN_STAGE_FRACTION` of the total time. Returns "" if there is no such stage.
 */
function mainDelayText(
  { stages, totalUs }: MeanBreakdown,
  stageTexts: Readonly<Record<string, string>>,
): string {
  const mainStages = stages.filter(({ us }) => us / totalUs >= MAIN_STAGE_FRACTION);
  const texts = mainStages.map(({ stage, us }) => `${durationText(us)} until ${stageTexts[stage] ?? stage}`);
  return texts.length === 0 ? "" : ` Main delay${texts.length === 1 ? "" : "s"}: ${texts.join(", then ")}.`;
}

/** Reports up to three Jobs that lost a pod but still completed. */
function jobLines(result: ReportInput, policy: string): string[] {
  const affectedJobs = new Set(
    result.runs.flatMap((run) =>
      run.policy === policy
        ? run.failures
            .map(({ workload }) => workload)
            .filter((name) => workloadKindOfSubject(name)?.controller === "Job")
        : [],
    ),
  );
  return [...affectedJobs].slice(0, 3).flatMap((job) => {
    const row = rowOf(result, policy, "completion", job);
    if (row?.mean == null) return [];
    return [`${subjectText(job)} lost a pod and completed after ${durationText(row.mean * SECOND)}.`];
  });
}

/** Reports how many pods were scheduled. This is the main result of a scenario without failures. */
function placementLines(result: ReportInput, policy: string): string[] {
  const [placed, created, pending] = (["podsPlaced", "podsCreated", "podsPendingAtEnd"] as const).map(
    (metric) => rowOf(result, policy, metric, "cluster")?.mean,
  );
  if (placed == null || created == null) return [];
  const pendingText =
    pending == null || pending < 0.05
      ? "none was Pending at the end"
      : `${Math.round(pending)} ${Math.round(pending) === 1 ? "was" : "were"} Pending at the end`;
  return [`${Math.round(placed)} of ${Math.round(created)} pods were scheduled; ${pendingText}.`];
}

/** The metrics that decide which policy is better, in order of importance. */
const DECIDING_METRICS: readonly MetricName[] = ["availability", "podsPendingAtEnd", "podsPlaced"];

function policyLines(result: ReportInput): string[] {
  const [baseline, ...others] = result.policies;
  if (baseline === undefined || others.length === 0) return [];
  for (const metric of DECIDING_METRICS) {
    const { label, better } = scenarioMetric(metric);
    const rows = result.comparison.filter((row) => row.metric === metric && row.of === "cluster");
    const differing = rows.filter(({ difference }) => difference.significant === true);
    if (differing.length > 0) return [differenceLine(baseline, differing, label, better, others.length)];
    // The success rate is the most important metric. If it was measured and does not differ between the
    // policies, the pod metrics are not compared.
    if (metric === "availability" && rows.length > 0) {
      return [
        `With ${countText(result.replications, "replication")}, the policies show no significant difference in ${label.toLowerCase()}.`,
      ];
    }
  }
  const isComparable = result.comparison.some(({ difference }) => difference.significant !== null);
  return [
    isComparable
      ? "The policies show no significant difference in the number of pods scheduled."
      : "One replication is not enough to show whether the policies differ.",
  ];
}

function differenceLine(
  baseline: string,
  differing: readonly MetricComparison[],
  label: string,
  better: Metric["better"],
  others: number,
): string {
  const texts = differing.map(({ policy, unit, difference }) => {
    const mean = difference.mean ?? 0;
    const amount =
      unit === "share"
        ? `${Number(Math.abs(100 * mean).toPrecision(2))} percentage points`
        : String(Number(Math.abs(mean).toPrecision(3)));
    return `${policy} is ${(better === "higher" ? mean > 0 : mean < 0) ? "better" : "worse"} by ${amount}`;
  });
  const rest = others - differing.length;
  const restText =
    rest === 0
      ? ""
      : `; ${rest === 1 ? "the other one shows" : `the other ${rest} show`} no significant difference`;
  return `${label}, compared with ${baseline}: ${listText(texts, 8)}${restText}.`;
}

function objectiveLines({ objectives, policies }: ReportInput): string[] {
  const withPolicy = policies.length > 1;
  const missed = objectives.filter(isMissed);
  const met = objectives.filter((one) => one.met);
  const unevaluated = objectives.length - missed.length - met.length;
  // An objective that is met but has no value was never tested, because no failure affected its workload.
  // List those, so that the reader does not mistake them for a real pass.
  const untested = met
    .filter(({ value }) => value === null)
    .map((one) => `${subjectOfObjective(one)}${withPolicy ? ` (${one.policy})` : ""}`);
  const notes = [
    ...(untested.length === 0
      ? []
      : [`Not tested, because no failure affected the workload: ${listText(untested)}.`]),
    ...(unevaluated === 0
      ? []
      : [
          `${countText(unevaluated, "objective")} could not be evaluated: no run of ${unevaluated === 1 ? "its" : "their"} policy finished.`,
        ]),
  ];
  if (missed.length === 0) {
    if (met.length === 0) return notes;
    return [
      met.length === 1
        ? "The objective is met."
        : `${met.length === 2 ? "Both" : `All ${met.length}`} objectives are met.`,
      ...notes,
    ];
  }
  return [
    ...missed
      .slice(0, MISSED_MAX)
      .map((one) => `MISSED: ${missedText(one)}${withPolicy ? ` (${one.policy})` : ""}.`),
    ...(missed.length > MISSED_MAX ? [`${missed.length - MISSED_MAX} more objectives are missed.`] : []),
    ...(met.length === 0 ? [] : [`${met.length} other objective${met.length === 1 ? " is" : "s are"} met.`]),
    ...notes,
  ];
}

function isMissed({ met, judged: isComparable }: EvaluatedObjective): boolean {
  return !met && isComparable !== false;
}

/**
 * For example: `availability of shop/web is 98.1 %, expected at least 99 %: missed by 0.9 percentage points`.
 */
function missedText(verdict: EvaluatedObjective): string {
  const { objective, value, unit, detail } = verdict;
  const bound = objective.atLeast ?? objective.atMost;
  if (value === null || bound === undefined) return detail;
  const gap = Math.abs(value - bound);
  const gapText =
    unit === "share" ? `${Number((100 * gap).toPrecision(2))} percentage points` : valueText(gap, unit);
  return `${subjectOfObjective(verdict)} is ${valueText(value, unit)}, expected ${boundText(objective, unit)}: missed by ${gapText}`;
}

function subjectOfObjective({ objective, of }: EvaluatedObjective): string {
  return `${objective.metric} of ${of === "cluster" ? "the cluster" : nameText(of)}`;
}

function rowOf(
  { summary }: ReportInput,
  policy: string,
  metric: MetricName,
  of: string,
): MetricSummary | undefined {
  return summary.find((row) => row.policy === policy && row.metric === metric && row.of === of);
}
