/**
 * Selects the nodes or racks to fail if there are too many different ones to try them all.
 *
 * For the worst case, each run tries the machines that do the most harm of some kind (loss-screening.ts), and all that
 * are unique. These cost more downtime than the others, so each counts only for itself. The others are divided into
 * blocks, and one random machine counts for each block, which is an unbiased estimate of their sum.
 */
import { greatest, range, sum } from "d3-array";
import { present } from "../base/assert.ts";
import type { Simulated } from "../cluster/simulate.ts";
import type { RandomStream } from "../engine/random.ts";
import { type NodeOrRack, specialNodes, stateOf } from "./equivalent-machines.ts";
import { lossScreening, type ScreenedHarm } from "./loss-screening.ts";

/** The number of blocks, which groups share by their size. Each has at least one. */
const SAMPLE_SIZE = 15;

/** One run just before the failure. */
export interface RunBeforeFailure {
  readonly policy: string;
  /** By the ids of a machine's nodes, joined with commas. */
  readonly harms: ReadonlyMap<string, ScreenedHarm>;
  /** The nodes that have a member of a store, or another part that no other node stands for. */
  readonly unique: ReadonlySet<number>;
  readonly random: RandomStream;
}

export interface MachineSelection {
  /** One for each placement. */
  readonly machines: readonly NodeOrRack[];
  /** The size of the block from which they were sampled, or 1. */
  readonly sampleOf: number;
}

/** The run must not continue afterwards. */
export function placementOf(simulated: Simulated, policy: string): RunBeforeFailure {
  const { model, streams, store } = simulated.core;
  const stores = new Set([
    ...(model.data ?? []).map(({ of }) => of),
    ...(model.applications ?? []).flatMap(({ members }) => members.map(({ workload }) => workload)),
  ]);
  const members = [
    ...stateOf(simulated).flatMap((node, id) => (node?.hasIdentity ? id : [])),
    ...[...store.livePods].flatMap(({ workload, node }) => (stores.has(workload) ? node : [])),
  ];
  const unique = new Set([...specialNodes(model), ...members]);
  const nodes = model.topology.nodes.filter(({ isAdded }) => !isAdded);
  const machines = [
    ...nodes.map((node) => [node]),
    ...Map.groupBy(
      nodes.filter(({ rack }) => rack >= 0),
      ({ rack }) => rack,
    ).values(),
  ]
    .map((inside) => inside.map(({ id }) => id))
    .filter((ids) => !ids.some((id) => unique.has(id)));
  const screen = lossScreening(simulated);
  return {
    policy,
    harms: new Map(machines.map((ids) => [ids.join(), screen(ids)])),
    unique,
    random: streams.stream("each-failure/sample"),
  };
}

/** The machines of one selection have the same `groupOf`. */
export function selectMachines(
  machines: readonly NodeOrRack[],
  placements: readonly RunBeforeFailure[],
  groupOf: (machine: NodeOrRack) => string,
): MachineSelection[] {
  // An objective can bound the mean of a row, so the machines that are worst on average are tried in every round.
  const steady = [...Map.groupBy(placements, ({ policy }) => policy).values()].flatMap((own) =>
    worstIn(machines, own),
  );
  const needed = placements.map((placement) => {
    const unique = machines.filter(({ nodes }) => nodes.some((node) => placement.unique.has(node)));
    return new Set([...unique, ...steady, ...worstIn(machines, [placement])]);
  });
  return [...Map.groupBy(machines, groupOf).values()].flatMap((group) => {
    const count = Math.max(...needed.map((own) => group.filter((one) => own.has(one)).length));
    // A machine that all runs need has the same position in each, and so a row of its own.
    const always = new Set(group.filter((one) => needed.every((own) => own.has(one))));
    const orders = placements.map(({ harms, random }, run) => {
      const rank = (one: NodeOrRack): number => (needed[run]?.has(one) ? 1 : 0);
      const failingOf = ({ nodes }: NodeOrRack): number => harms.get(nodes.join())?.failing ?? 0;
      const others = group.filter((one) => !always.has(one));
      // Blocks of similar machines make the estimate more precise.
      others.sort((a, b) => rank(b) - rank(a) || failingOf(b) - failingOf(a));
      const order = [...always, ...others];
      return { order, random, harmfulEnd: order.findLastIndex((one) => failingOf(one) > 0) + 1 };
    });
    // One harmful machine in a block of harmless ones would make the estimate far too low or too high.
    const harmfulEnd = Math.max(count, ...orders.map((one) => one.harmfulEnd));
    const share = Math.ceil((SAMPLE_SIZE * group.length) / machines.length);
    const harmful = blockStarts(count, harmfulEnd, share);
    const harmless = blockStarts(harmfulEnd, group.length, Math.max(1, share - harmful.length));
    const starts = [...range(count), ...harmful, ...harmless];
    return starts.map((start, row) => {
      const sampleOf = (starts[row + 1] ?? group.length) - start;
      const chosen = orders.map(({ order, random }) => order[start + random.below(sampleOf)]);
      return { machines: chosen.map((one) => present(one, "a block lies within its group")), sampleOf };
    });
  });
}

function blockStarts(from: number, to: number, blocksMax: number): number[] {
  const blocks = Math.min(to - from, blocksMax);
  return range(blocks).map((block) => from + Math.floor((block * (to - from)) / blocks));
}

/**
 * Returns the machine with the most of each kind of harm, summed over the placements. Ties go to the one that fails the
 * most requests, and then to the fullest.
 */
function worstIn(machines: readonly NodeOrRack[], placements: readonly RunBeforeFailure[]): NodeOrRack[] {
  const holdings = machines.flatMap((machine) => {
    const own = placements.flatMap(({ harms }) => harms.get(machine.nodes.join()) ?? []);
    const [failing, load] = [sum(own, (harm) => harm.failing), sum(own, (harm) => harm.load)];
    const byKind = Map.groupBy(
      own.flatMap(({ amounts }) => [...amounts]),
      ([kind]) => kind,
    );
    return Array.from(byKind, ([kind, all]) => ({
      machine,
      kind,
      amount: sum(all, ([, one]) => one),
      failing,
      load,
    }));
  });
  return [...Map.groupBy(holdings, ({ kind }) => kind).values()].flatMap(
    (holders) =>
      greatest(holders, (a, b) => a.amount - b.amount || a.failing - b.failing || a.load - b.load)?.machine ??
      [],
  );
}
