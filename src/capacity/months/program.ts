/**
 * Joins the linear requirements of all months into one program, in which purchases and commitments tie the months
 * together. Every sufficient schedule meets those requirements, so its optimum is a lower bound on the total cost. If
 * the requirements are exact, as for pods of one size, its solution is the cheapest schedule.
 */

import { range } from "d3-array";
import type { Counts } from "../../placement/pools/counts.ts";
import { type LinearProgram, programOf, solveProgram } from "../search/solver.ts";
import { isMet, pointOf, type SupplyRequirement } from "../search/space.ts";
import { evenCounts } from "../search/zones.ts";
import { termsOf } from "./costs.ts";
import type { MonthStep, Months } from "./schedule.ts";
import { availableIn, canArrive, isOwned, leftOfToday, minimumOf, stillRuns } from "./supply.ts";

/** With more pools times months than this, the program is solved with fractions of nodes, for its bound only. */
const INTEGERS_MAX = 400;

interface MonthsSolution {
  readonly bound: number;
  /** The counts of each month, if a solution was wanted. */
  readonly least?: readonly Counts[] | undefined;
}

/**
 * The months that are short of nodes in `steps` have no requirements. Without `guide`, only the bound is found. The costs
 * of idle machines, the ratios and even zones shape the solution, but are no part of the bound: today's nodes need not keep the ratios.
 */
export async function solveMonths(
  months: Months,
  steps: readonly MonthStep[],
  guide?: { readonly idle: readonly number[][] },
): Promise<MonthsSolution | undefined> {
  const { timeline, pools, length } = months;
  const { idle = [] } = guide ?? {};
  const isInteger = guide !== undefined && pools.length * length <= INTEGERS_MAX;
  const solve = (isGuide: boolean) => {
    const parts = [
      ...monthPrograms(months, steps, isGuide),
      purchases(months, isGuide ? idle : []),
      commitments(months),
    ];
    const all = (key: Exclude<keyof LinearProgram, "costs">): string[] => parts.flatMap((part) => part[key]);
    return solveProgram({
      costs: new Map(parts.flatMap(({ costs }) => [...costs])),
      rows: all("rows"),
      bounds: all("bounds"),
      integers: isInteger ? all("integers") : [],
    });
  };
  const solution = await solve(false);
  if (solution === undefined || !isInteger) return solution;
  const isSame = timeline.today.task.ratios.length === 0 && idle.flat().every((cost) => cost === 0);
  const countsIn = (countOf: ((variable: string) => number) | undefined): Counts[] | undefined =>
    countOf &&
    steps.map((_, at) =>
      Object.fromEntries(pools.map(({ name }, index) => [name, countOf(size(at + 1, index))])),
    );
  const first = isSame ? countsIn(solution.countOf) : undefined;
  const isEven = first?.every((counts, at) =>
    evenIn(at + 1, months).every((one) => isMet(one, pointOf(months, counts))),
  );
  return { bound: solution.bound, least: isEven ? first : countsIn((await solve(true))?.countOf) };
}

/** Zones are equal only as far as the nodes that they keep from today are. */
function evenIn(month: number, { timeline, pools }: Months): SupplyRequirement[] {
  const limited = pools.map((pool) => ({
    ...pool,
    min: Math.max(minimumOf(pool), leftOfToday(pool, month)),
    max: Math.min(availableIn(pool, month), Number.MAX_SAFE_INTEGER),
  }));
  return evenCounts({ ...timeline.plannerIn(month).space, pools: limited });
}

/** The variable for the size of a pool in a month. */
function size(month: number, index: number): string {
  return `m${month}n${index}`;
}

function monthPrograms(months: Months, steps: readonly MonthStep[], isGuide: boolean): LinearProgram[] {
  const { timeline, pools } = months;
  const spaces = steps.map((_, at) => timeline.plannerIn(at + 1).space);
  // A planner's maximum is ample for its own month, but an owned machine stays for the others too.
  const ample = pools.map(({ name }, index) =>
    Math.max(
      ...spaces.map((space, at) => Math.max(space.pools[index]?.max ?? 0, steps[at]?.counts[name] ?? 0)),
    ),
  );
  return spaces.map((space, at) => {
    const isShort = steps[at]?.missing !== undefined;
    const limited = pools.map((pool, index) => {
      const max = Math.min(availableIn(pool, at + 1), ample[index] ?? 0);
      // A rented node that is given up would be missing too.
      const isKept =
        !isOwned(pool) &&
        steps.some(({ missing }, other) => missing && other >= at && !canArrive(pool, other + 1));
      return { ...pool, min: Math.min(max, Math.max(minimumOf(pool), isKept ? pool.now : 0)), max };
    });
    const ratios = isGuide && pools.every((pool) => canArrive(pool, at + 1)) ? space.ratios : [];
    const requirements = isShort ? [] : [...space.requirements, ...(isGuide ? evenIn(at + 1, months) : [])];
    return programOf({ pools: limited, ratios, requirements }, `m${at + 1}`);
  });
}

/** `mMbI` is the number of owned machines of pool I that arrive in month M. A rented pool cannot grow inside its lead time. */
function purchases({ pools, length }: Months, idle: readonly number[][] = []): LinearProgram {
  const months = range(1, length + 1);
  const costs = new Map<string, number>();
  const rows = pools.flatMap((pool, index) =>
    months.flatMap((month) => {
      if (!isOwned(pool))
        return month === 1 || canArrive(pool, month)
          ? []
          : `${size(month - 1, index)} - ${size(month, index)} >= 0`;
      costs.set(`m${month}b${index}`, idle[month - 1]?.[index] ?? 0);
      const running = months.filter((from) => from <= month && stillRuns(pool, from, month));
      const bought = running.map((from) => ` - m${from}b${index}`).join("");
      return `${size(month, index)}${bought} = ${leftOfToday(pool, month)}`;
    }),
  );
  return { costs, rows, bounds: [], integers: [] };
}

/** `cT` is the number of nodes that term T commits to, and `mMoT` is the number of its other nodes in month M. */
function commitments({ pools, length }: Months): LinearProgram {
  const costs = new Map<string, number>();
  const rows: string[] = [];
  for (const [index, term] of termsOf(pools, length).entries()) {
    costs.set(`c${index}`, term.committedPrice * term.plannedMonths);
    for (let month = term.month; month < term.month + term.plannedMonths; month++) {
      const sizes = pools.flatMap(({ name }, at) => (term.pools.includes(name) ? size(month, at) : []));
      for (const variable of sizes) costs.set(variable, 0);
      costs.set(`m${month}o${index}`, term.price);
      rows.push(`c${index} + m${month}o${index} - ${sizes.join(" - ")} >= 0`);
    }
  }
  return { costs, rows, bounds: [], integers: [] };
}
