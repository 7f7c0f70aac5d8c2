/**
 * Tracks the group's leadership for the metrics, using global knowledge that no member has. A member counts
 * as the leader only while it is running and can exchange packets with a quorum of its voters. The caller
 * must report every change of a role, process or link that could affect this.
 */
import { assert, present } from "../../base/assert.ts";
import type { Micros } from "../../base/units/time.ts";
import type { Role } from "../../raft/state.ts";
import type { EtcdModel, MemberNumber } from "../model.ts";
import type { EtcdSimulation } from "../simulation.ts";
import type { ElectionCause, ElectionRow } from "./results.ts";

interface Campaign {
  readonly isUnnecessary: boolean;
}

export class Leadership {
  readonly elections: ElectionRow[] = [];
  readonly #model: EtcdModel;
  readonly #warmUpUs: Micros;
  /** Called when the group gains a leader with a quorum. */
  readonly #onLeader: () => void;
  #world: EtcdSimulation | undefined;
  /** The current leader with a quorum, if any. */
  #leader: MemberNumber | undefined;
  #leaderlessSinceUs: Micros = 0;
  #leaderlessUs: Micros = 0;
  /**
   * The most recently elected leader, whether or not it still leads. The next field holds the incarnation of
   * its process at that election, to detect a restart.
   */
  #lastLeader: MemberNumber | undefined;
  #lastLeaderIncarnation = 0;
  /** The last time at which the most recently elected leader was down or had no quorum. */
  #lastLeaderUnhealthyUs: Micros = 0;
  #isLastLeaderUnhealthy = true;
  readonly #campaignOf: (Campaign | undefined)[] = [];
  #campaigns = 0;
  #campaignsSinceElection = 0;
  #transferTo: MemberNumber | undefined;
  #hasQuorum = false;
  #quorumLostUs: Micros | undefined;
  #termAtWarmUp = 0;
  #term = 0;

  constructor(model: EtcdModel, warmUpUs: Micros, onLeader: () => void) {
    this.#model = model;
    this.#warmUpUs = warmUpUs;
    this.#onLeader = onLeader;
  }

  /** Call this before the group starts. */
  attach(world: EtcdSimulation): void {
    this.#world = world;
  }

  /** The current leader, or undefined if there is no leader with a quorum. */
  get leader(): MemberNumber | undefined {
    return this.#leader;
  }

  /** When the group last lost its quorum. */
  get quorumLostUs(): Micros | undefined {
    return this.#quorumLostUs;
  }

  /** The total time without a leader since the warm-up ended. */
  get leaderlessUs(): Micros {
    return this.#leaderlessUs + (this.#leader === undefined ? this.#leaderlessSoFarUs() : 0);
  }

  /** The number of campaigns since the warm-up ended, including pre-vote rounds. */
  get campaigns(): number {
    return this.#campaigns;
  }

  /** The increase in the highest Raft term since the warm-up ended. */
  get terms(): number {
    return this.#term - this.#termAtWarmUp;
  }

  /** Whether one of these voters, given by their Raft ids, can exchange packets with a majority of them. */
  hasConnectedMajority(voters: readonly number[]): boolean {
    return voters.some((id) => this.#isMajority(id - 1, voters));
  }

  /** Records the target of a requested leadership transfer, or undefined if the request failed. */
  transferTo(member: MemberNumber | undefined): void {
    this.#transferTo = member;
  }

  /** Handles a change of a member's role. */
  role(member: MemberNumber, role: Role, before: Role, term: number): void {
    const { now } = this.#simulation;
    this.#term = Math.max(this.#term, term);
    if (now < this.#warmUpUs) this.#termAtWarmUp = this.#term;
    const leaderlessUs = this.#leader === undefined ? now - this.#leaderlessSinceUs : 0;
    this.update();
    if (role === "pre-candidate" || (role === "candidate" && before !== "pre-candidate")) {
      if (now >= this.#warmUpUs) this.#campaigns++;
      this.#campaignsSinceElection++;
      this.#campaignOf[member] = { isUnnecessary: this.#wasLastLeaderHealthy(now) };
    }
    if (role === "leader") this.#elected(member, term, leaderlessUs);
  }

  /** Re-evaluates the leadership after a change of a role, a process, a link or the membership. */
  update(): void {
    const world = this.#simulation;
    const { now } = world;
    const lastLeader = this.#lastLeader;
    if (lastLeader !== undefined) {
      const member = world.group.member(lastLeader);
      const isUnhealthy =
        member.incarnation !== this.#lastLeaderIncarnation || !this.#isConnected(lastLeader);
      if (isUnhealthy || this.#isLastLeaderUnhealthy) this.#lastLeaderUnhealthyUs = now;
      this.#isLastLeaderUnhealthy = isUnhealthy;
    }
    this.#updateQuorum(now);
    const leader = this.#findLeader();
    if (leader === this.#leader) return;
    if (leader === undefined) this.#leaderlessSinceUs = now;
    else if (this.#leader === undefined) this.#leaderlessUs += this.#leaderlessSoFarUs();
    this.#leader = leader;
    if (leader !== undefined) this.#onLeader();
  }

  get #simulation(): EtcdSimulation {
    return present(this.#world, "attach must be called before the group starts");
  }

  #elected(member: MemberNumber, term: number, leaderlessUs: Micros): void {
    const { now, group } = this.#simulation;
    const before = this.#lastLeader;
    this.elections.push({
      atUs: now,
      term,
      leader: this.#nameOf(member),
      centre: this.#centreOf(member),
      before: before === undefined ? null : this.#nameOf(before),
      cause: this.#causeOf(member),
      campaigns: this.#campaignsSinceElection,
      leaderlessUs,
    });
    this.#lastLeader = member;
    this.#lastLeaderIncarnation = group.member(member).incarnation;
    this.#isLastLeaderUnhealthy = false;
    this.#lastLeaderUnhealthyUs = Number.NEGATIVE_INFINITY;
    this.#campaignsSinceElection = 0;
    this.#transferTo = undefined;
    this.#campaignOf.length = 0;
    this.update();
  }

  #causeOf(member: MemberNumber): ElectionCause {
    if (this.#lastLeader === undefined) return "first";
    if (this.#transferTo === member) return "transfer";
    return this.#campaignOf[member]?.isUnnecessary === true ? "unnecessary" : "needed";
  }

  /**
   * Whether the last leader has been running and connected for two election timeouts, which is the longest
   * that an election timer can run.
   */
  #wasLastLeaderHealthy(now: Micros): boolean {
    if (this.#lastLeader === undefined || this.#isLastLeaderUnhealthy) return false;
    return now - this.#lastLeaderUnhealthyUs >= 2 * this.#model.electionUs;
  }

  #updateQuorum(now: Micros): void {
    const hasQuorum = this.#model.members.some((_, member) => this.#isConnected(member));
    if (this.#hasQuorum && !hasQuorum) this.#quorumLostUs = now;
    this.#hasQuorum = hasQuorum;
  }

  #findLeader(): MemberNumber | undefined {
    const { group } = this.#simulation;
    let leader: MemberNumber | undefined;
    let term = -1;
    for (const member of group.members) {
      if (member.role !== "leader" || member.term <= term || !this.#isConnected(member.number)) continue;
      leader = member.number;
      term = member.term;
    }
    return leader;
  }

  /**
   * Whether the member is running and can exchange packets with a majority of its voters, counting only
   * running ones. In a joint configuration, it needs a majority of both the old and the new voters.
   */
  #isConnected(member: MemberNumber): boolean {
    const configuration = this.#simulation.group.member(member).server?.configuration;
    if (configuration === undefined) return false;
    const { voters, votersOutgoing } = configuration;
    return (
      this.#isMajority(member, voters) &&
      (votersOutgoing.length === 0 || this.#isMajority(member, votersOutgoing))
    );
  }

  #isMajority(member: MemberNumber, voters: readonly number[]): boolean {
    const { group, network } = this.#simulation;
    let count = 0;
    for (const id of voters) {
      const other = id - 1;
      if (group.member(other).server === undefined) continue;
      const [from, to] = [group.hostOf(member), group.hostOf(other)];
      if (from === to || (network.isReachable(from, to) && network.isReachable(to, from))) count++;
    }
    return 2 * count > voters.length;
  }

  #leaderlessSoFarUs(): Micros {
    return Math.max(0, this.#simulation.now - Math.max(this.#leaderlessSinceUs, this.#warmUpUs));
  }

  #nameOf(member: MemberNumber): string {
    return this.#simulation.group.member(member).name;
  }

  #centreOf(member: MemberNumber): string {
    const host = this.#simulation.group.hostOf(member);
    const centre = this.#model.hosts[host]?.centre;
    assert(centre !== undefined, `host ${host} has no centre`);
    return centre;
  }
}
