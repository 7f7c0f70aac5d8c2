/** Decides who can lead and who can serve, given which members run and reach each other. */
import type { Micros } from "../../../base/units/time.ts";

/** A running member. */
export interface Peer {
  readonly votes: boolean;
  /** When the member last had all acknowledged writes. It stands in for the length of its log. */
  readonly syncedUs: Micros;
}

/** Whether two members can talk to each other. A member reaches itself. */
export type Reaches<Member> = (a: Member, b: Member) => boolean;

export function majorityOf(voters: number): number {
  return Math.floor(voters / 2) + 1;
}

/** Whether the member reaches `quorum` voters, counting itself. */
export function reachesQuorum<Member extends Peer>(
  member: Member,
  running: readonly Member[],
  reaches: Reaches<Member>,
  quorum: number,
): boolean {
  return running.filter((other) => other.votes && reaches(member, other)).length >= quorum;
}

/**
 * Whether the member would win an election. A voter refuses a candidate whose log is behind its own (Raft's
 * election restriction), so reaching a quorum is not always enough.
 */
export function winsElection<Member extends Peer>(
  candidate: Member,
  running: readonly Member[],
  reaches: Reaches<Member>,
  quorum: number,
): boolean {
  const supporters = running.filter(({ syncedUs }) => syncedUs <= candidate.syncedUs);
  return reachesQuorum(candidate, supporters, reaches, quorum);
}

/** `etcd` has the number of members in each centre. */
export function keepsQuorum(etcd: Readonly<Record<string, number>>, lost: readonly string[]): boolean {
  const sum = (isCounted: (centre: string) => boolean): number =>
    Object.entries(etcd).reduce((total, [centre, members]) => total + (isCounted(centre) ? members : 0), 0);
  return sum((centre) => !lost.includes(centre)) >= majorityOf(sum(() => true));
}

/** The fewest and the most replicas that an even spread over `centres` can put into `inside` of them. */
export function evenSpread(replicas: number, inside: number, centres: number): [least: number, most: number] {
  const [each, extra] = [Math.floor(replicas / centres), replicas % centres];
  return [inside * each + Math.max(0, extra - (centres - inside)), inside * each + Math.min(extra, inside)];
}
