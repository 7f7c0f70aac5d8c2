/** Disks of etcd's members that take longer for each sync of their log. */
import { assert, present } from "../../base/assert.js";
import { MILLISECOND, type Micros, SECOND } from "../../base/units/time.js";
import { scaled } from "../../engine/variates.js";
import type { EtcdGroup } from "../../etcd/group.js";
import type { Model } from "../model.js";

/** A sync takes all that has come meanwhile, so that more writes than one in so long would make no difference. */
const RENEWAL_GAP_MIN_US = 100 * MILLISECOND;
/** client-go waits so long for the answer to a renewal: half of the renew deadline. */
const RENEWAL_LIMIT_US = 5 * SECOND;
/** Entries of renewals are numbered from here; requests are from 1. */
export const RENEWALS = 2 ** 52;

export class SlowDisks {
  readonly #model: Model;
  readonly #group: EtcdGroup;
  readonly #changed: () => void;
  /** By member: what makes its disk slow now, each as a factor. */
  readonly #slowness: readonly number[][];
  /** Renewals without an answer, in their order: when, and who led then. */
  readonly #renewals = new Map<number, { readonly atUs: Micros; readonly leader: number }>();
  #renewalCount = 0;
  isAnySlow = false;
  /** Somebody leads, and what is written takes longer than anybody waits for it. */
  isStuck = false;

  /** `changed` is called when {@link isStuck} is another one. */
  constructor(model: Model, group: EtcdGroup, changed: () => void) {
    this.#model = model;
    this.#group = group;
    this.#changed = changed;
    this.#slowness = group.members.map(() => []);
  }

  slow(member: number, times: number): void {
    this.#slownessOf(member).push(times);
    this.#settle(member);
  }

  hasten(member: number, times: number): void {
    const slowness = this.#slownessOf(member);
    const place = slowness.indexOf(times);
    assert(place >= 0, "a disk recovers from what made it slow");
    slowness.splice(place, 1);
    this.#settle(member);
  }

  /**
   * Renewals of leases are no entries otherwise, since nothing follows from them. They keep a slow disk busy, and a leader
   * that waits for its disk sends no heartbeats.
   */
  renewLeases(): void {
    this.isAnySlow = this.#slowness.some((factors) => factors.length > 0);
    this.#lookIfStuck();
    if (!this.isAnySlow) return;
    const { clock } = this.#group;
    const leader = this.#group.leader();
    if (leader !== undefined && !this.#group.member(leader).inbox.paused) {
      const renewal = RENEWALS + this.#renewalCount++;
      this.#renewals.set(renewal, { atUs: clock.now, leader });
      this.#group.member(leader).server?.hosted.propose(renewal);
    }
    const { topology, kubelet, controlPlane } = this.#model;
    const { controllerManager, scheduler } = controlPlane;
    const perUs =
      topology.nodes.length / kubelet.leaseRenewUs +
      1 / controllerManager.leaderElection.retryPeriodUs +
      1 / scheduler.leaderElection.retryPeriodUs;
    const gapUs = Math.max(RENEWAL_GAP_MIN_US, Math.round(1 / perUs));
    clock.after(gapUs, clock.kinds["etcd-planned"], 0);
  }

  /** The entry is applied: what was proposed before it was done too, or is lost. */
  renewed(renewal: number): void {
    if (!this.#renewals.has(renewal)) return;
    for (const earlier of this.#renewals.keys()) if (earlier <= renewal) this.#renewals.delete(earlier);
    if (this.isStuck) this.#lookIfStuck();
  }

  #settle(member: number): void {
    const { fsyncUs } = this.#model.controlPlane.etcd;
    const times = this.#slownessOf(member).reduce((product, one) => product * one, 1);
    this.#group.setFsync(member, times === 1 ? undefined : scaled(fsyncUs, times));
    if (!this.isAnySlow) this.renewLeases();
  }

  #lookIfStuck(): void {
    if (!this.isAnySlow) this.#renewals.clear();
    const leader = this.#group.leader();
    const oldestUs = this.#group.clock.now - RENEWAL_LIMIT_US;
    const isStuck = [...this.#renewals.values()].some((one) => one.leader === leader && one.atUs < oldestUs);
    if (isStuck !== this.isStuck) this.#changed();
    this.isStuck = isStuck;
  }

  #slownessOf(member: number): number[] {
    return present(this.#slowness[member], "a member of etcd");
  }
}
