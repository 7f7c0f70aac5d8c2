/** Finds the cheapest node counts that meet linear requirements, as an integer program solved by HiGHS. */
import type { Highs } from "highs";
import { type CountVector, costOf, type Space } from "./space.ts";

export interface LinearSolution {
  /** The cheapest point found. It is undefined if the solver reached its limit without finding one. */
  readonly point: CountVector | undefined;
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

/** A linear program to minimise. Its rows and bounds are in the CPLEX LP format, where variables are at least 0. */
export interface LinearProgram {
  readonly costs: ReadonlyMap<string, number>;
  readonly rows: readonly string[];
  readonly bounds: readonly string[];
  readonly integers: readonly string[];
}

interface ProgramSolution {
  readonly isOptimal: boolean;
  readonly bound: number;
  /** Rounds a variable of the best solution. It is undefined if the solver reached its limit without one. */
  readonly countOf: ((variable: string) => number) | undefined;
}

/** Returns undefined if no point meets the requirements. */
export async function solve(space: Space): Promise<LinearSolution | undefined> {
  if (space.requirements.some(({ perNode, need }) => need > 0 && perNode.every((amount) => amount <= 0)))
    return undefined;
  const solution = await solveProgram(programOf(space));
  if (solution === undefined) return undefined;
  const { isOptimal, bound, countOf } = solution;
  const point = countOf && space.pools.map((_, index) => countOf(`n${index}`));
  return { point, bound: isOptimal && point ? costOf(space, point) : bound };
}

/** Returns undefined if the program is infeasible. */
export async function solveProgram(program: LinearProgram): Promise<ProgramSolution | undefined> {
  loaded ??= loadHighs();
  const highs = await loaded;
  const { modelStatus, solutionStatus } = highs.constants;
  // Unlike `highs.solve`, a model also gives the best solution of a search that has reached its limit.
  return highs.withModel(
    { format: "lp", data: programText(program) },
    (model): ProgramSolution | undefined => {
      model.options.set(OPTIONS);
      const status = model.run().modelStatus;
      if (status === modelStatus.infeasible || status === modelStatus.unboundedOrInfeasible) return undefined;
      const isOptimal = status === modelStatus.optimal;
      const bound = isOptimal ? model.getObjectiveValue() : Number(model.info.get("mip_dual_bound"));
      if (Number(model.info.get("primal_solution_status")) !== solutionStatus.feasible)
        return { isOptimal, bound, countOf: undefined };
      const values = new Map(
        Array.from(model.getSolution().colValue, (value, column) => [model.getColName(column), value]),
      );
      // A variable that is in no row and has no cost is not part of the model.
      return { isOptimal, bound, countOf: (variable) => Math.abs(Math.round(values.get(variable) ?? 0)) };
    },
  );
}

/**
 * `nI` is the size of pool I, `uI` is 1 if the pool has nodes, `sI` is the number of steps of ratio I, and `lI` is how much
 * more than the smallest node the lost one supplies to requirement I. Each name begins with `prefix`, so that programs can
 * be joined.
 */
export function programOf({ pools, ratios, requirements }: Space, prefix = ""): LinearProgram {
  const [n, u, s, l] = [..."nusl"].map((letter) => prefix + letter);
  const sizes = (factors: readonly number[]) =>
    new Map(factors.map((factor, index) => [`${n}${index}`, factor]));
  const rows: string[] = [];
  for (const [row, { perNode, need, losesNode }] of requirements.entries()) {
    // Memory is counted in bytes, so rows are scaled to keep the solver's tolerances meaningful.
    const scale = Math.max(...perNode.map(Math.abs)) || 1;
    const amounts = perNode.map((amount) => amount / scale);
    // Some node is needed, so at least the smallest is lost. Stating that makes the program several times quicker.
    const least = losesNode && need > 0 ? Math.min(...amounts.filter((amount) => amount > 0)) : 0;
    rows.push(`${sumText(sizes(amounts))}${losesNode ? ` - ${l}${row}` : ""} >= ${need / scale + least}`);
    if (!losesNode) continue;
    for (const [index, amount] of amounts.entries())
      if (amount > least) rows.push(`${l}${row} - ${amount - least} ${u}${index} >= 0`);
  }
  const used = requirements.some(({ losesNode }) => losesNode) ? pools : [];
  rows.push(...used.map(({ max }, index) => `${n}${index} - ${max} ${u}${index} <= 0`));
  for (const [step, ratio] of ratios.entries()) {
    for (const [name, nodes] of Object.entries(ratio))
      rows.push(`${n}${pools.findIndex((pool) => pool.name === name)} - ${nodes} ${s}${step} = 0`);
  }
  return {
    costs: sizes(pools.map(({ price }) => price)),
    rows,
    bounds: [
      ...pools.map(({ min, max }, index) => `${min} <= ${n}${index} <= ${max}`),
      ...used.map((_, index) => `0 <= ${u}${index} <= 1`),
    ],
    integers: [
      ...pools.map((_, index) => `${n}${index}`),
      ...used.map((_, index) => `${u}${index}`),
      ...ratios.map((_, step) => `${s}${step}`),
    ],
  };
}

function programText({ costs, rows, bounds, integers }: LinearProgram): string {
  const general = integers.length > 0 ? ["General", ...integers] : [];
  return ["Minimize", sumText(costs), "Subject To", ...rows, "Bounds", ...bounds, ...general, "End"].join(
    "\n",
  );
}

function sumText(factors: ReadonlyMap<string, number>): string {
  return [...factors]
    .map(([name, factor]) => `${factor < 0 ? "-" : "+"} ${Math.abs(factor)} ${name}`)
    .join(" ");
}
