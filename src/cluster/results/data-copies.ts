/**
 * Stateful data and its copies: what acknowledged writes would be missing if the copy took over when the source is lost
 * (the recovery point), and for how long nothing could be written. Writes come at a constant rate, so that the state between
 * two changes of the network is arithmetic.
 */

import type { ConditionRow } from "../../base/metrics/conditions.js";
import { type Measurement, measurement } from "../../base/metrics/metric-table.js";
import { type Micros, SECOND } from "../../base/units/time.js";
import type { ClusterCore } from "../core.js";
import type { DataModel } from "../model.js";

/** The source was lost. */
interface Loss {
  readonly atUs: Micros;
  /** null: it did not come back. */
  untilUs: Micros | null;
  /** Acknowledged writes of so long before are on no copy; Infinity: there is no copy left. */
  missingUs: Micros;
  /** The centre of the copy that has most; -1: none, or etcd's members. */
  centre: number;
}

interface Item {
  readonly model: DataModel;
  isSourceUp: boolean;
  /** By copy, since when it is not reached; undefined: it is. */
  readonly cutSinceUs: (Micros | undefined)[];
  /** Up to here it is known how long nothing could be written. */
  settledUs: Micros;
  stoppedUs: Micros;
  readonly losses: Loss[];
}

export class DataCopies {
  readonly #core: ClusterCore;
  readonly #items: readonly Item[];

  constructor(core: ClusterCore, data: readonly DataModel[]) {
    this.#core = core;
    this.#items = data.map((model) => ({
      model,
      isSourceUp: true,
      cutSinceUs: (model.source?.copies ?? []).map(() => undefined),
      settledUs: core.model.warmUpUs,
      stoppedUs: 0,
      losses: [],
    }));
    // Members of etcd are up again some time after the repair.
    core.api.onAvailability(() => this.networkChanged());
  }

  /** Also called when etcd has gained or lost a leader. */
  networkChanged(): void {
    for (const item of this.#items) this.#look(item);
  }

  metrics(): Measurement[] {
    for (const item of this.#items) this.#settle(item);
    return this.#items.flatMap(metricsOf);
  }

  conditions(): ConditionRow[] {
    return this.#items.flatMap((item) => this.#rowsOf(item));
  }

  #look(item: Item): void {
    this.#settle(item);
    const { network, sim } = this.#core;
    const { source } = item.model;
    const isSourceUp = source === undefined ? this.#hasQuorum() : network.isCentrePowered(source.centre);
    const last = item.losses.at(-1);
    if (item.isSourceUp && !isSourceUp) {
      item.losses.push({ atUs: sim.now, untilUs: null, ...this.#missing(item) });
    } else if (!isSourceUp && last?.atUs === sim.now) {
      // One failure takes several things, one after the other, at the same moment.
      Object.assign(last, this.#missing(item));
    } else if (!item.isSourceUp && isSourceUp && last !== undefined) last.untilUs = sim.now;
    item.isSourceUp = isSourceUp;
    if (source === undefined || !isSourceUp) return;
    for (const [nth, { centre }] of source.copies.entries()) {
      if (network.connected(source.centre, centre)) item.cutSinceUs[nth] = undefined;
      else item.cutSinceUs[nth] ??= sim.now;
    }
  }

  /** What the best copy lacks now. */
  #missing({ model: { source }, cutSinceUs }: Item): Pick<Loss, "missingUs" | "centre"> {
    const { network, sim } = this.#core;
    if (source === undefined) return { missingUs: this.#etcdMissingUs(), centre: -1 };
    let best = { missingUs: Number.POSITIVE_INFINITY, centre: -1 };
    for (const [nth, { centre, mode, lagUs, timeoutUs }] of source.copies.entries()) {
      if (!network.isCentrePowered(centre)) continue;
      const since = cutSinceUs[nth];
      const aloneUs = since === undefined ? 0 : sim.now - since;
      const missingUs = mode === "sync" ? 0 : Math.min(sim.now, Math.max(0, aloneUs - timeoutUs) + lagUs);
      if (missingUs < best.missingUs) best = { missingUs, centre };
    }
    return best;
  }

  /** A majority of the members runs; who leads is a matter of seconds. */
  #hasQuorum(): boolean {
    const { etcd } = this.#core;
    const voters = etcd.voters();
    return voters.filter((member) => etcd.memberUp(member)).length > voters.length / 2;
  }

  /**
   * What a survivor that is forced to go on alone has not heard of: writes are committed by the majority that is lost, and
   * the word of that is one line behind (measured: docs/validation/etcd.md, quorum loss).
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

  /** Adds the time since the last look in which nothing could be written. */
  #settle(item: Item): void {
    const { now } = this.#core.sim;
    const fromUs = item.settledUs;
    if (now <= fromUs) return;
    item.settledUs = now;
    item.stoppedUs += item.isSourceUp ? waitedUs(item, fromUs, now) : now - fromUs;
  }

  #rowsOf({ model: { of, writesPerSecond }, losses }: Item): ConditionRow[] {
    const { centres } = this.#core.model.topology;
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
}

/** Of the time between, while the source is up: where writes wait for a copy that is not reached. */
function waitedUs({ model: { source }, cutSinceUs }: Item, fromUs: Micros, toUs: Micros): Micros {
  const waits = (source?.copies ?? []).map(({ mode, timeoutUs }, nth) => {
    const since = cutSinceUs[nth];
    if (since === undefined || mode === "async") return 0;
    const untilUs = mode === "sync" ? toUs : Math.min(toUs, since + timeoutUs);
    return Math.max(0, untilUs - Math.max(fromUs, since));
  });
  return Math.max(0, ...waits);
}

function metricsOf({ model: { of, writesPerSecond }, losses, stoppedUs }: Item): Measurement[] {
  const worstUs = Math.max(0, ...losses.map(({ missingUs }) => missingUs));
  const stopped = measurement("writesStopped", of, stoppedUs / SECOND);
  if (worstUs === Number.POSITIVE_INFINITY) {
    // All that was ever written, or what came after the last backup: at least this run's.
    const atUs = losses.find(({ missingUs }) => missingUs === worstUs)?.atUs ?? 0;
    const seconds = atUs / SECOND;
    return [
      measurement("rpo", of, seconds, true),
      measurement("writesLost", of, seconds * writesPerSecond, true),
      stopped,
    ];
  }
  const seconds = worstUs / SECOND;
  return [measurement("rpo", of, seconds), measurement("writesLost", of, seconds * writesPerSecond), stopped];
}
