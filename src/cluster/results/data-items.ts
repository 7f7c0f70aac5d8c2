/**
 * Lists the results for the items of `spec.data` that are no application, and measures that of etcd. etcd counts as up
 * while a majority of its voters runs. The few seconds that an election takes are ignored.
 */

import { present } from "../../base/assert.ts";
import type { ConditionRow } from "../../base/metrics/conditions.ts";
import type { Measurement } from "../../base/metrics/metric-table.ts";
import type { Micros } from "../../base/units/time.ts";
import { majority } from "../../raft/quorum.ts";
import type { CentreStore } from "../applications/centre-store.ts";
import { WriteLog } from "../applications/write-log.ts";
import type { ClusterCore } from "../core.ts";
import type { DataModel } from "../model/data.ts";
import { withVolumeLosses } from "../volumes/volume-losses.ts";
import { type DataResults, PrimaryLosses } from "./data-loss.ts";

interface EtcdRecoveries {
  isRecovered(): boolean;
  discardedUs(): Micros;
}

interface Sources {
  readonly copies: { readonly all: readonly CentreStore[] };
  volumeLosses(): readonly Measurement[];
}

export class DataItems {
  readonly #core: ClusterCore;
  readonly #data: readonly DataModel[];
  readonly #applications: Sources | undefined;
  /** One store for each item with `copies`, in their order. */
  readonly #stores: readonly CentreStore[];
  readonly #recoveries: EtcdRecoveries | undefined;
  readonly #etcdLog: WriteLog;
  readonly #etcdLosses = new PrimaryLosses();

  constructor(
    core: ClusterCore,
    data: readonly DataModel[],
    applications?: Sources,
    recoveries?: EtcdRecoveries,
  ) {
    this.#recoveries = recoveries;
    this.#core = core;
    this.#data = data;
    this.#applications = applications;
    this.#stores = applications?.copies.all ?? [];
    this.#etcdLog = new WriteLog(core.model.warmUpUs);
    this.#etcdLog.isWritable = true;
    // etcd members restart some time after a repair, without a network change, so changes in API availability
    // are watched too.
    core.api.onAvailability(() => this.networkChanged());
  }

  networkChanged(): void {
    if (this.#data.length === this.#stores.length) return;
    const { sim, etcd, network } = this.#core;
    const log = this.#etcdLog;
    const votersThat = (run: boolean): number[] => etcd.voters().filter((one) => etcd.memberUp(one) === run);
    log.advanceTo(sim.now);
    log.isWritable = votersThat(true).length >= majority(etcd.voters().length);
    // Members that restart for a recovery have not lost their copies.
    if (!log.isWritable && this.#recoveries?.isRecovered()) return;
    // The lost majority committed the writes, and a survivor that is restarted with --force-new-cluster learns of
    // each commit one link latency later (measured; see quorum-loss-* in tools/recordings/etcd-3.5).
    this.#etcdLosses.follow(sim.now, log.isWritable, () => {
      const delays = votersThat(true).flatMap((one) =>
        votersThat(false).map((gone) => network.latencyUs(etcd.memberCentre(gone), etcd.memberCentre(one))),
      );
      return { missingUs: Math.min(...delays), centre: -1 };
    });
  }

  metrics(): Measurement[] {
    const own = this.#results().flatMap(({ metrics }) => metrics);
    const losses = this.#applications?.volumeLosses().filter((loss) => own.some(({ of }) => of === loss.of));
    return losses?.length ? withVolumeLosses(own, losses) : own;
  }

  conditions(): ConditionRow[] {
    return this.#results().flatMap(({ conditions }) => conditions);
  }

  #results(): DataResults[] {
    const { sim, model } = this.#core;
    const stores = [...this.#stores];
    this.#etcdLog.advanceTo(sim.now);
    return this.#data.map((item) =>
      item.source === undefined
        ? this.#etcdLosses.results(
            item,
            this.#etcdLog.stoppedUs,
            model.topology,
            this.#recoveries?.discardedUs(),
          )
        : present(stores.shift(), "an item with copies has a store").results(),
    );
  }
}
