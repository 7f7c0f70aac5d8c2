/** The pools that a plan sizes, with their limits and prices. */

import type { Scenario } from "../../scenario/schema/scenario.js";
import { BadInput } from "../input/bad-input.js";
import type { OpenedScenario } from "../input/open-scenario.js";
import type { Counts } from "./plan-cluster.js";
import type { PlanOptions } from "./plan-options.js";
import type { SearchPool } from "./search.js";
import { machineOf } from "./variant.js";

/** Returns the node counts of the scenario's pools. */
export function currentCounts({ spec }: Scenario): Record<string, number> {
  const counts: Record<string, number> = {};
  for (const { name: centre, nodePools = [] } of (spec.topology?.sites ?? []).flatMap(
    ({ centres }) => centres,
  )) {
    for (const { name, count } of nodePools) counts[`${centre}/${name}`] = count;
  }
  return counts;
}

/**
 * Returns the node pools to size. That is the pool named in the options if there is one, otherwise the pools
 * of `spec.plan`, and otherwise all pools. A pool's default maximum is twice its current count or ten nodes
 * more, whichever is larger.
 */
export function searchPools(
  { file, parsed }: OpenedScenario,
  options: Pick<PlanOptions, "pool" | "min" | "max">,
  now: Counts,
): SearchPool[] {
  const { plan } = parsed.scenario.spec;
  const centres = new Set(Object.keys(now).map((name) => name.split("/")[0]));
  const priceOf = (name: string): number => plan?.pools?.[name]?.price ?? machineOf(plan, name)?.price ?? 1;
  const defaultMax = (name: string): number => Math.max(2 * (now[name] ?? 0), (now[name] ?? 0) + SPARE_NODES);
  if (options.pool !== undefined) {
    const { pool: name, min = 0, max = defaultMax(options.pool) } = options;
    if (now[name] === undefined) throw new BadInput([`--pool: expected a pool of ${file}, got "${name}"`]);
    return [{ name, min, max, price: priceOf(name) }];
  }
  const configured = Object.entries(plan?.pools ?? {});
  const problems = configured.flatMap(([name, { min = 0, max, machine }]) => {
    const at = `${file}: spec.plan.pools.${name}`;
    if (machine !== undefined && plan?.machines?.[machine] === undefined) {
      return [`${at}.machine: expected a machine type of spec.plan.machines, got "${machine}"`];
    }
    if (min > max) return [`${at}.min: expected at most the maximum of ${max}, got ${min}`];
    const known = now[name] !== undefined || (machine !== undefined && centres.has(name.split("/")[0]));
    return known ? [] : [`${at}: expected a pool of the topology (${Object.keys(now).join(", ")})`];
  });
  const names = configured.length > 0 ? configured.map(([name]) => name) : Object.keys(now);
  for (const name of (plan?.ratios ?? []).flatMap((ratio) => Object.keys(ratio))) {
    if (!names.includes(name))
      problems.push(`${file}: spec.plan.ratios: expected pools that the plan sizes, got "${name}"`);
  }
  if (names.length === 0)
    problems.push(`${file}: expected node pools in spec.topology, because a plan sizes pools`);
  if (problems.length > 0) throw new BadInput(problems);
  return names.map((name) => {
    const { min = 0, max = defaultMax(name) } = plan?.pools?.[name] ?? {};
    return { name, min, max, price: priceOf(name) };
  });
}

const SPARE_NODES = 10;
