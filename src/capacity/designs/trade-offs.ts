/** Repeats the search with other bounds: for the price of a looser or stricter objective, and to find those that conflict. */
import type { Objective } from "../../scenario/objectives.ts";
import type { Goal } from "./goal.ts";
import { type Bounds, isMissed, valuesOf } from "./misses.ts";
import type { DesignSearch, RatedDesign } from "./search.ts";
import type { TrialStage } from "./trial-runner.ts";

export interface TradeOff {
  /** What the chosen design reaches in its worst trial. It is undefined if no failure affects the subject. */
  readonly value: number | undefined;
  /** The cheapest design with a looser bound, or else without the objective, if that is cheaper. */
  readonly looser: DesignAlternative | undefined;
  /** The cheapest design that is clearly better. It is undefined if nothing can be, and null if no design is. */
  readonly stricter: DesignAlternative | null | undefined;
}

export interface DesignAlternative {
  readonly assessment: RatedDesign;
  /** It is undefined if the design is for the other objectives alone. */
  readonly value: number | undefined;
}

export interface Conflicting {
  /** An index into the goal's objectives. */
  readonly objective: number;
  /** The design that meets all the other objectives, if there is one. */
  readonly relaxed: DesignAlternative | undefined;
  /** If no other objective is listed: the cheapest design that meets this one, and fails for another reason. */
  readonly metBy?: RatedDesign | undefined;
}

/** Returns the search for the other objectives, if it differs in more than the bound of this one. */
type SearchWithout = (objective: number) => DesignSearch | undefined;

/** Only the answer is confirmed. The designs that it is compared with have been through each failure once. */
export const COMPARED_STAGE: TrialStage = "machines";

/** A stricter objective is at least this much better than what the chosen design reaches, which is more than noise. */
const STRICTER_BY = 0.2;
/** A bound that every measured value meets. An outage that does not end still misses it. */
const ANY_VALUE = 1e12;

export async function tradeOffsOf(
  search: DesignSearch,
  best: RatedDesign,
  searchWithout: SearchWithout,
): Promise<TradeOff[]> {
  const tradeOffs: TradeOff[] = [];
  for (const [index, objective] of search.goal.objectives.entries()) {
    const value = worstValue(objective, best);
    const looser =
      (await cheapestWith(search, index, unbounded(objective), best.price)) ??
      (await cheapestOf(searchWithout(index), best.price));
    tradeOffs.push({ value, looser, stricter: await cheapestBelow(search, index, objective, value) });
  }
  return tradeOffs;
}

/**
 * For a search without an answer. Returns objectives that no design meets together, although one does without any one of
 * them. The list is empty if no single objective explains why no design recovers.
 */
export async function conflictIn(search: DesignSearch, searchWithout: SearchWithout): Promise<Conflicting[]> {
  const { objectives } = search.goal;
  let bounds: Bounds = objectives;
  const conflict: Conflicting[] = [];
  for (const [index, objective] of objectives.entries()) {
    const relaxed = bounds.with(index, unbounded(objective));
    if ((await search.cheapest(relaxed, COMPARED_STAGE)).best === undefined) bounds = relaxed;
    else conflict.push({ objective: index, relaxed: await nearestBound(search, index, objective) });
  }
  if (conflict.length > 0) return conflict;
  for (const objective of objectives.keys()) {
    const relaxed = await cheapestOf(searchWithout(objective));
    if (relaxed !== undefined) conflict.push({ objective, relaxed });
  }
  return conflict;
}

/**
 * A design that never recovers misses even the loosest bound, so {@link conflictIn} can list a single objective although
 * some designs meet it. This returns the cheapest of them, after it has been through every failure.
 */
export async function cheapestMeeting(
  search: Pick<DesignSearch, "completed">,
  objective: number,
  failed: readonly RatedDesign[],
): Promise<RatedDesign | undefined> {
  const mayMeet = ({ misses }: RatedDesign): boolean => !isMissed(objective, misses);
  for (const one of failed.filter(({ stage }) => stage !== undefined).sort((a, b) => a.price - b.price)) {
    const tried = mayMeet(one) ? await search.completed(one, "sites") : one;
    const completed = mayMeet(tried) ? await search.completed(tried, COMPARED_STAGE) : tried;
    if (mayMeet(completed)) return completed;
  }
  return undefined;
}

/** Returns the design that comes nearest to one objective, of those that meet all the others. */
async function nearestBound(
  search: DesignSearch,
  index: number,
  objective: Objective,
): Promise<DesignAlternative | undefined> {
  let nearest = await cheapestWith(search, index, unbounded(objective));
  while (nearest !== undefined) {
    const stricter = await cheapestBelow(search, index, objective, nearest.value);
    if (!stricter) break;
    nearest = stricter;
  }
  return nearest;
}

async function cheapestWith(
  search: DesignSearch,
  index: number,
  changed: Objective,
  below = Infinity,
): Promise<DesignAlternative | undefined> {
  const { best: assessment } = await search.cheapest(
    search.goal.objectives.with(index, changed),
    COMPARED_STAGE,
    { below },
  );
  return assessment && { assessment, value: worstValue(changed, assessment) };
}

async function cheapestBelow(
  search: DesignSearch,
  index: number,
  objective: Objective,
  value = 0,
): Promise<TradeOff["stricter"]> {
  if (objective.atMost === undefined || value === 0) return undefined;
  return (await cheapestWith(search, index, tightened(objective, value))) ?? null;
}

async function cheapestOf(
  search: DesignSearch | undefined,
  below = Infinity,
): Promise<DesignAlternative | undefined> {
  const assessment =
    search && (await search.cheapest(search.goal.objectives, COMPARED_STAGE, { below })).best;
  return assessment && { assessment, value: undefined };
}

/** The worst value under the failures that the objective names. */
export function worstValue(objective: Objective, { trials }: RatedDesign): number | undefined {
  const values = trials.flatMap((trial) => valuesOf(objective, trial).filter((value) => value !== null));
  if (values.length === 0) return undefined;
  return objective.atMost === undefined ? Math.min(...values) : Math.max(...values);
}

/** Whether the goals have the same failures, and so the same designs. */
export function hasSameFailures(a: Goal, b: Goal): boolean {
  return JSON.stringify([a.tested, a.recovered]) === JSON.stringify([b.tested, b.recovered]);
}

export function tightened(objective: Objective, reached = 0): Objective {
  return { ...objective, atMost: reached * (1 - STRICTER_BY) };
}

export function unbounded(objective: Objective): Objective {
  return objective.atMost === undefined ? { ...objective, atLeast: 0 } : { ...objective, atMost: ANY_VALUE };
}
