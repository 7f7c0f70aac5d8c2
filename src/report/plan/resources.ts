/** The names and units of the resources and pools in a plan's sums. */

import type { PlanPool } from "../../capacity/pools.ts";

const GIB = 1024 * 1024 * 1024;

export function unitOf(resource: string): {
  readonly unit: string;
  readonly amount: (value: number) => number;
} {
  const isBytes = /^(?:memory|ephemeral-storage|hugepages-)/.test(resource);
  const [unit, size] = resource === "cpu" ? ["cores", 1000] : isBytes ? ["GiB", GIB] : ["count", 1];
  return { unit, amount: (value) => Math.round((100 * value) / size) / 100 };
}

export function resourceName(resource: string): string {
  return resource === "cpu" ? "CPU" : resource;
}

/** Gives a group's name instead of its pools, if `names` has all of those in `pools`. */
export function poolNames(pools: readonly PlanPool[], names: readonly string[]): string[] {
  const whole = [...Map.groupBy(pools, ({ group }) => group).values()]
    .filter((group) => group.every(({ name }) => names.includes(name)))
    .flat();
  return [...new Set(names.map((name) => whole.find((pool) => pool.name === name)?.group ?? name))];
}
