/** Models slow disks of etcd members, on which each fsync of the write-ahead log takes longer. */
import { assert, present } from "../../base/assert.ts";
import { MILLISECOND, type Micros, SECOND } from "../../base/units/time.ts";
import { scaled } from "../../engine/variates.ts";
import type { DatabaseHost } from "../../etcd/database/host.ts";
import type { EtcdGroup } from "../../etcd/group.ts";
import type { Model } from "../model/model.ts";

/**
 * The minimum interval between simulated Lease renewals. One fsync covers all entries that arrived meanwhile,
 * so more frequent writes would make no difference.
 */
const RENEWAL_GAP_MIN_US = 100 * MILLISECOND;
/** client-go's timeout for a lease renewal, which is half of the renew deadline. */
const RENEWAL_TIMEOUT_US = 5 * SECOND;
/**
 * The first Raft proposal id for simulated Lease renewals. It is far above the proposal ids of API requests,
 * which start at 1.
 */
export const FIRST_RENEWAL_ID = 2 ** 52;

export class SlowDisks {
  readonly #model: Model;
  readonly #group: EtcdGroup;
  readonly #changed: () => void;
  readonly #after: DatabaseHost["after"];
  /** The slowdown factors that currently apply to each member's disk. */
  readonly #factors: readonly number[][];
  /**
   * The Lease renewals that etcd has not applied yet, oldest first. Each has the time at which it was
   * proposed and the etcd leader at that time.
   */
  readonly #renewals = new Map<number, { readonly atUs: Micros; readonly leader: number }>();
  #renewalCount = 0;
  isAnySlow = false;
  /** True if etcd has a leader, but slow disks make writes take longer than clients are willing to wait. */
  isStuck = false;

  /** `changed` is called when {@link isStuck} changes. */
  constructor(model: Model, group: EtcdGroup, changed: () => void, after: DatabaseHost["after"]) {
    this.#after = after;
    this.#model = model;
    this.#group = group;
    this.#changed = changed;
    this.#factors = group.members.map(() => []);
  }

  slow(member: number, factor: number): void {
    this.#factorsOf(member).push(factor);
    this.#updateFsync(member);
  }

  undoSlow(member: number, factor: number): void {
    const memberFactors = this.#factorsOf(member);
    const index = memberFactors.indexOf(factor);
    assert(index >= 0, "only an active slowdown is undone");
    memberFactors.splice(index, 1);
    this.#updateFsync(member);
  }

  /**
   * Proposes Lease renewals to etcd periodically while any disk is slow. Renewals are normally not simulated
   * as log entries, because they change nothing in the model. With a slow disk they matter, because they keep
   * the disk busy, and a leader that waits for its disk sends no heartbeats.
   */
  #renewLeases(): void {
    this.isAnySlow = this.#factors.some((factors) => factors.length > 0);
    this.#updateStuck();
    if (!this.isAnySlow) return;
    const { clock } = this.#group;
    const leader = this.#group.leader();
    if (leader !== undefined && !this.#group.member(leader).inbox.paused) {
      const renewal = FIRST_RENEWAL_ID + this.#renewalCount++;
      this.#renewals.set(renewal, { atUs: clock.now, leader });
      this.#group.member(leader).server?.hosted.propose(renewal);
    }
    const { topology, kubelet, controlPlane } = this.#model;
    const { controllerManager, scheduler } = controlPlane;
    const renewalsPerUs =
      topology.nodes.length / kubelet.leaseRenewUs +
      1 / controllerManager.leaderElection.retryPeriodUs +
      1 / scheduler.leaderElection.retryPeriodUs;
    const gapUs = Math.max(RENEWAL_GAP_MIN_US, Math.round(1 / renewalsPerUs));
    this.#after(gapUs, () => this.#renewLeases());
  }

  /**
   * Records that etcd has applied a Lease renewal. Earlier renewals are no longer waited for, because they
   * have either been applied or been lost.
   */
  renewed(renewal: number): void {
    if (!this.#renewals.has(renewal)) return;
    for (const earlier of this.#renewals.keys()) if (earlier <= renewal) this.#renewals.delete(earlier);
    if (this.isStuck) this.#updateStuck();
  }

  #updateFsync(member: number): void {
    const { fsyncUs } = this.#model.controlPlane.etcd;
    const factor = this.#factorsOf(member).reduce((product, one) => product * one, 1);
    this.#group.setFsync(member, factor === 1 ? undefined : scaled(fsyncUs, factor));
    if (!this.isAnySlow) this.#renewLeases();
  }

  #updateStuck(): void {
    if (!this.isAnySlow) this.#renewals.clear();
    const leader = this.#group.leader();
    const oldestUs = this.#group.clock.now - RENEWAL_TIMEOUT_US;
    const isStuck = [...this.#renewals.values()].some((one) => one.leader === leader && one.atUs < oldestUs);
    if (isStuck !== this.isStuck) this.#changed();
    this.isStuck = isStuck;
  }

  #factorsOf(member: number): number[] {
    return present(this.#factors[member], "the etcd member exists");
  }
}
