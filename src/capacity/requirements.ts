/**
 * Derives the linear requirements that any sufficient set of nodes meets. They give the plan's lower bound.
 *
 * A measure gives each pod a weight and each node a capacity, such that the pods on a node never weigh more than
 * its capacity. The plainest measure is a resource. Others count in whole multiples of a pod's size, which accounts
 * for the remainder of each node that is too small for another pod. After each loss, the capacity of the remaining
 * nodes must cover the weight of the pods.
 */

import { qualifiedName } from "../base/metrics/subject.ts";
import { type TopologyTerms, termFor } from "../base/topology-terms.ts";
import { lossName, type NamedLoss, placeOfLoss, type Survival } from "../outages/survivals.ts";
import type { Counts } from "../placement/pools/counts.ts";
import { copiesIn, type Demand, type DemandClass, type Supplier } from "../placement/pools/demand.ts";
import { domainsNeeded, type RuleExposure } from "../placement/pools/gathering.ts";
import type { FitResult } from "../placement/pools/plan-cluster.ts";
import { LABEL_REGION, LABEL_ZONE } from "../topology/topology.ts";
import { lossText } from "./detail-text.ts";
import { pointOf, type SearchPool, type SupplyRequirement, supplyOf } from "./search/space.ts";

export interface BoundInput {
  readonly demand: Demand;
  readonly pools: readonly SearchPool[];
  /** The counts of the pools that are not searched. */
  readonly now: Counts;
  readonly survive: readonly Survival[];
  /** The names of the losses that need not be survived. */
  readonly exemptLosses?: readonly string[];
  /** The number of nodes that are drained when a loss happens. */
  readonly drained?: number;
  /** How today's nodes spread the replicas. */
  readonly today?: readonly RuleExposure[];
  /** The number of racks of each zone. */
  readonly racks: ReadonlyMap<string, number>;
  /** The largest fraction of the allocatable CPU and memory that pods may request. */
  readonly utilisation?: number | undefined;
  readonly terms?: TopologyTerms | undefined;
}

interface SupplyMeasure {
  readonly text: string;
  /** By supplier. */
  readonly capacities: readonly number[];
  /** The weight of the pods that are replaced after a loss, and of those that are not. */
  readonly replaced: number;
  readonly notReplaced: number;
  readonly isRule?: boolean;
}

/** A loss, as the fraction of each supplier's nodes that remains. */
interface SupplyLoss {
  /** The name of the `NamedLoss`, if it stands for a single one. */
  readonly name?: string;
  readonly text: string;
  readonly remaining: readonly number[];
  readonly losesNode: boolean;
  /** The fraction of the pods that are not replaced which still needs capacity. */
  readonly keeps: number;
}

/** The number of pod sizes per resource that get a measure of their own. */
const SIZES_MAX = 6;

export function requirementsOf(input: BoundInput): SupplyRequirement[] {
  // The number of domains that replicas need assumes that each of them can be lost.
  const spread = (input.today ?? []).flatMap((one) =>
    hasExemption(input, one.scope) ? [] : spreadOf(input, one),
  );
  return [...capacitiesOf(input, outagesOf(input)), ...drainedOf(input), ...withoutImplied(spread)];
}

function hasExemption({ exemptLosses = [] }: Pick<BoundInput, "exemptLosses">, scope: string): boolean {
  return exemptLosses.some((name) => placeOfLoss(name)?.scope === scope);
}

function capacitiesOf(input: BoundInput, outages: readonly SupplyLoss[]): SupplyRequirement[] {
  const measures = measuresOf(input);
  return outages.flatMap((outage) =>
    withoutImplied(measures.map((measure) => requirementOf(input, measure, outage))),
  );
}

/**
 * Each pool is drained in turn, so the pods that a drain moves must fit without the node that supplies most. That also
 * holds after the loss of a centre or site, whereas a lost rack can contain that node. Only one drained node is counted.
 */
function drainedOf(input: BoundInput): SupplyRequirement[] {
  const { demand, drained = 0 } = input;
  if (drained === 0) return [];
  const classes = demand.classes.filter(({ isMovedByDrain }) => isMovedByDrain);
  const survive = input.survive.filter((loss) => loss === "anyCentre" || loss === "anySite");
  const moved = { ...input, demand: { ...demand, classes }, survive };
  return capacitiesOf(
    moved,
    outagesOf(moved).map((outage) => ({ ...outage, text: outage.text + DRAINED, losesNode: true })),
  );
}

const DRAINED = " with a node drained";

/** With more sets of domains than this, only the number of nodes is required. */
const DOMAIN_SETS_MAX = 40;

/**
 * Replicas that need N failure domains need N nodes that they may use, and one such node outside any N - 1 centres or
 * sites.
 */
function spreadOf(input: BoundInput, exposure: RuleExposure): SupplyRequirement[] {
  const { suppliers, classes } = input.demand;
  const { rule, scope, isDrained } = exposure;
  const own = classes.filter(({ workload }) => rule.workloads.map(qualifiedName).includes(workload));
  const pods = own.reduce((sum, one) => sum + one.pods.length, 0);
  const count = Math.min(pods, domainsNeeded(exposure));
  if (count < 2 || (isDrained && !own.every(({ isMovedByDrain }) => isMovedByDrain))) return [];
  const capacities = suppliers.map((_, index) => Number(own.some(({ slots }) => slots[index] !== 0)));
  const text = `${count} ${termFor(scope, input.terms)}s that keep the replicas of ${qualifiedName(rule.of)} apart${isDrained ? DRAINED : ""}, as today`;
  const atLeast = (replaced: number, remaining: number[]): SupplyRequirement => ({
    ...requirementOf(
      input,
      { text, capacities, replaced, notReplaced: 0 },
      { text: "", remaining, losesNode: isDrained, keeps: 0 },
    ),
    isSpread: true,
  });
  const label = scope === "site" ? LABEL_REGION : LABEL_ZONE;
  const domains = suppliers.map(({ node }) => node.metadata.labels[label]);
  let sets: number[][] = scope === "centre" || scope === "site" ? [[]] : [];
  const distinct = [...new Set(domains)];
  for (let size = 1; size < count; size++) {
    sets = sets.flatMap((set) =>
      [...distinct.keys()].slice((set.at(-1) ?? -1) + 1).map((one) => [...set, one]),
    );
    if (sets.length > DOMAIN_SETS_MAX) sets = [];
  }
  const outside = (set: readonly number[]): number[] =>
    domains.map((domain) => Number(!set.includes(distinct.indexOf(domain))));
  return [atLeast(count, outside([])), ...sets.map((set) => atLeast(1, outside(set)))];
}

/**
 * Suggests requirements that make room for the pods that stayed Pending with these counts: `factor` times as many
 * slots as there are such pods, on top of the slots that the counts have. Zones are alike, so the suggestion covers
 * every loss and not only the one that failed. Replicas that were gathered count as one Pending pod.
 */
export function repairsOf(
  input: BoundInput,
  counts: Counts,
  { left, lost, gathering }: FitResult,
  factor: number,
): SupplyRequirement[] {
  const { suppliers, classes } = input.demand;
  const gathered = classes.filter(({ workload }) =>
    gathering?.workloads.map(qualifiedName).includes(workload),
  );
  const pending = new Set([
    ...left.map(({ pod }) => pod),
    ...gathered.flatMap(({ pods }) => pods.slice(0, 1)),
  ]);
  const point = pointOf(input, counts);
  const blocked = classes.filter(({ pods }) => pods.some((pod) => pending.has(pod)));
  const outages = lost === undefined ? outagesOf(input).slice(0, 1) : outagesOf(input);
  return [...Map.groupBy(blocked, eligibilityOf).values()].flatMap((group) => {
    const [largest] = group.toSorted((a, b) => (b.requests.get("cpu") ?? 0) - (a.requests.get("cpu") ?? 0));
    if (largest === undefined || largest.requests.size === 0) return [];
    const capacities = suppliers.map(({ free }, index) => {
      const slots = largest.slots[index] ?? 0;
      return slots < largest.pods.length ? slots : copiesIn(free, largest.requests);
    });
    const measure = { text: `room for ${largest.workload}`, capacities, replaced: 0, notReplaced: 0 };
    const rows = outages.map((outage) => requirementOf(input, measure, outage));
    const missing = group.flatMap(({ pods }) => pods).filter((pod) => pending.has(pod)).length;
    const failed = lost === undefined ? undefined : rows[outages.findIndex(({ name }) => name === lost)];
    const had = Math.min(
      ...(failed === undefined ? rows : [failed]).map((row) => supplyOf(row, point) - row.need),
    );
    return rows.map((row) => ({ ...row, need: row.need + had + factor * missing }));
  });
}

function eligibilityOf({ slots }: DemandClass): string {
  return slots.map((count) => Number(count > 0)).join("");
}

function measuresOf({ demand: { suppliers, classes }, utilisation }: BoundInput): SupplyMeasure[] {
  const weighed = (among: readonly DemandClass[], weight: (one: DemandClass) => number) => {
    const sum = (isReplaced: boolean): number =>
      among.reduce(
        (total, one) => total + (one.isReplaced === isReplaced ? weight(one) * one.pods.length : 0),
        0,
      );
    return { replaced: sum(true), notReplaced: sum(false) };
  };
  const measures: SupplyMeasure[] = classes.map((one) => ({
    text: `room for the pods of ${one.workload}`,
    capacities: one.slots,
    ...weighed([one], () => 1),
  }));
  const anywhere = suppliers
    .map((_, index) => Number(classes.some(({ slots }) => slots[index] !== 0)))
    .join("");
  for (const usable of new Set([anywhere, ...classes.map(eligibilityOf)])) {
    const confined = classes.filter(({ slots }) =>
      slots.every((count, index) => count === 0 || usable[index] === "1"),
    );
    const perNode = (amount: (supplier: Supplier) => number): number[] =>
      suppliers.map((supplier, index) => (usable[index] === "1" ? amount(supplier) : 0));
    for (const resource of new Set(confined.flatMap(({ requests }) => [...requests.keys()]))) {
      const requestOf = ({ requests }: DemandClass): number => requests.get(resource) ?? 0;
      for (const unit of unitsOf(confined, requestOf)) {
        measures.push({
          text: resource === "pods" ? "enough pod slots" : `enough ${resource}`,
          capacities: perNode(({ free }) => Math.floor((free.get(resource) ?? 0) / unit)),
          ...weighed(confined, (one) => Math.floor(requestOf(one) / unit)),
        });
      }
      if (utilisation === undefined || (resource !== "cpu" && resource !== "memory")) continue;
      measures.push({
        text: `${resource} requests of at most ${Number((utilisation * 100).toFixed(1))}%`,
        capacities: perNode(({ allocatable, free }) =>
          Math.max(0, (free.get(resource) ?? 0) - (1 - utilisation) * (allocatable.get(resource) ?? 0)),
        ),
        ...weighed(confined, requestOf),
        isRule: true,
      });
    }
  }
  return measures;
}

/** Returns the units in which to count a resource: the common divisor of all requests, and the weightiest sizes. */
function unitsOf(classes: readonly DemandClass[], requestOf: (one: DemandClass) => number): Set<number> {
  const totals = [...Map.groupBy(classes, requestOf)]
    .filter(([size]) => size > 0)
    .map(([size, same]) => ({ size, total: size * same.reduce((sum, { pods }) => sum + pods.length, 0) }))
    .sort((a, b) => b.total - a.total);
  const sizes = totals.map(({ size }) => size);
  const divisor = (a: number, b: number): number => (b === 0 ? a : divisor(b, a % b));
  return new Set(sizes.length === 0 ? [] : [sizes.reduce(divisor), ...sizes.slice(0, SIZES_MAX)]);
}

/** The first outage is the state with all nodes up. */
function outagesOf({
  demand: { suppliers },
  survive,
  exemptLosses = [],
  racks,
  terms,
}: BoundInput): SupplyLoss[] {
  const all = suppliers.map(() => 1);
  const outages: SupplyLoss[] = [{ text: "", remaining: all, losesNode: false, keeps: 1 }];
  const addDomains = (label: string, scope: NamedLoss["scope"], lost: (domain: string) => number): number => {
    const domains = suppliers.map(({ node }) => node.metadata.labels[label] ?? "");
    for (const domain of new Set(domains)) {
      const remaining = domains.map((own) => (own === domain ? 1 - lost(domain) : 1));
      // Racks are estimated by zone, so such an outage stands for no single loss.
      const name = scope === "rack" ? `a rack in ${domain}` : lossName(scope, domain);
      if (exemptLosses.includes(name)) continue;
      outages.push({
        name,
        text: ` after the loss of ${lossText(name, terms)}`,
        remaining,
        losesNode: false,
        keeps: 0,
      });
    }
    return new Set(domains).size;
  };
  const addWhole = (label: string, scope: NamedLoss["scope"]): void => {
    // A pod that is not replaced is lost in only one of these outages, so their average keeps most such pods.
    const keeps = 1 - 1 / addDomains(label, scope, () => 1);
    if (hasExemption({ exemptLosses }, scope)) return;
    outages.push({
      text: ` after the loss of a ${termFor(scope, terms)}`,
      remaining: all.map(() => keeps),
      losesNode: false,
      keeps,
    });
  };
  if (survive.includes("anySite")) addWhole(LABEL_REGION, "site");
  if (survive.includes("anyCentre")) addWhole(LABEL_ZONE, "centre");
  // Some rack of a zone has at least the average capacity. Nodes outside pools may be in no rack.
  if (survive.includes("anyRack") && suppliers.every(({ name }) => name.includes("/")))
    addDomains(LABEL_ZONE, "rack", (zone) => 1 / (racks.get(zone) || Number.POSITIVE_INFINITY));
  if (survive.includes("anyNode"))
    outages.push({ text: " after the loss of a node", remaining: all, losesNode: true, keeps: 0 });
  return outages;
}

function requirementOf(
  { demand, pools, now }: BoundInput,
  measure: SupplyMeasure,
  outage: SupplyLoss,
): SupplyRequirement {
  const perNode = pools.map(() => 0);
  let need = measure.replaced + outage.keeps * measure.notReplaced;
  for (const [index, { name }] of demand.suppliers.entries()) {
    const capacity = (measure.capacities[index] ?? 0) * (outage.remaining[index] ?? 0);
    const pool = pools.findIndex((one) => one.name === name);
    if (pool >= 0) perNode[pool] = capacity;
    else need -= capacity * (now[name] ?? 1);
  }
  const { losesNode } = outage;
  return { perNode, need, losesNode, text: measure.text + outage.text, isRule: measure.isRule === true };
}

/** Drops the requirements of one outage that are always met, or that follow from a stricter one. */
function withoutImplied(requirements: readonly SupplyRequirement[]): SupplyRequirement[] {
  const implies = (strict: SupplyRequirement, loose: SupplyRequirement): boolean =>
    strict.isRule === loose.isRule &&
    (strict.losesNode || !loose.losesNode) &&
    strict.perNode.every((amount, index) => amount * loose.need <= (loose.perNode[index] ?? 0) * strict.need);
  let kept: SupplyRequirement[] = [];
  for (const next of requirements) {
    if (next.need <= 0 || kept.some((one) => implies(one, next))) continue;
    kept = [...kept.filter((one) => !implies(next, one)), next];
  }
  return kept;
}
