/** Tries the known fixes on a design, before the plan says that no design reaches a bound. */
import { searchFixes } from "../../assessment/fixes/search.ts";
import { present } from "../../base/assert.ts";
import { DATA_METRICS } from "../../experiments/runner/objectives.ts";
import { WORST_RTO_RESOLUTION_SECONDS } from "../../experiments/statistics/clearly-better.ts";
import type { Change } from "../../remedies/fixes/fix.ts";
import type { Objective } from "../../scenario/objectives.ts";
import type { DesignBasis } from "./basis.ts";
import { scenarioOf } from "./design-scenario.ts";
import { type Aims, designTrials } from "./fix-trials.ts";
import { withFixes } from "./fixes.ts";
import { type DesignMiss, isMissed, missesIn, shortFailures, valuesOf } from "./misses.ts";
import type { DesignSearch, RatedDesign } from "./search.ts";
import { COMPARED_STAGE, type TradeOff, tightened, unbounded, worstValue } from "./trade-offs.ts";

export interface DesignImprovement {
  /** The design without fixes. */
  readonly base: RatedDesign;
  /** The changes that help, or without `reached`, those that were tried. */
  readonly changes: readonly Change[];
  readonly reached?: {
    readonly assessment: RatedDesign;
    /** For each objective of the goal: its new value, if that is better. */
    readonly values: readonly (number | undefined)[];
    /** The objectives that it still misses. */
    readonly misses: readonly DesignMiss[];
  };
}

/** A fix must gain this fraction. It is half of what is clearly better, because the gains of several fixes add up. */
const GAIN_MIN = 0.1;
/** The number of failed designs on which the fixes are tried. */
const NEAREST_MAX = 3;

/** Tries to improve the answer wherever no other design is better at the same price. */
export async function improvedAnswer(
  best: RatedDesign,
  tradeOffs: readonly TradeOff[],
  search: DesignSearch,
  basis: DesignBasis,
): Promise<DesignImprovement | undefined> {
  const wanted = search.goal.objectives.filter((_, index) => {
    const other = tradeOffs[index]?.stricter;
    return other !== undefined && (other?.assessment.price ?? Infinity) > best.price;
  });
  return wanted.length > 0 ? improved(best, wanted, search, basis) : undefined;
}

/** Of the nearest designs, returns the cheapest that passes with fixes, or else the one that comes nearest. */
export async function improvedNearest(
  failed: readonly RatedDesign[],
  search: DesignSearch,
  basis: DesignBasis,
): Promise<DesignImprovement | undefined> {
  const { objectives } = search.goal;
  // No fix shortens the wait for new nodes.
  const { best: onlySlow } = await search.cheapest(withoutTimeLimits(objectives), COMPARED_STAGE, {
    designs: search.designs.filter(({ addsNodes }) => !addsNodes),
  });
  const byDesign = new Map([...failed, onlySlow ?? []].flat().map((one) => [one.design, one]));
  const nearest = [...byDesign.values()]
    .filter(
      ({ stage, misses }) =>
        stage !== undefined &&
        misses.every(({ kind }) => !["noNodes", "unluckyOrder", "unmeasured"].includes(kind)),
    )
    .sort((a, b) => distanceOf(a, objectives) - distanceOf(b, objectives) || a.price - b.price)
    .slice(0, NEAREST_MAX);
  const tried: DesignImprovement[] = [];
  for (const base of nearest.sort((a, b) => a.price - b.price)) {
    const misses = missesOf(base, objectives);
    const one = await improved(
      base,
      objectives.filter((_, index) => isMissed(index, misses)),
      search,
      basis,
    );
    if (one?.reached?.misses.length === 0) return one;
    if (one !== undefined) tried.push(one);
  }
  const left = ({ base, reached }: DesignImprovement): number =>
    distanceOf(reached?.assessment ?? base, objectives);
  return tried.sort((a, b) => left(a) - left(b))[0];
}

async function improved(
  base: RatedDesign,
  wanted: readonly Objective[],
  search: DesignSearch,
  basis: DesignBasis,
): Promise<DesignImprovement | undefined> {
  const { goal } = search;
  const { objectives } = goal;
  const scenario = scenarioOf(base.design, present(base.nodes, "a simulated design has nodes"), basis, goal);
  const passes = missesOf(base, objectives).length === 0;
  const bounds = objectives.map((one) =>
    passes && wanted.includes(one) ? tightened(one, worstValue(one, base)) : one,
  );
  const required = objectives.map((one) => (!passes && wanted.includes(one) ? unbounded(one) : one));
  const isGain: Aims["isGain"] = (after, before) =>
    objectives.some((one) => isBetter(one, { trials: after }, { trials: before })) ||
    (!passes && missesOf({ trials: after }, objectives).length === 0);
  const evaluate = designTrials(base, { bounds, required, isGain }, search);
  const { chosen, trials } = await searchFixes(withFixes(scenario, [], basis), evaluate, "pass");
  const { candidate, evidence: { assessment } = {} } = chosen[0] ?? {};
  if (candidate && assessment?.result === "passes" && isGain(assessment.trials, base.trials)) {
    const values = objectives.map((one) =>
      isBetter(one, assessment, base) ? (worstValue(one, assessment) ?? 0) : undefined,
    );
    const misses = missesOf(assessment, objectives);
    return { base, changes: candidate.shown(), reached: { assessment, values, misses } };
  }
  // Of a ladder, the last step is named.
  const tried = trials.flatMap((one) => one.candidate.shown());
  const changes = new Map(tried.map((one) => [one.of ?? one.topic ?? one.summary, one]));
  return changes.size > 0 ? { base, changes: [...changes.values()] } : undefined;
}

type DesignTrials = Pick<RatedDesign, "trials">;

function isBetter(objective: Objective, one: DesignTrials, other: DesignTrials): boolean {
  const [after, before] = [costOf(objective, one), costOf(objective, other)];
  const isMet = (trials: DesignTrials): boolean => !isMissed(0, missesOf(trials, [objective]));
  const gainMin = Math.min(GAIN_MIN * Math.abs(before), WORST_RTO_RESOLUTION_SECONDS);
  return before - after > gainMin || (isMet(one) && !isMet(other));
}

/** The worst value, with a sign that makes lower better. */
function costOf(objective: Objective, { trials }: DesignTrials): number {
  const sign = objective.atMost === undefined ? -1 : 1;
  const costs = trials.flatMap((trial) =>
    valuesOf(objective, trial).map((value) => (value === null ? Infinity : sign * value)),
  );
  return costs.length === 0 ? 0 : Math.max(...costs);
}

/** A missed bound counts as the fraction by which its value must fall. A miss that is no matter of time outweighs those. */
function distanceOf(one: RatedDesign, objectives: readonly Objective[]): number {
  const misses = missesOf(one, objectives);
  const isLasting = (miss: DesignMiss): boolean =>
    miss.kind === "objective"
      ? miss.value === null || DATA_METRICS.includes(objectives[miss.objective]?.metric ?? "")
      : one.design.layout === "today" || shortFailures([miss]).length === 0;
  return objectives.reduce(
    (sum, objective, index) =>
      sum +
      (isMissed(index, misses) ? 1 - (objective.atMost ?? 0) / (costOf(objective, one) || Infinity) : 0),
    misses.some(isLasting) ? objectives.length + 1 : 0,
  );
}

function missesOf({ trials }: DesignTrials, objectives: readonly Objective[]): DesignMiss[] {
  return trials.flatMap((trial) => missesIn(trial, objectives));
}

function withoutTimeLimits(objectives: readonly Objective[]): Objective[] {
  return objectives.map((one) => (one.metric === "rto" ? unbounded(one) : one));
}
