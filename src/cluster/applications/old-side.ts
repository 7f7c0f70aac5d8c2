/**
 * The processes of an application that can run without the knowledge of its cluster. Deleting a pod does not stop it
 * while its kubelet is cut off. A site that has kept its own etcd quorum restarts the pods that it knew, although its
 * control plane is not simulated.
 */
import type { ClusterCore } from "../core.ts";
import type { PodRecord } from "../store/records.ts";
import type { Member, Members } from "./members.ts";

export class OldSide {
  /** A fence also stops the processes in these centres whose members have moved on. */
  readonly fencedCentres = new Set<number>();
  readonly #core: ClusterCore;
  readonly #members: Members;
  readonly #isRunning: (pod: PodRecord) => boolean;
  /** The former pods of members, each with its member for as long as the two have one volume. */
  readonly #orphans = new Map<Member, Member | undefined>();

  constructor(core: ClusterCore, members: Members, isRunning: (pod: PodRecord) => boolean) {
    this.#core = core;
    this.#members = members;
    this.#isRunning = isRunning;
  }

  /** Is called before the member gets a new pod. Returns what stands for the old one, unless its kubelet stops it. */
  podReplaced(member: Member, keepsVolume: boolean): Member | undefined {
    const members = this.#members;
    const { pod, node, standing } = member;
    if (pod.node < 0 || (node >= 0 && node !== pod.node) || members.reachesApi(pod)) return undefined;
    if (standing === "fenced" || members.leftOut.isIdle(member)) return undefined;
    const votes = member.votes || members.outvoted.has(member);
    const orphan: Member = { ...member, votes, standing: "detached" };
    this.#orphans.set(orphan, keepsVolume ? member : undefined);
    return orphan;
  }

  /** The member has gone on without the data of its former pods. */
  emptied(member: Member): void {
    for (const [orphan, heir] of this.#orphans) if (heir === member) this.#orphans.set(orphan, undefined);
  }

  /** A volume that the new pod has attached is no longer available to the old one. */
  update(): void {
    const members = this.#members;
    for (const [orphan, heir] of this.#orphans) {
      const isStopped = members.reachesApi(orphan.pod) || this.fencedCentres.has(members.homeOf(orphan));
      if (isStopped || (heir !== undefined && members.started.includes(heir))) this.#orphans.delete(orphan);
    }
  }

  /** The members and former pods that could accept or confirm a write. */
  get alive(): Member[] {
    const members = this.#members;
    return [...members.all, ...this.#orphans.keys()].filter(
      (one) =>
        one.standing !== "fenced" &&
        !members.leftOut.isIdle(one) &&
        one.pod.node >= 0 &&
        (this.#isRunning(one.pod) || this.hasOwnControlPlane(one)),
    );
  }

  isOrphan(one: Member): boolean {
    return this.#orphans.has(one);
  }

  /** Returns the member that will get the writes of a former pod, with its volume. */
  heirOf(orphan: Member): Member | undefined {
    return this.#orphans.get(orphan);
  }

  hasOwnControlPlane({ pod }: Member): boolean {
    const centre = this.#members.centreOf(pod);
    return centre >= 0 && !this.#members.isPlaced && this.#core.api.hasFormerQuorum(centre);
  }
}
