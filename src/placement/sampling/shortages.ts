/** Finds the losses after which a placement has no node for some replacements, because its free capacity is fragmented. */
import { max, sum } from "d3-array";
import { present } from "../../base/assert.ts";
import { sortTexts } from "../../base/units/lists.ts";
import { nodeNamesOf } from "../../cluster/failures/failure-targets.ts";
import type { Model } from "../../cluster/model/model.ts";
import { LABEL_HOSTNAME, LABEL_REGION, LABEL_ZONE } from "../../kube/api/well-known.ts";
import { LABEL_POOL, LABEL_RACK } from "../../topology/topology.ts";
import { afterLoss, type PodOrder } from "../after-loss.ts";
import { type PlacedPod, type PlacementCluster, podKey } from "../cluster.ts";
import { Counting, slotsOn } from "../counting.ts";
import { fateOnFailedNode } from "../displacement.ts";
import { isDaemonPod } from "../nodes.ts";
import { differInSize, HARD_ORDERS, largestFirst } from "../orders.ts";
import { pendingPods } from "../schedule.ts";
import { type PreemptedDaemons, preemptedDaemons } from "./daemon-updates.ts";
import {
  type CapacityRace,
  type CountedPods,
  type LeftPods,
  mergedRace,
  NO_COUNTED_PODS,
  ordersAround,
  raceForLoad,
  raceIn,
} from "./races.ts";
import type { Rehearsal } from "./rehearsal.ts";
import type { MovableWorkload } from "./started-cluster.ts";

/** The loss of the nodes that share a label with `node`. */
export interface DomainLoss {
  readonly topologyKey: string;
  readonly node: string;
}

export interface LossShortage extends DomainLoss {
  readonly pendingPods: number;
  /** After an update of DaemonSets: those whose pods are preempted. Nothing else is counted then. */
  readonly daemons?: readonly PreemptedDaemons[];
  /** The workloads that can be left without any pod. In a race, that depends on which replacements come first. */
  readonly stopped: readonly { readonly workload: string; readonly isRace: boolean }[];
  /** Set if that order also decides how many pods a workload gets back, and their number counts. */
  readonly race?: CapacityRace;
}

/** The nodes that are drained when others are lost, by the sorted names of those. */
export type Drains = ReadonlyMap<string, readonly string[]>;

/** Each loss takes a copy of the cluster, so only the nodes and racks with the least free capacity around them are tried. */
const MACHINES_MAX = 3;

const TOPOLOGY_KEYS = [LABEL_REGION, LABEL_ZONE, LABEL_RACK, LABEL_HOSTNAME];

/** `hasStatefulSets` says whether the question is about their replacements too. */
type LossFilter = (loss: DomainLoss, nodes: readonly string[], hasStatefulSets: boolean) => boolean;

/** Without `countsPods`, only the losses that take every pod of a workload, or a quorum, matter. */
export function shortagesOf(
  rehearsal: Rehearsal,
  countsPods: boolean,
  drains: Drains,
  isWanted: LossFilter = () => true,
  counted: CountedPods = NO_COUNTED_PODS,
): LossShortage[] {
  const shortages = shortagesAfterEviction(rehearsal, countsPods, drains, isWanted, counted);
  if (!counted.hasStatefulSets || rehearsal.updatedDaemonSets !== undefined) return shortages;
  const all = [...shortages, ...racesOfStatefulSets(rehearsal, drains, isWanted, counted)];
  const byLoss = Map.groupBy(all, ({ topologyKey, node }) => `${topologyKey} ${node}`);
  return [...byLoss.values()].flatMap(([first, second]) => {
    if (first === undefined || second === undefined) return first ?? [];
    const race = mergedRace(first.race, second.race);
    return { ...first, stopped: [...first.stopped, ...second.stopped], ...(race && { race }) };
  });
}

/** The pods of the lost nodes stay Terminating, so a StatefulSet does not replace them. */
function shortagesAfterEviction(
  rehearsal: Rehearsal,
  countsPods: boolean,
  drains: Drains,
  isWanted: LossFilter,
  counted: CountedPods,
): LossShortage[] {
  const { cluster, started } = rehearsal;
  const keysOf = runningPodKeys(rehearsal, ({ rollout }) => rollout !== undefined);
  const pendingAnyway = sum(
    started.workloads,
    ({ replicas }) => replicas.filter(({ node }) => node === undefined).length,
  );
  const withoutQuorum = (nodes: readonly string[]): string[] =>
    membersWithoutQuorum(nodes, rehearsal, counted.quorums).filter((workload) => keysOf.has(workload));
  return TOPOLOGY_KEYS.flatMap((topologyKey) => {
    const domainOf = (node = ""): string | undefined => cluster.node(node)?.metadata.labels[topologyKey];
    const gathered = Map.groupBy(
      [...keysOf].flatMap(([workload, keys]) => {
        const [domain, ...others] = new Set(keys.map((key) => domainOf(cluster.pod(key).node)));
        return others.length === 0 ? { workload, keys, domain } : [];
      }),
      ({ domain }) => domain,
    );
    const domains = Map.groupBy(
      cluster.nodes.map(({ metadata }) => metadata.name),
      domainOf,
    );
    const losses = [...domains].flatMap(([domain, nodes]) => {
      if (domain === undefined || domains.size < 2) return [];
      return countsPods || gathered.has(domain) || withoutQuorum(nodes).length > 0 ? [nodes] : [];
    });
    const isMachine = topologyKey === LABEL_RACK || topologyKey === LABEL_HOSTNAME;
    return (isMachine ? tightest(rehearsal, losses, drains) : losses).flatMap((nodes): LossShortage | [] => {
      const loss = { topologyKey, node: present(nodes[0], "a domain has a node") };
      if (!isWanted(loss, nodes, false)) return [];
      const drained = drainedWith(nodes, drains);
      if (rehearsal.updatedDaemonSets !== undefined) {
        // The update has moved no pod, so any other shortage is one of the placement before it.
        const daemons = preemptedDaemons(rehearsal, { nodes, drained });
        return daemons.length > 0 ? { ...loss, pendingPods: 0, daemons, stopped: [] } : [];
      }
      const leftIn = (order: PodOrder): LeftPods =>
        new Set(pendingPods(afterLoss(cluster, { nodes, drained }, order)).map(({ key }) => key));
      const isShort = ({ size }: LeftPods): boolean =>
        size > Math.min(pendingAnyway, rehearsal.pending.length);
      const countedNames = new Set([...counted.workloads, ...withoutQuorum(nodes)]);
      const countedKeys = new Map([...keysOf].filter(([workload]) => countedNames.has(workload)));
      const first = leftIn(pendingPods);
      const load = isMachine ? [] : loadOn(nodes, cluster, keysOf, counted);
      const hasSum = counted.hasTotal || load.length > 0;
      const bySize = hasSum || countedKeys.size > 0 ? ordersBySize(rehearsal, nodes, drains, hasSum) : [];
      const general = [first, ...bySize.map(leftIn)];
      if (!general.some(isShort)) return [];
      const around = ordersAround([...countedKeys.values()].flat()).map(leftIn);
      const race = mergedRace(
        raceIn([...general, ...around], countedKeys, counted.hasTotal),
        counted.load && raceForLoad(general, load, counted.load.fractions),
      );
      if (!isShort(first)) return race ? { ...loss, pendingPods: 0, stopped: [], race } : [];
      const own = gathered.get(domainOf(loss.node)) ?? [];
      const lefts = [first, ...ordersAround(own.flatMap(({ keys }) => keys)).map(leftIn)];
      const stopped = own.flatMap(({ workload, keys }) => {
        const { length } = lefts.filter((left) => keys.every((key) => left.has(key)));
        return length > 0 ? { workload, isRace: length < lefts.length } : [];
      });
      return { ...loss, pendingPods: first.size, stopped, ...(race && { race }) };
    });
  });
}

/**
 * The pods of the lost nodes are deleted, so every workload replaces them. A StatefulSet's pod that stays Pending in every order
 * has no race. Most often, its volume is in the lost place.
 */
function racesOfStatefulSets(
  rehearsal: Rehearsal,
  drains: Drains,
  isWanted: LossFilter,
  counted: CountedPods,
): LossShortage[] {
  const { cluster } = rehearsal;
  const keysOf = runningPodKeys(rehearsal, ({ rollout }) => rollout === undefined);
  if (keysOf.size === 0) return [];
  const stakesOf = (nodes: readonly string[]) => {
    const lostNodes = new Set<string | undefined>(nodes);
    const countedNames = [...counted.workloads, ...membersWithoutQuorum(nodes, rehearsal, counted.quorums)];
    return [...keysOf].flatMap(([workload, all]) => {
      const keys = all.filter((key) => lostNodes.has(cluster.pod(key).node));
      const [losesAll, isCounted] = [keys.length === all.length, countedNames.includes(workload)];
      return keys.length > 0 && (losesAll || isCounted) ? { workload, keys, losesAll, isCounted } : [];
    });
  };
  return TOPOLOGY_KEYS.flatMap((topologyKey) => {
    const domainOf = (node = ""): string | undefined => cluster.node(node)?.metadata.labels[topologyKey];
    const domains = Map.groupBy(
      cluster.nodes.map(({ metadata }) => metadata.name),
      domainOf,
    );
    const withPods = new Set([...keysOf.values()].flat().map((key) => domainOf(cluster.pod(key).node)));
    const losses = [...domains].flatMap(([domain, nodes]) =>
      domain !== undefined && domains.size > 1 && withPods.has(domain) && stakesOf(nodes).length > 0
        ? [nodes]
        : [],
    );
    return tightest(rehearsal, losses, drains).flatMap((nodes): LossShortage | [] => {
      const loss = { topologyKey, node: present(nodes[0], "a domain has a node") };
      if (!isWanted(loss, nodes, true)) return [];
      const stakes = stakesOf(nodes);
      const allKeys = stakes.flatMap(({ keys }) => keys);
      // A drain deletes the pods of its nodes.
      const drained = [...drainedWith(nodes, drains), ...nodes];
      const lefts: LeftPods[] = [];
      for (const order of ordersAround(allKeys)) {
        const left = new Set(
          pendingPods(afterLoss(cluster, { nodes, drained }, order)).map(({ key }) => key),
        );
        if (lefts.length === 0 && allKeys.every((key) => left.has(key))) return [];
        lefts.push(left);
      }
      const stopped = stakes.flatMap(({ workload, keys, losesAll }) => {
        const { length } = lefts.filter((left) => keys.every((key) => left.has(key)));
        return losesAll && length > 0 && length < lefts.length ? { workload, isRace: true } : [];
      });
      const countedKeys = new Map(
        stakes.filter(({ isCounted }) => isCounted).map((stake) => [stake.workload, stake.keys]),
      );
      const race = raceIn(lefts, countedKeys, false);
      return race || stopped.length > 0 ? { ...loss, pendingPods: 0, stopped, ...(race && { race }) } : [];
    });
  });
}

function runningPodKeys(
  rehearsal: Rehearsal,
  isIncluded: (workload: MovableWorkload) => boolean,
): Map<string, string[]> {
  return new Map(
    rehearsal.started.workloads.filter(isIncluded).flatMap(({ name, replicas }) => {
      const running = replicas.filter((replica) => rehearsal.nodeOf(replica) !== undefined);
      return running.length > 0 ? [[name, running.map((replica) => podKey(rehearsal.podOf(replica)))]] : [];
    }),
  );
}

/** Returns the pods of which a fraction must fit: those of the workloads that lose any on these nodes. */
function loadOn(
  nodes: readonly string[],
  cluster: PlacementCluster,
  keysOf: ReadonlyMap<string, readonly string[]>,
  { load }: CountedPods,
): PlacedPod[] {
  if (load === undefined) return [];
  const lostNodes = new Set<string | undefined>(nodes);
  return load.workloads.flatMap((workload) => {
    const pods = (keysOf.get(workload) ?? []).map((key) => cluster.pod(key));
    return pods.some(({ node }) => lostNodes.has(node)) ? pods : [];
  });
}

/** Knows the losses after which, by counting, every replacement finds a node, whatever the placement and the order. */
export class LossProofs {
  readonly #cluster: PlacementCluster;
  readonly #drains: Drains;
  readonly #counting: Counting;
  readonly #known = new Map<string, boolean>();

  /** `cluster` has all replicas, and must not change. */
  constructor(cluster: PlacementCluster, drains: Drains) {
    this.#cluster = cluster;
    this.#drains = drains;
    this.#counting = new Counting(cluster);
  }

  survives(nodes: readonly string[]): boolean {
    const drained = drainedWith(nodes, this.#drains);
    const needsNode = ({ object, node }: PlacedPod): boolean =>
      node === undefined || drained.length > 0 || fateOnFailedNode(object, () => undefined) === "replaced";
    return this.#known.getOrInsertComputed(nodes.join(), () =>
      this.#counting.allFit({ nodes, drained }, needsNode),
    );
  }

  /** Whether the pods differ in size, and counting leaves the loss of a zone open. */
  get dependsOnOrder(): boolean {
    const { nodes, pods } = this.#cluster;
    const zones = Map.groupBy(nodes, ({ metadata }) => metadata.labels[LABEL_ZONE]);
    return (
      differInSize([...pods].filter(({ object }) => !isDaemonPod(object))) &&
      [...zones.values()].some((zone) => !this.survives(zone.map(({ metadata }) => metadata.name)))
    );
  }
}

/** Returns the workloads of the stores that need a replacement for their quorum after the loss of the nodes. */
function membersWithoutQuorum(
  nodes: readonly string[],
  rehearsal: Rehearsal,
  quorums: CountedPods["quorums"],
): string[] {
  return quorums.flatMap(({ workloads, needed }) => {
    const survivors = rehearsal.started.workloads
      .filter(({ name }) => workloads.includes(name))
      .flatMap(({ replicas }) => replicas.flatMap((replica) => rehearsal.nodeOf(replica) ?? []))
      .filter((node) => !nodes.includes(node));
    return survivors.length < needed ? workloads : [];
  });
}

/** Pods of different sizes can fit in one order and not in another, unless there is a place of the largest size for each. */
function ordersBySize(
  rehearsal: Rehearsal,
  nodes: readonly string[],
  drains: Drains,
  hasSum: boolean,
): PodOrder[] {
  const { cluster } = rehearsal;
  const displaced = [...nodes, ...drainedWith(nodes, drains).filter((name) => cluster.node(name))]
    .flatMap((node) => cluster.podsOn(node))
    .filter(({ object }) => !isDaemonPod(object));
  if (!differInSize(displaced) || tightest(rehearsal, [nodes], drains).length === 0) return [];
  // If some pods must stay Pending, there are most of them when the large ones come first.
  const sortings = hasSum ? [...HARD_ORDERS, largestFirst] : HARD_ORDERS;
  return sortings.map((sorted) => (after) => sorted(pendingPods(after)));
}

/** A sample has no failure, so it lacks the drains that come only with one, as those of a plan do. */
export function drainsWithLosses({ actors, topology }: Model): Drains {
  const drains = new Map<string, string[]>();
  for (const { onlyWith = [], steps } of actors) {
    const targets = steps.flatMap((step) =>
      step.kind === "drain" && step.nodes !== "observed" ? step.nodes : [],
    );
    for (const loss of onlyWith) {
      const key = sortTexts(nodeNamesOf(topology, loss)).join();
      drains.set(key, [
        ...(drains.get(key) ?? []),
        ...targets.flatMap((target) => nodeNamesOf(topology, target)),
      ]);
    }
  }
  return drains;
}

function drainedWith(lost: readonly string[], drains: Drains): readonly string[] {
  return drains.size === 0 ? [] : (drains.get(sortTexts([...lost]).join()) ?? []);
}

/** Leaves out the losses whose pods fit into their own pool even if each were as large as the largest. */
function tightest(
  { cluster, started }: Rehearsal,
  losses: readonly (readonly string[])[],
  drains: Drains,
): (readonly string[])[] {
  const poolOf = (name = ""): string =>
    JSON.stringify([cluster.node(name)?.metadata.labels[LABEL_POOL], cluster.node(name)?.taints]);
  const pools = Map.groupBy(
    losses.length > 0 ? cluster.nodes.map(({ metadata }) => metadata.name) : [],
    poolOf,
  );
  const ranked = losses.map((nodes) => {
    const emptied = [...nodes, ...drainedWith(nodes, drains).filter((name) => cluster.node(name))];
    const pods = emptied
      .flatMap((node) => cluster.podsOn(node))
      .filter(({ key }) => started.replicas.has(key));
    const byPool = Map.groupBy(pods, ({ node }) => poolOf(node));
    return {
      nodes,
      missing: sum(byPool, ([pool, own]) => missingSlots(cluster, own, pools.get(pool) ?? [], emptied)),
    };
  });
  return ranked
    .filter(({ missing }) => missing > 0)
    .sort((a, b) => b.missing - a.missing)
    .slice(0, MACHINES_MAX)
    .map(({ nodes }) => nodes);
}

function missingSlots(
  cluster: PlacementCluster,
  pods: readonly PlacedPod[],
  pool: readonly string[],
  lost: readonly string[],
): number {
  const requests = Map.groupBy(
    pods.flatMap(({ info }) => info.shape.requests),
    ({ resource }) => resource,
  );
  const largest = Array.from(requests, ([resource, own]) => ({
    resource,
    amount: max(own, (one) => one.amount) ?? 0,
  }));
  let missing = pods.length;
  for (const name of pool) {
    if (lost.includes(name)) continue;
    missing -= slotsOn(cluster, name, largest);
    if (missing <= 0) return 0;
  }
  return missing;
}
