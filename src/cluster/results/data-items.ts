/**
 * Measures the items of `spec.data` that are no application: etcd, and workloads with `copies`. Nothing replaces their
 * primary, so each of its outages is recorded with what a copy would have lacked if it had taken over.
 */
import type { ConditionRow } from "../../base/metrics/conditions.js";
import type { Measurement } from "../../base/metrics/metric-table.js";
import { majority } from "../../raft/quorum.js";
import { DeclaredCopies } from "../applications/declared-copies.js";
import { WriteLog } from "../applications/write-log.js";
import type { ClusterCore } from "../core.js";
import type { DataModel } from "../model/data.js";
import { type DataLoss, dataLossMetrics, dataLossRows } from "./data-loss.js";

interface Source {
  readonly log: WriteLog;
  /** Brings the log up to the present, and returns whether the primary is up. */
  update(): boolean;
  bestCopy(): Pick<DataLoss, "missingUs" | "centre">;
}

interface Item {
  readonly model: DataModel;
  readonly source: Source;
  readonly losses: DataLoss[];
  isUp: boolean;
}

export class DataItems {
  readonly #core: ClusterCore;
  readonly #items: readonly Item[];

  constructor(core: ClusterCore, data: readonly DataModel[]) {
    this.#core = core;
    this.#items = data.map((model) => ({
      model,
      source: model.source === undefined ? etcdSource(core) : new DeclaredCopies(core, model.source),
      losses: [],
      isUp: true,
    }));
    // etcd members restart some time after a repair, without a network change, so changes in API availability
    // are watched too.
    core.api.onAvailability(() => this.networkChanged());
  }

  networkChanged(): void {
    const { now } = this.#core.sim;
    for (const item of this.#items) {
      const { source, losses, isUp: wasUp } = item;
      const last = losses.at(-1);
      item.isUp = source.update();
      if (item.isUp) {
        if (!wasUp && last !== undefined) last.untilUs = now;
      } else if (wasUp) losses.push({ atUs: now, untilUs: null, ...source.bestCopy() });
      // One failure stops several components in turn at the same instant, and may take a copy too.
      else if (last?.atUs === now) Object.assign(last, source.bestCopy());
    }
  }

  metrics(): Measurement[] {
    return this.#items.flatMap(({ model: { of, writesPerSecond, source: declared }, source, losses }) => {
      source.update();
      const totals = { losses, stoppedUs: source.log.stoppedUs, isHypothetical: true } as const;
      return [
        ...dataLossMetrics(of, writesPerSecond, totals),
        ...(declared ? [source.log.singleCopy(of)] : []),
      ];
    });
  }

  /** Call it after `metrics`, which brings the logs up to the end of the run. */
  writeStops() {
    return this.#items.flatMap(({ model: { of }, source }) =>
      source.log.stops.map((one) => ({ of, ...one })),
    );
  }

  conditions(): ConditionRow[] {
    return this.#items.flatMap(({ model, losses }) =>
      dataLossRows(model.of, model.writesPerSecond, losses, this.#core.model.topology),
    );
  }
}

/** etcd counts as up while a majority of its voters runs. The few seconds that an election takes are ignored. */
function etcdSource({ model, sim, etcd, network }: ClusterCore): Source {
  const log = new WriteLog(model.warmUpUs);
  log.isWritable = true;
  const votersThat = (run: boolean): number[] => etcd.voters().filter((one) => etcd.memberUp(one) === run);
  return {
    log,
    update() {
      log.advanceTo(sim.now);
      log.isWritable = votersThat(true).length >= majority(etcd.voters().length);
      return log.isWritable;
    },
    // The lost majority committed the writes, and a survivor that is restarted with --force-new-cluster learns of
    // each commit one link latency later (measured; see quorum loss in docs/validation/etcd.md).
    bestCopy() {
      const delays = votersThat(true).flatMap((one) =>
        votersThat(false).map((gone) => network.latencyUs(etcd.memberCentre(gone), etcd.memberCentre(one))),
      );
      return { missingUs: Math.min(...delays), centre: -1 };
    },
  };
}
