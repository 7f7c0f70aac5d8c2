/**
 * Leases (server/lease/lessor.go in etcd 3.5). Every member knows the leases and their granted TTLs from the
 * log. Only the primary lessor, which is the leader once it has applied the first entry of its term, knows
 * their expiry times. A new leader therefore gives every lease its full TTL again. Lease checkpoints are off
 * by default in 3.5 and are not modelled.
 */
import { assert, present } from "../../base/assert.ts";
import { type Micros, SECOND } from "../../base/units/time.ts";
import { type EtcdModel, requestTimeoutUs } from "../model.ts";
import type { Key } from "../requests.ts";
import { type ErrorOutcome, LEASE_EXISTS, LEASE_NOT_FOUND, LEASE_TTL_TOO_LARGE } from "./store-errors.ts";

/**
 * The approximate maximum number of leases that are revoked per second. The expiry check runs every 500 ms,
 * so each check revokes at most half this number.
 */
export const LEASE_REVOKE_RATE = 1000;

/** The maximum TTL in seconds. */
const TTL_MAX = 9_000_000_000;

/** The settings that a lessor needs. */
export type LessorModel = Pick<EtcdModel, "electionUs" | "heartbeatUs">;

/** The replicated part of a lease. */
export interface GrantedLease {
  readonly id: number;
  /** The granted time to live in seconds. */
  readonly ttl: number;
}

interface Lease extends GrantedLease {
  readonly keys: Set<Key>;
  /**
   * The time at which the lease expires. It is Infinity unless this member is the primary lessor, because
   * only the leader tracks expiry.
   */
  expiryUs: Micros;
  /** When the lease is next checked: at its expiry, and then periodically until its revocation is applied. */
  checkUs: Micros;
  /**
   * The time under which the lease is stored in the expiry queue, or Infinity if it is not queued. It is
   * never after `checkUs`. Queue items for this lease with any other time are stale.
   */
  queuedUs: Micros;
}

/**
 * Returns the minimum TTL in seconds: 1.5 election timeouts, rounded down to whole ticks and then up to whole
 * seconds.
 */
export function minLeaseTtl(model: LessorModel): number {
  const ticks = Math.floor((3 * Math.floor(model.electionUs / model.heartbeatUs)) / 2);
  return Math.ceil((ticks * model.heartbeatUs) / SECOND);
}

export class Lessor {
  readonly #leases = new Map<number, Lease>();
  readonly #minTtl: number;
  readonly #retryUs: Micros;
  readonly #queue = new ExpiryQueue();
  #isPrimary = false;

  constructor(model: LessorModel) {
    this.#minTtl = minLeaseTtl(model);
    this.#retryUs = requestTimeoutUs(model);
  }

  get isPrimary(): boolean {
    return this.#isPrimary;
  }

  get count(): number {
    return this.#leases.size;
  }

  has(id: number): boolean {
    return this.#leases.has(id);
  }

  /** Returns the leases sorted by id. */
  granted(): readonly GrantedLease[] {
    return [...this.#leases.values()].map(({ id, ttl }) => ({ id, ttl })).sort((a, b) => a.id - b.id);
  }

  /** Returns a lease's keys. They are sorted because every member must delete them in the same order. */
  keysOf(id: number): readonly Key[] {
    const lease = this.#leases.get(id);
    return lease === undefined ? [] : [...lease.keys].sort();
  }

  grant(id: number, ttl: number, nowUs: Micros): GrantedLease | ErrorOutcome {
    if (id === 0) return LEASE_NOT_FOUND;
    if (ttl > TTL_MAX) return LEASE_TTL_TOO_LARGE;
    if (this.#leases.has(id)) return LEASE_EXISTS;
    return this.restore(id, ttl, nowUs);
  }

  /** Adds a previously granted lease without the checks of {@link grant}. */
  restore(id: number, ttl: number, nowUs: Micros): GrantedLease {
    const lease = {
      id,
      ttl: Math.max(ttl, this.#minTtl),
      keys: new Set<Key>(),
      expiryUs: Number.POSITIVE_INFINITY,
      checkUs: Number.POSITIVE_INFINITY,
      queuedUs: Number.POSITIVE_INFINITY,
    };
    this.#leases.set(id, lease);
    if (this.#isPrimary) this.#refresh(lease, nowUs, 0);
    return lease;
  }

  /** Removes a lease. The caller must delete the lease's keys as part of the same request. */
  remove(id: number): void {
    this.#leases.delete(id);
  }

  attach(id: number, key: Key): void {
    present(this.#leases.get(id), `cannot attach a key to unknown lease ${id}`).keys.add(key);
  }

  detach(id: number, key: Key): void {
    this.#leases.get(id)?.keys.delete(key);
  }

  /**
   * Extends a lease by its full TTL from now, and returns that TTL in seconds. The result "expiring" means
   * that the lease has expired but is not yet revoked. The caller must then retry until the revocation is
   * applied or this member stops being the leader.
   */
  renew(id: number, nowUs: Micros): number | "notFound" | "notPrimary" | "expiring" {
    if (!this.#isPrimary) return "notPrimary";
    const lease = this.#leases.get(id);
    if (lease === undefined) return "notFound";
    if (lease.expiryUs <= nowUs) return "expiring";
    this.#refresh(lease, nowUs, 0);
    return lease.ttl;
  }

  /**
   * Returns the remaining and the granted TTL in seconds. The remaining time is rounded towards zero and is
   * negative for an overdue lease. Only the primary lessor (the leader) can answer.
   */
  timeToLive(
    id: number,
    nowUs: Micros,
  ): { readonly ttl: number; readonly grantedTtl: number } | "notFound" | "notPrimary" {
    const lease = this.#leases.get(id);
    if (lease === undefined) return "notFound";
    if (lease.expiryUs === Number.POSITIVE_INFINITY) return "notPrimary";
    const ttl = Math.trunc((lease.expiryUs - nowUs) / SECOND);
    return { ttl: ttl === 0 ? 0 : ttl, grantedTtl: lease.ttl };
  }

  /**
   * Makes this member the primary lessor, which tracks lease expiry. A new leader calls this after it has
   * applied the first entry of its term. Every lease gets its full TTL from now, plus `extendUs` (the
   * election timeout). With 1,000 leases or more, the expiry times are spread out.
   */
  promote(extendUs: Micros, nowUs: Micros): void {
    this.#isPrimary = true;
    for (const lease of this.#leases.values()) this.#refresh(lease, nowUs, extendUs);
    if (this.#leases.size >= LEASE_REVOKE_RATE) this.#spreadExpiries(extendUs, nowUs);
  }

  /** Stops tracking expiries when this member is not the leader. */
  demote(): void {
    if (!this.#isPrimary) return;
    this.#isPrimary = false;
    this.#queue.clear();
    for (const lease of this.#leases.values()) {
      lease.expiryUs = Number.POSITIVE_INFINITY;
      lease.checkUs = Number.POSITIVE_INFINITY;
      lease.queuedUs = Number.POSITIVE_INFINITY;
    }
  }

  /** The earliest time at which {@link expired} can return a lease, or Infinity if none is pending. */
  get nextDueUs(): Micros {
    return this.#queue.firstUs;
  }

  /**
   * Returns up to `limit` expired leases, longest overdue first. A lease that is not revoked is returned
   * again after the request timeout. The server calls this every 500 ms.
   */
  expired(nowUs: Micros, limit: number = LEASE_REVOKE_RATE / 2): readonly number[] {
    if (this.#queue.firstUs > nowUs) return [];
    const found: number[] = [];
    while (found.length < limit && this.#queue.firstUs <= nowUs) {
      const { atUs, id } = this.#queue.pop();
      const lease = this.#leases.get(id);
      if (lease === undefined || lease.queuedUs !== atUs) continue;
      lease.queuedUs = Number.POSITIVE_INFINITY;
      // The lease is due only if the queue item has its current check time. Otherwise the lease was renewed
      // after it was queued, and it is only queued again for the later time.
      if (lease.checkUs === atUs) {
        lease.checkUs = nowUs + this.#retryUs;
        found.push(id);
      }
      this.#enqueue(lease);
    }
    return found;
  }

  #refresh(lease: Lease, nowUs: Micros, extendUs: Micros): void {
    lease.expiryUs = nowUs + extendUs + lease.ttl * SECOND;
    lease.checkUs = lease.expiryUs;
    // If the lease is already queued for an earlier time, leave that item. When it comes up, `expired` queues
    // the lease again for the new time.
    if (lease.checkUs < lease.queuedUs) this.#enqueue(lease);
  }

  #enqueue(lease: Lease): void {
    lease.queuedUs = lease.checkUs;
    this.#queue.push(lease.checkUs, lease.id);
  }

  /**
   * Postpones some lease expiries so that they do not all fall in the same second, as etcd's lessor.Promote
   * does. A new leader renews all leases at once, so leases with the same TTL would otherwise expire
   * together. The first 750 leases that expire within a second (three quarters of `LEASE_REVOKE_RATE`) keep
   * their time. The others are postponed so that about 750 expire per second.
   */
  #spreadExpiries(extendUs: Micros, nowUs: Micros): void {
    const byExpiry = [...this.#leases.values()].sort((a, b) => a.expiryUs - b.expiryUs || a.id - b.id);
    const perSecond = Math.floor((3 * LEASE_REVOKE_RATE) / 4);
    let baseUs = present(byExpiry[0], "there are no leases to spread").expiryUs - nowUs;
    let nextUs = baseUs + SECOND;
    let expiries = 0;
    for (const lease of byExpiry) {
      const remainingUs = lease.expiryUs - nowUs;
      if (remainingUs > nextUs) {
        baseUs = remainingUs;
        nextUs = baseUs + SECOND;
        expiries = 1;
        continue;
      }
      expiries++;
      if (expiries <= perSecond) continue;
      const delayUs = Math.trunc((SECOND * expiries) / perSecond - (remainingUs - baseUs));
      nextUs = baseUs + delayUs;
      this.#refresh(lease, nowUs, delayUs + extendUs);
    }
  }
}

/** A binary min-heap ordered by (time, lease id). */
class ExpiryQueue {
  readonly #atUs: Micros[] = [];
  readonly #ids: number[] = [];

  get firstUs(): Micros {
    return this.#atUs[0] ?? Number.POSITIVE_INFINITY;
  }

  clear(): void {
    this.#atUs.length = 0;
    this.#ids.length = 0;
  }

  push(atUs: Micros, id: number): void {
    this.#atUs.push(atUs);
    this.#ids.push(id);
    let child = this.#ids.length - 1;
    while (child > 0) {
      const parent = (child - 1) >> 1;
      if (!this.#isBefore(child, parent)) return;
      this.#swap(child, parent);
      child = parent;
    }
  }

  pop(): { readonly atUs: Micros; readonly id: number } {
    const last = this.#ids.length - 1;
    assert(last >= 0, "pop from an empty queue");
    this.#swap(0, last);
    const first = { atUs: this.#atUs.pop() as number, id: this.#ids.pop() as number };
    let parent = 0;
    for (;;) {
      let smallest = parent;
      for (let child = 2 * parent + 1; child <= 2 * parent + 2; child++)
        if (child < last && this.#isBefore(child, smallest)) smallest = child;
      if (smallest === parent) return first;
      this.#swap(parent, smallest);
      parent = smallest;
    }
  }

  #isBefore(a: number, b: number): boolean {
    const atA = this.#atUs[a] as number;
    const atB = this.#atUs[b] as number;
    return atA < atB || (atA === atB && (this.#ids[a] as number) < (this.#ids[b] as number));
  }

  #swap(a: number, b: number): void {
    const atUs = this.#atUs[a] as number;
    this.#atUs[a] = this.#atUs[b] as number;
    this.#atUs[b] = atUs;
    const id = this.#ids[a] as number;
    this.#ids[a] = this.#ids[b] as number;
    this.#ids[b] = id;
  }
}
