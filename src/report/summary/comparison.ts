/** Puts a comparison of scheduling policies into sentences. */

import { policyAdviceOf, recommendedPolicies } from "../../assessment/choice/policies/policy-advice.ts";
import { challengedChoice } from "../../assessment/choice/policies/policy-challenge.ts";
import type { PolicyChoice } from "../../assessment/choice/policies/policy-choice.ts";
import { rowsOf } from "../../assessment/choice/policies/policy-gain.ts";
import { idleLeader } from "../../assessment/choice/policies/policy-reliability.ts";
import { type PolicyTable, policyTableOf } from "../../assessment/choice/policies/policy-table.ts";
import { isJobFailure } from "../../assessment/judgement/run-conditions.ts";
import type { ScenarioResults } from "../../assessment/scenario-results.ts";
import type { Ranking } from "../../base/metrics/ranking.ts";
import { capitalised, listText, nameText } from "../../base/words.ts";
import { describedConditions } from "../condition-sentences.ts";
import { horizonText } from "../recovery-text.ts";
import { riskGroups } from "../risk-text.ts";
import { needCaveats } from "./challenge-text.ts";
import {
  adviceText,
  chosenNeedClause,
  clairvoyantSentence,
  meanText,
  unfairSentence,
} from "./choice-text.ts";
import type { FactSources } from "./facts/fact.ts";
import { isolationRules } from "./facts/isolation.ts";
import { jobCounts, requeueSentences } from "./facts/jobs.ts";
import type { RankedFact } from "./facts/table.ts";
import { harmHeadline } from "./headline.ts";
import { firstSentenceOf, type Sentence, statedSentences, withPolicy } from "./prose.ts";
import { phraseOf, rankingSentences, unfinishedText, waitedText } from "./ranking-text.ts";
import { isHarmed, isUnrecovered, moreHarmedFirst } from "./services.ts";
import type { ServiceRow } from "./types.ts";
import type { PolicyHarm } from "./worst-run.ts";

export interface ComparisonAnswer {
  /** The first is the headline. */
  readonly sentences: readonly string[];
  /** What happened under the baseline. It is "" for a single policy, whose `sentences` say that. */
  readonly baseline: string;
  /** The facts of the baseline. A comparison leaves out those that its `sentences` repeat. */
  readonly facts: readonly RankedFact[];
  readonly choice?: PolicyChoice;
  readonly policyTable?: PolicyTable;
  /** Names the policies that miss an objective, if another is recommended. */
  readonly miss?: string | undefined;
  /** Those of the `sentences` that only repeat the first screen's tables. */
  readonly inTable?: readonly string[];
}

/** A comparison leads with the choice, or else says that the policies tie. */
export function comparisonAnswer(
  input: ScenarioResults,
  baseline: FactSources & Pick<ComparisonAnswer, "facts">,
  policies: readonly FactSources[],
): ComparisonAnswer {
  const { rankings = [], declaredMetrics = [], lenientPolicies = [] } = input;
  const areDeclared = declaredMetrics.length > 0;
  const choice = challengedChoice(input);
  const policyTable = policyTableOf(input, choice);
  const advice = policyAdviceOf(choice, input, meanText);
  const recommended = recommendedPolicies(choice, advice);
  const { sentences: chosen, miss } = adviceText(advice, choice, rankings, policyTable, input.terms);
  // A reservation of the advice already says this about the winner.
  const otherClairvoyant = input.clairvoyantPolicies?.filter(
    (policy) => !("reservations" in advice) || policy !== choice.clairvoyant,
  );
  const unfinished = rankings
    .slice(0, 1)
    .filter(({ rows }) => rows.some(({ censored }) => censored > 0))
    .map(unfinishedText);
  const isOutageNamed = choice.steps.some(({ merit }) => merit === "recovery");
  const need = chosenNeedClause(choice, rankings, input.terms);
  const isolation = isolationSentences(policies);
  const worse = isOutageNamed ? undefined : worsePolicy(baseline, policies, choice.chosen);
  const idle = idleLeader(choice, rankings);
  const sentences = [
    ...lenientPolicies.map(unfairSentence),
    ...(chosen.length > 0
      ? [...chosen, ...unfinished.map((text) => `${capitalised(text)}.`)]
      : policies.every(({ results }) => results === baseline.results || results.runs.length === 0)
        ? [`Only ${baseline.results.policy} has results, so there is nothing to compare.`]
        : rankingSentences(rankings, "policies", areDeclared)),
    ...(idle && rankings[0]
      ? [`The ranking by ${phraseOf(rankings[0])} flatters ${idle}, which does less of the work.`]
      : []),
    ...(need === undefined || chosen[0]?.includes(need) ? [] : [`${choice.ranked[0]} ${need}.`]),
    ...needCaveats(choice.figures[0]?.need),
    ...riskGroups(
      policyTable.rows.flatMap(({ planned }) => planned?.risks ?? []),
      true,
    ).map(({ sentence }) => sentence),
    ...capacitySentences(rankings, recommended),
    ...(otherClairvoyant ?? []).map(clairvoyantSentence),
    ...unstartedSentences(rankings[0], policies),
    ...isolation,
    ...requeueSentences(baseline),
    ...failedJobSentences(policies),
    ...(worse ? [worse.text] : []),
    ...jobSentences(policies),
    ...[horizonText(input.recovery?.flatMap(({ failures }) => failures) ?? [])].filter(Boolean),
    ...(areDeclared || baseline.services.length > 0 ? [] : noWaitSentences(policies)),
  ];
  const facts = baseline.facts.filter(
    (fact) => !sentences.includes(withPolicy(baseline.results.policy, firstSentenceOf(fact))),
  );
  return {
    sentences,
    baseline: statedSentences(facts).join(" "),
    facts,
    choice: { ...choice, recommended },
    policyTable,
    miss,
    inTable: [...isolation, ...(worse?.isChosen === false ? [worse.text] : [])],
  };
}

/** Two policies with the same RTO can differ much in how long a Service stays short of replicas. */
function capacitySentences(rankings: readonly Ranking[], recommended: readonly string[]): string[] {
  return rankings.slice(1).flatMap((ranking) => {
    const [own] = ranking.metric === "fullCapacity" ? rowsOf(ranking, recommended) : [];
    const baseline = ranking.rows.find(({ isBaseline }) => isBaseline);
    if (own?.mean == null || baseline === undefined) return [];
    if (baseline.untilRepair)
      return `With ${baseline.name}, ${nameText(ranking.of)} lacks pods ${waitedText(baseline)}. With ${own.name}, all are back after ${meanText(own, ranking)} on average.`;
    if (!own.difference?.significant || own.difference.mean > 0) return [];
    return `With ${own.name}, ${nameText(ranking.of)} is back at full capacity after ${meanText(own, ranking)} on average, against ${meanText(baseline, ranking)} with ${baseline.name}.`;
  });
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

/** A ranking compares means, which hide an outage that occurs in only a few runs of one policy. That of a chosen policy matters most. */
function worsePolicy(
  baseline: FactSources,
  policies: readonly FactSources[],
  chosen: readonly string[],
): { readonly text: string; readonly isChosen: boolean } | undefined {
  const servicesOf = (policy: FactSources) =>
    (policy.underFailures ?? [policy]).flatMap(({ input, results, services }) =>
      services.map((service) => ({ results, service, key: `${input.failure} ${service.of}` })),
    );
  const usual = new Map(servicesOf(baseline).map(({ key, service }) => [key, service]));
  const worse = policies
    .flatMap(servicesOf)
    .filter(({ key, service }) => isMuchWorse(service, usual.get(key)))
    .sort((a, b) => moreHarmedFirst(a.service, b.service));
  const worst = worse.find(({ results }) => chosen.includes(results.policy)) ?? worse[0];
  if (worst === undefined) return undefined;
  const { results, service } = worst;
  return {
    text: withPolicy(results.policy, harmHeadline(results, service)),
    isChosen: chosen.includes(results.policy),
  };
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
  const [best = [], ...others] = Map.groupBy(counts, ({ broken }) => broken.length).values();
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
  const outcomes = policies
    .filter(({ results }) => results.runs.length > 0)
    .map((policy) => {
      const [sentence] = (policy.underFailures ?? [policy]).flatMap(({ input: { failure }, results }) =>
        describedConditions(results.runs)
          .filter(({ row }) => isJobFailure(row))
          .map(
            ({ sentence: text, startsWithName }): Sentence =>
              failure === undefined
                ? { text, startsWithName }
                : { text: `Under ${failure}: ${text}`, startsWithName: false },
          ),
      );
      return { policy: policy.results.policy, sentence };
    });
  const first = outcomes.find(({ sentence }) => sentence !== undefined);
  if (first?.sentence === undefined) return [];
  const spared = outcomes.filter(({ sentence }) => sentence === undefined).map(({ policy }) => policy);
  return [
    withPolicy(first.policy, first.sentence),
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
  const parts = [...Map.groupBy(counts, ({ text }) => text)].map(
    ([count, same]) => `${count} with ${listText(same.map(({ policy }) => policy))}`,
  );
  return [`Jobs completed: ${parts.join("; ")}.`];
}
