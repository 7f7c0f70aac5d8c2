/** Puts the choice of a policy into words: which one to choose, its gain and its price, and which to avoid. */

import type { FaultRuns } from "../../assessment/choice/policies/fault-runs.ts";
import type {
  AdviceByFault,
  AdviceByGain,
  ChoiceReservation,
  PolicyAdvice,
} from "../../assessment/choice/policies/policy-advice.ts";
import {
  MEAN_WAIT,
  type PolicyChoice,
  type PolicyFault,
  WAIT_RESOLUTION_SECONDS,
} from "../../assessment/choice/policies/policy-choice.ts";
import { figuresOf, type PolicyFigures } from "../../assessment/choice/policies/policy-figures.ts";
import { isLessWork, rowsOf } from "../../assessment/choice/policies/policy-gain.ts";
import {
  type RuleTrade,
  recoverySeconds,
  type SlowestRecovery,
} from "../../assessment/choice/policies/policy-harms.ts";
import { slowerThanRival } from "../../assessment/choice/policies/policy-reliability.ts";
import { isOfPlannedClusters, type PolicyTable } from "../../assessment/choice/policies/policy-table.ts";
import { fails } from "../../assessment/label.ts";
import { amountText } from "../../base/metrics/metric-text.ts";
import { isSkew } from "../../base/metrics/packing-metrics.ts";
import type { RankedRow, Ranking } from "../../base/metrics/ranking.ts";
import { infiniteText } from "../../base/metrics/run-values.ts";
import { qualifiedName } from "../../base/metrics/subject.ts";
import { unmodelledIn } from "../../base/released-problems.ts";
import type { TopologyTerms } from "../../base/topology-terms.ts";
import { listText, nameText, orList } from "../../base/words.ts";
import { longestWaitsOf } from "../../experiments/results/rankings.ts";
import type { Choice } from "../../experiments/statistics/choice.ts";
import { isClearlyLower } from "../../experiments/statistics/clearly-better.ts";
import type { PendingRisk } from "../../experiments/statistics/placed-work.ts";
import { NEGLIGIBLE } from "../../experiments/statistics/ranking.ts";
import type { SlowerRecovery } from "../../experiments/statistics/slower-recovery.ts";
import { isOf } from "../../experiments/statistics/study-summary.ts";
import type { LenientPolicy } from "../../scenario/plugin-points.ts";
import { lossesText } from "../plan/words.ts";
import { needClause, untriedSentence, weaknessSentence } from "./challenge-text.ts";
import { whenText } from "./objective-text.ts";
import { verdictOf } from "./prose.ts";
import { phraseOf, runnerUpSentences, unconfirmedSentence, waitedText } from "./ranking-text.ts";
import { COUNT_UNITS, closeAmountText, lowerCased, metricTitle } from "./spread.ts";
import type { Headline, Summary } from "./types.ts";
import { unmodelledSentences } from "./unmodelled.ts";

/** Follows "it" or "each". */
const MERITS: Readonly<
  Record<Exclude<PolicyFault, "finished" | "recovery" | "survival" | "servers">, string>
> = {
  placement: "places the most of the workload",
  jobs: "completes the most jobs",
  work: "does the most work",
  objectives: "meets every objective",
  isolation: "keeps the most isolation rules",
  failedJobs: "has the fewest failed Jobs",
  podProblems: "has the fewest runs with killed, evicted or failing pods",
};

export interface AdviceText {
  /** The first is the answer. There is none if the advice has no ground. */
  readonly sentences: readonly string[];
  /** Names the policies that miss an objective, unless all do. */
  readonly miss?: string | undefined;
}

export function adviceText(
  advice: PolicyAdvice,
  choice: PolicyChoice,
  rankings: readonly Ranking[],
  table: PolicyTable,
  terms?: TopologyTerms,
): AdviceText {
  if (advice.ground === "none") return { sentences: [] };
  const { chosen, steps } = choice;
  const avoided = steps.flatMap(({ merit, removed }) =>
    typeof merit === "string" && merit !== "servers" && merit !== "objectives"
      ? avoidSentence(merit, removed, choice, table)
      : [],
  );
  if (advice.ground === "nearest") {
    const isOpen = choice.figures.some(({ isUndecided }) => isUndecided);
    const lead = isOpen
      ? undecidedSentence("policy")
      : nearestSentence(choice, chosen, "policy", choice.doesLessWork);
    const outage = slowerRecoveryText(choice);
    const price = outage === undefined ? [] : [`With ${chosen[0]}, ${outage}.`];
    return { sentences: [lead, ...price, ...avoided] };
  }
  const sentences =
    advice.ground === "gain"
      ? gainSentences(advice, choice, rankings, terms)
      : faultSentences(advice, choice, rankings, terms);
  const failing = table.rows.flatMap((row) => (fails(row) ? row.policy : []));
  if (failing.length === 0) return { sentences: [...sentences, ...avoided] };
  // The label is not that of the planned clusters.
  const miss = isOfPlannedClusters(table)
    ? avoidSentence("objectives", failing, choice, table)
    : failureSentence(failing, choice, table);
  return { sentences: [...sentences, ...avoided], miss };
}

function reservationSentence(reservation: ChoiceReservation): string {
  switch (reservation.kind) {
    case "brokenRule":
      return ruleTradeSentence(reservation.trade);
    case "weakness":
      return weaknessSentence(reservation.weakness);
    case "untried":
      return untriedSentence(reservation.policy, reservation.error);
    case "pendingPods":
      return riskSentence(reservation.risk);
    case "clairvoyant":
      return clairvoyantSentence(reservation.policy);
    case "unconfirmedGain":
      return unconfirmedSentence(reservation.gain.best, reservation.gain.ranking);
  }
}

function ruleTradeSentence({ policy, rules, rival, rivalRules }: RuleTrade): string {
  const [own, other] = [rules, rivalRules].map((names) => listText(names.map(nameText)));
  return `${policy} breaks the required isolation ${rules.length === 1 ? "rule" : "rules"} ${own}, which ${rival} keeps; ${rival} breaks ${other} instead.`;
}

function faultSentences(
  { fault, reservations }: AdviceByFault,
  choice: PolicyChoice,
  rankings: readonly Ranking[],
  terms: TopologyTerms | undefined,
): string[] {
  const { chosen } = choice;
  const figures = chosen.flatMap((name) => figuresOf(name, choice) ?? []);
  const seconds = Math.max(...figures.map(({ slowest }) => recoverySeconds(slowest)));
  const tested = fault === "objectives" && figures.some(({ hasUntested }) => hasUntested) ? TESTED : "";
  const reason =
    fault === "recovery"
      ? `recovers${fromAnyLoss(choice, terms)} within ${amountText(seconds, "s")}`
      : fault === "survival" || fault === "servers"
        ? chosenNeedClause(choice, rankings, terms)
        : MERITS[fault];
  const outage = choice.challenge?.weakness?.harm.measure === "rto" ? undefined : slowerRecoveryText(choice);
  const price = outage === undefined ? "" : `, but ${outage}`;
  const lead = `${chooseText(chosen, reservations.length > 0)} ${reason}${tested}${price}.`;
  return [lead, ...reservations.map(reservationSentence)];
}

/** Compares the nodes of the first policy with those of the baseline, or else of the next policy. */
export function chosenNeedClause(
  { figures, chosen }: PolicyChoice,
  rankings: readonly Ranking[],
  terms: TopologyTerms | undefined,
): string | undefined {
  const baseline = rankings[0]?.rows.find(({ isBaseline }) => isBaseline)?.name;
  const others = figures.slice(chosen.length < figures.length ? chosen.length : 1);
  const rival = others.find(({ policy }) => policy === baseline) ?? others[0];
  const own = figures[0]?.need;
  return own?.nodes == null ? undefined : needClause(own, rival?.need, terms);
}

function fromAnyLoss({ challenge }: PolicyChoice, terms: TopologyTerms | undefined): string {
  const { survivals = [], untried } = challenge ?? {};
  return survivals.length === 0 || untried ? "" : ` from the loss of ${lossesText(survivals, terms)}`;
}

function gainSentences(
  { gain, leaders, tiedBaseline: baseline, favoursLeaders, reservations }: AdviceByGain,
  choice: PolicyChoice,
  rankings: readonly Ranking[],
  terms: TopologyTerms | undefined,
): string[] {
  const { ranking, best, rival } = gain;
  const tied = rowsOf(ranking, choice.chosen).filter(
    (row) => !leaders.includes(row.name) && row !== baseline,
  );
  // A policy whose mean is worse than that of the beaten rival is no close second.
  const scattered = tied.filter((row) => ranking.rows.indexOf(row) > ranking.rows.indexOf(rival));
  const close = tied.filter((row) => !scattered.includes(row));
  const price = priceText(best.name, rival.name, choice, rankings, ranking, terms);
  // Nothing is measured before the outage of a runbook's step. In the mean of the whole run, a node that is down is not in use.
  const basis =
    choice.hasFailures && ranking.metric === "nodesUsed" ? " (a mean that includes the failure)" : "";
  return [
    ...(baseline === undefined
      ? []
      : [
          `${best.name} and the baseline, ${baseline.name}, show no clear difference in ${phraseOf(ranking)}: ${meanText(best, ranking)} against ${meanText(baseline, ranking)}.`,
        ]),
    `${favoursLeaders ? chooseText(leaders, reservations.length > 0) : best.name} ${gainText(best, rival, ranking)}${basis}${price}.`,
    ...(choice.isFairByDelay ? ["Even its worst-served user waits longer, so it is not recommended."] : []),
    ...reservations.map(reservationSentence),
    ...runnerUpSentences(close, scattered, rowsOf(ranking, leaders)),
  ];
}

export function clairvoyantSentence(policy: string): string {
  return `${policy} plans with the actual run times of jobs, which no real scheduler knows.`;
}

export function slowerSentence({ own, baseline, isLesserFailure }: SlowerRecovery): string {
  const time = amountText(own.rto.value, "s");
  const { censored, untilRepair } = own.rto;
  const course = censored
    ? `had not recovered after ${time}`
    : untilRepair
      ? "did not recover before the repair"
      : `took ${time} to recover`;
  return `With ${own.name}, ${nameText(own.rto.of)} ${course}; ${isLesserFailure ? "apart from worse failures, " : ""}its worst RTO with ${baseline.name} is ${amountText(baseline.rto.value, "s")}.`;
}

export function unfairSentence({ policy, filters }: LenientPolicy): string {
  return `This comparison is not fair: ${policy} turns off the filter of ${listText(filters)}, so other pods fit under it.`;
}

export function riskSentence({ name, rival, runsWithPending, runs }: PendingRisk): string {
  return `${name} left pods Pending at the end of ${runsWithPending} of ${runs} runs, and ${rival} never did; add replications before you choose it.`;
}

/** For example `Choose a or b: each`. */
export function chooseText(names: readonly string[], hasReservations = false): string {
  return `${adviceVerb(hasReservations)} ${alternativesText(names)}: ${names.length === 1 ? "it" : "each"}`;
}

export function adviceVerb(hasReservations: boolean): string {
  return hasReservations ? "Consider" : "Choose";
}

const NAMES_MAX = 4;

export function alternativesText(all: readonly string[]): string {
  const names =
    all.length > NAMES_MAX
      ? [...all.slice(0, NAMES_MAX - 1), `one of ${all.length - NAMES_MAX + 1} more`]
      : all;
  return orList(names);
}

/** Follows "every objective". */
export const TESTED = " that was tested";

export function undecidedSentence(noun: string): string {
  return `The runs are too short to show that any ${noun} meets every objective.`;
}

export function nearestSentence(
  { steps }: Choice<unknown, unknown>,
  chosen: readonly string[],
  noun: string,
  doesLessWork = false,
): string {
  const demands = [
    ...(steps.some(({ merit }) => merit === "isolation") ? ["keeps the isolation rules"] : []),
    ...(steps.some(({ merit }) => isLessWork(merit)) || doesLessWork ? ["does all the work"] : []),
    "meets every objective",
  ];
  const opening = `No ${noun} ${listText(demands)}`;
  if (steps.length === 0) return `${opening}, and none is clearly better than another.`;
  return `${opening}; ${listText(chosen)} ${chosen.length === 1 ? "comes" : "come"} nearest.`;
}

function gainText(best: RankedRow, rival: RankedRow, ranking: Ranking): string {
  const { unit } = ranking;
  const [own, other] = [meanText(best, ranking), meanText(rival, ranking)];
  const isCount = COUNT_UNITS.includes(unit) && !isSkew(ranking);
  const noun = isCount ? lowerCased(metricTitle(ranking)) : phraseOf(ranking);
  const change = (best.mean ?? 0) / (rival.mean ?? 0) - 1;
  // A relative difference does not help for fractions, or if the values are far apart.
  if (unit === "share" || !(Math.abs(change) < 0.9))
    return `has ${isCount ? `${own} ${noun}` : `the best ${noun}, ${own}`}, against ${other} with ${rival.name}`;
  const size = amountText(Number(Math.abs(change).toPrecision(2)), "share");
  const [less, more] = isCount ? ["fewer", "more"] : [unit === "s" ? "shorter" : "lower", "higher"];
  const article = /^(?:8|1[18] )/.test(size) ? "an " : "a ";
  return `has ${isCount ? "" : article}${size} ${change < 0 ? less : more} ${noun} than ${rival.name}`;
}

export function meanText(row: RankedRow, { metric, unit }: Ranking): string {
  const { mean, meanAtLeast = 0, infinite, untilRepair, runs } = row;
  if (infinite) return infiniteText(metric, infinite, runs);
  if (untilRepair) return `a wait ${waitedText(row)}`;
  const text = closeAmountText(mean ?? meanAtLeast, unit);
  return `${mean === null ? "over " : ""}${text}`;
}

/** Names a slower recovery, or else the metric in which the chosen policy is furthest behind its rival. */
function priceText(
  name: string,
  rival: string,
  choice: PolicyChoice,
  rankings: readonly Ranking[],
  gain: Ranking,
  terms: TopologyTerms | undefined,
): string {
  // The next sentence has the price.
  if (choice.challenge?.weakness?.harm.measure === "rto") return "";
  const outage = slowerRecoveryText(choice, name);
  if (outage !== undefined) return `, but ${outage}`;
  const longestWait = longestWaitText(name, gain, rankings);
  if (longestWait !== undefined) return `, but ${longestWait}`;
  const waits = rankings.find((one) => isOf(MEAN_WAIT, one));
  const [slower, quickest] = waits ? rowsOf(waits, [name, choice.quicker ?? ""]) : [];
  if (waits && slower && quickest)
    return `, but its mean wait is ${meanText(slower, waits)}, against ${meanText(quickest, waits)} with ${quickest.name}`;
  const [loss] = rankings
    .flatMap((ranking) => lossIn(ranking, name, rival) ?? [])
    .sort((a, b) => b.factor - a.factor || 0);
  if (loss !== undefined) return `, but ${loss.text}`;
  const [own = null, other = null] = [name, rival].map((policy) => figuresOf(policy, choice)?.slowest);
  const [seconds, rivalSeconds] = [recoverySeconds(own), recoverySeconds(other)];
  const isAlike = !isClearlyLower(seconds, rivalSeconds) && !isClearlyLower(rivalSeconds, seconds);
  return own !== null &&
    seconds < Number.POSITIVE_INFINITY &&
    isAlike &&
    gain.metric !== "rto" &&
    !choice.challenge?.weakness
    ? `, and recovers as fast${fromAnyLoss(choice, terms)}`
    : "";
}

/** Describes the longest wait of a policy that has won by a percentile, if that of any other policy is clearly shorter. */
function longestWaitText(name: string, gain: Ranking, rankings: readonly Ranking[]): string | undefined {
  const longest = rankings.find((ranking) => longestWaitsOf(gain).some((wait) => isOf(wait, ranking)));
  if (longest === undefined) return undefined;
  const [[shortest], [own]] = [longest.rows, rowsOf(longest, [name])];
  if (shortest?.mean == null || own === undefined) return undefined;
  // These are the worst cases of the runs, which vary too much for a paired test to find even a multiple.
  if (!isClearlyLower(shortest.mean, own.mean ?? own.meanAtLeast ?? 0, WAIT_RESOLUTION_SECONDS))
    return undefined;
  return `its longest wait is ${meanText(own, longest)}, against ${meanText(shortest, longest)} with ${shortest.name}`;
}

/** Returns nothing unless the policy is clearly worse than its rival. `factor` is the ratio of their means, at least 1. */
function lossIn(ranking: Ranking, name: string, rival: string): { text: string; factor: number } | undefined {
  const [first, second] = ranking.rows.filter((row) => row.name === name || row.name === rival);
  if (first?.name !== rival || first.mean === null || second === undefined || second.runs === 0)
    return undefined;
  const text = `its ${phraseOf(ranking)} ${COUNT_UNITS.includes(ranking.unit) ? "come to" : "is"} ${meanText(second, ranking)} instead of ${meanText(first, ranking)}`;
  if (second.mean === null) return { text, factor: Number.POSITIVE_INFINITY };
  // Without randomness, even the smallest difference is certain.
  if (ranking.isExact && Math.abs(second.mean / first.mean - 1) < NEGLIGIBLE) return undefined;
  const isClear = first.isBaseline
    ? second.difference?.significant
    : second.isBaseline
      ? first.difference?.significant
      : second.isBehindBest && !first.isBehindBest;
  // Success rates are all close to 1, so the fractions of failed requests are compared.
  const sizes = [first.mean, second.mean].map((mean) =>
    ranking.metric === "availability" ? 1 - mean : mean,
  );
  return isClear ? { text, factor: Math.max(...sizes) / Math.min(...sizes) } : undefined;
}

/** Describes the slowest recovery of a chosen policy, if that of any other policy is clearly shorter. */
function slowerRecoveryText(choice: PolicyChoice, name = choice.chosen[0]): string | undefined {
  const { slowest, fastest } = slowerThanRival(choice, name) ?? {};
  return (
    slowest &&
    fastest &&
    `${outageText(slowest)}; the worst recovery with ${fastest.policy} is ${amountText(fastest.seconds, "s")}`
  );
}

/** Only the first of the policies is described, unless all have the same fault. */
function avoidSentence(
  fault: Exclude<PolicyFault, "servers">,
  names: readonly string[],
  choice: PolicyChoice,
  table: PolicyTable,
): string {
  const [worst, best] = [names.at(-1), choice.chosen[0]].map((name) => figuresOf(name, choice));
  const avoid = `Avoid ${listText(names)}`;
  const verb = (singular: string, plural: string): string => (names.length === 1 ? singular : plural);
  const count = (value: number | null | undefined): string => amountText(value ?? 0, "times");
  const runsOf = (name: string | undefined) => table.rows.find(({ policy }) => policy === name)?.faultRuns;
  switch (fault) {
    case "finished":
      return `No run finished with ${listText(names)}.`;
    case "placement": {
      // A policy can leave fewer pods Pending, but larger ones.
      const hasMore = names.length === 1 && (worst?.pendingPods ?? 0) > (best?.pendingPods ?? 0);
      const pending = `: ${count(worst?.pendingPods)} Pending at the end, against ${count(best?.pendingPods)} with ${best?.policy}`;
      return `${avoid}, which ${verb("places", "place")} less of the workload${hasMore ? pending : ""}.`;
    }
    case "jobs":
      return `${avoid}, which ${verb("completes", "complete")} fewer jobs: ${count(worst?.completedJobs)}, against ${count(best?.completedJobs)} with ${best?.policy}.`;
    case "work": {
      const work = (one: PolicyFigures | undefined): string =>
        `with ${one?.policy}, pods wait ${closeAmountText(one?.podWaitSeconds ?? 0, "s")} on average${one?.completedJobs == null ? "" : ` and ${count(one.completedJobs)} jobs complete`}`;
      const figures =
        worst?.podWaitSeconds == null || best?.podWaitSeconds == null
          ? ""
          : `: ${work(worst)}; ${work(best)}`;
      return `${avoid}, which ${verb("does", "do")} less of the work${figures}.`;
    }
    case "objectives": {
      const missing = names.filter((name) => !figuresOf(name, choice)?.isUndecided);
      return missing.length === 0
        ? `The runs are too short to decide the objectives of ${listText(names)}.`
        : avoidInRuns(missing, `which ${missing.length === 1 ? "misses" : "miss"} an objective`, table);
    }
    case "survival":
      return `${avoid}, for which no number of nodes was confirmed to survive.`;
    case "isolation":
      return `${avoid}, which ${verb("breaks", "break")} ${extraRulesText(names, best?.policy, table)}.`;
    case "failedJobs":
      return avoidInRuns(names, "under which more Jobs failed", table);
    case "podProblems":
      return `${avoid}, under which pods were killed, were evicted or kept failing in more runs.`;
    case "recovery": {
      const runs = runsOf(worst?.policy);
      const slowest = runs?.slowest ?? worst?.slowest;
      const outage = slowest ? outageText(slowest, (runs?.count ?? 0) > 1) : "";
      const basis = [names.length === 1 ? "" : `with ${worst?.policy}`, inRunsText(runs)]
        .filter(Boolean)
        .join(" ");
      return `${avoid}: ${basis && `${basis}, `}${outage}.`;
    }
  }
}

/** Names the rules that hold with the `winner`, and that all of the other policies break. */
function extraRulesText(names: readonly string[], winner: string | undefined, { rows }: PolicyTable): string {
  const brokenBy = (name: string | undefined) =>
    rows.find(({ policy }) => policy === name)?.brokenRules ?? [];
  const rules = brokenBy(names[0])
    .filter(
      (rule) => !brokenBy(winner).includes(rule) && names.every((name) => brokenBy(name).includes(rule)),
    )
    .map(nameText);
  if (rules.length === 0) return `more required isolation rules than ${winner}`;
  const noun = rules.length === 1 ? "a required isolation rule" : "required isolation rules";
  return `${noun} that ${winner} keeps: ${listText(rules, NAMES_MAX)}`;
}

/** After a FAIL, the choice comes first, so this sentence must say that the label is not about it. */
function failureSentence(names: readonly string[], choice: PolicyChoice, table: PolicyTable): string {
  const missing = names.filter((name) => !figuresOf(name, choice)?.isUndecided);
  if (missing.length === 0)
    return `The FAIL is for ${listText(names)}: the runs are too short to decide ${names.length === 1 ? "its" : "their"} objectives.`;
  const subject = missing.length === 1 ? "it" : "each";
  return avoidInRuns(missing, `the reason for the FAIL: ${subject} misses an objective`, table);
}

/** The count of the runs follows the clause if it is the same for all of the policies, and otherwise each name. */
function avoidInRuns(names: readonly string[], clause: string, { rows }: PolicyTable): string {
  const counts = names.map((name) => inRunsText(rows.find(({ policy }) => policy === name)?.faultRuns));
  if (new Set(counts).size === 1)
    return `Avoid ${listText(names)}, ${clause}${counts[0] && ` ${counts[0]}`}.`;
  return `Avoid ${listText(names.map((name, index) => (counts[index] ? `${name} (${counts[index]})` : name)))}, ${clause}.`;
}

function inRunsText(faultRuns: FaultRuns | undefined): string {
  if (faultRuns === undefined) return "";
  const { count, runs } = faultRuns;
  if (count === 0) return "on a sampled placement";
  // The trials of the other losses are not among the runs that the table counts.
  if (count === undefined) return runs === 1 ? "in an extra run" : `in the worst of ${runs} extra runs`;
  return `${runs === 1 ? "in its only run" : `in ${count} of ${runs} runs`}${whenText(faultRuns)}`;
}

function outageText(
  { of, rto, wasDown, wasClosedOut, failure, isOtherLoss }: SlowestRecovery,
  isOfSeveral = false,
): string {
  if (wasClosedOut) return `${nameText(of)} found no node`;
  if (rto === null || wasDown) return `${nameText(of)} was down before the failure`;
  const time = amountText(rto.value, "s");
  const courses = {
    recovers: `took ${isOfSeveral ? "up to " : ""}${time} to recover`,
    unknown: `had not recovered after ${time}`,
    untilRepair: "did not recover before the repair",
  };
  return `${nameText(of)} ${courses[rto.course]}${isOtherLoss ? whenText({ failure }) : ""}`;
}

const VERDICT_SENTENCES = 2;

/** Divides the sentences of a comparison between its verdict and the notes below its table. */
export function openingOf(answer: Pick<Summary, "verdict" | "unmodelled">): {
  verdict: Headline;
  rest: string[];
} {
  const { verdict } = answer;
  const { status, sentences } = verdict;
  // That something was not simulated qualifies the answer itself.
  const opening = new Set([
    ...sentences.slice(0, VERDICT_SENTENCES),
    ...unmodelledSentences(unmodelledIn(answer)).slice(0, 1),
  ]);
  return {
    verdict: {
      ...verdict,
      ...verdictOf(status, [...opening]),
    },
    rest: sentences.filter((text) => !opening.has(text)),
  };
}

/** The challenge can still rule the leader out, so it is not recommended yet. */
export function leadSoFar(summary: Summary): Headline {
  const { verdict } = openingOf(summary);
  const { recommended = [] } = summary.choice ?? {};
  if (recommended.length === 0) return verdict;
  const lead = `${listText(recommended)} ${recommended.length === 1 ? "leads" : "lead"}.`;
  return { ...verdict, headline: verdict.status === "fail" ? `${lead} ${verdict.detail}`.trim() : lead };
}

/** `rules` are subjects. */
export function breaksText(rules: readonly string[]): string {
  return `breaks the required isolation ${rules.length === 1 ? "rule" : "rules"} ${listText(rules.map(qualifiedName), 3)}`;
}
