/**
 * Zone disruption states. The number of nodes in a zone that are not ready determines how fast they may be
 * tainted (ComputeZoneState, setLimiterInZone and handleDisruption in pkg/controller/nodelifecycle).
 */

import type { Micros } from "../../base/units/time.ts";
import { LABEL_EXCLUDE_DISRUPTION } from "../../kube/api/well-known.ts";
import { LABEL_REGION, LABEL_ZONE, type TopologyNode } from "../../topology/topology.ts";
import type { ControllerManagerModel } from "../model/control-plane.ts";
import type { NodeReady } from "../store/records.ts";
import { EvictionQueue } from "./eviction-queue.ts";

/** The real controller has no entry for an `Empty` zone, in which no node counts. */
export type ZoneState = "Initial" | "Empty" | "Normal" | "PartialDisruption" | "FullDisruption";

/** A partial disruption needs more than this many nodes that are not ready. */
const SMALL_LOSS_MAX = 2;

/**
 * Returns a zone's state from its numbers of ready and not-ready nodes. As in the real controller, the
 * fraction of not-ready nodes is compared in single precision, so 11 of 20 nodes reach a threshold of 0.55.
 */
export function zoneState(ready: number, notReady: number, unhealthyZoneThreshold: number): ZoneState {
  if (ready === 0) return notReady > 0 ? "FullDisruption" : "Empty";
  const fraction = Math.fround(notReady / (notReady + ready));
  if (notReady > SMALL_LOSS_MAX && fraction >= Math.fround(unhealthyZoneThreshold))
    return "PartialDisruption";
  return "Normal";
}

/** Returns the eviction rate, in nodes per second, for a zone of `nodes` nodes in the given state. */
function zoneEvictionRate(state: ZoneState, nodes: number, model: ControllerManagerModel): number {
  if (state !== "PartialDisruption") return model.nodeEvictionRate;
  return nodes > model.largeClusterSizeThreshold ? model.secondaryNodeEvictionRate : 0;
}

/** The number of ready and not-ready nodes in each zone, as counted by one pass. */
export interface ZoneCounts {
  readonly ready: number[];
  readonly other: number[];
}

/** The change of disruption state at the end of a pass. */
export type DisruptionChange =
  | { readonly kind: "none" }
  /** All zones are fully disrupted. All NoExecute taints are removed and all eviction rates become 0. */
  | { readonly kind: "enterMasterDisruption" }
  /**
   * Not all zones are fully disrupted any more. The grace period of every node restarts, and each zone gets
   * the eviction rate for its state.
   */
  | { readonly kind: "leaveMasterDisruption" }
  /** The zones with these indices changed state. */
  | { readonly kind: "zones"; readonly changed: readonly number[] };

export function disruptionChange(
  before: readonly ZoneState[],
  after: readonly ZoneState[],
): DisruptionChange {
  // A real node is not Ready when it registers, so a new zone begins fully disrupted, and its first Ready node ends that.
  const allWere = areAllDisrupted(before.filter((_, zone) => after[zone] !== "Empty"));
  const allAre = areAllDisrupted(after);
  if (allWere && allAre) return { kind: "none" };
  if (allAre) return { kind: "enterMasterDisruption" };
  if (allWere) return { kind: "leaveMasterDisruption" };
  const changed = after.flatMap((state, zone) => (state === before[zone] ? [] : [zone]));
  return changed.length === 0 ? { kind: "none" } : { kind: "zones", changed };
}

function areAllDisrupted(states: readonly ZoneState[]): boolean {
  const known = states.filter((state) => state !== "Empty");
  return known.length > 0 && known.every((state) => state === "FullDisruption");
}

/** The zones of a cluster, with their nodes, eviction queues and disruption states. */
export class Zones {
  readonly #model: ControllerManagerModel;
  readonly #zoneOf: readonly number[];
  readonly #excluded: readonly boolean[];
  readonly #zonesCount: number;
  /**
   * The zones of an autoscaler's node groups. Such a zone counts as healthy while it is empty, because the autoscaler
   * runs on Nodes that the scenario leaves out.
   */
  readonly #growing: ReadonlySet<number>;
  #sizes: number[] = [];
  #queues: EvictionQueue[] = [];
  #states: ZoneState[] = [];

  constructor(nodes: readonly TopologyNode[], model: ControllerManagerModel, autoscaled: readonly number[]) {
    const ids = new Map<string, number>();
    this.#model = model;
    this.#excluded = nodes.map((node) => LABEL_EXCLUDE_DISRUPTION in node.labels);
    this.#zoneOf = nodes.map((node) => {
      // A zone is identified by its region and zone labels. Nodes without these labels form one zone.
      const key = `${node.labels[LABEL_REGION] ?? ""}/${node.labels[LABEL_ZONE] ?? ""}`;
      return ids.getOrInsert(key, ids.size);
    });
    this.#zonesCount = ids.size;
    this.#growing = new Set(autoscaled.flatMap((node) => this.#zoneOf[node] ?? []));
  }

  /** The states, in the order in which the zones first appear among the nodes. */
  get states(): readonly ZoneState[] {
    return this.#states;
  }

  get queues(): readonly EvictionQueue[] {
    return this.#queues;
  }

  /** Resets all zones for a new leader. `exists` says which nodes exist. */
  start(exists: readonly boolean[]): void {
    this.#sizes = Array.from({ length: this.#zonesCount }, () => 0);
    for (const [node, isPresent] of exists.entries()) if (isPresent) this.join(node);
    this.#queues = this.#sizes.map(() => new EvictionQueue(this.#model.nodeEvictionRate));
    this.#states = this.#sizes.map(() => "Initial");
  }

  /** Adds a node to its zone's size. */
  join(node: number): void {
    const zone = this.#zoneOf[node] as number;
    if (this.#excluded[node] !== true) this.#sizes[zone] = (this.#sizes[zone] as number) + 1;
  }

  /** Subtracts a node from its zone's size. */
  leave(node: number): void {
    const zone = this.#zoneOf[node] as number;
    if (this.#excluded[node] !== true) this.#sizes[zone] = (this.#sizes[zone] as number) - 1;
  }

  queueOf(node: number): EvictionQueue {
    return this.#queues[this.#zoneOf[node] as number] as EvictionQueue;
  }

  /**
   * Returns the initial per-zone counts for a monitor pass. The nodes in `uncounted` are left out, because
   * the pass counts them as it visits them. All other nodes are counted as ready.
   */
  countsWithout(uncounted: readonly number[]): ZoneCounts {
    const ready = [...this.#sizes];
    for (const node of uncounted) {
      const zone = this.#zoneOf[node] as number;
      if (this.#excluded[node] !== true) ready[zone] = (ready[zone] as number) - 1;
    }
    return { ready, other: this.#sizes.map(() => 0) };
  }

  count(counts: ZoneCounts, node: number, ready: NodeReady): void {
    if (this.#excluded[node] === true) return;
    const column = ready === "True" ? counts.ready : counts.other;
    const zone = this.#zoneOf[node] as number;
    column[zone] = (column[zone] as number) + 1;
  }

  /**
   * Returns how the zones' disruption states would change with these node counts, without applying the
   * change.
   */
  change(counts: ZoneCounts): DisruptionChange {
    return disruptionChange(this.#states, this.#statesOf(counts));
  }

  /** Applies the states that follow from the counts, and updates the eviction rates. */
  apply(counts: ZoneCounts, now: Micros): void {
    const after = this.#statesOf(counts);
    const change = disruptionChange(this.#states, after);
    this.#states = after;
    for (const [zone, state] of after.entries()) {
      if (change.kind === "none" || (change.kind === "zones" && !change.changed.includes(zone))) continue;
      const stopped = change.kind === "enterMasterDisruption";
      const rate = stopped ? 0 : zoneEvictionRate(state, this.#sizes[zone] as number, this.#model);
      this.#queues[zone]?.bucket.swap(rate, now);
    }
  }

  #statesOf(counts: ZoneCounts): ZoneState[] {
    return this.#sizes.map((_, zone) => {
      const [ready, other] = [counts.ready[zone] as number, counts.other[zone] as number];
      const state = zoneState(ready, other, this.#model.unhealthyZoneThreshold);
      return state === "Empty" && this.#growing.has(zone) ? "Normal" : state;
    });
  }
}
