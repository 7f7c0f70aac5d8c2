/** The pools that a plan sizes, with their limits and prices. */

import { sumOf } from "../base/units/lists.ts";
import { clustersOf } from "../cluster/model/clusters.ts";
import type { Model } from "../cluster/model/model.ts";
import { controlPlanePricePerHour, externalPricePerHour } from "../cluster/model/prices.ts";
import { BadInput } from "../experiments/input/bad-input.ts";
import type { OpenedScenario } from "../experiments/input/open-scenario.ts";
import { isControlPlaneRole } from "../kube/api/well-known.ts";
import type { PriceList } from "../kube/machines/prices.ts";
import type { Survival } from "../outages/survivals.ts";
import { type Counts, centreOfPool } from "../placement/pools/counts.ts";
import { priceOfPool, typeOfPool } from "../scenario/compile/machines.ts";
import { hourlyPurchasePriceOf, ownPriceOf } from "../scenario/procurement.ts";
import type { Scenario } from "../scenario/schema/scenario.ts";
import type { NodePoolInput } from "../scenario/schema/topology.ts";
import type { PlanOptions } from "./plan-options.ts";
import type { SearchPool } from "./search/space.ts";
import { machineOf } from "./variant.ts";

export interface PlanPool extends SearchPool {
  readonly group: string;
  /** The machine type, if it is known. */
  readonly type?: string;
  /**
   * `hourly` if the price is the pool's own or from a price file, `relative` if it is from `spec.plan`, where it
   * has no unit, and `none` if no price was given.
   */
  readonly priced: "hourly" | "relative" | "none";
  /** The part of the hourly `price` that pays for the purchase of an owned machine. */
  readonly hourlyPurchasePrice?: number;
  /** True for control-plane nodes, whose number the plan keeps. */
  readonly isControlPlane?: boolean;
  /** True for a pool that `--types` added. */
  readonly isCandidate?: boolean;
}

/** The pools that a plan sizes, with what is needed to compare its cost with today's. */
export interface PricedPools {
  readonly pools: readonly PlanPool[];
  /** The symbol or code of the currency, or "" if none is given. */
  readonly currency: string;
  readonly now: Counts;
  /** The hourly prices that do not depend on the nodes, and that no other cost includes. It is absent if both are 0. */
  readonly fixedPrices?: { readonly external: number; readonly controlPlane: number };
}

export function fixedPricesOf(model: Model): Pick<PricedPools, "fixedPrices"> {
  const external = externalPricePerHour(model);
  const controlPlane = sumOf(clustersOf(model), (one) => controlPlanePricePerHour(one.model));
  return external + controlPlane > 0 ? { fixedPrices: { external, controlPlane } } : {};
}

/** The pools whose size the plan chooses. */
export function sizedPools(pools: readonly PlanPool[]): PlanPool[] {
  return pools.filter(({ isControlPlane, max }) => isControlPlane !== true && max > 0);
}

/** False if the plan counts nodes, because no pool that it sizes has a price. */
export function hasPrices(pools: readonly PlanPool[]): boolean {
  return sizedPools(pools).some(({ priced }) => priced !== "none");
}

/** The kinds of node that have no price, although others have one. */
export function unpricedGroups(pools: readonly PlanPool[]): string[] {
  const sized = sizedPools(pools);
  const unpriced = sized.filter(({ priced }) => priced === "none");
  return unpriced.length === sized.length ? [] : [...new Set(unpriced.map(({ group }) => group))];
}

export interface LocatedPool {
  /** `centre/pool` */
  readonly name: string;
  readonly zone: string;
  readonly region: string;
  readonly pool: NodePoolInput;
}

export function poolsOf({ spec }: Scenario): LocatedPool[] {
  return (spec.topology?.sites ?? []).flatMap((site) =>
    site.centres.flatMap(({ name: zone, nodePools = [] }) =>
      nodePools.map((pool) => ({ name: `${zone}/${pool.name}`, zone, region: site.name, pool })),
    ),
  );
}

/** Control-plane nodes are not sized, so they are not counted. */
export function workersIn(pools: readonly PlanPool[], counts: Counts): number {
  return pools.reduce((sum, { name, isControlPlane }) => sum + (isControlPlane ? 0 : (counts[name] ?? 0)), 0);
}

/** Returns the part of the price of today's nodes that the counts give up without saving it, because it is already spent. */
export function sunkCostOf({ pools, now }: Omit<PricedPools, "currency">, counts: Counts): number {
  return sumOf(
    pools,
    ({ name, hourlyPurchasePrice = 0 }) =>
      hourlyPurchasePrice * Math.max(0, (now[name] ?? 0) - (counts[name] ?? 0)),
  );
}

/** Returns the node counts of the scenario's pools. A pool that only `spec.plan` mentions has no nodes yet. */
export function currentCounts(scenario: Scenario): Counts {
  const counts = Object.fromEntries(poolsOf(scenario).map(({ name, pool }) => [name, pool.count]));
  for (const name of Object.keys(scenario.spec.plan?.pools ?? {})) counts[name] ??= 0;
  return counts;
}

/**
 * A plan that must survive the loss of a zone, region or cluster does not empty a zone, unless `spec.plan.pools` sets the
 * limits. Giving up a zone is a change of design and not of size.
 */
export function keepsZones({ spec }: Scenario, survive: readonly Survival[]): boolean {
  return spec.plan?.pools === undefined && survive.some((loss) => loss !== "anyNode" && loss !== "anyRack");
}

export function isControlPlanePool({ labels = {}, taints = [] }: NodePoolInput): boolean {
  const keys = [...Object.keys(labels), ...taints.map(({ key }) => key)];
  return keys.some(isControlPlaneRole);
}

/**
 * Returns the node pools to size. That is the pool named in the options if there is one, otherwise the pools
 * of `spec.plan`, and otherwise all pools. A pool without a configured maximum gets Infinity.
 */
export function searchPools(
  opened: OpenedScenario,
  options: Pick<PlanOptions, "pool" | "min" | "max">,
  prices?: PriceList,
): PlanPool[] {
  const { scenario } = opened.parsed;
  const { plan, topology } = scenario.spec;
  const located = new Map(poolsOf(scenario).map((pool) => [pool.name, pool]));
  const configured = Object.keys(plan?.pools ?? {});
  const all = configured.length > 0 ? configured : [...located.keys()];
  if (options.pool === undefined) checkPools(opened, all);
  else if (!located.has(options.pool))
    throw new BadInput([`--pool: expected a pool of ${opened.file}, got "${options.pool}"`]);
  return (options.pool === undefined ? all : [options.pool]).map((name): PlanPool => {
    const own = located.get(name);
    const limits = options.pool === undefined ? plan?.pools?.[name] : options;
    const relative = plan?.pools?.[name]?.price ?? machineOf(plan, name)?.price;
    const hourly =
      own &&
      (ownPriceOf(own.pool, topology?.procurement) ||
        (prices && priceOfPool(prices, own.pool, own.zone, own.region)));
    const priced = relative !== undefined ? "relative" : hourly === undefined ? "none" : "hourly";
    const type = plan?.pools?.[name]?.machine ?? (own && typeOfPool(own.pool));
    const common = { name, group: groupOf(name), priced, ...(type === undefined ? {} : { type }) } as const;
    if (own !== undefined && limits === undefined && isControlPlanePool(own.pool)) {
      const { count } = own.pool;
      return { ...common, min: count, max: count, price: hourly ?? 0, isControlPlane: true };
    }
    const { min = options.min ?? 0, max = options.max ?? Number.POSITIVE_INFINITY } = limits ?? {};
    if (min > max) throw new BadInput([`--min: expected at most the maximum of ${max}, got ${min}`]);
    const purchase = own && priced === "hourly" ? hourlyPurchasePriceOf(own.pool, topology?.procurement) : 0;
    const owned = purchase > 0 && { hourlyPurchasePrice: purchase };
    return { ...common, min, max, price: relative ?? hourly ?? 1, ...owned };
  });
}

/** Node groups are often created once per zone, with names such as `apps-eu-west-1a` or `apps-1a`. */
export function groupOf(name: string): string {
  const [zone = "", pool = ""] = name.split("/");
  const suffix = [zone, zone.slice(zone.lastIndexOf("-") + 1), zone.slice(-1)].find(
    (end) => /[a-z]/.test(end) && pool.endsWith(`-${end}`),
  );
  return suffix === undefined ? pool : pool.slice(0, -suffix.length - 1);
}

function checkPools({ file, parsed: { scenario } }: OpenedScenario, names: readonly string[]): void {
  const { plan, topology } = scenario.spec;
  const existing = poolsOf(scenario).map(({ name }) => name);
  const centres = (topology?.sites ?? []).flatMap((site) => site.centres.map(({ name }) => name));
  const problems = Object.entries(plan?.pools ?? {}).flatMap(([name, { min = 0, max, machine }]) => {
    const at = `${file}: spec.plan.pools.${name}`;
    if (machine !== undefined && plan?.machines?.[machine] === undefined) {
      return [`${at}.machine: expected a machine type of spec.plan.machines, got "${machine}"`];
    }
    if (min > max) return [`${at}.min: expected at most the maximum of ${max}, got ${min}`];
    const isKnown =
      existing.includes(name) || (machine !== undefined && centres.includes(centreOfPool(name)));
    return isKnown ? [] : [`${at}: expected a pool of the topology (${existing.join(", ")})`];
  });
  for (const name of (plan?.ratios ?? []).flatMap((ratio) => Object.keys(ratio))) {
    if (!names.includes(name))
      problems.push(`${file}: spec.plan.ratios: expected pools that the plan sizes, got "${name}"`);
  }
  if (names.length === 0)
    problems.push(`${file}: expected node pools in spec.topology, or Node objects in the manifests`);
  if (problems.length > 0) throw new BadInput(problems);
}
