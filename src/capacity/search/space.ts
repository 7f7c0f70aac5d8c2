/** The node counts that a search may choose, and the linear requirements that every answer must meet. */

import type { Counts } from "../../placement/pools/counts.ts";

export interface SearchPool {
  readonly name: string;
  readonly min: number;
  readonly max: number;
  /** The price of one node. */
  readonly price: number;
  /** Pools of one group have the same kind of node in different zones. Default: the name without its zone. */
  readonly group?: string;
  /** For a pool that `--types` added: the `group` of the scenario's pool that it can replace. */
  readonly candidateFor?: string;
}

/** The nodes must together supply at least `need` of something, such as CPU after the loss of a zone. */
export interface SupplyRequirement {
  /** What one node of each pool supplies, in the order of the pools. */
  readonly perNode: readonly number[];
  readonly need: number;
  /** If true, the requirement must hold without the node that supplies most. */
  readonly losesNode: boolean;
  /** What is needed, as a phrase such as "enough cpu after the loss of centre north". */
  readonly text: string;
  /** True for a rule of the plan, such as a target utilisation, which scheduling the pods does not check. */
  readonly isRule?: boolean;
  /** True if it counts the nodes that keep replicas apart. Meeting it by a margin makes no room for other pods. */
  readonly isSpread?: boolean;
}

export interface Space {
  readonly pools: readonly SearchPool[];
  /**
   * Groups of pools whose sizes keep a fixed ratio. In a group `{ a: 2, b: 1 }`, pool `a` grows by two nodes
   * for each node of pool `b`.
   */
  readonly ratios: readonly Counts[];
  readonly requirements: readonly SupplyRequirement[];
  readonly equalZones?: readonly EqualZones[];
}

/** Zones that are alike for some pods. Each has the indices of the pools that those pods use, in the same order of kinds. */
export type EqualZones = readonly (readonly number[])[];

/** The node count of each pool, in the order of the pools. */
export type CountVector = readonly number[];

/** The relative tolerance for sums of prices and capacities, which are not exact in floating point. */
export const EPSILON = 1e-9;

export function costOf({ pools }: Pick<Space, "pools">, point: CountVector): number {
  const sum = pools.reduce((total, { price }, index) => total + price * (point[index] ?? 0), 0);
  return Number(sum.toPrecision(12));
}

export function countsOf({ pools }: Pick<Space, "pools">, point: CountVector): Counts {
  return Object.fromEntries(pools.map(({ name }, index) => [name, point[index] ?? 0]));
}

export function pointOf({ pools }: Pick<Space, "pools">, counts: Counts): CountVector {
  return pools.map(({ name }) => counts[name] ?? 0);
}

export function supplyOf(
  { perNode, losesNode }: Pick<SupplyRequirement, "perNode" | "losesNode">,
  point: CountVector,
): number {
  let sum = 0;
  let largest = 0;
  // A search calls this for many thousand points, and `entries()` would take most of that time.
  for (let index = 0; index < point.length; index++) {
    const count = point[index] ?? 0;
    if (count === 0) continue;
    const amount = perNode[index] ?? 0;
    sum += amount * count;
    largest = Math.max(largest, amount);
  }
  return losesNode ? sum - largest : sum;
}

export function isMet(requirement: SupplyRequirement, point: CountVector): boolean {
  return supplyOf(requirement, point) >= requirement.need - EPSILON * Math.abs(requirement.need);
}

/** Whether the point is within the limits, keeps the ratios and meets the requirements. */
export function admits(space: Space, point: CountVector): boolean {
  const { pools, ratios, requirements } = space;
  const keepsRatio = (ratio: Counts): boolean => {
    const counts = countsOf(space, point);
    const steps = Object.entries(ratio).map(([name, nodes]) => (counts[name] ?? 0) / nodes);
    return steps.every((step) => Number.isInteger(step) && step === steps[0]);
  };
  return (
    pools.every(({ min, max }, index) => min <= (point[index] ?? 0) && (point[index] ?? 0) <= max) &&
    requirements.every((requirement) => isMet(requirement, point)) &&
    ratios.every(keepsRatio)
  );
}

/** Returns the indices of the pools of each group. */
export function groupsOf({ pools }: Pick<Space, "pools">): number[][] {
  const keyOf = (index: number) => pools[index]?.group ?? pools[index]?.name.split("/")[1];
  return [...Map.groupBy(pools.keys(), keyOf).values()];
}

/** Returns ratios that give the pools of each group equal sizes. Pools of a fixed size are left out. */
export function equalSizes(space: Pick<Space, "pools">): Counts[] {
  return groupsOf(space)
    .map((group) => space.pools.filter(({ min, max }, index) => group.includes(index) && min < max))
    .filter((pools) => pools.length > 1)
    .map((pools) => Object.fromEntries(pools.map(({ name }) => [name, 1])));
}

/**
 * Spreads the nodes of each group evenly over its pools. The remainders go round the zones, so that they do not
 * all land in the first one.
 */
export function balanced(space: Space, point: CountVector): CountVector {
  const result = [...point];
  let next = 0;
  for (const group of groupsOf(space)) {
    const total = group.reduce((sum, index) => sum + (point[index] ?? 0), 0);
    for (const index of group) result[index] = Math.floor(total / group.length);
    for (let left = total % group.length; left > 0; left--) {
      const index = group[next++ % group.length] ?? 0;
      result[index] = (result[index] ?? 0) + 1;
    }
  }
  return result;
}

/** Orders points by cost. Among equal costs, even zones come first, then fewer kinds of node, then fewer nodes. */
export function comparePoints(space: Space, a: CountVector, b: CountVector): number {
  const byCost = costOf(space, a) - costOf(space, b);
  if (byCost !== 0) return byCost;
  const traits = (point: CountVector): number[] => {
    const groups = groupsOf(space).map((group) => group.map((index) => point[index] ?? 0));
    return [
      groups.reduce((sum, counts) => sum + Math.max(...counts) - Math.min(...counts), 0),
      groups.filter((counts) => counts.some((count) => count > 0)).length,
      point.reduce((sum, count) => sum + count, 0),
    ];
  };
  const ofB = traits(b);
  return traits(a).reduce((order, trait, index) => order || trait - (ofB[index] ?? 0), 0);
}

/** Formats counts as `north/web=4, south/web=4`. */
export function countsText(counts: Counts): string {
  return Object.entries(counts)
    .map(([name, count]) => `${name}=${count}`)
    .join(", ");
}
