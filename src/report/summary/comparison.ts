/** Puts a comparison of scheduling policies into sentences. */
import { isJobMetric } from "../../base/metrics/job-metrics.js";
import { amountText } from "../../base/metrics/metric-text.js";
import type { Ranking } from "../../base/metrics/ranking.js";
import { groupedBy } from "../../base/units/lists.js";
import { listText, nameText } from "../../base/words.js";
import { describedConditions } from "../condition-sentences.js";
import type { ReportInput } from "../report-input.js";
import { isJobFailure } from "./facts/conditions.js";
import type { FactSources } from "./facts/fact.js";
import { isolationRules } from "./facts/isolation.js";
import { jobCounts } from "./facts/jobs.js";
import type { RankedFact } from "./facts/table.js";
import { harmHeadline } from "./headline.js";
import { isMissed } from "./objectives.js";
import { statedSentences, withPolicy } from "./prose.js";
import {
  differsFromBaseline,
  rankingSentences,
  sentencesAgainst,
  showsDifference,
  soleLeader,
} from "./ranking-text.js";
import { isHarmed, isUnrecovered, moreHarmedFirst } from "./services.js";
import type { ServiceRow } from "./types.js";
import type { PolicyHarm } from "./worst-run.js";

export interface ComparisonAnswer {
  /** The first is the headline. */
  readonly sentences: readonly string[];
  /** What happened under the baseline, unless `sentences` say so. */
  readonly baseline: string;
  /** The facts of the baseline. */
  readonly facts: readonly RankedFact[];
}

/** The sentences about the baseline, if the headline is one of them. */
const OUTCOME_SENTENCES_MAX = 3;

/** A comparison leads with its ranking if the choice of policy matters, and otherwise with what happened. */
export function comparisonAnswer(
  input: ReportInput,
  baseline: FactSources & Pick<ComparisonAnswer, "facts">,
  policies: readonly FactSources[],
): ComparisonAnswer {
  const { rankings = [], declaredMetrics = [] } = input;
  const { results, services, facts } = baseline;
  const areDeclared = declaredMetrics.length > 0;
  const [isolation, jobs] = [isolationSentences(policies), jobSentences(policies)];
  const outcome = statedSentences(facts);
  const worse = worsePolicySentences(baseline, policies);
  const failedJobs = failedJobSentences(policies);
  const { rankedUnder } = input;
  const scope =
    rankedUnder === undefined ? [] : [`Policies are compared under ${rankedUnder}, the worst failure.`];
  const leadsWithRanking = choiceMatters(rankings, areDeclared, services.some(isHarmed));
  if (leadsWithRanking || isolation.length + jobs.length + failedJobs.length > 0) {
    const ranked = rankingSentences(rankings, "policies", areDeclared);
    ranked.splice(1, 0, ...unstartedSentences(rankings[0], policies));
    if (!areDeclared) ranked.push(...noWaitSentences(policies));
    const [headline = "", ...others] = leadsWithRanking
      ? [...isolation, ...ranked, ...jobs]
      : [...isolation, ...jobs, ...ranked];
    const isAboutRanking = isolation.length === 0 && (leadsWithRanking || jobs.length === 0);
    const leader = isAboutRanking && rankings[0] !== undefined ? soleLeader(rankings[0]) : undefined;
    const opening = withFewerJobs(
      withLeadersMiss(headline, leader, input),
      isAboutRanking ? rankings[0] : undefined,
      policies,
    );
    return {
      sentences: [opening, ...failedJobs, ...worse, ...others, ...scope],
      baseline: outcome.join(" "),
      facts,
    };
  }
  const [first, ...details] = outcome.slice(0, OUTCOME_SENTENCES_MAX);
  const lead = first === undefined ? [] : [withPolicy(results.policy, first)];
  const ranked = sentencesAgainst(results.policy, rankings, areDeclared);
  return {
    sentences: [...lead, ...worse, ...details, ...ranked, ...scope],
    baseline: "",
    facts: facts.map((fact, index) => ({
      ...fact,
      isStated: fact.isStated && statedSentences(facts.slice(0, index + 1)).length <= OUTCOME_SENTENCES_MAX,
    })),
  };
}

/**
 * If requests failed, that is the answer unless another policy changes the outcome. A difference in the number of
 * nodes does not count then, nor does one between two policies that are both as good as the baseline.
 */
function choiceMatters(rankings: readonly Ranking[], areDeclared: boolean, hasHarm: boolean): boolean {
  if (!hasHarm)
    return areDeclared || isJobMetric(rankings[0]?.metric ?? "") || rankings.some(showsDifference);
  const deciding = areDeclared
    ? rankings.slice(0, 1)
    : rankings.filter(({ metric }) => metric !== "nodesUsed");
  return deciding.some(differsFromBaseline);
}

/** If the best policy misses an objective, the headline leads with the policies that meet them all. */
function withLeadersMiss(headline: string, leader: string | undefined, { objectives }: ReportInput): string {
  if (!objectives.some((one) => isMissed(one) && one.policy === leader)) return headline;
  const passing = [...groupedBy(objectives, ({ policy }) => policy)]
    .filter(([, own]) => own.every(({ met, judged }) => met && judged !== false))
    .map(([policy]) => policy);
  if (passing.length === 0) return `${headline.slice(0, -1)}, but misses an objective.`;
  const verb = passing.length === 1 ? "meets" : "meet";
  // A policy without finished runs might meet them too.
  const only = objectives.some(({ judged }) => judged === false) ? "" : "Only ";
  return `${only}${listText(passing)} ${verb} every objective, although ${headline}`;
}

/** Runs that end at a horizon differ by a few jobs that were about to finish. */
const FEWER_JOBS_RATIO = 0.99;

/**
 * A policy can shorten the waits and the makespan by starving jobs, or by preempting bare pods, which do not run again.
 * The headline says so if that may be why a policy leads or ties.
 */
function withFewerJobs(
  headline: string,
  ranking: Ranking | undefined,
  policies: readonly PolicyHarm[],
): string {
  if (ranking === undefined || !isJobMetric(ranking.metric)) return headline;
  const completed = { metric: "jobsCompleted", of: "cluster" };
  const counts = policies
    .flatMap(({ results }) => {
      const mean = results.row(completed)?.mean;
      const runs = new Map(results.values(completed).map(({ replication, value }) => [replication, value]));
      return mean == null ? [] : { policy: results.policy, mean, runs };
    })
    .sort((a, b) => b.mean - a.mean);
  const [most] = counts;
  if (most === undefined) return headline;
  const fewest = counts.findLast(
    ({ policy, mean, runs }) =>
      ranking.rows.some((row) => row.name === policy && row.mean !== null && !row.isBehindBest) &&
      mean < FEWER_JOBS_RATIO * most.mean &&
      // If it completes more in some runs, the difference may be chance.
      [...runs].every(([replication, count]) => count <= (most.runs.get(replication) ?? count)),
  );
  if (fewest === undefined) return headline;
  const [few, many] = [fewest, most].map(({ mean }) => amountText(mean, "times"));
  return `${headline.slice(0, -1)}, but ${fewest.policy} completes fewer jobs: ${few}, against ${many} with ${most.policy}.`;
}

/** A mean over jobs is not censored if only a few still wait at the end, but it then favours a policy that starves them. */
function unstartedSentences(ranking: Ranking | undefined, policies: readonly PolicyHarm[]): string[] {
  if (ranking === undefined || !["jobWaitMean", "jobWaitP95", "jobSlowdown"].includes(ranking.metric))
    return [];
  const names = policies
    .filter(({ results }) => results.row(ranking)?.censored === 0)
    .filter(({ results }) =>
      results.values({ metric: "jobWaitMax", of: ranking.of }).some((run) => run.censored),
    )
    .map(({ results }) => results.policy);
  if (names.length === 0) return [];
  return [
    `With ${listText(names)}, some jobs still waited at the end, and count only with their wait so far (spec.finishJobs).`,
  ];
}

/** Explains why a workload of jobs is not ranked by their wait. */
function noWaitSentences(policies: readonly PolicyHarm[]): string[] {
  const means = policies.map(
    ({ results }) => results.row({ metric: "jobWaitMean", of: "cluster" })?.mean ?? 1,
  );
  return means.every((mean) => mean < 1) ? ["Jobs waited less than 1s on average with every policy."] : [];
}

/** A ranking compares means, which hide an outage that occurs in only a few runs of one policy. */
function worsePolicySentences(baseline: FactSources, policies: readonly FactSources[]): string[] {
  const servicesOf = (policy: FactSources) =>
    (policy.underFailures ?? [policy]).flatMap(({ input, results, services }) =>
      services.map((service) => ({ results, service, key: `${input.failure} ${service.of}` })),
    );
  const usual = new Map(servicesOf(baseline).map(({ key, service }) => [key, service]));
  const [worst] = policies
    .flatMap(servicesOf)
    .filter(({ key, service }) => isMuchWorse(service, usual.get(key)))
    .sort((a, b) => moreHarmedFirst(a.service, b.service));
  if (worst === undefined) return [];
  return [withPolicy(worst.results.policy, harmHeadline(worst.results, worst.service).text)];
}

/** A recovery is much slower if it takes this many times as long, and at least this many seconds more. */
const SLOWER_FACTOR_MIN = 2;
const SLOWER_SECONDS_MIN = 30;

function isMuchWorse(service: ServiceRow, usual: ServiceRow | undefined): boolean {
  if (usual === undefined || !isHarmed(service) || isUnrecovered(usual)) return false;
  const [seconds, usualSeconds] = [service.recovery?.worst.value ?? 0, usual.recovery?.worst.value ?? 0];
  return (
    isUnrecovered(service) ||
    (service.outageRuns > 0 && usual.outageRuns === 0) ||
    seconds >= Math.max(SLOWER_FACTOR_MIN * usualSeconds, usualSeconds + SLOWER_SECONDS_MIN)
  );
}

function isolationSentences(policies: readonly PolicyHarm[]): string[] {
  const counts = policies
    .map(({ results }) => ({ policy: results.policy, ...isolationRules(results) }))
    .filter(({ rules }) => rules.length > 0)
    .sort((a, b) => a.broken.length - b.broken.length);
  const total = counts[0]?.rules.length;
  if (total === undefined) return [];
  const [best = [], ...others] = groupedBy(counts, ({ broken }) => broken.length).values();
  const held = (same: typeof counts): number => total - (same[0]?.broken.length ?? 0);
  const names = (same: typeof counts): string => listText(same.map(({ policy }) => policy));
  const broken = best[0]?.broken.map(nameText) ?? [];
  const rest = others.map((same) => `${held(same)} with ${names(same)}`).join("; ");
  return [
    `${held(best)} of ${total} required isolation rules held in every run with ${names(best)}.`,
    ...(broken.length === 0 ? [] : [`Broken with ${best[0]?.policy}: ${listText(broken, 4)}.`]),
    ...(rest === "" ? [] : [`Fewer held with the other policies: ${rest}.`]),
  ];
}

/** Describes the first policy under which Jobs failed, and says whether the others avoid that. */
function failedJobSentences(policies: readonly FactSources[]): string[] {
  const texts = policies
    .filter(({ results }) => results.runs.length > 0)
    .map((policy) => {
      const [text = ""] = (policy.underFailures ?? [policy]).flatMap(({ input: { failure }, results }) =>
        describedConditions(results.runs)
          .filter(({ row }) => isJobFailure(row))
          .map(({ sentence }) => (failure === undefined ? sentence : `Under ${failure}: ${sentence}`)),
      );
      return { policy: policy.results.policy, text };
    });
  const first = texts.find(({ text }) => text !== "");
  if (first === undefined) return [];
  const spared = texts.filter(({ text }) => text === "").map(({ policy }) => policy);
  return [
    withPolicy(first.policy, first.text),
    ...(spared.length === 0 ? [] : [`No Job failed with ${listText(spared)}.`]),
  ];
}

/** Returns nothing if every run completed all its Jobs. */
function jobSentences(policies: readonly PolicyHarm[]): string[] {
  const counts = policies.flatMap(({ results }) => {
    const jobs = jobCounts(results);
    return jobs === undefined ? [] : [{ policy: results.policy, ...jobs }];
  });
  if (counts.every(({ areAllComplete }) => areAllComplete)) return [];
  const parts = [...groupedBy(counts, ({ text }) => text)].map(
    ([count, same]) => `${count} with ${listText(same.map(({ policy }) => policy))}`,
  );
  return [`Jobs completed: ${parts.join("; ")}.`];
}
