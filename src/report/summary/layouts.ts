/** Puts the ranking of layouts into words: which one to choose, why, and what it does not survive. */
import { listText } from "../../base/words.js";
import type { LayoutRanking, Merit, RatedLayout } from "../layout-ranking.js";
import {
  applicationLatencies,
  LATENCY_HEADER,
  latencyText,
  outcomeOf,
  type Shortfall,
  shortfallOf,
} from "../layouts.js";
import { availabilityText } from "../recovery-text.js";

const MERITS: Readonly<Partial<Record<Merit, string>>> = {
  data: "the least data loss",
  writes: "the fastest writes",
  recovery: "the fastest recovery",
};

const SHORTFALLS: Readonly<Record<Shortfall, string>> = {
  notRun: "not run",
  wasDown: "a Service was already down",
  none: "no recovery",
  repair: "requests fail until the repair",
  manual: "needs manual action",
  noQuorum: "etcd loses its quorum",
  dataLoss: "loses data",
  noTraffic: "not measured without workload.traffic",
};

const NAMES_MAX = 4;

/** The first sentence is the answer. */
export function layoutSentences(ranking: LayoutRanking): string[] {
  const { shared, unshared, rated, layouts, chosen } = ranking;
  const finished = layouts.filter(({ isFinished }) => isFinished);
  if (shared.length === 0 && chosen.length === 0)
    return [
      "The layouts have no failure in common, so they are not ranked.",
      "Give their failures the same names, or use --each-failure.",
    ];
  if (finished.length === 0) return ["No layout has a finished run of each failure."];
  const unfinished = layouts.filter(({ isFinished }) => !isFinished).map(({ name }) => name);
  const shortfalls = (chosen.length > 0 ? chosen : finished).flatMap(({ cells }) =>
    cells.flatMap((cell) => {
      const shortfall = shortfallOf(outcomeOf(cell));
      const isRelevant = chosen.length > 0 || shared.includes(cell.failure);
      return shortfall !== null && isRelevant ? `${cell.failure} (${SHORTFALLS[shortfall]})` : [];
    }),
  );
  const listed = (label: string, names: readonly string[]): string[] =>
    names.length === 0 ? [] : [`${label}: ${listText([...new Set(names)])}.`];
  return [
    ...choiceSentences(ranking),
    ...yearSentences(ranking),
    ...listed("Not survived", shortfalls),
    ...tradeOff(ranking),
    ...listed(
      "Not ranked, because some layouts lack them",
      unshared.filter((failure) => !rated.includes(failure)),
    ),
    ...listed("Not ranked, because runs are missing", unfinished),
  ];
}

function choiceSentences({ shared, unshared, layouts, chosen, merits }: LayoutRanking): string[] {
  const survived = layouts[0]?.survived ?? 0;
  const failures = `${unshared.length > 0 ? "shared " : ""}failure${shared.length === 1 ? "" : "s"}`;
  const unaided = "without manual action or data loss";
  const count = `${survived} of ${shared.length} ${failures} ${unaided}`;
  if (chosen.length === 0 && survived === 0)
    return [
      `No layout is shown to survive ${shared.length === 1 ? shared[0] : `any of the ${failures}`} ${unaided}.`,
    ];
  if (chosen.length === 0) return [`No layout is better than another: each survives ${count}.`];
  const [subject, survives, has] =
    chosen.length === 1 ? ["it", "survives", "has"] : ["they", "survive", "have"];
  const reasons = merits.flatMap((merit) => MERITS[merit] ?? []);
  const year = merits.includes("availability") ? chosen[0]?.year : undefined;
  const ground = year
    ? `${has} the best expected availability, ${availabilityText(year)}`
    : `${survives} ${count}`;
  return [
    `Choose ${namesText(chosen)}: ${subject} ${ground}.`,
    ...(reasons.length === 0
      ? []
      : [
          `Of the layouts that ${year ? "are as available" : "survive as many"}, ${subject} ${has} ${listText(reasons)}.`,
        ]),
  ];
}

/** Says what the expected availability leaves out. */
function yearSentences({ layouts, shared, rated }: LayoutRanking): string[] {
  const [best] = layouts;
  if (best === undefined || !layouts.some(({ ownYear }) => ownYear)) return [];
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

function tradeOff({ chosen, faster }: LayoutRanking): string[] {
  if (faster.length === 0) return [];
  const layouts = [...faster.slice(0, 1), ...chosen.slice(0, 1)];
  const [application] = applicationLatencies(layouts);
  const [fast, slow] = application?.texts ?? layouts.map(({ latencies }) => latencyText(latencies));
  return [
    `If you can accept more data loss, choose ${namesText(faster)}: the ${application?.header ?? LATENCY_HEADER} is ${fast} instead of ${slow}.`,
  ];
}

function namesText(layouts: readonly RatedLayout[]): string {
  const names = layouts.map(({ name }) => name);
  if (names.length > NAMES_MAX)
    names.splice(NAMES_MAX - 1, names.length, `one of ${names.length - NAMES_MAX + 1} more`);
  return names.length === 1 ? names.join() : `${names.slice(0, -1).join(", ")} or ${names.at(-1)}`;
}
