/** Finds the cheapest node counts that meet linear requirements, as an integer program solved by HiGHS. */
import type { Highs } from "highs";
import { costOf, type Point, type Space } from "./space.js";

export interface Solution {
  /** The cheapest point found. It is undefined if the solver reached its limit without finding one. */
  readonly point: Point | undefined;
  /** No point of the space costs less. */
  readonly bound: number;
}

/** The limit is a number of branch-and-bound nodes and not a time, so that results are reproducible. */
const OPTIONS = {
  output_flag: false,
  mip_rel_gap: 0,
  mip_abs_gap: 0,
  mip_max_nodes: 500,
  mip_heuristic_run_feasibility_jump: false,
} as const;

/** The package's types describe its CommonJS build, in which the loader is the `default` of the default export. */
async function loadHighs(): Promise<Highs> {
  const { default: load } = await import("highs");
  return (load as unknown as typeof load.default)();
}

let loaded: Promise<Highs> | undefined;

/** Returns undefined if no point meets the requirements. */
export async function solve(space: Space): Promise<Solution | undefined> {
  if (space.requirements.some(({ perNode, need }) => need > 0 && perNode.every((amount) => amount <= 0)))
    return undefined;
  loaded ??= loadHighs();
  const highs = await loaded;
  const result = highs.solve(programOf(space, true), OPTIONS);
  if (/infeasible/i.test(result.Status)) return undefined;
  const point = space.pools.map((_, index) => {
    const column = result.Columns[`n${index}`];
    return column !== undefined && "Primal" in column ? Math.abs(Math.round(column.Primal)) : 0;
  });
  if (result.Status === "Optimal") return { point, bound: costOf(space, point) };
  const bound = highs.solve(programOf(space, false), OPTIONS).ObjectiveValue;
  return { point: Number.isFinite(result.ObjectiveValue) ? point : undefined, bound };
}

/**
 * Writes the program in the CPLEX LP format. `nI` is the size of pool I, `uI` is 1 if the pool has nodes, `sI` is
 * the number of steps of ratio I, and `lI` is how much more than the smallest node the lost one supplies to requirement I.
 */
function programOf({ pools, ratios, requirements }: Space, isInteger: boolean): string {
  const rows: string[] = [];
  for (const [row, { perNode, need, losesNode }] of requirements.entries()) {
    // Memory is counted in bytes, so rows are scaled to keep the solver's tolerances meaningful.
    const scale = Math.max(...perNode.map(Math.abs)) || 1;
    const amounts = perNode.map((amount) => amount / scale);
    // Some node is needed, so at least the smallest is lost. Stating that makes the program several times quicker.
    const least = losesNode && need > 0 ? Math.min(...amounts.filter((amount) => amount > 0)) : 0;
    rows.push(`${sumText(amounts)}${losesNode ? ` - l${row}` : ""} >= ${need / scale + least}`);
    if (!losesNode) continue;
    for (const [index, amount] of amounts.entries())
      if (amount > least) rows.push(`l${row} - ${amount - least} u${index} >= 0`);
  }
  const used = requirements.some(({ losesNode }) => losesNode) ? pools : [];
  rows.push(...used.map(({ max }, index) => `n${index} - ${max} u${index} <= 0`));
  for (const [step, ratio] of ratios.entries()) {
    for (const [name, nodes] of Object.entries(ratio))
      rows.push(`n${pools.findIndex((pool) => pool.name === name)} - ${nodes} s${step} = 0`);
  }
  const integers = [
    ...pools.map((_, index) => `n${index}`),
    ...used.map((_, index) => `u${index}`),
    ...ratios.map((_, step) => `s${step}`),
  ];
  return [
    "Minimize",
    sumText(pools.map(({ price }) => price)),
    "Subject To",
    ...rows,
    "Bounds",
    ...pools.map(({ min, max }, index) => `${min} <= n${index} <= ${max}`),
    ...used.map((_, index) => `0 <= u${index} <= 1`),
    ...(isInteger ? ["General", ...integers] : []),
    "End",
  ].join("\n");
}

function sumText(factors: readonly number[]): string {
  return factors.map((factor, index) => `${factor < 0 ? "-" : "+"} ${Math.abs(factor)} n${index}`).join(" ");
}
