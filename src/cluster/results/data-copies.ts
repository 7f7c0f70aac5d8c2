/**
 * Measures data loss for replicated data. It computes how many acknowledged writes would be missing if a
 * replica took over from a lost primary (the RPO), and for how long writes were blocked. The code calls the
 * primary the "source" and a replica a "copy". Writes arrive at a constant rate, so the state between two
 * network changes can be calculated without simulating them.
 */

import type { ConditionRow } from "../../base/metrics/conditions.js";
import { type Measurement, measurement } from "../../base/metrics/metric-table.js";
import { type Micros, SECOND } from "../../base/units/time.js";
import { majority } from "../../raft/quorum.js";
import type { Topology } from "../../topology/topology.js";
import type { ClusterCore } from "../core.js";
import type { DataModel } from "../model/data.js";

/** One outage of the primary (the source). */
export interface DataLoss {
  readonly atUs: Micros;
  /** The end of the outage, or null if the primary did not come back. */
  untilUs: Micros | null;
  /**
   * The length of the period before the outage whose acknowledged writes are on no surviving replica.
   * Infinity if no replica survived.
   */
  missingUs: Micros;
  /** The centre of the most up-to-date replica. It is -1 if there is none, and for etcd's own data. */
  centre: number;
}

interface DataState {
  readonly model: DataModel;
  isSourceUp: boolean;
  /**
   * For each replica, the time since which the primary has been unable to reach it; undefined if it is
   * reachable.
   */
  readonly unreachableSinceUs: (Micros | undefined)[];
  /** The time up to which `stoppedUs`, the total time with blocked writes, has been accumulated. */
  accumulatedToUs: Micros;
  stoppedUs: Micros;
  readonly losses: DataLoss[];
}

export class DataCopies {
  readonly #core: ClusterCore;
  readonly #states: readonly DataState[];

  constructor(core: ClusterCore, data: readonly DataModel[]) {
    this.#core = core;
    this.#states = data.map((model) => ({
      model,
      isSourceUp: true,
      unreachableSinceUs: (model.source?.copies ?? []).map(() => undefined),
      accumulatedToUs: core.model.warmUpUs,
      stoppedUs: 0,
      losses: [],
    }));
    // etcd members restart some time after a repair, without a network change, so changes in API availability
    // are watched too.
    core.api.onAvailability(() => this.networkChanged());
  }

  /**
   * Updates the state of all replicated data. It is also called when the API's availability may have changed,
   * for example when etcd gains or loses a leader.
   */
  networkChanged(): void {
    for (const state of this.#states) this.#update(state);
  }

  metrics(): Measurement[] {
    for (const state of this.#states) this.#accumulate(state);
    return this.#states.flatMap(({ model, losses, stoppedUs }) =>
      dataLossMetrics(model.of, model.writesPerSecond, losses, stoppedUs),
    );
  }

  conditions(): ConditionRow[] {
    return this.#states.flatMap(({ model, losses }) =>
      dataLossRows(model.of, model.writesPerSecond, losses, this.#core.model.topology),
    );
  }

  #update(state: DataState): void {
    this.#accumulate(state);
    const { network, sim } = this.#core;
    const { source } = state.model;
    const isSourceUp = source === undefined ? this.#hasQuorum() : network.isCentrePowered(source.centre);
    const last = state.losses.at(-1);
    if (state.isSourceUp && !isSourceUp) {
      state.losses.push({ atUs: sim.now, untilUs: null, ...this.#missing(state) });
    } else if (!isSourceUp && last?.atUs === sim.now) {
      // A single failure takes down several components one after another at the same instant. Recompute the
      // data loss after each, because a replica may have gone down too.
      Object.assign(last, this.#missing(state));
    } else if (!state.isSourceUp && isSourceUp && last !== undefined) last.untilUs = sim.now;
    state.isSourceUp = isSourceUp;
    if (source === undefined || !isSourceUp) return;
    for (const [index, { centre }] of source.copies.entries()) {
      if (network.connected(source.centre, centre)) state.unreachableSinceUs[index] = undefined;
      else state.unreachableSinceUs[index] ??= sim.now;
    }
  }

  /** Finds the most up-to-date surviving replica and how far it is behind the primary. */
  #missing({ model: { source }, unreachableSinceUs }: DataState): Pick<DataLoss, "missingUs" | "centre"> {
    const { network, sim } = this.#core;
    if (source === undefined) return { missingUs: this.#etcdMissingUs(), centre: -1 };
    let best = { missingUs: Number.POSITIVE_INFINITY, centre: -1 };
    for (const [index, { centre, mode, lagUs, timeoutUs }] of source.copies.entries()) {
      if (!network.isCentrePowered(centre)) continue;
      const since = unreachableSinceUs[index];
      const unreachableUs = since === undefined ? 0 : sim.now - since;
      const missingUs =
        mode === "sync" ? 0 : Math.min(sim.now, Math.max(0, unreachableUs - timeoutUs) + lagUs);
      if (missingUs < best.missingUs) best = { missingUs, centre };
    }
    return best;
  }

  /** Whether a majority of the voters is running. The few seconds that an election takes are ignored. */
  #hasQuorum(): boolean {
    const { etcd } = this.#core;
    const voters = etcd.voters();
    return voters.filter((member) => etcd.memberUp(member)).length >= majority(voters.length);
  }

  /**
   * Returns how far a surviving etcd member would be behind if it were restarted with --force-new-cluster.
   * The lost majority committed the writes, and the survivor learns of each commit one link latency later
   * (measured; see quorum loss in docs/validation/etcd.md).
   */
  #etcdMissingUs(): Micros {
    const { etcd, network } = this.#core;
    const up = etcd.voters().filter((member) => etcd.memberUp(member));
    const lost = etcd.voters().filter((member) => !etcd.memberUp(member));
    const delays = up.flatMap((one) =>
      lost.map((gone) => network.latencyUs(etcd.memberCentre(gone), etcd.memberCentre(one))),
    );
    return delays.length === 0 ? Number.POSITIVE_INFINITY : Math.min(...delays);
  }

  /** Adds the time with blocked writes since the last update. */
  #accumulate(state: DataState): void {
    const { now } = this.#core.sim;
    const fromUs = state.accumulatedToUs;
    if (now <= fromUs) return;
    state.accumulatedToUs = now;
    state.stoppedUs += state.isSourceUp ? blockedUs(state, fromUs, now) : now - fromUs;
  }
}

export function dataLossRows(
  of: string,
  writesPerSecond: number,
  losses: readonly DataLoss[],
  { centres }: Topology,
): ConditionRow[] {
  return losses.map(({ atUs, untilUs, missingUs, centre }) => ({
    of,
    condition: "dataLost",
    cause: missingUs === Number.POSITIVE_INFINITY ? "noCopy" : null,
    amount: missingUs === Number.POSITIVE_INFINITY ? 0 : (missingUs / SECOND) * writesPerSecond,
    unit: "writes",
    fromUs: atUs,
    untilUs,
    detail: centres[centre]?.name ?? "",
  }));
}

/**
 * Returns for how long, between `fromUs` and `toUs`, the running primary blocked writes to wait for an
 * unreachable replica.
 */
function blockedUs(
  { model: { source }, unreachableSinceUs }: DataState,
  fromUs: Micros,
  toUs: Micros,
): Micros {
  const waits = (source?.copies ?? []).map(({ mode, timeoutUs }, index) => {
    const since = unreachableSinceUs[index];
    if (since === undefined || mode === "async") return 0;
    const untilUs = mode === "sync" ? toUs : Math.min(toUs, since + timeoutUs);
    return Math.max(0, untilUs - Math.max(fromUs, since));
  });
  return Math.max(0, ...waits);
}

/** Lost writes are counted only if the rate of writes is known. */
export function dataLossMetrics(
  of: string,
  writesPerSecond: number | undefined,
  losses: readonly DataLoss[],
  stoppedUs: Micros,
): Measurement[] {
  // If no replica survived, everything written since the last backup, if any, is lost. The run does not know
  // that time, so it reports the writes since its own start as a lower bound.
  const total = losses.find(({ missingUs }) => missingUs === Number.POSITIVE_INFINITY);
  const isLowerBound = total !== undefined;
  const seconds = (total?.atUs ?? Math.max(0, ...losses.map(({ missingUs }) => missingUs))) / SECOND;
  return [
    measurement("rpo", of, seconds, isLowerBound),
    ...(writesPerSecond === undefined
      ? []
      : [measurement("writesLost", of, seconds * writesPerSecond, isLowerBound)]),
    measurement("writesStopped", of, stoppedUs / SECOND),
  ];
}
