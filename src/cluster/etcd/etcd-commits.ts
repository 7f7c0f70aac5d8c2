/**
 * Switches the API's writes between computed commits (`etcd/computed-commits.ts`) and Raft. They are computed from the
 * first write that finds the group steady until the next change. All times are on the group's clock.
 */
import type { Micros } from "../../base/units/time.ts";
import { ComputedCommits } from "../../etcd/computed-commits.ts";
import type { EtcdGroup } from "../../etcd/group.ts";
import { type Paths, steadyQuorumOf } from "../../etcd/steady-quorum.ts";
import type { Model } from "../model/model.ts";
import type { NetworkState } from "../network/network.ts";
import type { SlowDisks } from "./etcd-disks.ts";

export class EtcdCommits {
  /** The number of writes that were proposed while commits were computed. */
  writes = 0;
  steps = 0;
  readonly #model: Model["controlPlane"]["etcd"];
  readonly #group: EtcdGroup;
  readonly #paths: Paths;
  readonly #network: NetworkState;
  readonly #disks: SlowDisks;
  #computed: ComputedCommits | undefined;
  #observe = (): void => undefined;

  constructor(model: Model, group: EtcdGroup, paths: Paths, network: NetworkState, disks: SlowDisks) {
    this.#model = model.controlPlane.etcd;
    this.#group = group;
    this.#paths = paths;
    this.#network = network;
    this.#disks = disks;
  }

  /** The time of the next computed step, or Infinity if there is none. */
  get nextUs(): Micros {
    return this.#computed?.nextUs ?? Number.POSITIVE_INFINITY;
  }

  /** Registers a callback that runs whenever a handover has changed a log. */
  observe(callback: () => void): void {
    this.#observe = callback;
  }

  /** Includes the computed entries, of which the member does not know yet. */
  appliedIndexOf(member: number): number {
    return this.#group.member(member).appliedIndex + (this.#computed?.appliedCountOf(member) ?? 0);
  }

  /** The group's clock must be current. */
  beginIfSteady(): void {
    if (this.#computed !== undefined || this.#model.referenceCommits === true || this.#disks.isAnySlow)
      return;
    const group = this.#group;
    const leader = group.leader();
    if (leader === undefined) return;
    const quorum = steadyQuorumOf(group.member(leader), group.members, this.#paths, group.model.heartbeatUs);
    if (quorum === undefined || quorum.followers.some(({ member }) => this.#isSlowed(leader, member))) return;
    this.#computed = new ComputedCommits(group, this.#paths, quorum);
  }

  /** Returns false if Raft has to handle the proposal. */
  propose(member: number, entry: number, nowUs: Micros): boolean {
    const isComputed = this.#computed?.propose(member, entry, nowUs) === true;
    if (isComputed) this.writes++;
    return isComputed;
  }

  advance(nowUs: Micros): void {
    for (; this.nextUs <= nowUs; this.steps++) this.#computed?.step();
  }

  /** Called before Raft gets a proposal. That of a member which is cut off changes nothing for the others. */
  proposing(member: number): void {
    if (this.#computed?.includes(member) === true) this.handOver();
  }

  /** Lets Raft decide again. The group's clock must be current. */
  handOver(): void {
    const computed = this.#computed;
    this.#computed = undefined;
    computed?.handOver(this.#observe);
  }

  #isSlowed(one: number, other: number): boolean {
    const [from, to] = [one, other].map((member) => this.#model.members[member]?.centre) as [number, number];
    return this.#network.isSlowed(from, to);
  }
}
