/**
 * In some applications a write waits for every member that holds data, so the loss of any of them stops all writes
 * until the others have removed it. This file follows those removals.
 */
import type { Micros } from "../../base/units/time.ts";
import type { ClusterCore } from "../core.ts";
import type { PodRecord } from "../store/records.ts";
import type { Member, Members } from "./members.ts";
import type { ApplicationModel } from "./rules/model.ts";

export class Removals {
  readonly #core: ClusterCore;
  readonly #model: ApplicationModel;
  readonly #members: Members;
  /** The members that writes wait for, each with the pod in which it was last reached. */
  readonly #expected = new Map<Member, PodRecord>();
  /** When each lost member will have been removed. */
  readonly #removedUs = new Map<Member, Micros>();
  #leader: Member | undefined;

  constructor(core: ClusterCore, model: ApplicationModel, members: Members) {
    this.#core = core;
    this.#model = model;
    this.#members = members;
  }

  get blocksWrites(): boolean {
    return this.#removedUs.size > 0;
  }

  get nextUs(): Micros {
    return Math.min(...this.#removedUs.values());
  }

  /** `leader` is the leader in office. Without one, no member is removed. */
  update(leader: Member | undefined): void {
    const isSuccessor = leader !== this.#leader;
    this.#leader = leader;
    if (isSuccessor) this.#removedUs.clear();
    if (leader === undefined) return;
    for (const member of this.#expected.keys())
      if (this.#members.isStandby(member)) this.#expected.delete(member);
    const { now } = this.#core.sim;
    const reached = this.#members.primary.running.filter(
      (one) => one.holdsData && this.#members.reaches(leader, one),
    );
    for (const member of reached) this.#expected.set(member, member.pod);
    for (const [member, pod] of this.#expected) {
      const atUs = reached.includes(member)
        ? undefined
        : (this.#removedUs.get(member) ?? now + this.#removalUs(pod, leader, isSuccessor));
      if (atUs !== undefined && atUs > now) this.#removedUs.set(member, atUs);
      else this.#removedUs.delete(member);
      if (atUs !== undefined && atUs <= now) this.#expected.delete(member);
    }
  }

  #removalUs(pod: PodRecord, leader: Member, isSuccessor: boolean): Micros {
    const { noise } = this.#core;
    const { name, removal, handover, detectionUs, crashDetectionUs, promotionUs } = this.#model;
    const purpose = `removal/${name}`;
    const isSilent = !this.#members.heartbeats.connects(leader.pod.node, pod.node);
    if (isSuccessor)
      return isSilent && removal?.afterElectionUs ? noise.us(purpose, removal.afterElectionUs) : 0;
    if (!isSilent && handover && pod.deletingUs >= 0) return 0;
    const noticedUs = (isSilent ? removal?.detectionUs : crashDetectionUs) ?? detectionUs;
    return noise.us(purpose, noticedUs) + noise.us(purpose, promotionUs);
  }
}
