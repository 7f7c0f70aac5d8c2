/** Lists the node counts that are cheaper than an answer and that the requirements do not rule out. */
import {
  admits,
  type CountVector,
  costOf,
  EPSILON,
  groupsOf,
  type SearchPool,
  type Space,
  type SupplyRequirement,
  supplyOf,
} from "./space.ts";

/** The enumeration gives up after this many steps. */
const STEPS_MAX = 400_000;

/**
 * Returns every point of the space that costs less than `cost`, or undefined if there are more than `countMax` or
 * listing them takes too long. It is a depth-first search over the pools. A branch is cut if the remaining pools
 * cannot meet a requirement, either within their limits or with the remaining money.
 */
export function allCheaper(space: Space, cost: number, countMax: number): CountVector[] | undefined {
  const { pools, requirements } = space;
  const tests = requirements.map((requirement) => hopelessFor(requirement, pools));
  const found: CountVector[] = [];
  const point: number[] = [];
  let steps = 0;
  const visit = (money: number): boolean => {
    if (++steps > STEPS_MAX || found.length > countMax) return false;
    for (const isHopeless of tests) if (isHopeless(point, money)) return true;
    const pool = pools[point.length];
    if (pool === undefined) {
      if (admits(space, point)) found.push([...point]);
      return true;
    }
    for (let count = pool.min; count <= pool.max && count * pool.price < money; count++) {
      point.push(count);
      const isComplete = visit(money - count * pool.price);
      point.pop();
      if (!isComplete) return false;
    }
    return true;
  };
  return visit(cost * (1 - EPSILON)) ? found : undefined;
}

/** Returns a test of partial points. It keeps running sums, so it must have seen the point without its last pool. */
function hopelessFor({ perNode, need, losesNode }: SupplyRequirement, pools: readonly SearchPool[]) {
  const all = pools.map(({ max, price }, index) => ({ max, price, amount: perNode[index] ?? 0 }));
  // By the number of pools chosen: what the others supply at most, within their limits and for one unit of money.
  const rests = [...pools.keys(), pools.length].map((from) => {
    const rest = all.slice(from).filter(({ amount }) => amount > 0);
    const most = rest.reduce((sum, { amount, max }) => sum + amount * max, 0);
    return { most, perPrice: Math.max(0, ...rest.map(({ amount, price }) => amount / price)) };
  });
  const [sums, largest] = [new Float64Array(rests.length), new Float64Array(rests.length)];
  return (point: CountVector, money: number): boolean => {
    const depth = point.length;
    if (depth > 0) {
      const count = point[depth - 1] ?? 0;
      const amount = count === 0 ? 0 : (perNode[depth - 1] ?? 0);
      sums[depth] = (sums[depth - 1] ?? 0) + amount * count;
      if (losesNode) largest[depth] = Math.max(largest[depth - 1] ?? 0, amount);
    }
    const { most = 0, perPrice = 0 } = rests[depth] ?? {};
    const more = perPrice === 0 ? 0 : Math.min(most, perPrice * money);
    return (sums[depth] ?? 0) - (largest[depth] ?? 0) + more < need - EPSILON * Math.abs(need);
  };
}

/** A set of pools that change together, with the number of nodes by which each changes in one step. */
export type PoolMove = readonly number[];

/** Returns a move for each ratio, for each group in all its zones, and for each single pool. */
export function movesOf(space: Space): PoolMove[] {
  const { pools, ratios } = space;
  const together = groupsOf(space).filter((group) => group.length > 1);
  return [
    ...ratios.map((ratio) => pools.map(({ name }) => ratio[name] ?? 0)),
    ...[...together, ...pools.map((_, index) => [index])].map((group) =>
      pools.map((_, index) => Number(group.includes(index))),
    ),
  ];
}

export function moved(point: CountVector, move: PoolMove, steps: number): CountVector {
  return point.map((count, index) => count + steps * (move[index] ?? 0));
}

/**
 * Returns cheaper points that trade one or two steps of one move for as many of another as the saving pays for, or
 * the reverse. The points with the most spare capacity come first, because they are the most likely to be enough.
 */
export function trades(space: Space, point: CountVector): CountVector[] {
  const moves = movesOf(space).map((move) => ({ move, price: costOf(space, move) }));
  const cost = costOf(space, point);
  const found = new Map<string, CountVector>();
  for (const down of moves.filter(({ move }) => moved(point, move, -1).every((count) => count >= 0))) {
    for (const up of moves) {
      if (up === down || up.price === 0 || down.price === 0) continue;
      for (const fewer of [1, 2, Math.floor(up.price / down.price) + 1]) {
        const more = Math.ceil((fewer * down.price) / up.price - EPSILON) - 1;
        const other = moved(moved(point, down.move, -fewer), up.move, more);
        if (more > 0 && costOf(space, other) < cost && admits(space, other)) found.set(other.join(), other);
      }
    }
  }
  return bySpareCapacity(space, [...found.values()]);
}

/** Sorts points by the ratio of supply to need in their tightest requirement of capacity, largest first. */
export function bySpareCapacity({ requirements }: Space, points: readonly CountVector[]): CountVector[] {
  const capacities = requirements.filter(({ need, isRule, isSpread }) => need > 0 && !isRule && !isSpread);
  const spare = (point: CountVector): number =>
    capacities.reduce((least, one) => Math.min(least, supplyOf(one, point) / one.need), Number.MAX_VALUE);
  return points
    .map((point) => ({ point, spare: spare(point) }))
    .sort((a, b) => b.spare - a.spare)
    .map(({ point }) => point);
}
