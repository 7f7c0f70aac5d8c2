/** Puts the choice of a layout into words: which one to choose, why, and which to avoid. */

import type { LayoutMerit } from "../../assessment/choice/layouts/layout-criteria.ts";
import {
  isMissedIn,
  isUndecidedIn,
  judgeLayouts,
  missedIn,
} from "../../assessment/choice/layouts/layout-judgement.ts";
import {
  hasClusters,
  isReplicatedDifferently,
  type LayoutShortfall,
  OUTAGES,
  outcomeOf,
  SHORTFALLS,
  shortfallOf,
} from "../../assessment/choice/layouts/layout-outcomes.ts";
import {
  fastestWriters,
  isRecommended,
  type LayoutRanking,
} from "../../assessment/choice/layouts/layout-ranking.ts";
import type { RatedLayout } from "../../assessment/choice/layouts/rated-layout.ts";
import { reliesOn } from "../../assessment/judgement/judge.ts";
import { fractionText } from "../../base/metrics/remaining-capacity.ts";
import { listText } from "../../base/words.ts";
import { type FailureOutcome, isBeyondRepair } from "../../outages/types.ts";
import { AVOIDED_MAX, decidingCell } from "../layout-failures.ts";
import {
  applicationLatencies,
  hasStandIn,
  LATENCY_HEADER,
  latencyText,
  priceText,
  timeParts,
} from "../layouts.ts";
import { availabilityText, horizonText, METRIC_NAMES, selectionSentences } from "../recovery-text.ts";
import { breaksText, chooseText, nearestSentence, TESTED, undecidedSentence } from "./choice-text.ts";

const CLAUSES: Readonly<Record<LayoutShortfall, string>> = {
  notRun: "nothing was tested",
  wasDown: "a Service was already down",
  untilRepair: "requests fail until the repair",
  unknown: "the run ended before the recovery",
  noPrimary: "no standby is promoted to primary",
  noQuorum: "a quorum stays lost",
  manual: "the recovery needs manual action",
  dataLoss: "data is lost",
  pending: "pods stay Pending",
  scaledDown: "too few replicas are left",
  noTraffic: "workload.traffic is needed to measure the recovery",
};

/** The first sentence is the answer. */
export function layoutSentences(ranking: LayoutRanking): string[] {
  const { shared, unshared, rated, ranked, chosen } = ranking;
  if (shared.length + rated.length === 0)
    return [
      "The layouts have no failure in common, so they are not ranked.",
      "Give their failures the same names, or use --each-failure.",
    ];
  if (chosen.length === 0)
    return [
      "No layout has a finished run in which each failure occurred.",
      "A failure that has only rates seldom occurs in a run; use --each-failure.",
    ];
  const listed = (label: string, names: readonly string[]): string[] =>
    names.length === 0 ? [] : [`${label}: ${listText(names)}.`];
  const outcomes = ranked.flatMap(({ cells }) => cells.flatMap((cell) => outcomeOf(cell) ?? []));
  return [
    choiceSentence(ranking),
    ...assumedCapacitySentences(ranking),
    ...lessTestedSentences(ranking),
    ...selectionSentences(...ranked.map(({ name, cells }) => ({ ...cells[0]?.result.recovery?.[0], name }))),
    ...avoidSentences(ranking),
    ...unknownCostSentences(ranking),
    ...[horizonText(outcomes)].filter(Boolean),
    ...shortfallSentences(chosen),
    ...yearSentences(ranking),
    ...tradeOff(ranking),
    ...listed(
      "Not compared, because some layouts lack them",
      unshared.filter((failure) => !rated.includes(failure)),
    ),
    ...listed(
      "Not ranked, because runs are missing",
      ranked.filter(({ isFinished }) => !isFinished).map(({ name }) => name),
    ),
  ];
}

/** A small standby recovers as fast as a large one, unless a load model overloads it. */
function assumedCapacitySentences({ chosen: [best], ranked }: LayoutRanking): string[] {
  // With an objective on the requests, the verdict names this as a simplification.
  if (best && reliesOn(judgeLayouts({ layouts: [best] }), "unlimitedPods")) return [];
  const [least] = (best && hasClusters(ranked) ? best.cells : [])
    .flatMap((cell) => {
      const { isAssumed = false, fraction = 1 } = outcomeOf(cell)?.carriedLoad ?? {};
      return isAssumed ? { failure: cell.failure, fraction } : [];
    })
    .sort((a, b) => a.fraction - b.fraction);
  return least === undefined
    ? []
    : [
        `Under ${least.failure}, the RTO of ${best?.name} assumes that ${fractionText(least.fraction)} of the capacity can carry the load, which needs pods that are less busy than that.`,
      ];
}

function unknownCostSentences({ ranked }: LayoutRanking): string[] {
  const standIns = ranked.filter(hasStandIn).map(({ name }) => name);
  const priced = ranked.filter((layout) => priceText(layout) !== "");
  const partial = priced.filter(({ sketch }) => sketch.omitsControlPlane).map(({ name }) => name);
  const prices =
    partial.length === priced.length ? "The prices leave" : `The price of ${listText(partial)} leaves`;
  return [
    standIns.length > 0 &&
      `The capacity and cost of the standby in ${listText(standIns)} are unknown, so neither is compared; describe it in spec.clusters.`,
    partial.length > 0 && `${prices} out the control plane; set controlPlane.price.`,
  ].filter((text) => text !== false);
}

function lessTestedSentences({ ranked }: LayoutRanking): string[] {
  const names = ranked
    .filter(({ isFinished, isLessTested }) => isFinished && isLessTested)
    .map(({ name }) => name);
  const verb = names.length === 1 ? "lacks" : "lack";
  return names.length === 0
    ? []
    : [`${listText(names)} ${verb} objectives or failures that another layout was tested with.`];
}

function choiceSentence(ranking: LayoutRanking): string {
  const { shared, unshared, chosen, passes, steps, hasObjectives } = ranking;
  const names = chosen.map(({ name }) => name);
  if (!passes)
    return ranking.ranked.some(isOpen)
      ? undecidedSentence("layout")
      : nearestSentence(ranking, names, "layout");
  const [best] = chosen;
  const failures = `${unshared.length > 0 ? "shared " : ""}failure${shared.length === 1 ? "" : "s"}`;
  const recovers = `recovers by itself from ${best?.recovered} of ${shared.length} ${failures}`;
  const ground = hasObjectives
    ? `meets every objective${chosen.some((one) => one.hasUntested || one.isLessTested) ? TESTED : ""}`
    : recovers;
  if (best === undefined || !isRecommended(ranking))
    return hasObjectives || best?.recovered !== 0
      ? `No layout is clearly better than another: each ${ground}.`
      : `No layout is shown to recover by itself from ${shared.length === 1 ? shared[0] : `any of the ${failures}`}.`;
  const merits = steps.map(({ merit }) => merit);
  const price = priceText(best);
  const advantages: Partial<Record<LayoutMerit, string>> = {
    capacity: "the most capacity left",
    availability: `the best expected availability, ${best.year && availabilityText(best.year)}`,
    data: "the least data loss",
    writes: "the fastest writes",
    recovery: "the fastest recovery",
    price: "the lowest price",
  };
  const [advantage] = merits.flatMap((merit) => advantages[merit] ?? []);
  const reason = `${ground}${advantage === undefined ? "" : `, with ${advantage}`}`;
  return `${chooseText(names)} ${reason}${price && chosen.length === 1 ? `, for ${price} a month` : ""}.`;
}

/** Whether it may still meet every objective in longer runs. */
function isOpen({ cells }: RatedLayout): boolean {
  const missed = cells.filter(isMissedIn);
  return (
    missed.length > 0 && missed.every((cell) => isUndecidedIn(cell) && outcomeOf(cell)?.course === "unknown")
  );
}

/** Names the worst layouts. */
function avoidSentences(ranking: LayoutRanking): string[] {
  const sentences = ranking.steps.flatMap(({ merit, removed }) =>
    removed.toReversed().flatMap((layout) => avoidSentence(layout, merit, ranking) ?? []),
  );
  return [...new Set(sentences)].slice(0, AVOIDED_MAX);
}

/** The sentences about the layouts that lost by a miss. The notes of a comparison say more about each. */
export function avoidedMissSentences(ranking: LayoutRanking): string[] {
  return lostByMiss(ranking).flatMap((layout) => avoidSentence(layout, "objectives", ranking) ?? []);
}

function lostByMiss({ steps }: LayoutRanking): RatedLayout[] {
  return steps
    .flatMap(({ merit, removed }) => (merit === "objectives" ? removed : []))
    .filter(({ cells }) => cells.some((cell) => missedIn(cell).length > 0));
}

/** Names the failure under which the layout falls furthest behind the chosen one. Several that miss share a sentence. */
function avoidSentence(layout: RatedLayout, merit: LayoutMerit, ranking: LayoutRanking): string | undefined {
  const { name } = layout;
  const missing = lostByMiss(ranking).map((lost) => lost.name);
  if (ranking.passes && missing.length > 1 && missing.includes(name))
    return `Avoid ${listText(missing)}, which miss an objective.`;
  if (merit === "objectives" && isOpen(layout))
    return `The runs are too short to decide the objectives of ${name}.`;
  if (merit === "isolation") return `Avoid ${name}, which ${breaksText(layout.rules.broken)}.`;
  if (merit === "placement") return `Avoid ${name}, which leaves pods Pending without any failure.`;
  const worst = decidingCell(layout, ranking.chosen[0], merit);
  if (worst === undefined) return undefined;
  const shortfall = shortfallOf(outcomeOf(worst));
  const isMiss = isMissedIn(worst) && !OUTAGES.some((outage) => outage === shortfall);
  const [missed] = missedIn(worst);
  const objective = missed ? `its ${METRIC_NAMES[missed.objective.metric] ?? missed.objective.metric}` : "an";
  return `Avoid ${name}: under ${worst.failure}, ${isMiss || !shortfall ? `it misses ${objective} objective` : clauseOf(shortfall, [worst])}.`;
}

function clauseOf(shortfall: LayoutShortfall, cells: RatedLayout["cells"]): string {
  const isEndless = shortfall === "untilRepair" && cells.some((cell) => isBeyondRepair(outcomeOf(cell)?.rto));
  return isEndless ? "requests do not recover" : CLAUSES[shortfall];
}

const SHORTFALLS_MAX = 3;

/** Says what remains wrong with the best layout. */
function shortfallSentences([best]: readonly RatedLayout[]): string[] {
  // A runbook can move the users to a standby, and leave the first cluster without its quorum.
  const has = (outcome: FailureOutcome | undefined, shortfall: LayoutShortfall): boolean =>
    shortfall === "manual" ? timeParts(outcome)[1] === shortfall : shortfallOf(outcome) === shortfall;
  const sentences = SHORTFALLS.flatMap((shortfall) => {
    const cells = best?.cells.filter((cell) => has(outcomeOf(cell), shortfall)) ?? [];
    const failures = cells.map(({ failure }) => failure);
    return failures.length === 0
      ? []
      : `With ${best?.name}, ${clauseOf(shortfall, cells)} under ${listText(failures, 2)}.`;
  });
  return sentences.slice(0, SHORTFALLS_MAX);
}

/** Says what the expected availability leaves out. */
function yearSentences({ ranked, shared, rated }: LayoutRanking): string[] {
  const [best] = ranked;
  if (best === undefined || !ranked.some(({ ownYear }) => ownYear)) return [];
  if (rated.length === 0)
    return ["Availability is not compared, because no failure has rates in every layout."];
  const unrated = shared.filter((failure) => !rated.includes(failure));
  const [common, own] = [best.year, best.ownYear].map((year) => year && availabilityText(year));
  return [
    ...(unrated.length === 0
      ? []
      : [
          `The availability leaves out ${listText(unrated, 2)}, for which a layout has no rates; survival counts first there.`,
        ]),
    ...(own === common ? [] : [`With all of its own rated failures, ${best.name} has ${own}.`]),
  ];
}

/** Names a layout that lost only by its data loss, and whose writes are faster. */
function tradeOff({ chosen, steps }: LayoutRanking): string[] {
  const lossy = steps.find(({ merit }) => merit === "data")?.removed ?? [];
  const [best] = chosen;
  const fastest = fastestWriters([...chosen, ...lossy]);
  const [faster] = fastest;
  if (best === undefined || faster === undefined || fastest.some((one) => chosen.includes(one))) return [];
  const [application] = applicationLatencies([faster, best]).filter(({ of }) =>
    isReplicatedDifferently(of, [faster, best]),
  );
  const [fast, slow] = application?.texts ?? [faster, best].map(({ latencies }) => latencyText(latencies));
  return [
    `If you can accept more data loss, choose ${faster.name}: the ${application?.header ?? LATENCY_HEADER} is ${fast} instead of ${slow}.`,
  ];
}
