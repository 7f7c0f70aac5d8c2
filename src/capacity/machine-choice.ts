/** Lets a plan choose among machine types, by adding an empty pool of each type next to each pool that it sizes. */
import { namePattern } from "../base/name-pattern.ts";
import type { InputMessage } from "../base/problem.ts";
import { closestOf } from "../base/spelling.ts";
import { formatQuantity, parseQuantity, type Quantity, wholeValue } from "../base/units/quantity.ts";
import { BadInput } from "../experiments/input/bad-input.ts";
import type { OpenedScenario } from "../experiments/input/open-scenario.ts";
import { pricesAndWarnings } from "../experiments/input/price-file.ts";
import { allocatableOf } from "../kube/machines/allocatable.ts";
import { type MachineType, machineType, machineTypes } from "../kube/machines/catalogue.ts";
import { CURRENCY, CURRENCY_EXPECTED, commonCurrency } from "../kube/machines/currencies.ts";
import { podLimitAfterChange } from "../kube/machines/pod-limit.ts";
import type { PriceList } from "../kube/machines/prices.ts";
import { priceOfPool, typeOfPool, withMachineType } from "../scenario/compile/machines.ts";
import { pathBeside } from "../scenario/paths.ts";
import { statedOwnership } from "../scenario/procurement.ts";
import type { PoolProcurement } from "../scenario/schema/procurement.ts";
import type { Scenario } from "../scenario/schema/scenario.ts";
import type { NodePoolInput } from "../scenario/schema/topology.ts";
import { LABEL_POOL } from "../topology/topology.ts";
import type { PlanOptions } from "./plan-options.ts";
import { type PlanPool, poolsOf } from "./pools.ts";

/** The integer program and the table of types both grow with this number. */
const TYPES_MAX = 60;

/** The warnings about the scenario's own price file come from its compilation, and are not repeated. */
export function pricesOf(opened: OpenedScenario<PlanOptions>): {
  readonly prices: PriceList | undefined;
  readonly warnings: readonly InputMessage[];
} {
  const path = priceFileOf(opened);
  if (path === undefined) return { prices: undefined, warnings: [] };
  const { prices, warnings: ofFile } = pricesAndWarnings(path, opened.options);
  const warnings: InputMessage[] = opened.options.prices === undefined ? [] : [...ofFile];
  const { scenario } = opened.parsed;
  const owners = [scenario.spec.topology, ...poolsOf(scenario).map(({ pool }) => pool)];
  const [unused] = prices.commitmentColumns ?? [];
  if (unused !== undefined && owners.every((one) => one?.procurement?.commitment?.column === undefined))
    warnings.push(
      `warning: the price file's column "${unused}" is not used; for a plan by month, set spec.topology.procurement.commitment: { column: "${unused}" }`,
    );
  return { prices, warnings };
}

export function priceFileOf({ options, parsed }: OpenedScenario<PlanOptions>): string | undefined {
  const configured = parsed.scenario.spec.topology?.prices;
  return options.prices ?? (configured && pathBeside(parsed.file, configured));
}

/** Returns "" if neither the options, the scenario nor the price file name a currency. */
export function currencyOf(
  { options, parsed, file }: OpenedScenario<PlanOptions>,
  pools: readonly PlanPool[],
  prices: PriceList | undefined,
): string {
  const stated = options.currency ?? parsed.scenario.spec.topology?.currency;
  if (stated === undefined) return prices?.currency ?? "";
  const source = options.currency === undefined ? `${file}: spec.topology.currency` : "--currency";
  if (!CURRENCY.test(stated)) throw new BadInput([`${source}: ${CURRENCY_EXPECTED}, got "${stated}"`]);
  if (options.currency !== undefined && pools.every(({ priced }) => priced === "none"))
    throw new BadInput(["--currency: expected a price for a pool too (use --prices)"]);
  const common = commonCurrency(stated, prices?.currency ?? "");
  if (common !== undefined) return common;
  throw new BadInput([
    `${source}: expected ${prices?.currency} as in the price file, got "${stated}"; prices are not converted`,
  ]);
}

/**
 * Returns the scenario and the pools with the candidates added. A candidate has the labels, taints and settings of its pool.
 * Pools with GPUs get only types with GPUs, and the reverse. A pool without a price cannot be compared with its
 * candidates, so they replace it.
 */
export function withCandidates(
  scenario: Scenario,
  pools: readonly PlanPool[],
  patterns: readonly string[],
  prices: PriceList | undefined,
): { readonly scenario: Scenario; readonly pools: PlanPool[] } {
  if (prices === undefined)
    throw new BadInput(["--types: expected --prices too, a CSV file with the columns type and price"]);
  const types = typesOf(patterns, prices);
  const added: { readonly zone: string; readonly input: NodePoolInput; readonly pool: PlanPool }[] = [];
  const located = poolsOf(scenario);
  const kept = pools.map((pool) => {
    const own = located.find(({ name }) => name === pool.name);
    if (own === undefined || pool.isControlPlane === true) return pool;
    const { zone, region } = own;
    const hasGpus = withMachineType(own.pool).allocatable?.["nvidia.com/gpu"] !== undefined;
    const before = added.length;
    for (const type of types.filter(({ name, gpus }) => name !== pool.type && gpus > 0 === hasGpus)) {
      const input = candidateOf(own.pool, pool.group, type);
      const name = `${zone}/${input.name}`;
      const price = priceOfPool(prices, input, zone, region);
      if (
        price === undefined ||
        [...located, ...added.map((one) => one.pool)].some((one) => one.name === name)
      )
        continue;
      const limits = { min: 0, max: Number.POSITIVE_INFINITY };
      added.push({
        zone,
        input,
        pool: {
          name,
          group: input.name,
          type: type.name,
          price,
          priced: "hourly",
          isCandidate: true,
          candidateFor: pool.group,
          ...limits,
        },
      });
    }
    return pool.priced === "none" && added.length > before ? { ...pool, min: 0, max: 0 } : pool;
  });
  if (added.length === 0 && !pools.some((pool) => types.some(({ name }) => name === pool.type)))
    throw new BadInput([
      "--types: expected a type that can replace a pool; it needs a price in the pool's zone and for its capacity type (on-demand or spot), and GPUs only if the pool has them",
    ]);
  const sites = (scenario.spec.topology?.sites ?? []).map((site) => ({
    ...site,
    centres: site.centres.map((centre) => ({
      ...centre,
      nodePools: [
        ...(centre.nodePools ?? []),
        ...added.filter(({ zone }) => zone === centre.name).map(({ input }) => input),
      ],
    })),
  }));
  const spec = { ...scenario.spec, topology: { ...scenario.spec.topology, sites } };
  return { scenario: { ...scenario, spec }, pools: [...kept, ...added.map(({ pool }) => pool)] };
}

/** Labels that describe the machine and not its role. */
const MACHINE_LABEL = /instance-|kubernetes\.io\/arch$|machine-family$|\/sku-/;

function candidateOf(pool: NodePoolInput, group: string, type: MachineType): NodePoolInput {
  const { name, labels = {}, taints = [] } = pool;
  const slug = type.name.toLowerCase().replace("standard_", "").replaceAll(/[._]/g, "-");
  const role = Object.entries(labels).filter(([key]) => !MACHINE_LABEL.test(key));
  return {
    name: `${group.slice(0, 30)}-${slug}`,
    count: 0,
    instanceType: type.name,
    allocatable: inheritedAllocatable(pool, type),
    labels: {
      [LABEL_POOL]: name,
      ...Object.fromEntries(role),
      // Older DaemonSets still select by this label.
      ...("beta.kubernetes.io/arch" in labels && { "beta.kubernetes.io/arch": type.architecture }),
    },
    taints,
    ...(pool.procurement && { procurement: inheritedProcurement(pool.procurement) }),
  };
}

/** Prices and ends of life belong to the pool's own machine type. */
function inheritedProcurement(own: PoolProcurement): PoolProcurement {
  const { leadTime, lifetime, commitment } = own;
  return {
    ownership: statedOwnership(own),
    leadTime,
    lifetime,
    ...(commitment && commitment.price === undefined && { commitment }),
  };
}

/**
 * The pod limit, the disk and any reservation above the provider's are settings of the pool, so they stay when its
 * machine type changes.
 */
function inheritedAllocatable(pool: NodePoolInput, type: MachineType): Record<string, string> {
  const own = withMachineType(pool).allocatable ?? {};
  const current = machineType(typeOfPool(pool) ?? "");
  const limit = own.pods === undefined ? undefined : Number(wholeValue(quantityOf(own.pods)));
  const maxPods = limit && podLimitAfterChange(limit, current, type, pool.labels ?? {});
  const usual = current && allocatableOf(current, { maxPods: limit });
  const offered = allocatableOf(type, { maxPods });
  const reduced = ["cpu", "memory"].flatMap((resource) => {
    const reserved = quantityOf(usual?.[resource]) - quantityOf(own[resource]);
    const left = quantityOf(offered[resource]) - reserved;
    return reserved > 0n && resource in own ? [[resource, formatQuantity(left > 0n ? left : 0n)]] : [];
  });
  const disk = pool.allocatable?.["ephemeral-storage"];
  return {
    ...Object.fromEntries(reduced),
    ...(maxPods !== undefined && { pods: String(maxPods) }),
    ...(disk !== undefined && { "ephemeral-storage": disk }),
  };
}

function quantityOf(amount: string | number = 0): Quantity {
  return parseQuantity(String(amount)) ?? 0n;
}

/** A pattern selects the matching types that have a price. A plain name must have one. */
function typesOf(patterns: readonly string[], { prices }: PriceList): MachineType[] {
  const priced = new Set(prices.map(({ type }) => type.toLowerCase()));
  const errors: string[] = [];
  const types = patterns
    .flatMap((text) => text.split(","))
    .flatMap((text) => {
      const pattern = namePattern(text);
      const exact = machineType(text);
      const matching =
        exact === undefined ? machineTypes().filter(({ name }) => pattern.test(name)) : [exact];
      const usable = matching.filter(({ name }) => priced.has(name.toLowerCase()));
      if (matching.length === 0) {
        const suggestion = closestOf(
          text,
          machineTypes().map(({ name }) => name),
        );
        const hint = suggestion === undefined ? "" : `; did you mean "${suggestion}"?`;
        errors.push(`--types: expected a machine type of EKS, GKE or AKS, got "${text}"${hint}`);
      } else if (usable.length === 0)
        errors.push(`--types: expected a price for "${text}" in the price file`);
      return usable;
    });
  const distinct = [...new Map(types.map((type) => [type.name, type])).values()];
  if (distinct.length > TYPES_MAX)
    errors.push(`--types: expected at most ${TYPES_MAX} types, got ${distinct.length}`);
  if (errors.length > 0) throw new BadInput(errors);
  return distinct;
}
