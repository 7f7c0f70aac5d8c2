/**
 * How many requests an API server works on at a time. What comes beyond is refused (429, Retry-After: 1), and client-go tries
 * it again after that second. Reads and writes have limits of their own (--max-requests-inflight and
 * --max-mutating-requests-inflight).
 *
 * Priority and fairness, which shares the two out by who asks and keeps some waiting before it refuses, is left out.
 */
import { MILLISECOND, type Micros, SECOND } from "../../base/units/time.js";

/**
 * Cost of a read from the watch cache beside that of a write: a taint's read and patch together took no longer than one
 * write of a pod's status (measured: 23 ms and 25 ms in the median).
 */
export const CACHED_READ_SHARE = 0.2;

/** Retry-After of a refusal (apiserver/pkg/server/filters). */
export const RETRY_AFTER_US = SECOND;
/** client-go gives a request up after so many refusals (rest/request.go). */
export const REFUSALS_MAX = 10;

/** A kubelet's lists of one object or few: its Node, RuntimeClasses, CSIDrivers, CSINodes; a proxy's: its Node. */
const SMALL_LISTS = 5;
/** A kubelet's pods; Services, which it and the proxy know, and the proxy's EndpointSlices. */
const LONG_LISTS = 4;
const SERVICE_LISTS = 3;
/** ConfigMaps and Secrets that a pod mounts, each of which its kubelet lists by itself; assumed. */
const LISTS_A_POD = 2;
/** What an object of a long list costs to find, encode and send; assumed. */
const OBJECT_US = 0.05 * MILLISECOND;

/** Clients on nodes that list everything anew, as all of them do after their API server was started again. */
export interface Relists {
  readonly nodes: number;
  /** On these nodes. */
  readonly pods: number;
  /** Of the cluster, which kubelets and proxies know all; each has an EndpointSlice. */
  readonly services: number;
}

/** How many requests that makes, and how long they would take one after the other. `readUs`: a read of one object. */
export function listsOf(
  { nodes, pods, services }: Relists,
  readUs: Micros,
): { readonly requests: number; readonly workUs: Micros } {
  const requests = nodes * (SMALL_LISTS + LONG_LISTS) + pods * LISTS_A_POD;
  const objects = pods + nodes * SERVICE_LISTS * services;
  return { requests, workUs: requests * readUs + objects * OBJECT_US };
}

/**
 * The lists that come to one server, in rounds: those that are refused come again a second later, as close together as before, and
 * in between nobody comes.
 */
export class ListQueue {
  readonly #limit: number;
  /** From when on there is room for everybody. */
  #fullUntilUs: Micros = 0;

  constructor(limit: number) {
    this.#limit = limit;
  }

  /** A server's process has started: nobody waits. */
  clear(): void {
    this.#fullUntilUs = 0;
  }

  isFull(now: Micros): boolean {
    return now < this.#fullUntilUs;
  }

  /**
   * Lists that take `workUs` one after the other come evenly within `withinUs` from `fromUs` on, for 1 s at most. Returns which share of
   * them is refused at first, and how much later than without a limit the last one is answered.
   */
  come(
    fromUs: Micros,
    withinUs: Micros,
    workUs: Micros,
  ): { readonly refused: number; readonly lateUs: Micros } {
    const roundUs = this.#limit * withinUs;
    const before = Math.max(0, Math.ceil((this.#fullUntilUs - fromUs) / RETRY_AFTER_US));
    const rounds = Math.max(0, Math.ceil(before + workUs / roundUs) - 1);
    if (rounds === 0) return { refused: 0, lateUs: 0 };
    this.#fullUntilUs = fromUs + withinUs + rounds * RETRY_AFTER_US;
    const refused = before > 0 ? 1 : 1 - roundUs / workUs;
    return { refused, lateUs: rounds * RETRY_AFTER_US };
  }
}

/** Clients whose writes a server has in hand. One that has several counts once: kubelets send one after the other. */
export class Writers<Client> {
  readonly #limit: number;
  /** Clients without any stay: a Map that fills and empties makes a new table each time. */
  readonly #writes = new Map<Client, { count: number }>();
  #clients = 0;

  constructor(limit: number) {
    this.#limit = limit;
  }

  hasRoomFor(client: Client): boolean {
    return this.#clients < this.#limit || this.#of(client).count > 0;
  }

  begin(client: Client): void {
    if (this.#of(client).count++ === 0) this.#clients++;
  }

  end(client: Client): void {
    const writes = this.#of(client);
    if (writes.count > 0 && --writes.count === 0) this.#clients--;
  }

  #of(client: Client): { count: number } {
    let writes = this.#writes.get(client);
    if (writes === undefined) {
      writes = { count: 0 };
      this.#writes.set(client, writes);
    }
    return writes;
  }
}
