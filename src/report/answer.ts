/**
 * The answer to a study in a few sentences made from its figures: what happened, how long users went without service and
 * which stage took most of it, what never came back and why, whether the policies differ, which promise is missed.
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
import { type MeanLedger, meanLedgers } from "./ledger-means.js";
import type { ComparedFigures, JudgedObjective, StudyResult, SummaryFigures } from "./result.js";
import { countText, listText, nameText, ninesText, sentence, subjectText } from "./words.js";

export interface Answer {
  /** What happened and what it meant; never empty. */
  readonly main: readonly string[];
  /** What was not as it should be, with its cause. */
  readonly conditions: readonly string[];
  /** How the policies differ; empty with one policy. */
  readonly policies: readonly string[];
  /** The promises. */
  readonly objectives: readonly string[];
  readonly hasMissedObjective: boolean;
}

/** Missed promises that are told one by one. */
const MISSED_MAX = 4;

export function answerOf(result: StudyResult): Answer {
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
      ...(incident === "" ? [] : [sentence(incident)]),
      ...usersLines(result, baseline),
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

/** How long users went without service; without a failure, how many requests went unanswered. */
function usersLines(result: StudyResult, policy: string): string[] {
  const ledgers = meanLedgers(result, policy, "users");
  const availability = rowOf(result, policy, "availability", "cluster");
  const lost = result.summary
    .filter((row) => row.policy === policy && row.metric === "requestsLost")
    .reduce((sum, { mean }) => sum + (mean ?? 0), 0);
  const [slowest] = ledgers;
  if (slowest === undefined) {
    if (availability?.mean == null) return [];
    if (lost < 0.05) return ["All requests succeeded."];
    return [`${requests(lost)} failed; the success rate was ${percentText(availability.mean)}.`];
  }
  const who = nameText(slowest.workload);
  const others = ledgers.length > 1 ? `, the slowest of ${ledgers.length}` : "";
  if (slowest.censored > 0) {
    // Said with the time and the share, where they are known.
    if (hasCondition(result, policy, ({ condition }) => condition === "unanswered")) return [];
    const runs = slowest.censored + slowest.runs;
    const often = slowest.censored < runs ? ` in ${slowest.censored} of ${runs} runs` : "";
    return [`The success rate of ${who} had not recovered by the end of the run${often}.`];
  }
  if (slowest.totalUs === 0)
    return [`Users noticed nothing${lost < 0.05 ? "" : ` lasting, but ${requests(lost)} failed`}.`];
  const finished = result.runs.filter((run) => run.policy === policy).length;
  const often =
    slowest.runs < finished
      ? [
          `The failure affected ${who} in ${slowest.runs} of ${finished} runs; the times cover only those runs.`,
        ]
      : [];
  return [
    `The success rate recovered after ${durationText(slowest.totalUs)} (${who}${others}).${longest(slowest, USER_STAGES)} ${worstText(result, policy, slowest.workload)}${lost < 0.05 ? "" : `${sentence(requests(lost))} failed.`}`.trimEnd(),
    ...often,
  ];
}

/** A run shorter than this says nothing of a year. */
const YEARLY_MIN_US = 7 * 24 * 3600 * SECOND;

/** Over a long run: availability in nines, with its interval, and what that makes in a year. */
function ninesLines(result: StudyResult, policy: string): string[] {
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

/** What was left of the service at the worst moment. */
function worstText({ runs }: StudyResult, policy: string, workload: string): string {
  const shares = runs
    .filter((run) => run.policy === policy)
    .map((run) =>
      Math.min(
        ...run.failures.filter((row) => row.workload === workload && isHit(row)).map((row) => row.minShare),
      ),
    )
    .filter(Number.isFinite);
  const mean = shares.reduce((sum, share) => sum + share, 0) / shares.length;
  return shares.length === 0 ? "" : `At worst ${percentText(mean)} of its requests succeeded. `;
}

/** Whether the failure took anything from the workload or its users in this run. */
function isHit({ capacity, minShare, preShare }: FailureRow): boolean {
  return capacity === undefined || capacity.lostPods > 0 || minShare < preShare;
}

function requests(count: number): string {
  return `${count < 10 ? Number(count.toFixed(1)) : Math.round(count)} request${count === 1 ? "" : "s"}`;
}

/** When all replicas were back; those that never were are told with their cause. */
function capacityLines(result: StudyResult, policy: string): string[] {
  const ledgers = meanLedgers(result, policy, "capacity").filter(
    ({ workload }) => workloadKindOfSubject(workload)?.size === "replicas",
  );
  const back = ledgers.filter(({ runs }) => runs > 0).sort((a, b) => b.totalUs - a.totalUs);
  const never = ledgers.filter(
    ({ workload, censored }) => censored > 0 && !hasCondition(result, policy, (row) => isTold(row, workload)),
  );
  const [slowest] = back;
  const lines: string[] = [];
  if (slowest !== undefined && slowest.totalUs > 0) {
    const which =
      ledgers.length === 1
        ? ""
        : ` (${nameText(slowest.workload)}${back.length > 1 ? `, the slowest of ${back.length}` : ""})`;
    lines.push(
      `${ledgers.some(({ censored }) => censored > 0) ? "The replicas that recovered were back after" : "All replicas were back after"} ${durationText(slowest.totalUs)}${which}.${longest(slowest, CAPACITY_STAGES)}`,
    );
  }
  if (never.length > 0)
    lines.push(
      `${sentence(listText(never.map(({ workload }) => subjectText(workload))))} did not return to full capacity.`,
    );
  return lines;
}

/** Whether the condition's own sentence says that the workload lacks pods. */
function isTold({ of, condition, cause }: ConditionRow, workload: string): boolean {
  return (
    of === workload &&
    (condition === "notReplaced" || condition === "unscheduled") &&
    cause !== "noControllers"
  );
}

function hasCondition({ runs }: StudyResult, policy: string, fits: (row: ConditionRow) => boolean): boolean {
  return runs.some((run) => run.policy === policy && (run.conditions ?? []).some(fits));
}

/** So much of the whole is worth a word. */
const TOLD_SHARE = 0.2;

/** `, 50 s of it until …`: the stages that took most, in their order. */
function longest({ stages, totalUs }: MeanLedger, meanings: Readonly<Record<string, string>>): string {
  const told = stages.filter(({ us }) => us / totalUs >= TOLD_SHARE);
  const texts = told.map(({ stage, us }) => `${durationText(us)} until ${meanings[stage] ?? stage}`);
  return texts.length === 0 ? "" : ` Main delay${texts.length === 1 ? "" : "s"}: ${texts.join(", then ")}.`;
}

/** Jobs that lost a pod and were completed all the same. */
function jobLines(result: StudyResult, policy: string): string[] {
  const struck = new Set(
    result.runs.flatMap((run) =>
      run.policy === policy
        ? run.failures
            .map(({ workload }) => workload)
            .filter((name) => workloadKindOfSubject(name)?.controller === "Job")
        : [],
    ),
  );
  return [...struck].slice(0, 3).flatMap((job) => {
    const row = rowOf(result, policy, "completion", job);
    if (row?.mean == null) return [];
    return [`${subjectText(job)} lost a pod and completed after ${durationText(row.mean * SECOND)}.`];
  });
}

/** Where nothing failed and nobody asks: how many pods found a place. */
function placementLines(result: StudyResult, policy: string): string[] {
  const [placed, created, pending] = (["podsPlaced", "podsCreated", "podsPendingAtEnd"] as const).map(
    (metric) => rowOf(result, policy, metric, "cluster")?.mean,
  );
  if (placed == null || created == null) return [];
  const waiting =
    pending == null || pending < 0.05
      ? "none was Pending at the end"
      : `${Math.round(pending)} ${Math.round(pending) === 1 ? "was" : "were"} Pending at the end`;
  return [`${Math.round(placed)} of ${Math.round(created)} pods were scheduled; ${waiting}.`];
}

/** The metrics that decide which policy is better, the most important first. */
const DECIDING: readonly MetricName[] = ["availability", "podsPendingAtEnd", "podsPlaced"];

function policyLines(result: StudyResult): string[] {
  const [baseline, ...others] = result.policies;
  if (baseline === undefined || others.length === 0) return [];
  for (const metric of DECIDING) {
    const { label, better } = scenarioMetric(metric);
    const rows = result.comparison.filter((row) => row.metric === metric && row.of === "cluster");
    const differing = rows.filter(({ difference }) => difference.significant === true);
    if (differing.length > 0) return [differenceLine(baseline, differing, label, better, others.length)];
    // Users come first: where they are served alike, that is the answer.
    if (metric === "availability" && rows.length > 0) {
      return [
        `With ${countText(result.replications, "replication")}, the policies show no significant difference in ${label.toLowerCase()}.`,
      ];
    }
  }
  const judged = result.comparison.some(({ difference }) => difference.significant !== null);
  return [
    judged
      ? "The policies show no significant difference in the number of pods scheduled."
      : "One replication is not enough to show whether the policies differ.",
  ];
}

function differenceLine(
  baseline: string,
  differing: readonly ComparedFigures[],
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
  const same =
    rest === 0
      ? ""
      : `; ${rest === 1 ? "the other one shows" : `the other ${rest} show`} no significant difference`;
  return `${label}, compared with ${baseline}: ${listText(texts, 8)}${same}.`;
}

function objectiveLines({ objectives, policies }: StudyResult): string[] {
  const withPolicy = policies.length > 1;
  const missed = objectives.filter(isMissed);
  const met = objectives.filter((one) => one.met);
  const unevaluated = objectives.length - missed.length - met.length;
  // An objective is met without a value only if no failure affected its subject, which the reader must know.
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
    return [met.length === 1 ? "The objective is met." : `All ${met.length} objectives are met.`, ...notes];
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

function isMissed({ met, judged }: JudgedObjective): boolean {
  return !met && judged !== false;
}

/** `availability of shop/web is 98.1 %, expected at least 99 %: missed by 0.9 points`. */
function missedText(verdict: JudgedObjective): string {
  const { objective, value, unit, detail } = verdict;
  const bound = objective.atLeast ?? objective.atMost;
  if (value === null || bound === undefined) return detail;
  const gap = Math.abs(value - bound);
  const by =
    unit === "share" ? `${Number((100 * gap).toPrecision(2))} percentage points` : valueText(gap, unit);
  return `${subjectOfObjective(verdict)} is ${valueText(value, unit)}, expected ${boundText(objective, unit)}: missed by ${by}`;
}

function subjectOfObjective({ objective, of }: JudgedObjective): string {
  return `${objective.metric} of ${of === "cluster" ? "the cluster" : nameText(of)}`;
}

function rowOf(
  { summary }: StudyResult,
  policy: string,
  metric: MetricName,
  of: string,
): SummaryFigures | undefined {
  return summary.find((row) => row.policy === policy && row.metric === metric && row.of === of);
}
