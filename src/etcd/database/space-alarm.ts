/** Tracks the NOSPACE alarm of a group, and finds what has filled the database and what would end the alarm. */
import type { CauseName, DatabaseFacts } from "../../base/metrics/conditions.ts";
import { valueText } from "../../base/metrics/metric-text.ts";
import type { Micros } from "../../base/units/time.ts";
import type { EtcdGroup } from "../group.ts";
import type { MemberNumber } from "../model.ts";
import type { Store } from "../store/store.ts";
import { type DatabaseHost, serversByProgress } from "./host.ts";

/** A size above this fraction of the quota counts as filling it, because the rest would not last. */
const FULL_FRACTION = 0.9;

const STEPS = ["delete", "compact", "defragment", "disarm"] as const;

interface RaisedAlarm {
  readonly cause: CauseName;
  readonly facts: Omit<DatabaseFacts, "missingSteps">;
}

export class SpaceAlarm {
  readonly #group: EtcdGroup;
  readonly #host: DatabaseHost;
  readonly #compactionUs: Micros | undefined;
  #raised: RaisedAlarm | undefined;

  /** `compactionUs` is the time between two compactions, if anything compacts regularly. */
  constructor(group: EtcdGroup, host: DatabaseHost, compactionUs: Micros | undefined) {
    this.#group = group;
    this.#host = host;
    this.#compactionUs = compactionUs;
  }

  get isRaised(): boolean {
    return this.#raised !== undefined;
  }

  /** Call this when the member's alarms or size may have changed. */
  update(member: MemberNumber): void {
    const servers = serversByProgress(this.#group);
    const [latest] = servers;
    if (latest === undefined) return;
    const { server } = this.#group.member(member);
    // A member that is catching up replays old alarms.
    const isCurrent = server?.isReady === true && server.appliedIndex === latest.appliedIndex;
    const { store } = isCurrent ? server : latest;
    if (isCurrent && store.alarms.size > 0) this.#raised ??= this.#diagnose(store);
    const raised = this.#raised;
    if (raised === undefined) return;
    if (isCurrent && store.alarms.size === 0) {
      this.#raised = undefined;
      this.#report(raised, []);
      this.#host.condition("etcd/noSpace", undefined);
      return;
    }
    // Each of the first three steps shrinks one of these sizes, and makes the later steps necessary.
    const fileBytes = Math.max(...servers.map((one) => one.store.backendBytes));
    const first = [store.liveBytes, store.bytesInUse, fileBytes].findIndex((bytes) => fills(bytes, store));
    this.#report(raised, first < 0 ? ["disarm"] : STEPS.slice(first));
  }

  #diagnose(store: Store): RaisedAlarm {
    const { quotaBytes, liveBytes } = store;
    const compactionUs = this.#compactionUs;
    const facts = { quotaBytes, liveBytes, ...(compactionUs !== undefined && { compactionUs }) };
    if (fills(liveBytes, store)) return { cause: "liveData", facts };
    if (!fills(store.bytesInUse, store)) return { cause: "freePages", facts };
    return { cause: compactionUs === undefined ? "neverCompacted" : "history", facts };
  }

  #report({ cause, facts }: RaisedAlarm, missingSteps: DatabaseFacts["missingSteps"]): void {
    this.#host.condition("etcd/noSpace", {
      of: "etcd",
      condition: "noSpace",
      cause,
      amount: 1,
      unit: "times",
      detail: `${valueText(facts.liveBytes, "bytes")} of live data, with a quota of ${valueText(facts.quotaBytes, "bytes")}`,
      facts: { database: { ...facts, missingSteps } },
    });
  }
}

function fills(bytes: number, { quotaBytes }: Store): boolean {
  return bytes >= FULL_FRACTION * quotaBytes;
}
