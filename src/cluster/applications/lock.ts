/**
 * What Patroni keeps in the store of its leader lock: until when the lock is held, the position that the primary has
 * published, and the list of members for failsafe mode. The primary writes all three with each renewal (update_lock in
 * patroni/ha.py). Renewals are not events: the state is brought up to date whenever something else changes.
 */
import { type Micros, SECOND } from "../../base/units/time.ts";
import { mean } from "../../engine/variates.ts";
import type { ClusterCore } from "../core.ts";
import type { PodRecord } from "../store/records.ts";
import type { Member, Members } from "./members.ts";
import type { ApplicationModel } from "./rules/model.ts";

/** A member's record in the store. */
interface Registration {
  readonly pod: PodRecord;
  /** Since when the member has not reached the store, or Infinity. */
  lostUs: Micros;
  /** When its process first read the lock as the holder left it, or -Infinity if it saw the last renewal. */
  readUs: Micros;
  hasStopped: boolean;
}

export class Lock {
  /** The primary, while it is in office. */
  holder: Member | undefined;
  readonly #core: ClusterCore;
  readonly #model: ApplicationModel;
  readonly #members: Members;
  readonly #ttlUs: Micros;
  readonly #registrations = new Map<Member, Registration>();
  #failsafeList: readonly Member[] = [];
  /** A failure can come just after a renewal, so this is the primary's position when it last reached the store. */
  #publishedUs: Micros = 0;
  #renewedUs: Micros = 0;
  #updatedUs: Micros = 0;
  /** Set while the lock names a member that has neither renewed nor released it. */
  #lapse: { readonly of: Member; readonly expiresUs: Micros; hasExpired: boolean } | undefined;

  constructor(core: ClusterCore, model: ApplicationModel, members: Members) {
    this.#core = core;
    this.#model = model;
    this.#members = members;
    this.#ttlUs = model.lock?.ttlUs ?? Math.round(mean(model.detectionUs));
  }

  /** While the primary renews the lock and no member is lost, the next update determines the whole state. */
  takeOver(warm: Lock): boolean {
    return [this, warm].every((one) =>
      [...one.#registrations.values()].every(({ lostUs }) => lostUs === Infinity),
    );
  }

  /** `headUs` is the position of the last acknowledged write. */
  update(headUs: Micros): void {
    const { now } = this.#core.sim;
    // One failure stops several members in turn at the same instant. No renewal happens in between.
    if (now > this.#updatedUs && this.holder && this.#lostUs(this.holder) === Infinity) this.#renew(headUs);
    this.#updatedUs = now;
    this.#publishedUs = Math.min(this.#publishedUs, headUs);
    for (const member of this.#members.all) this.#register(member);
    if (this.#lapse) this.#lapse.hasExpired = now >= this.#expiresUs();
  }

  lapses(of: Member, expiresUs: Micros): void {
    this.#lapse = { of, expiresUs, hasExpired: false };
  }

  acquired(): void {
    this.#lapse = undefined;
  }

  /** Returns from when the member can take the lock. Each cluster has a lock of its own. */
  freeUs(member: Member): Micros {
    if (this.#lapse?.of.cluster !== member.cluster || this.#lapse.of === member) return 0;
    if (this.#model.lock?.isInEtcd) return this.#expiresUs();
    // The Kubernetes API expires nothing. Each member counts from the last change that it saw (_cluster_from_nodes).
    return Math.max(this.#expiresUs(), (this.#registrations.get(member)?.readUs ?? 0) + this.#ttlUs);
  }

  /** Whether a primary in office may stay there without the store (check_failsafe_topology). */
  passesFailsafe(leader: Member): boolean {
    const members = this.#members;
    return (
      this.#model.failsafe &&
      leader === this.holder &&
      this.#failsafeList.every((one) => members.runs(one) && members.reaches(leader, one))
    );
  }

  /** In failsafe mode, only the members on the list compete for the lock (is_healthiest_node). */
  admits(member: Member): boolean {
    return this.#failsafeList.length === 0 || this.#failsafeList.includes(member);
  }

  /** Whether the member exceeds `maximum_lag_on_failover` (is_lagging). A lag of unknown size does not. */
  isLagging({ positionUs }: Member): boolean {
    const { lock, writesPerSecond = 0, writeBytes = 0 } = this.#model;
    const lagBytes = ((this.#publishedUs - positionUs) / SECOND) * writesPerSecond * writeBytes;
    return lock !== undefined && lagBytes > lock.lagBytesMax;
  }

  /**
   * Returns the time until an unconfirmed primary steps down. Its first renewal fails `usualUs` after it has lost the
   * store. In failsafe mode, it calls the members after that and every later one, and waits for their answers.
   */
  stepDownUs(leader: Member, usualUs: Micros): Micros {
    const check = this.#model.lock?.failsafeCheck;
    if (!this.#model.failsafe || check === undefined) return usualUs;
    const leftUs = usualUs - Math.max(0, this.#core.sim.now - this.#lostUs(leader));
    return (leftUs >= 0 ? leftUs : check.everyUs + (leftUs % check.everyUs)) + check.timeoutUs;
  }

  /** In etcd, a member's record has a lease. In the Kubernetes API it is an annotation, and lasts as long as the pod. */
  #renew(headUs: Micros): void {
    const { now } = this.#core.sim;
    this.#renewedUs = now;
    this.#publishedUs = headUs;
    for (const [member, { pod, lostUs }] of this.#registrations)
      if (this.#model.lock?.isInEtcd ? now >= lostUs + this.#ttlUs : pod.removed)
        this.#registrations.delete(member);
    if (this.#model.failsafe)
      this.#failsafeList = [...this.#registrations.keys()].filter((one) => !this.#members.isStandby(one));
  }

  #register(member: Member): void {
    const { now } = this.#core.sim;
    const known = this.#registrations.get(member);
    const runs = this.#members.runs(member);
    if (runs && this.#members.reachesLock(member)) {
      const { loopUs = 0 } = this.#model.lock ?? {};
      const isCurrent = known !== undefined && !known.hasStopped && known.lostUs + loopUs >= this.#renewedUs;
      const readUs = this.#lapse === undefined ? -Infinity : isCurrent ? known.readUs : now;
      this.#registrations.set(member, { pod: member.pod, lostUs: Infinity, readUs, hasStopped: false });
    } else if (known !== undefined) {
      known.lostUs = Math.min(known.lostUs, now);
      known.hasStopped ||= !runs;
    }
  }

  #lostUs(member: Member): Micros {
    return this.#registrations.get(member)?.lostUs ?? 0;
  }

  /** Each new leader of etcd renews the leases that remain (Promote in lessor.go). A restore brings back an old lock. */
  #expiresUs(): Micros {
    if (this.#lapse === undefined) return 0;
    const { of, expiresUs, hasExpired } = this.#lapse;
    const { electedUs, restoredUs } = this.#core.api.etcdTimes(this.#members.homeOf(of));
    const renewedUs = this.#model.lock?.isInEtcd && !hasExpired ? electedUs : -Infinity;
    return Math.max(expiresUs, Math.max(renewedUs, restoredUs) + this.#ttlUs);
  }
}
