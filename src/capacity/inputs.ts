/** What a plan was made from. The report lists it, so that a printed copy can be checked without the files. */
import { basename } from "node:path";
import { parseQuantity } from "../base/units/quantity.ts";
import type { OpenedScenario } from "../experiments/input/open-scenario.ts";
import type { Counts } from "../placement/pools/counts.ts";
import { withMachineType } from "../scenario/compile/machines.ts";
import type { PlanOptions } from "./plan-options.ts";
import { poolsOf } from "./pools.ts";
import { withCounts } from "./variant.ts";

export interface PlanInputs {
  /** They have no folders, so that the report is the same on every machine. */
  readonly files: readonly string[];
  readonly seed: string;
  /** By pool: the allocatable cores and bytes of one node. */
  readonly sizes: Readonly<Record<string, { readonly cpu: number; readonly memory: number }>>;
}

export function inputsOf(opened: OpenedScenario<PlanOptions>, now: Counts, seed: string): PlanInputs {
  const { scenario } = opened.parsed;
  const { forecast = [], prices = scenario.spec.topology?.prices ?? [], usage = [] } = opened.options;
  const paths = [opened.file, forecast, prices, usage, [...opened.read]].flat();
  const sizes = poolsOf(withCounts(scenario, now)).map(({ name, pool }) => {
    const { cpu = 0, memory = 0 } = withMachineType(pool).allocatable ?? {};
    const amount = (text: string | number): number => Number(parseQuantity(String(text)) ?? 0n) / 1e9;
    return [name, { cpu: amount(cpu), memory: amount(memory) }];
  });
  return { files: [...new Set(paths.map((path) => basename(path)))], seed, sizes: Object.fromEntries(sizes) };
}
