/**
 * The etcd members that a forced recovery could not stop, because they were down or cut off. They keep their data and
 * their configuration, and form a second quorum if enough of them reach each other.
 *
 * Their state is calculated, and leaves out the seconds that a start and an election take. A member exits when a peer
 * answers that it was removed (errMemberRemoved in etcd's rafthttp). It does not record that, and its kubelet restarts
 * it, so it is down only while it reaches such a peer. A restored cluster has another id, and is ignored.
 */
import { majority } from "../raft/quorum.ts";

interface MemberHosts {
  locationOf(member: number): number;
  /** Whether a new connection between two locations succeeds. */
  reaches(from: number, to: number): boolean;
  isFailed(member: number): boolean;
  /** Whether the member reaches a running member of the current cluster. */
  reachesCluster(member: number): boolean;
}

interface FormerCluster {
  readonly quorum: number;
  readonly voters: Set<number>;
  hasCurrentId: boolean;
}

export class FormerMembers {
  readonly #hosts: MemberHosts;
  #clusters: FormerCluster[] = [];

  constructor(hosts: MemberHosts) {
    this.#hosts = hosts;
  }

  /** Whether enough members are left for a quorum, even if they are down. */
  get canFormQuorum(): boolean {
    return this.#clusters.length > 0;
  }

  /** Adds the voters that remain of a cluster of `size` voters. */
  add(voters: readonly number[], size: number): void {
    const quorum = majority(size);
    if (voters.length >= quorum) this.#clusters.push({ quorum, voters: new Set(voters), hasCurrentId: true });
  }

  clusterIdChanged(): void {
    for (const cluster of this.#clusters) cluster.hasCurrentId = false;
  }

  /** Forgets a member that was stopped permanently or wiped. */
  delete(member: number): void {
    for (const { voters } of this.#clusters) voters.delete(member);
    this.#clusters = this.#clusters.filter(({ voters, quorum }) => voters.size >= quorum);
  }

  /** Returns the members that accept writes, because they reach one that a quorum can elect. */
  writable(): number[] {
    const { locationOf, reaches, isFailed, reachesCluster } = this.#hosts;
    return this.#clusters.flatMap(({ quorum, voters, hasCurrentId }) => {
      const running = [...voters].filter((one) => !isFailed(one) && !(hasCurrentId && reachesCluster(one)));
      const peersOf = (one: number): number[] =>
        running.filter((other) => reaches(locationOf(one), locationOf(other)));
      return running.filter((one) => peersOf(one).some((leader) => peersOf(leader).length >= quorum));
    });
  }

  isWritableFrom(location: number): boolean {
    const { locationOf, reaches } = this.#hosts;
    return this.canFormQuorum && this.writable().some((one) => reaches(location, locationOf(one)));
  }
}
