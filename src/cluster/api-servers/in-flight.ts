/**
 * The limits on how many requests an API server handles concurrently. Requests above a limit are rejected
 * (HTTP 429 with Retry-After: 1), and client-go retries them one second later. Reads and writes have separate
 * limits (--max-requests-inflight and --max-mutating-requests-inflight).
 *
 * API Priority and Fairness, which divides the limits among clients and queues requests before rejecting
 * them, is not modelled.
 */
import { MILLISECOND, type Micros, SECOND } from "../../base/units/time.ts";

/**
 * The cost of a read from the watch cache, as a fraction of the cost of a write. Reading a Node and patching
 * its taints together took no longer than one pod status write (measured medians: 23 ms and 25 ms).
 */
export const CACHED_READ_COST_RATIO = 0.2;

/** The Retry-After value of a 429 response (apiserver/pkg/server/filters). */
export const RETRY_AFTER_US = SECOND;
/** The number of times client-go retries a request after a 429 response (rest/request.go). */
export const MAX_RETRIES = 10;

/**
 * The number of small list requests that each node sends when it relists. The kubelet lists its Node,
 * RuntimeClasses, CSIDrivers and CSINodes, and kube-proxy lists its Node.
 */
const SMALL_LISTS = 5;
/**
 * The number of large list requests that each node sends when it relists. The kubelet lists its pods and all
 * Services, and kube-proxy lists all Services and EndpointSlices.
 */
const LONG_LISTS = 4;
const SERVICE_LISTS = 3;
/**
 * The assumed number of list requests per pod. The kubelet sends one for each ConfigMap and Secret that the
 * pod mounts.
 */
const LISTS_PER_POD = 2;
/** The assumed time for the API server to find, encode and send one object of a large list response. */
const OBJECT_US = 0.05 * MILLISECOND;

/**
 * The nodes whose kubelets and kube-proxies list their objects again, as they do after their API server has
 * restarted.
 */
export interface Relists {
  readonly nodes: number;
  /** The number of pods on these nodes. */
  readonly pods: number;
  /**
   * The number of Services in the cluster. Every kubelet and proxy lists all of them, and each has one
   * EndpointSlice.
   */
  readonly services: number;
}

/**
 * Returns the number of requests that the relists cause, and their total handling time. `readUs` is the time
 * to read one object.
 */
export function relistCost(
  { nodes, pods, services }: Relists,
  readUs: Micros,
): { readonly requests: number; readonly workUs: Micros } {
  const requests = nodes * (SMALL_LISTS + LONG_LISTS) + pods * LISTS_PER_POD;
  const objects = pods + nodes * SERVICE_LISTS * services;
  return { requests, workUs: requests * readUs + objects * OBJECT_US };
}

/**
 * Models the list requests that reach one API server as a series of rounds. In each round, the server handles
 * as many requests as its in-flight limit allows and rejects the rest. The rejected requests return one
 * second later as the next round, spread over the same interval as before. No list requests arrive between
 * rounds.
 */
export class ListQueue {
  readonly #limit: number;
  /** The time until which the server rejects reads. */
  #fullUntilUs: Micros = 0;

  constructor(limit: number) {
    this.#limit = limit;
  }

  /** Empties the queue. Called when the server's process starts. */
  clear(): void {
    this.#fullUntilUs = 0;
  }

  isFull(now: Micros): boolean {
    return now < this.#fullUntilUs;
  }

  /**
   * Adds list requests that need `workUs` of handling time in total. They arrive evenly over `withinUs` (at
   * most 1 s), starting at `fromUs`. Returns the fraction of them that is rejected on the first attempt, and
   * the time by which the in-flight limit delays the last response.
   */
  add(
    fromUs: Micros,
    withinUs: Micros,
    workUs: Micros,
  ): { readonly rejectedFraction: number; readonly delayUs: Micros } {
    const roundUs = this.#limit * withinUs;
    const queuedRounds = Math.max(0, Math.ceil((this.#fullUntilUs - fromUs) / RETRY_AFTER_US));
    const rounds = Math.max(0, Math.ceil(queuedRounds + workUs / roundUs) - 1);
    if (rounds === 0) return { rejectedFraction: 0, delayUs: 0 };
    this.#fullUntilUs = fromUs + withinUs + rounds * RETRY_AFTER_US;
    const rejectedFraction = queuedRounds > 0 ? 1 : 1 - roundUs / workUs;
    return { rejectedFraction, delayUs: rounds * RETRY_AFTER_US };
  }
}

/**
 * Counts the clients that have writes in flight at a server. A client with several writes counts once,
 * because a kubelet sends its writes sequentially.
 */
export class Writers<Client> {
  readonly #limit: number;
  /**
   * The number of in-flight writes by client. A client's entry is kept when its count reaches 0, because a
   * Map that repeatedly fills and empties reallocates its table each time.
   */
  readonly #writes = new Map<Client, { count: number }>();
  #clients = 0;

  constructor(limit: number) {
    this.#limit = limit;
  }

  admits(client: Client): boolean {
    return this.#clients < this.#limit || this.#writesOf(client).count > 0;
  }

  begin(client: Client): void {
    if (this.#writesOf(client).count++ === 0) this.#clients++;
  }

  end(client: Client): void {
    const writes = this.#writesOf(client);
    if (writes.count > 0 && --writes.count === 0) this.#clients--;
  }

  #writesOf(client: Client): { count: number } {
    let writes = this.#writes.get(client);
    if (writes === undefined) {
      writes = { count: 0 };
      this.#writes.set(client, writes);
    }
    return writes;
  }
}
