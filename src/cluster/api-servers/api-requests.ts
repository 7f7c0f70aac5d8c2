/** Requests to the API, and the clients that send them at their own rate. */

import type { Micros } from "../../base/units/time.js";
import { Inbox } from "../../engine/paused-process.js";
import type { ApiClient, ClusterCore, RequestOutcome } from "../core.js";
import type { ApiWrite, ApplyOutcome } from "../store/writes.js";
import { TokenBucket } from "./token-bucket.js";

export interface Request {
  readonly client: Client;
  readonly epoch: number;
  readonly operation: ApiWrite;
  readonly done: ((outcome: RequestOutcome) => void) | undefined;
  centre: number;
  server: number;
  deadlineUs: Micros;
  outcome: ApplyOutcome | undefined;
  /** A server has taken it. */
  taken: boolean;
  settled: boolean;
  /** How often an API server had no room for it. */
  refusals: number;
  /** Admission webhooks have been asked about it. */
  asked?: true;
}

export class Client implements ApiClient {
  readonly name: string;
  readonly where: () => number;
  readonly bucket: TokenBucket;
  readonly #core: ClusterCore;
  readonly #enqueue: (request: Request) => void;
  /** Requests of an earlier epoch belong to a process that died. */
  epoch = 0;
  readonly inbox = new Inbox();

  constructor(
    name: string,
    where: () => number,
    qps: number,
    burst: number,
    core: ClusterCore,
    enqueue: (request: Request) => void,
  ) {
    this.name = name;
    this.where = where;
    this.bucket = new TokenBucket(qps, burst);
    this.#core = core;
    this.#enqueue = enqueue;
  }

  submit(operation: ApiWrite, done?: (outcome: RequestOutcome) => void): void {
    this.#enqueue({
      client: this,
      epoch: this.epoch,
      operation,
      done,
      centre: -1,
      server: -1,
      deadlineUs: Number.POSITIVE_INFINITY,
      outcome: undefined,
      taken: false,
      settled: false,
      refusals: 0,
    });
  }

  submitNoop(done?: (outcome: RequestOutcome) => void): void {
    this.submit({ type: "noop" }, done);
  }

  reset(): void {
    this.epoch++;
    this.inbox.clear();
    this.bucket.reset(this.#core.sim.now);
  }

  pause(): void {
    this.inbox.pause();
  }

  resume(): void {
    this.inbox.resume();
  }
}
