/** Chooses the metrics by which each kind of experiment is ranked, and ranks its policies or variants. */

import { present } from "../../base/assert.ts";
import { beforeFailure, wholeRunMetric } from "../../base/metrics/before-failure.ts";
import { isJobMetric, LOG_METRICS } from "../../base/metrics/job-metrics.ts";
import { METRICS, type MetricTable } from "../../base/metrics/metric-table.ts";
import { isSkew } from "../../base/metrics/packing-metrics.ts";
import type { MetricRef, Ranking, Rival } from "../../base/metrics/ranking.ts";
import { isOneCluster, parseSubject } from "../../base/metrics/subject.ts";
import { sumOf } from "../../base/units/lists.ts";
import { labelsOf, type StudyPlan, valueIndicesOf } from "../execution/study-plan.ts";
import { isClearlyLower, WORST_RTO_RESOLUTION_SECONDS } from "../statistics/clearly-better.ts";
import {
  type Candidate,
  type Contest,
  hasExactValue,
  isSettled,
  rankAll,
  worstCandidate,
} from "../statistics/ranking.ts";
import { isOf, type StudySummary, type VariantRow } from "../statistics/study-summary.ts";
import type { SummaryRow } from "../statistics/summary.ts";
import type { EtcdExperimentResult } from "./etcd-result.ts";

/**
 * Ranks a scenario's policies by each declared metric, the primary one first. If none of them was measured, a
 * workload of jobs is ranked by their wait. For any other, the metrics in which the policies differ come first.
 * The waits of `placeholders` count only if they are declared, because the purpose of those workloads is to wait.
 */
export function policyRankings(
  policies: readonly string[],
  summary: readonly SummaryRow[],
  declared: readonly MetricRef[],
  placeholders: readonly string[] = [],
): Ranking[] {
  if (policies.length < 2) return [];
  const contestsOf = (names: readonly MetricRef[]): Contest[] =>
    names.flatMap((name) => contestOf(METRICS.Scenario, rankedMetric(name, summary), policies, summary));
  const measured = contestsOf(declared);
  const [primary, ...also] = measured.length > 0 ? measured : contestsOf(batchMetrics(summary));
  if (primary !== undefined) {
    const ranked = [primary, ...also].map(({ metric, of }) => ({ metric: metric.name, of }));
    const longest = longestWaitsOf({ metric: primary.metric.name, of: primary.of });
    const prices = [...longest, ...priceMetrics(primary, summary)].filter(
      (name) => !ranked.some((one) => isOf(name, one)),
    );
    return [...rankAll([primary]), ...rankAll([...also, ...contestsOf(prices)])];
  }
  const suitable = rankAll(
    contestsOf(suitableMetrics(summary, waitMetrics(policies, summary, placeholders))),
  );
  if (suitable.some((one) => clarityOf(one) > 0)) return differingFirst(suitable);
  const skews = skewRankings(policies, summary);
  const areAlike = suitable.every(({ rows }) => rows.every(({ mean }) => mean === rows[0]?.mean));
  return differingFirst(areAlike ? [...skews, ...suitable] : [...suitable, ...skews]);
}

/**
 * Tells apart policies that differ in nothing else. Returns the skew in which they differ most, and one in which its leader
 * is clearly behind. The correction covers every workload, because among many, one differs by chance.
 */
function skewRankings(policies: readonly string[], summary: readonly SummaryRow[]): Ranking[] {
  const rows = summary.filter((row) => isSkew(row) && parseSubject(row.of).kind !== "cluster");
  const differing = [...Map.groupBy(rows, ({ metric, of }) => `${wholeRunMetric(metric)} ${of}`).values()]
    .flatMap((own) => {
      const { metric, of } = present(own[0], "a group has a row");
      const name = rankedMetric({ metric: wholeRunMetric(metric), of }, own);
      const means = own.flatMap((row) => (isOf(name, row) ? (row.mean ?? []) : []));
      const gap = Math.max(...means) - Math.min(...means);
      return gap > 0 && means.length === policies.length ? { name, own, gap } : [];
    })
    .sort((a, b) => b.gap - a.gap);
  const [first, ...others] = differingFirst(
    rankAll(differing.flatMap(({ name, own }) => contestOf(METRICS.Scenario, name, policies, own))),
  );
  const leader = first?.rows[0]?.name;
  const price = others.find((one) => one.rows.some((row) => row.name === leader && row.isBehindBest));
  return [first, price].filter((one) => one !== undefined);
}

/** Returns the metric before the failure in place of `name`, if every run has it. It is only measured on request. */
export function rankedMetric(
  name: MetricRef,
  summary: readonly Pick<SummaryRow, "metric" | "of" | "n" | "censored">[],
): MetricRef {
  const runsOf = (ref: MetricRef): number =>
    sumOf(summary, (row) => (isOf(ref, row) ? row.n + row.censored : 0));
  const before = beforeFailure(name);
  return runsOf(before) >= Math.max(1, runsOf(name)) ? before : name;
}

const LONGEST_WAITS: Readonly<Record<string, string>> = {
  schedulingWaitP99: "schedulingWaitMax",
  jobWaitP95: "jobWaitMax",
};

/** A policy can improve a percentile of the wait by starving the few pods beyond it. Returns nothing for other metrics. */
export function longestWaitsOf({ metric, of }: MetricRef): MetricRef[] {
  const longest = LONGEST_WAITS[metric];
  return longest === undefined ? [] : [{ metric: longest, of }];
}

/** Fairness can be bought with longer waits and the reverse, so a job log is always ranked by both. */
function priceMetrics(primary: Contest, summary: readonly SummaryRow[]): MetricRef[] {
  const isLog = primary.candidates.every(hasExactValue) || summary.some(({ of }) => of.startsWith("user/"));
  if (primary.metric.name !== "fairness" && !(isLog && isJobMetric(primary.metric.name))) return [];
  return LOG_METRICS.map((metric) => ({ metric, of: "cluster" }));
}

/** Whether the first of {@link policyRankings} needs no further runs. */
export function isRankingSettled(
  policies: readonly string[],
  summary: readonly SummaryRow[],
  declared: readonly MetricRef[],
  placeholders: readonly string[],
  precision: number,
): boolean {
  return policyRankings(policies, summary, declared, placeholders)
    .slice(0, 1)
    .flatMap((name) => contestOf(METRICS.Scenario, name, policies, summary))
    .every((contest) => isSettled(contest, precision));
}

/** Warns of each declared metric that no run produced, which is usually due to a misspelled subject. */
export function unmeasuredWarnings(declared: readonly MetricRef[], summary: readonly SummaryRow[]): string[] {
  return declared
    .filter((name) => summary.length > 0 && !summary.some((row) => isOf(name, row)))
    .map(
      ({ metric, of }) =>
        `no run produced ${metric} of ${of}, which spec.primary or spec.also names; summary.csv lists what was measured`,
    );
}

/** Returns nothing unless jobs had to wait, and no Service gets requests. */
function batchMetrics(summary: readonly SummaryRow[]): MetricRef[] {
  const has = (name: string, test: (row: SummaryRow) => boolean): boolean =>
    summary.some((row) => row.metric === name && row.of === "cluster" && test(row));
  if (has("availability", () => true) || !has("jobWaitMean", (row) => row.censored > 0 || isWaiting(row)))
    return [];
  const cost = has("cost", isNonZero) ? ["cost"] : [];
  return ["jobWaitMean", ...cost, "jobWaitP95", "makespan", "jobSlowdown"].map((metric) => ({
    metric,
    of: "cluster",
  }));
}

function isNonZero({ mean, censored }: SummaryRow): boolean {
  return censored > 0 || (mean ?? 0) > 0;
}

/** A wait of less than a second is only the scheduler's processing time. */
function isWaiting({ mean }: SummaryRow): boolean {
  return (mean ?? 0) >= 1;
}

const WAITING_WORKLOADS_MAX = 3;

/**
 * Returns the wait of jobs, or else that of the workloads whose pods wait longest, among those that every policy has.
 * The cluster's mean is the last choice, because it includes placeholder pods.
 */
function waitMetrics(
  policies: readonly string[],
  summary: readonly SummaryRow[],
  placeholders: readonly string[],
): MetricRef[] {
  const jobs = summary.find((row) => isOf({ metric: "jobWaitMean", of: "cluster" }, row) && isWaiting(row));
  if (jobs !== undefined) return [jobs];
  const rows = summary.filter(({ metric, of }) => metric === "schedulingWaitMean" && !isOneCluster(of));
  const workloads = rows.filter(
    ({ of }) => !["cluster", "priority", "queue"].includes(parseSubject(of).kind),
  );
  // Such a wait follows the length of the failure. The time to full capacity ranks these workloads.
  const untilRepair = new Set(
    summary.flatMap((row) => (row.metric === "fullCapacity" && row.untilRepair ? row.of : [])),
  );
  const total = (own: readonly SummaryRow[]): number => own.reduce((sum, { mean }) => sum + (mean ?? 0), 0);
  return [...Map.groupBy(workloads.length > 0 ? workloads : rows, ({ of }) => of).values()]
    .filter((own) => !own.some(({ of }) => placeholders.includes(of) || untilRepair.has(of)))
    .filter((own) => own.length === policies.length && own.some(isWaiting))
    .sort((a, b) => total(b) - total(a))
    .slice(0, WAITING_WORKLOADS_MAX)
    .flatMap((own) => own.slice(0, 1));
}

/** In order of importance. */
function suitableMetrics(summary: readonly SummaryRow[], waits: readonly MetricRef[]): MetricRef[] {
  const rowsOf = (metric: string): SummaryRow[] =>
    summary.filter((row) => row.metric === metric && !isOneCluster(row.of));
  const length = ({ mean, untilRepair }: SummaryRow): number =>
    mean === null || untilRepair ? Number.MAX_VALUE : mean;
  const [slowest] = rowsOf("rto")
    .filter(isNonZero)
    .sort((a, b) => length(b) - length(a));
  const gpu = rowsOf("utilisationAtEnd").find((row) => /gpu/i.test(row.of) && isNonZero(row));
  const ifNonZero = (metric: string): SummaryRow | undefined => rowsOf(metric).find(isNonZero);
  const availability = rowsOf("availability").find(({ of }) => of === "cluster");
  const chosen = [availability, slowest, gpu, ...waits, ifNonZero("cost"), ifNonZero("podsPendingAtEnd")];
  // Policies that fill the same nodes still differ by the milliseconds until each node gets its first pod.
  const used = rowsOf(rankedMetric({ metric: "nodesUsed", of: "cluster" }, summary).metric).map(
    ({ mean }) => mean ?? 0,
  );
  const packing = Math.max(...used) - Math.min(...used) >= 0.5 ? ifNonZero("nodesUsed") : undefined;
  const measured = [...chosen, packing, capacityMetric(summary)].filter((row) => row !== undefined);
  const fallback = rowsOf("jobWaitMean").length > 0 ? "jobWaitMean" : "podsPendingAtEnd";
  return measured.length > 0 ? measured : [{ metric: fallback, of: "cluster" }];
}

/** Of the workloads with traffic that lost pods and got them back in every run, finds the one in which the policies differ most. */
function capacityMetric(summary: readonly SummaryRow[]): MetricRef | undefined {
  const rowsOf = (metric: string) =>
    Map.groupBy(
      summary.filter((row) => row.metric === metric),
      ({ of }) => of,
    );
  const served = rowsOf("rto");
  const [first] = [...rowsOf("fullCapacity")]
    .filter(
      ([of, rows]) =>
        sumOf(rows, ({ n }) => n) === sumOf(served.get(of) ?? [], (row) => row.n + row.censored),
    )
    .map(([of, rows]) => ({
      of,
      means: rows.map(({ mean, untilRepair }) => (untilRepair ? Infinity : (mean ?? 0))),
    }))
    .map(({ of, means }) => ({ of, low: Math.min(...means), high: Math.max(...means) }))
    .filter(({ low, high }) => isClearlyLower(low, high, WORST_RTO_RESOLUTION_SECONDS))
    .sort((a, b) => b.high - b.low - (a.high - a.low) || 0);
  return first && { metric: "fullCapacity", of: first.of };
}

/** Ranks every combination of a variant and a policy by the study's primary metric, and by those in `also`. */
export function studyRankings(plan: StudyPlan, summary: StudySummary): Ranking[] {
  const [primary = [], ...also] = studyContests(plan, summary);
  // With the standard failures, the replications count the runs of each.
  const turns = plan.eachFailure ? [] : (plan.separateFailures ?? []).map(({ length }) => length);
  return withTurns([...rankAll(primary), ...rankAll(also.flat())], Math.max(1, ...new Set(turns)));
}

/** Records how many replications add one run to each mean. */
export function withTurns(rankings: readonly Ranking[], replicationsPerRun: number): Ranking[] {
  return rankings.map((ranking) => (replicationsPerRun > 1 ? { ...ranking, replicationsPerRun } : ranking));
}

/** Has one entry for each metric, which is empty if no run has it. */
export function studyContests(plan: StudyPlan, { rows }: StudySummary): Contest[][] {
  const nameOf = variantNamer(plan);
  return [plan.primary, ...plan.also].map((name): Contest[] => {
    const metric = METRICS.Scenario.find(name.metric);
    const candidates = rows
      .filter((row) => isOf(name, row))
      .map((row) => ({ name: nameOf(row), runs: row.runs ?? [] }));
    return metric === undefined || candidates.length === 0 ? [] : [{ metric, of: name.of, candidates }];
  });
}

/** Returns a function that names a combination of a variant and a policy. No two combinations get the same name. */
export function variantNamer(plan: StudyPlan): (row: Pick<VariantRow, "variant" | "policy">) => string {
  const labels = labelsOf(plan);
  const changed = Map.groupBy(
    plan.axes.flatMap(({ values }) => values.slice(1)),
    (label) => label,
  );
  return ({ variant, policy }) => {
    // With several parameters, a variant is named by what it changes.
    const values = plan.axes.flatMap(({ name }, axis) => {
      const label = labels[variant]?.[axis] ?? "";
      if (plan.axes.length > 1 && label === labels[0]?.[axis]) return [];
      return (changed.get(label)?.length ?? 0) > 1 ? `${name}=${label}` : valueName(name, label);
    });
    if (plan.policies.length > 1 || plan.axes.length === 0) return [...values, policy].join(" + ");
    return values.join(" + ") || "the first variant";
  };
}

/** A variant's baseline keeps its untuned settings, so that the gain from more nodes is not credited to the scheduler. */
export function baselineFinder(plan: StudyPlan): (variant: number) => Pick<VariantRow, "variant" | "policy"> {
  const indices = valueIndicesOf(plan);
  const variants = new Map(indices.map((one, variant) => [one.join(), variant]));
  return (variant) => {
    const untuned = indices[variant]?.map((value, axis) => (plan.tunedAxes?.includes(axis) ? 0 : value));
    return { variant: variants.get(untuned?.join() ?? "") ?? 0, policy: plan.policies[0] ?? "" };
  };
}

const ETCD_DEFAULT_METRIC: MetricRef = { metric: "writeOutage", of: "clients" };
const ETCD_FALLBACK_METRIC: MetricRef = { metric: "leaderless", of: "group" };

/**
 * Ranks an etcd study's variants. With `rankBy`, it ranks the values of that parameter instead, each by its
 * worst variant. The other parameters are then circumstances, such as which centre fails.
 */
export function etcdRankings(result: EtcdExperimentResult): Ranking[] {
  const [primary, ...also] = etcdContests(result);
  return primary === undefined ? [] : [...rankAll([primary]), ...rankAll(also)];
}

/** The primary metric comes first. */
export function etcdContests({ study, summary }: EtcdExperimentResult): Contest[] {
  const names = study.cells.map(({ name }) => name);
  const contestsOf = (metrics: readonly MetricRef[]): Contest[] =>
    metrics.flatMap((name) => contestOf(METRICS.EtcdStudy, name, names, summary));
  const declared = contestsOf(study.declaredMetrics ?? []);
  const contests =
    declared.length > 0 ? declared : contestsOf([ETCD_DEFAULT_METRIC, ETCD_FALLBACK_METRIC]).slice(0, 1);
  return contests.map((contest): Contest => {
    if (study.rankBy === undefined) return contest;
    const rankedAs = ({ name }: Candidate): string => etcdRankedName(study, names.indexOf(name));
    const candidates = [...Map.groupBy(contest.candidates, rankedAs)].map(([name, variants]) => ({
      name,
      runs: worstCandidate(contest.metric, variants)?.runs ?? [],
    }));
    return { ...contest, candidates };
  });
}

/** With `rankBy`, finds the value that beats the first of the ranking under more than half of the circumstances. */
export function etcdRival(
  { study, summary }: EtcdExperimentResult,
  ranking: Ranking | undefined,
): Rival | undefined {
  const axis = study.axes.findIndex(({ name }) => name === study.rankBy);
  if (ranking === undefined || axis < 0) return undefined;
  const means = new Map(
    summary.filter((row) => isOf(ranking, row)).map(({ policy, mean }) => [policy, mean]),
  );
  const sign = ranking.better === "lower" ? 1 : -1;
  const variants = study.cells.map(({ name, labels }, variant) => ({
    ranked: etcdRankedName(study, variant),
    circumstance: JSON.stringify(labels.toSpliced(axis, 1)),
    cost: sign * (means.get(name) ?? sign * Number.POSITIVE_INFINITY),
  }));
  const ofWinner = variants.filter(({ ranked }) => ranked === ranking.rows[0]?.name);
  const winnerCosts = new Map(ofWinner.map(({ circumstance, cost }) => [circumstance, cost]));
  const better = variants.filter(({ circumstance, cost }) => cost < (winnerCosts.get(circumstance) ?? cost));
  const [rival] = [...Map.groupBy(better, ({ ranked }) => ranked)]
    .map(([name, wins]) => ({ name, wins: wins.length, circumstances: ofWinner.length }))
    .sort((a, b) => b.wins - a.wins);
  return rival !== undefined && rival.wins > rival.circumstances / 2 ? rival : undefined;
}

/** The row of the rankings in which a variant is counted. */
export function etcdRankedName(
  { cells, axes, rankBy }: EtcdExperimentResult["study"],
  variant: number,
): string {
  const { name = "", labels = [] } = cells[variant] ?? {};
  if (rankBy === undefined) return name;
  return valueName(rankBy, labels[axes.findIndex((axis) => axis.name === rankBy)] ?? "");
}

/** A value that is a word names itself. A number, a list, a flag or `none` needs the name of its parameter. */
function valueName(parameter: string, label: string): string {
  return /^[0-9#[{-]|^(?:true|false|none|on|off|yes|no)$/.test(label) ? `${parameter}=${label}` : label;
}

/** Returns nothing if no run has the metric. */
export function contestOf(
  table: MetricTable,
  name: MetricRef,
  candidates: readonly string[],
  summary: readonly Pick<SummaryRow, "policy" | "metric" | "of" | "runs">[],
): Contest[] {
  const metric = table.find(name.metric);
  const runsOf = new Map(summary.filter((row) => isOf(name, row)).map((row) => [row.policy, row.runs]));
  if (metric === undefined || runsOf.size === 0) return [];
  return [
    {
      metric,
      of: name.of,
      candidates: candidates.map((one) => ({ name: one, runs: runsOf.get(one) ?? [] })),
    },
  ];
}

function differingFirst(rankings: readonly Ranking[]): Ranking[] {
  return rankings.toSorted((a, b) => clarityOf(b) - clarityOf(a));
}

/** It is 2 for a clear difference, 1 for one that held in each of too few runs, and otherwise 0. */
function clarityOf({ metric, rows }: Ranking): number {
  // A wait that doubles is the answer even if the runs are too few to confirm it.
  const best = rows[0]?.mean ?? 0;
  const doubles = metric === "schedulingWaitMean" && rows.some(({ mean }) => (mean ?? 0) >= 2 * best + 1);
  return doubles || rows.some((row) => row.isBehindBest) ? 2 : Number(rows.some((row) => row.isAlwaysBehind));
}
