/**
 * Writes the bulk data of a `DatabaseModel`, and compacts it periodically.
 *
 * Each write interrupts idle fast-forward, so the bytes of a period are written as one entry at its end. The periods
 * get shorter as the database approaches its quota, so that the alarm is raised on time. What falls due while etcd
 * accepts no writes is never written.
 */
import { HOUR, MINUTE, type Micros, SECOND } from "../../base/units/time.ts";
import type { EtcdGroup } from "../group.ts";
import type { DatabaseModel } from "../model.ts";
import { type DatabaseHost, writableServer } from "./host.ts";

const PERIOD_MIN_US = SECOND;
const PERIOD_MAX_US = MINUTE;
/** The time after which a write is tried again while no member has a leader. */
const RETRY_US = 10 * SECOND;
/** A period ends when this fraction of the quota has been written. */
const PERIOD_QUOTA_FRACTION = 0.01;

/** Returns the time between two compactions, or undefined if nothing compacts periodically. */
export function compactionPeriodUs(model: DatabaseModel): Micros | undefined {
  const periodsUs = [model.compactionIntervalUs, autoCompactionIntervalUs(model)].filter((us) => us > 0);
  return periodsUs.length === 0 ? undefined : Math.min(...periodsUs);
}

export class BackgroundWrites {
  readonly #group: EtcdGroup;
  readonly #host: DatabaseHost;
  readonly #model: DatabaseModel;
  readonly #bytesPerUs: number;
  #writtenUntilUs: Micros = 0;
  /** Incremented to cancel the pending write. */
  #generation = 0;
  /** The revision at the API server's last successful round of compaction, or 0 before the first. */
  #roundRevision = 0;

  constructor(group: EtcdGroup, host: DatabaseHost, model: DatabaseModel) {
    this.#group = group;
    this.#host = host;
    this.#model = model;
    this.#bytesPerUs = (model.growthBytesPerSecond + model.rewriteBytesPerSecond) / SECOND;
  }

  start(): void {
    this.#every(this.#model.compactionIntervalUs, () => this.#compactAsApiServer());
    this.#every(autoCompactionIntervalUs(this.#model), () => this.#autoCompact());
    this.resume();
  }

  /** Begins to write, at the start and after an alarm. */
  resume(): void {
    this.#writtenUntilUs = this.#group.clock.now;
    // API servers renew Leases even if no rate is given, so a file that is at its quota raises the alarm.
    if (this.#bytesPerUs > 0 || this.#group.model.backgroundTraffic !== undefined)
      this.#writeAfter(PERIOD_MIN_US);
  }

  /** Writes what is due. `then` gets the resulting revision if the write succeeds. */
  #flush(then?: (revision: number) => void): void {
    const { now } = this.#group.clock;
    const seconds = (now - this.#writtenUntilUs) / SECOND;
    this.#writtenUntilUs = now;
    const server = writableServer(this.#group);
    if (server === undefined) {
      this.#writeAfter(RETRY_US);
      return;
    }
    const { store } = server;
    if (store.alarms.size > 0) return;
    const newBytes = Math.round(seconds * this.#model.growthBytesPerSecond);
    const rewrittenBytes = Math.round(seconds * this.#model.rewriteBytesPerSecond);
    const freeBytes = store.quotaBytes - store.bytesInUse - newBytes - rewrittenBytes;
    if (this.#bytesPerUs > 0)
      this.#writeAfter(Math.min(freeBytes, PERIOD_QUOTA_FRACTION * store.quotaBytes) / this.#bytesPerUs);
    const { writeBytes, renewalsPerSecond = 0 } = this.#model;
    const puts = Math.floor((newBytes + rewrittenBytes) / writeBytes + seconds * renewalsPerSecond);
    server.handler.proposals.propose({ type: "bulkWrite", newBytes, rewrittenBytes, puts }, ({ type }) => {
      if (type !== "error") then?.(server.store.revision);
    });
  }

  #writeAfter(delayUs: number): void {
    const generation = ++this.#generation;
    this.#host.after(Math.ceil(Math.min(Math.max(delayUs, PERIOD_MIN_US), PERIOD_MAX_US)), () => {
      if (generation === this.#generation) this.#flush();
    });
  }

  /**
   * A round writes a key, and then compacts up to the revision of the previous round. It therefore fails under the
   * alarm (k8s.io/apiserver/pkg/storage/etcd3/compact.go).
   */
  #compactAsApiServer(): void {
    this.#flush((revision) => {
      if (this.#roundRevision > 0) this.#compact(this.#roundRevision);
      this.#roundRevision = revision;
    });
  }

  /**
   * etcd compacts up to the revision that was current one retention ago. That needs no write, so it also works under
   * the alarm (server/etcdserver/api/v3compactor/periodic.go).
   */
  #autoCompact(): void {
    const compactLater = (revision: number): void =>
      this.#host.after(this.#model.autoCompactionRetentionUs, () => this.#compact(revision));
    const store = writableServer(this.#group)?.store;
    if (store !== undefined && store.alarms.size > 0) compactLater(store.revision);
    else this.#flush(compactLater);
  }

  #compact(revision: number): void {
    writableServer(this.#group)?.handler.proposals.propose({ type: "compact", revision }, () => undefined);
  }

  #every(intervalUs: Micros, action: () => void): void {
    if (intervalUs === 0) return;
    this.#host.after(intervalUs, () => {
      this.#every(intervalUs, action);
      action();
    });
  }
}

function autoCompactionIntervalUs({ autoCompactionRetentionUs }: DatabaseModel): Micros {
  return Math.min(autoCompactionRetentionUs, HOUR);
}
