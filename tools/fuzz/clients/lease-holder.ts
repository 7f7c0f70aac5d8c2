/**
 * A fuzzer client that holds an etcd lease. It requests a lease, attaches a key, and renews the lease
 * whenever a third of the TTL has passed. If it loses the lease, it requests a new one. After a failed
 * request it tries the next member.
 */
import { assert } from "../../../src/base/assert.ts";
import { type Micros, SECOND } from "../../../src/base/units/time.ts";
import type { CallResult, ClientHost, Sleeper } from "../../../src/etcd/clients/client.ts";
import type { OperationRecord, Target } from "../../../src/etcd/clients/client-record.ts";
import {
  type PlannedOperation,
  recordOf,
  type WorkloadOptions,
} from "../../../src/etcd/clients/workloads.ts";
import type { LeaseKeepAliveRequest, ResponseBody } from "../../../src/etcd/requests.ts";

export interface LeaseHolderOptions extends WorkloadOptions {
  readonly targets: readonly Target[];
  /** The requested TTL in seconds. The member may grant more. */
  readonly ttl: number;
  /** The key to attach to the lease. Defaults to the client's name. */
  readonly key?: string;
  /** The delay between a failure and the next attempt. */
  readonly retryPauseUs: Micros;
}

/** The holder's view of one lease, from its grant to its loss. */
export interface Tenure {
  readonly lease: number;
  /** The granted TTL. */
  readonly ttlUs: Micros;
  readonly grantedUs: Micros;
  /** When the key was attached to the lease, or undefined if it has not been yet. */
  readonly keyPutUs: Micros | undefined;
  readonly renewals: number;
  /**
   * The time until which the holder assumes that the lease is valid. It is the time at which the last
   * successful renewal or grant was sent, plus the TTL. The member starts counting later, so a lease that
   * ends before this time has expired too early.
   */
  readonly validUntilUs: Micros;
  readonly lostUs: Micros | undefined;
  /**
   * "expired" means that the lease was not renewed in time, although it may still exist. "notFound" means
   * that a member reported it missing.
   */
  readonly loss: "expired" | "notFound" | undefined;
}

interface OpenTenure extends Tenure {
  keyPutUs: Micros | undefined;
  renewals: number;
  validUntilUs: Micros;
  lostUs: Micros | undefined;
  loss: "expired" | "notFound" | undefined;
  readonly keepAlive: LeaseKeepAliveRequest;
}

export class LeaseHolder implements Sleeper {
  readonly #host: ClientHost;
  readonly #options: LeaseHolderOptions;
  readonly #key: string;
  readonly #tenures: OpenTenure[] = [];
  readonly #ended = (result: CallResult): void => this.#end(result);
  readonly #expiry: Sleeper = { wake: () => this.#expire() };
  #expiryAtUs: Micros = Number.POSITIVE_INFINITY;
  #tenure: OpenTenure | undefined;
  /**
   * The request in flight, and the lease that was held when it was sent. While a request is in flight, the
   * next one is not yet scheduled.
   */
  #record: OperationRecord | undefined;
  #recordTenure: OpenTenure | undefined;
  #target = 0;
  #number = 0;
  #isStopped = false;

  constructor(host: ClientHost, options: LeaseHolderOptions) {
    assert(
      options.targets.length > 0 && options.retryPauseUs > 0,
      "a lease holder has targets and a positive retry pause",
    );
    this.#host = host;
    this.#options = options;
    this.#key = options.key ?? options.client;
    host.wakeAt(options.startUs ?? host.now, this);
  }

  /** All leases so far, oldest first. */
  get tenures(): readonly Tenure[] {
    return this.#tenures;
  }

  /** The lease that the holder currently assumes is valid. */
  get held(): Tenure | undefined {
    return this.#tenure;
  }

  /** Stops sending requests, so the current lease expires. */
  stop(): void {
    this.#isStopped = true;
  }

  wake(): void {
    if (this.#isStopped) return;
    const { client, targets, sink, timeoutUs } = this.#options;
    const target = targets[this.#target] as Target;
    const number = this.#number++;
    const record = recordOf(client, target, this.#next(number), number, this.#host.now);
    this.#record = record;
    this.#recordTenure = this.#tenure;
    sink.begun?.(record);
    this.#host.call(target.host, record.request, timeoutUs, this.#ended);
  }

  #next(number: number): PlannedOperation {
    const tenure = this.#tenure;
    const key = this.#key;
    if (tenure === undefined) {
      const request = { type: "leaseGrant", ttl: this.#options.ttl, id: 0 } as const;
      return { op: "leaseGrant", key, value: "", request };
    }
    if (tenure.keyPutUs !== undefined || this.#host.now >= renewalDueUs(tenure)) {
      return { op: "leaseKeepAlive", key, value: "", request: tenure.keepAlive };
    }
    const value = `${this.#options.client}:${number}`;
    return { op: "put", key, value, request: { type: "put", key, value, lease: tenure.lease } };
  }

  #end(result: CallResult): void {
    const record = this.#record;
    assert(record !== undefined, "an operation ends once");
    const tenure = this.#recordTenure;
    this.#record = undefined;
    this.#recordTenure = undefined;
    record.end(this.#host.now, result);
    this.#options.sink.ended?.(record);
    const nextUs = this.#handleResult(record, tenure);
    if (!this.#isStopped) this.#host.wakeAt(Math.max(nextUs, this.#host.now), this);
  }

  /**
   * Updates the state of the lease from the result of a request, and returns the time at which to send the
   * next request.
   */
  #handleResult(record: OperationRecord, tenure: OpenTenure | undefined): Micros {
    const now = this.#host.now;
    const retryUs = now + this.#options.retryPauseUs;
    const outcome = record.response?.outcome;
    // If the lease expired while the request was in flight, ignore the result.
    if (tenure !== this.#tenure) return retryUs;
    if (tenure !== undefined && outcome !== undefined && isLeaseNotFound(outcome)) {
      this.#lose("notFound");
      return retryUs;
    }
    if (!record.ok || outcome === undefined) {
      this.#target = (this.#target + 1) % this.#options.targets.length;
      return retryUs;
    }
    if (tenure === undefined) {
      assert(outcome.type === "lease", "a successful grant returns a lease");
      this.#begin(outcome.id, outcome.ttl, record.startUs);
      return now;
    }
    if (outcome.type === "lease") {
      tenure.renewals++;
      tenure.validUntilUs = record.startUs + outcome.ttl * SECOND;
    } else tenure.keyPutUs = now;
    return tenure.keyPutUs === undefined ? now : renewalDueUs(tenure);
  }

  #begin(lease: number, ttl: number, startUs: Micros): void {
    const now = this.#host.now;
    const tenure: OpenTenure = {
      lease,
      ttlUs: ttl * SECOND,
      grantedUs: now,
      keyPutUs: undefined,
      renewals: 0,
      validUntilUs: startUs + ttl * SECOND,
      lostUs: undefined,
      loss: undefined,
      keepAlive: { type: "leaseKeepAlive", id: lease },
    };
    this.#tenures.push(tenure);
    this.#tenure = tenure;
    if (tenure.validUntilUs < this.#expiryAtUs) this.#setExpiry(Math.max(now, tenure.validUntilUs));
  }

  #setExpiry(atUs: Micros): void {
    this.#expiryAtUs = atUs;
    this.#host.wakeAt(atUs, this.#expiry);
  }

  /** Handles the single expiry timer, and sets it again if renewals have extended the lease. */
  #expire(): void {
    const now = this.#host.now;
    if (now < this.#expiryAtUs) return;
    this.#expiryAtUs = Number.POSITIVE_INFINITY;
    const tenure = this.#tenure;
    if (tenure === undefined) return;
    if (tenure.validUntilUs > now) this.#setExpiry(tenure.validUntilUs);
    else this.#lose("expired");
  }

  #lose(loss: "expired" | "notFound"): void {
    const tenure = this.#tenure;
    assert(tenure !== undefined, "only a held lease can be lost");
    tenure.lostUs = this.#host.now;
    tenure.loss = loss;
    this.#tenure = undefined;
  }
}

/** The next renewal is due a third of the TTL after the last one. */
function renewalDueUs(tenure: Tenure): Micros {
  return tenure.validUntilUs - Math.floor((2 * tenure.ttlUs) / 3);
}

/**
 * Whether the outcome reports a missing lease: a renewal returns a TTL of 0 or less, and a put fails with
 * NotFound.
 */
function isLeaseNotFound(outcome: ResponseBody): boolean {
  if (outcome.type === "error") return outcome.code === "NotFound";
  return outcome.type === "lease" && outcome.ttl <= 0;
}
