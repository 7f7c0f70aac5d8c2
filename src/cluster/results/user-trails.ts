/**
 * Why more of a service's users are answered than a moment before: the way back from that moment to what caused it. One
 * of these moments turns out to be the recovery, and its way is the ledger of the users.
 */
import {
  type CapacityStage,
  type LedgerSpan,
  type Milestone,
  spansUpTo,
  type UserStage,
} from "../../base/metrics/ledgers.js";
import type { Micros } from "../../base/units/time.js";
import type { EntryWay } from "../entry-points/entry-way.js";
import type { ClusterStore } from "../store/store.js";
import type { ShareCause } from "../traffic/traffic.js";

/** Absolute times; undefined: not on this way. */
interface Trail {
  readonly cause: ShareCause;
  /** When the proxies wrote it. */
  readonly syncedUs?: Micros;
  /** When the EndpointSlices got what the proxies then wrote. */
  readonly sliceUs?: Micros;
  /** When the lost pods that left with it had been marked not Ready. */
  readonly noticedUs?: Micros;
  /** The pod that came with it, and when it was Ready. */
  readonly came?: { readonly pod: number; readonly readyUs: Micros };
  /** What the front doors did. */
  readonly way?: EntryWay;
}

interface Sync {
  readonly before: readonly number[];
  readonly after: readonly number[];
  readonly atUs: Micros;
}

/** What is known of a fault and its consequences. */
export interface FaultTimes {
  readonly atUs: Micros;
  /** Absolute; null: not repaired. */
  readonly endedUs: Micros | null;
  /** The way to new leaders, in µs after the fault; empty: none was lost. */
  readonly leaders: readonly Milestone<"repaired" | "controlPlane">[];
  /** The way of a pod that replaced a lost one, in µs after the fault; undefined: it is none. */
  wayOf(pod: number): readonly Milestone<CapacityStage>[] | undefined;
}

/** Proxies of a service in a centre are one number: service × this + centre. */
const CENTRES_END = 1_000;

export class UserTrails {
  readonly #store: ClusterStore;
  /** When each list of endpoints was published. */
  readonly #published = new WeakMap<readonly number[], Micros>();
  readonly #believed = new Map<number, readonly number[]>();
  /** By service: what the last proxies to sync had before, and have now. */
  readonly #synced = new Map<number, Sync>();
  /** What the front doors did last, and when. */
  #entered: { readonly way: EntryWay; readonly atUs: Micros } | undefined;
  /** By service, then time. */
  readonly #trails = new Map<number, Map<Micros, Trail>>();

  constructor(store: ClusterStore) {
    this.#store = store;
  }

  /** The EndpointSlices of a service hold these pods. */
  published(pods: readonly number[], now: Micros): void {
    this.#published.set(pods, now);
  }

  /** The proxies of a centre send to these pods. */
  synced(service: number, centre: number, pods: readonly number[], now: Micros): void {
    const key = service * CENTRES_END + centre;
    this.#synced.set(service, { before: this.#believed.get(key) ?? [], after: pods, atUs: now });
    this.#believed.set(key, pods);
  }

  /** Users get in by another way from now on. */
  entered(way: EntryWay, now: Micros): void {
    this.#entered = { way, atUs: now };
  }

  /** More users of the service are answered from now on, because of this. */
  improved(service: number, cause: ShareCause, now: Micros, via = service): void {
    let trails = this.#trails.get(service);
    if (trails === undefined) {
      trails = new Map();
      this.#trails.set(service, trails);
    }
    trails.set(now, { ...this.#trailOf(via, cause), cause });
  }

  #trailOf(service: number, cause: ShareCause): Omit<Trail, "cause"> {
    // With a load the share is reckoned a step later: what came last before it is why.
    const enteredUs = this.#entered?.atUs ?? -1;
    const byDoor =
      cause === "entry" || (cause === "load" && enteredUs >= (this.#synced.get(service)?.atUs ?? 0));
    if (byDoor && this.#entered !== undefined) {
      const { way } = this.#entered;
      return way.service === undefined ? { way } : this.#endpointsTrail(way.service);
    }
    return cause === "proxies" || cause === "load" || cause === "names" ? this.#endpointsTrail(service) : {};
  }

  /** The users' ledger of a recovery `rtoUs` after the fault, of a workload behind these services. */
  ledger(services: readonly number[], fault: FaultTimes, rtoUs: Micros): LedgerSpan<UserStage>[] {
    const atUs = fault.atUs + rtoUs;
    const trail = services
      .map((service) => this.#trails.get(service)?.get(atUs))
      .find((one) => one !== undefined);
    return spansUpTo(milestonesOf(trail ?? { cause: "network" }, fault, rtoUs), rtoUs);
  }

  /** What changed for the proxies that synced: lost pods went, or others came. The later one counts. */
  #endpointsTrail(service: number): Omit<Trail, "cause"> {
    const { before, after, atUs } = this.#synced.get(service) ?? { before: [], after: [], atUs: 0 };
    const [had, has] = [new Set(before), new Set(after)];
    let noticedUs: Micros | undefined;
    for (const id of before) {
      if (has.has(id)) continue;
      const pod = this.#store.pod(id);
      const at = pod.ready ? pod.deletingUs : pod.readyChangedUs;
      if (noticedUs === undefined || at > noticedUs) noticedUs = at;
    }
    let came: Trail["came"];
    for (const id of after) {
      if (had.has(id)) continue;
      const { readyChangedUs } = this.#store.pod(id);
      if (came === undefined || readyChangedUs > came.readyUs) came = { readyUs: readyChangedUs, pod: id };
    }
    const sliceUs = this.#published.get(after);
    const head = { syncedUs: atUs, ...(sliceUs === undefined ? {} : { sliceUs }) };
    // Where pods are left, it was the way out of the lost ones that helped, whoever came with it.
    const isReplaced = noticedUs !== undefined && before.some((id) => has.has(id));
    if (came !== undefined && !isReplaced && came.readyUs > (noticedUs ?? -1)) return { ...head, came };
    return noticedUs === undefined ? head : { ...head, noticedUs };
  }
}

const ENDS = {
  proxies: "proxies",
  entry: "clients",
  serving: "podsReady",
  network: "repaired",
  load: "load",
  names: "names",
  routes: "routes",
} as const satisfies Record<ShareCause, UserStage>;

function milestonesOf(
  { cause, syncedUs, sliceUs, noticedUs, came, way }: Trail,
  { atUs, endedUs, leaders, wayOf }: FaultTimes,
  rtoUs: Micros,
): Milestone<UserStage>[] {
  const milestones: Milestone<UserStage>[] = [];
  const add = (stage: UserStage, at: Micros | undefined | null): void => {
    if (at !== undefined && at !== null && at - atUs <= rtoUs) milestones.push({ stage, atUs: at - atUs });
  };
  if (way !== undefined) {
    // A door that follows something that came back waited for the repair.
    if (way.sinceUs > atUs) add("repaired", endedUs);
    for (const { stage, atUs: at } of way.milestones) add(stage, at);
    return [
      ...milestones,
      { stage: cause === "load" ? "load" : (way.milestones.at(-1)?.stage ?? "clients"), atUs: rtoUs },
    ];
  }
  const replaced = came && wayOf(came.pod);
  if (replaced !== undefined) {
    // What a replacement waited for is told by the ledger of capacity; here, whether it was for the repair.
    for (const { stage, atUs: at } of replaced)
      if (stage === "noticed" || stage === "repaired") add(stage, atUs + at);
  } else if (noticedUs === undefined) add("repaired", endedUs); // what was there before is back
  if (syncedUs !== undefined) {
    milestones.push(...leaders);
    add("noticed", noticedUs);
    add("podsReady", came?.readyUs);
    add(came === undefined ? "endpointsOut" : "endpointsIn", sliceUs);
    add("proxies", syncedUs);
  }
  return [...milestones, { stage: ENDS[cause], atUs: rtoUs }];
}
