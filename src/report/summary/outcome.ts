/**
 * Says in a few short sentences what happened under one policy. The first is about the harm to requests,
 * or about the metric that the scenario declares. The others are the most serious further facts.
 */
import type { ConditionRow } from "../../base/metrics/conditions.js";
import { METRICS } from "../../base/metrics/metric-table.js";
import { amountText } from "../../base/metrics/metric-text.js";
import type { MetricRef } from "../../base/metrics/ranking.js";
import { durationText } from "../../base/units/duration-text.js";
import { capitalised, countText, listText, nameText } from "../../base/words.js";
import { conditionSentences } from "../condition-sentences.js";
import { incidentSentence, incidentsOf } from "../incidents.js";
import { replicaRecovery } from "./findings.js";
import { harmSentences } from "./harm.js";
import { noHarmHeadline } from "./headline.js";
import { COUNT_UNITS, lowerCased, metricTitle, type PolicyResults, runValueText } from "./spread.js";
import type { ServiceRow, Spread } from "./types.js";

/** A sentence that is not essential is added only if all of them together stay within about five lines. */
const LENGTH_MAX = 360;
const OPTIONAL_MAX = 2;

/** The sentence about the Services already covers these metrics. */
export const REQUEST_METRICS: readonly string[] = ["availability", "requestsLost", "rto"];

/** Returns whole sentences. The first is the headline. */
export function outcomeSentences(
  results: PolicyResults,
  services: readonly ServiceRow[],
  declared: readonly MetricRef[],
): string[] {
  const [isolation, data] = [isolationSentence(results), dataSentence(results)];
  const [primary = "", ...also] = declared.map((name) => {
    if (name.metric === "writesLost") return dataSentence(results, [name.of]);
    return REQUEST_METRICS.includes(name.metric) ? "" : metricSentence(results, name);
  });
  const harm = harmSentences(results, services);
  const isHarmless = harm.length === 0 && services.some(({ successRate }) => successRate);
  const noHarm = isHarmless ? noHarmHeadline(results) : "";
  const violation = isolationRules(results).broken.length > 0 ? isolation : "";
  const all = [
    ...(harm.length === 0 ? [violation, primary] : [primary, ...harm, violation]),
    missedTargetSentence(results),
    rolloutSentence(results, true),
    failedJobSentence(results),
    data === NO_DATA_LOST ? "" : data,
    declared.length > 0 ? "" : blockedSentence(results, services.length > 0),
    noHarm,
    isolation,
    data,
    jobSentence(results),
    ...also,
    controlPlaneSentence(results),
    replicaSentence(results),
    rolloutSentence(results, false),
    services.length > 0 || declared.some(({ metric }) => metric === "podsPendingAtEnd")
      ? ""
      : placementSentence(results),
  ].filter((text, index, texts) => text !== "" && texts.indexOf(text) === index);
  const essential = [
    all[0],
    primary,
    failedJobSentence(results),
    ...harm,
    data,
    noHarm,
    CONTROL_PLANE_WORKED,
    ...also,
  ];
  const optional = all.filter((text) => !essential.includes(text)).slice(0, OPTIONAL_MAX);
  return all.filter(
    (text, index) =>
      essential.includes(text) ||
      (optional.includes(text) && all.slice(0, index + 1).join(" ").length <= LENGTH_MAX),
  );
}

/** For example "1m 15s (worst run: 6m 27s)". The first value is the median. */
function spreadText({ median, worst }: Spread, unit: string): string {
  const [usual, extreme] = [runValueText(median, unit), runValueText(worst, unit)];
  return usual === extreme ? usual : `${usual} (worst run: ${extreme})`;
}

function metricSentence(results: PolicyResults, name: MetricRef): string {
  const [metric, spread] = [METRICS.Scenario.find(name.metric), results.spread(name)];
  if (metric === undefined || spread === null) return "";
  const value =
    metric.better === "neither" ? runValueText(spread.median, metric.unit) : spreadText(spread, metric.unit);
  // "Replicas (lowest)" becomes "the lowest number of replicas".
  const [, label = metric.label, statistic] =
    /^(.*) \((mean|median|peak|lowest|longest|p\d+)\)$/.exec(metric.label) ?? [];
  const words = [
    statistic,
    COUNT_UNITS.includes(metric.unit) && "number of",
    lowerCased(metricTitle(label, name.of)),
  ];
  return `The ${words.filter(Boolean).join(" ")} was ${value}.`;
}

/** A failure that found nothing to affect must not pass for one that the cluster survived. */
function missedTargetSentence({ runs }: PolicyResults): string {
  const missed = incidentsOf({ runs }).filter(({ scope }) => scope === "");
  return capitalised(incidentSentence(missed.slice(0, 1)));
}

const BLOCKING_CONDITIONS: readonly string[] = [
  "address",
  "image",
  "volume",
  "refused",
  "overQuota",
  "drain",
];

/** Whether the row is an obstacle that still kept pods from starting or leaving when the run ended. */
function isLastingObstacle({ condition, untilUs }: ConditionRow): boolean {
  return untilUs === null && BLOCKING_CONDITIONS.includes(condition);
}

/** A ResourceQuota is a limit that the user chose, so the pods that it holds back are not stuck. */
export function isStuck(row: ConditionRow): boolean {
  return isLastingObstacle(row) && row.condition !== "overQuota";
}

/** Describes the most severe obstacle that still kept pods from starting or leaving when a run ended. */
function blockedSentence({ runs, policy }: PolicyResults, withPending: boolean): string {
  const isBlocking = (row: ConditionRow): boolean =>
    isLastingObstacle(row) || (withPending && row.condition === "unscheduled" && row.untilUs === null);
  const only = runs.map((run) => ({ ...run, conditions: (run.conditions ?? []).filter(isBlocking) }));
  return conditionSentences({ runs: only }, policy)[0] ?? "";
}

/** Describes the first group of Jobs that failed, or returns "". */
export function failedJobSentence({ runs, policy }: PolicyResults): string {
  const only = runs.map((run) => ({ ...run, conditions: (run.conditions ?? []).filter(isJobFailure) }));
  return conditionSentences({ runs: only }, policy)[0] ?? "";
}

export function isJobFailure({ condition }: ConditionRow): boolean {
  return condition === "jobFailed";
}

const NO_DATA_LOST = "No acknowledged write was lost.";

/** Reports the loss of acknowledged writes, if the scenario measures it. */
function dataSentence(results: PolicyResults, only?: readonly string[]): string {
  const subjects = results.subjects("writesLost").filter((of) => only?.includes(of) ?? true);
  const clauses = subjects.flatMap((of) => {
    const values = results.values({ metric: "writesLost", of });
    const destroyed = values.filter(({ censored }) => censored);
    const behind = values.filter(({ censored, value }) => !censored && Math.round(value) > 0);
    const inRuns = (some: typeof values): string =>
      results.inTheseRuns(some.map(({ replication }) => replication));
    const most = Math.round(behind.reduce((max, { value }) => Math.max(max, value), 0));
    const writes = `${behind.length > 1 ? "up to " : ""}${countText(most, "acknowledged write")}`;
    const parts = [
      ...(destroyed.length > 0 ? [`no copy of ${nameText(of)} was left${inRuns(destroyed)}`] : []),
      ...(behind.length > 0
        ? [`recovering ${nameText(of)} from a copy loses ${writes}${inRuns(behind)}`]
        : []),
    ];
    return parts.length === 0 ? [] : [parts.join("; ")];
  });
  // An application's data matters more than that of etcd, which comes first.
  const clause = clauses.at(-1);
  if (clause !== undefined) return `${capitalised(clause)}.`;
  return subjects.length === 0 ? "" : NO_DATA_LOST;
}

function conditionsOf({ runs }: PolicyResults, condition: ConditionRow["condition"]): ConditionRow[] {
  return runs.flatMap((run) => (run.conditions ?? []).filter((row) => row.condition === condition));
}

function runsWith(results: PolicyResults, matches: (row: ConditionRow) => boolean): number[] {
  return results.runs.flatMap((run) => (run.conditions?.some(matches) ? run.replication : []));
}

const CONTROL_PLANE_WORKED = "The control plane kept working.";
const CONTROL_PLANE_CONDITIONS: readonly string[] = ["noLeader", "noAccess", "notReady", "tooManyRequests"];

function controlPlaneSentence(results: PolicyResults): string {
  const isLeaderless = (row: ConditionRow): boolean => row.condition === "noLeader" && row.of === "etcd";
  const isLasting = (row: ConditionRow): boolean => isLeaderless(row) && row.untilUs === null;
  const lasting = runsWith(results, isLasting);
  if (lasting.length > 0) return `etcd had no leader when the run ended${results.inTheseRuns(lasting)}.`;
  const rows = conditionsOf(results, "noLeader").filter(isLeaderless);
  if (rows.length > 0) {
    const inRuns = results.inTheseRuns(runsWith(results, isLeaderless));
    // The period of such a row includes the times between the losses.
    if (rows.some(({ unit, amount }) => unit === "times" && amount > 1))
      return `etcd lost its leader repeatedly${inRuns}.`;
    const longestUs = rows.reduce((most, { fromUs, untilUs }) => Math.max(most, (untilUs ?? 0) - fromUs), 0);
    return `etcd had no leader, and no controller could act, for up to ${durationText(longestUs)}${inRuns}.`;
  }
  const hasCut = results.runs.some(({ failures }) => failures.some(({ kind }) => kind === "cut"));
  const isDisturbed =
    runsWith(results, ({ condition }) => CONTROL_PLANE_CONDITIONS.includes(condition)).length > 0;
  return hasCut && !isDisturbed ? CONTROL_PLANE_WORKED : "";
}

/** Describes either the rollouts that did not finish, or, if all finished, the longest. */
function rolloutSentence(results: PolicyResults, unfinishedOnly: boolean): string {
  const isUnfinished = (row: ConditionRow): boolean => row.condition === "rollOut" && row.untilUs === null;
  const rows = conditionsOf(results, "rollOut");
  const stuck = [...new Set(rows.filter(isUnfinished).map(({ of }) => nameText(of)))];
  if (rows.length === 0 || stuck.length > 0 !== unfinishedOnly) return "";
  if (unfinishedOnly)
    return `The rollout of ${listText(stuck, 2)} did not finish${results.inTheseRuns(runsWith(results, isUnfinished))}.`;
  const longestUs = rows.reduce((most, { fromUs, untilUs }) => Math.max(most, (untilUs ?? 0) - fromUs), 0);
  return `Rollouts took up to ${durationText(longestUs)}.`;
}

function replicaSentence(results: PolicyResults): string {
  const { unrecovered, slowest } = replicaRecovery(results);
  const [first, second] = unrecovered;
  if (first !== undefined) {
    const names = listText(
      unrecovered.map(({ of }) => nameText(of)),
      2,
    );
    if (second === undefined)
      return `${names} still lacked replicas at the end${results.inRuns(first.runs)}.`;
    const isAlways = unrecovered.every(({ runs }) => runs === results.runs.length);
    return `${names} still lacked replicas at the end${isAlways ? "" : " of some runs"}.`;
  }
  return slowest === undefined
    ? ""
    : `${nameText(slowest.of)} was back at full capacity after ${spreadText(slowest.spread, "s")}.`;
}

/** Returns how many Jobs a run created and completed, or undefined if no run had any. */
export function jobCounts(results: PolicyResults): { text: string; areAllComplete: boolean } | undefined {
  if (results.subjects("completion").length === 0) return undefined;
  const counts = results.runs.map(({ metrics }) => {
    const jobs = metrics.filter(({ metric }) => metric === "completion");
    return { created: jobs.length, completed: jobs.filter(({ censored }) => !censored).length };
  });
  const range = (values: readonly number[]): string =>
    [...new Set([Math.min(...values), Math.max(...values)])].join(" to ");
  const totals = counts.map(({ created }) => created);
  const total = `${new Set(totals).size > 1 ? "up to " : ""}${Math.max(...totals)}`;
  const areAllComplete = counts.every(({ created, completed }) => created === completed);
  return {
    text: `${range(counts.map(({ completed }) => completed))} of ${areAllComplete ? range(totals) : total}`,
    areAllComplete,
  };
}

function jobSentence(results: PolicyResults): string {
  const counts = jobCounts(results);
  if (counts === undefined) return "";
  const completed = counts.text === "1 of 1" ? "The Job completed" : `${counts.text} Jobs completed`;
  const missed = [...new Set(conditionsOf(results, "missedRuns").map(({ of }) => nameText(of)))];
  const when = counts.areAllComplete || failedJobSentence(results) !== "" ? "" : " before the run ended";
  return `${completed}${when}${missed.length === 0 ? "" : `; CronJob ${listText(missed, 2)} missed runs`}.`;
}

/** Returns the required isolation rules, and those that were violated in any run. */
export function isolationRules(results: PolicyResults): { rules: string[]; broken: string[] } {
  const rules = results.subjects("violation");
  const broken = rules.filter((of) =>
    results.values({ metric: "violation", of }).some(({ value }) => value > 0),
  );
  return { rules, broken };
}

function isolationSentence(results: PolicyResults): string {
  const { rules, broken } = isolationRules(results);
  if (rules.length === 0) return "";
  if (rules.length === 1)
    return `The required isolation rule ${nameText(rules[0] ?? "")} ${broken.length === 0 ? "held in every run" : "was violated"}.`;
  const exceptions = broken.length === 0 ? "" : `; ${listText(broken.map(nameText))} did not`;
  return `${rules.length - broken.length} of ${rules.length} required isolation rules held in every run${exceptions}.`;
}

function placementSentence(results: PolicyResults): string {
  const [created, pending] = ["podsCreated", "podsPendingAtEnd"].map((metric) =>
    results.spread({ metric, of: "cluster" }),
  );
  if (created == null || pending == null) return "";
  if (created.worst.value === 0) return "The scenario creates no pods.";
  const all = amountText(created.median.value, "pods");
  if (created.worst.value === 1)
    return `The only pod was ${pending.worst.value === 0 ? "not " : ""}Pending at the end.`;
  if (pending.worst.value === 0) return `None of the ${all} pods was Pending at the end.`;
  return `Of ${all} pods, ${spreadText(pending, "pods")} ${pending.median.value === 1 ? "was" : "were"} Pending at the end.`;
}
