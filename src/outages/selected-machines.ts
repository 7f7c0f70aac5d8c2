/**
 * Selects the nodes or racks to fail if there are too many different ones to try them all.
 *
 * For the worst case, each run tries the machines that have the most of something (node-stakes.ts), and all that are
 * unique. These cost more downtime than the others, so each counts only for itself. The others are divided into
 * blocks, and one random machine counts for each block, which is an unbiased estimate of their sum.
 */
import { greatest, sum } from "d3-array";
import { present } from "../base/assert.js";
import { groupedBy } from "../base/units/lists.js";
import type { Simulated } from "../cluster/simulate.js";
import type { RandomStream } from "../engine/random.js";
import { type ClusterState, type Machine, specialNodes } from "./equivalent-machines.js";
import { addTo, type Stakes, stakesOf } from "./node-stakes.js";

/** The number of blocks, which groups share by their size. Each has at least one. */
const SAMPLE_SIZE = 15;

/** One run just before the failure. */
export interface Placement {
  /** By node id. */
  readonly stakes: readonly Stakes[];
  /** The nodes that have a member of a store, or another part that no other node stands for. */
  readonly unique: ReadonlySet<number>;
  readonly random: RandomStream;
}

export interface Selection {
  /** One for each placement. */
  readonly machines: readonly Machine[];
  /** The size of the block from which they were sampled, or 1. */
  readonly sampleOf: number;
}

export function placementOf(simulated: Simulated, state: ClusterState): Placement {
  const { model, streams, store } = simulated.core;
  const stores = new Set([
    ...(model.data ?? []).map(({ of }) => of),
    ...(model.applications ?? []).flatMap(({ members }) => members.map(({ workload }) => workload)),
  ]);
  const members = [
    ...state.flatMap((node, id) => (node?.hasIdentity ? id : [])),
    ...[...store.livePods].flatMap(({ workload, node }) => (stores.has(workload) ? node : [])),
  ];
  return {
    stakes: stakesOf(simulated),
    unique: new Set([...specialNodes(model), ...members]),
    random: streams.stream("each-failure/sample"),
  };
}

/** The machines of one selection have the same `groupOf`. */
export function selectMachines(
  machines: readonly Machine[],
  placements: readonly Placement[],
  groupOf: (machine: Machine) => string,
): Selection[] {
  const needed = placements.map((placement) => neededIn(machines, placement));
  return [...groupedBy(machines, groupOf).values()].flatMap((group) => {
    const count = Math.max(...needed.map((own) => group.filter((one) => own.has(one)).length));
    // A machine that all runs need has the same position in each, and so a row of its own.
    const always = new Set(group.filter((one) => needed.every((own) => own.has(one))));
    const orders = placements.map(({ stakes, random }, run) => {
      const rank = (one: Machine): number => (needed[run]?.has(one) ? 1 : 0);
      const trafficOf = ({ nodes }: Machine): number => sum(nodes, (node) => stakes[node]?.traffic);
      const others = group.filter((one) => !always.has(one));
      // Blocks of similar machines make the estimate more precise.
      others.sort((a, b) => rank(b) - rank(a) || trafficOf(b) - trafficOf(a));
      return { order: [...always, ...others], random };
    });
    const rest = group.length - count;
    const blocks = Math.min(rest, Math.ceil((SAMPLE_SIZE * group.length) / machines.length));
    const startOf = (row: number): number =>
      row <= count ? row : count + Math.floor(((row - count) * rest) / blocks);
    return Array.from({ length: count + blocks }, (_, row) => {
      const sampleOf = startOf(row + 1) - startOf(row);
      const chosen = orders.map(({ order, random }) => order[startOf(row) + random.below(sampleOf)]);
      return { machines: chosen.map((one) => present(one, "a block lies within its group")), sampleOf };
    });
  });
}

/** Among machines with equal amounts, the fullest is the worst, because its pods compete for the free capacity. */
function neededIn(machines: readonly Machine[], { stakes, unique }: Placement): Set<Machine> {
  const holdings = machines.flatMap((machine) => {
    const own = machine.nodes.flatMap((node) => stakes[node] ?? []);
    const amounts = new Map<string, number>();
    for (const one of own) for (const [key, amount] of one.amounts) addTo(amounts, key, amount);
    const load = sum(own, (one) => one.load);
    return Array.from(amounts, ([key, amount]) => ({ machine, key, amount, load }));
  });
  const worst = [...groupedBy(holdings, ({ key }) => key).values()].flatMap(
    (holders) => greatest(holders, (a, b) => a.amount - b.amount || a.load - b.load)?.machine ?? [],
  );
  return new Set([...machines.filter(({ nodes }) => nodes.some((node) => unique.has(node))), ...worst]);
}
