/** API requests and the rate-limited clients that send them. */

import type { Micros } from "../../base/units/time.ts";
import { Inbox } from "../../engine/paused-process.ts";
import type { ApiClient, ClusterCore, RequestDone, RequestOutcome } from "../core.ts";
import type { ApiWrite, ApplyOutcome } from "../store/writes.ts";
import { TokenBucket } from "./token-bucket.ts";

export interface Request {
  readonly client: Client;
  readonly epoch: number;
  readonly operation: ApiWrite;
  readonly done: RequestDone | undefined;
  centre: number;
  server: number;
  deadlineUs: Micros;
  outcome: ApplyOutcome | "unavailable" | undefined;
  /** Whether an API server has accepted the request. */
  accepted: boolean;
  settled: boolean;
  /** How many times an API server has rejected the request with HTTP 429. */
  rejections: number;
  /** Set once the admission webhooks have been called for the request. */
  webhooksCalled?: true;
  isRejectedByWebhook?: true;
}

export class Client implements ApiClient {
  readonly name: string;
  readonly currentCentre: () => number;
  readonly bucket: TokenBucket;
  readonly #core: ClusterCore;
  readonly #enqueue: (request: Request) => void;
  /** Incremented when the client's process ends. Requests from an earlier epoch are dropped. */
  epoch = 0;
  readonly inbox = new Inbox();

  constructor(
    name: string,
    currentCentre: () => number,
    qps: number,
    burst: number,
    core: ClusterCore,
    enqueue: (request: Request) => void,
  ) {
    this.name = name;
    this.currentCentre = currentCentre;
    this.bucket = new TokenBucket(qps, burst);
    this.#core = core;
    this.#enqueue = enqueue;
  }

  submit(operation: ApiWrite, done?: RequestDone): void {
    this.#enqueue({
      client: this,
      epoch: this.epoch,
      operation,
      done,
      centre: -1,
      server: -1,
      deadlineUs: Number.POSITIVE_INFINITY,
      outcome: undefined,
      accepted: false,
      settled: false,
      rejections: 0,
    });
  }

  submitNoop(done?: (outcome: RequestOutcome) => void): void {
    // Such a request only uses up the rate limit, and an ideal control plane has none.
    if (done === undefined && this.#core.model.controlPlane.mode === "ideal") return;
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
