/**
 * Coverage counters of the fuzzer: how often each kind of fault and each protocol transition occurred. The
 * names are keys of the --json output and must not change.
 */
import type { TcpCounters } from "../../src/etcd/tcp/endpoint.ts";

/**
 * The kinds of fault that are counted. A planned fault that is skipped, such as killing a member that is
 * already down, is not counted.
 */
const FAULT_KINDS = [
  "kill -9",
  "power off",
  "power off of several at once",
  "restart",
  "cut of one direction",
  "isolated member",
  "isolated member, from clients too",
  "isolated centre",
  "flapping line",
  "lossy line",
  "line with jitter",
  "slow line",
  "slow disk",
  "learner to be added",
  "voter to be added",
  "learner to be promoted",
  "member to be removed",
  "disk lost",
  "lead to be moved",
  "compaction",
  "burst of puts",
  "quota filled",
] as const;

/** The transitions and notable code paths of Raft and of the etcd server. */
const TRANSITIONS = [
  "pre-vote round",
  "pre-vote granted",
  "pre-vote refused by lease",
  "pre-vote refused by log",
  "candidacy",
  "vote granted",
  "vote refused by log",
  "vote refused, given to another",
  "vote request unheard by lease",
  "leader elected",
  "candidate gave way",
  "leader stepped down for a higher term",
  "leader stepped down by check quorum",
  "append while probing",
  "append while replicating",
  "append refused",
  "append refused with a term as hint",
  "log truncated",
  "snapshot taken",
  "snapshot sent",
  "snapshot delivered",
  "snapshot failed",
  "snapshot installed",
  "read index asked of the leader",
  "read held before the term's first commit",
  "read asked again",
  "read given up for a new leader",
  "proposal handed on",
  "proposal held without a leader",
  "proposal refused in a transfer",
  "request timed out at the member",
  "too many requests",
  "transfer of the lead done",
  "transfer of the lead given up",
  "transfer of the lead refused",
  "learner added",
  "voter added",
  "learner promoted",
  "member removed",
  "leader removed",
  "promotion refused, not in sync",
  "change refused, too few started",
  "change refused, unhealthy",
  "removed member ended itself",
  "restart with unsynced entries lost",
  "restart with a torn write",
  "election timer advanced at start",
  "message by a request of its own",
  "request handed on to the leader",
  "lease expired",
  "lease renewed",
  "watch brought up",
  "watch resumed",
  "watch compacted",
  "store compacted",
  "quota alarm raised",
  "quota alarm taken back",
  "learner refused a request",
  "serializable read behind",
  "client timed out",
  "client found a connection closed",
  "client was refused",
  "client was reset",
] as const;

export type FaultKind = (typeof FAULT_KINDS)[number];
export type Transition = (typeof TRANSITIONS)[number];

const TCP_TRANSITIONS: Readonly<Record<keyof TcpCounters, string>> = {
  retransmissions: "TCP retransmission",
  fastRetransmissions: "TCP fast retransmission",
  resets: "TCP reset",
  refusals: "TCP refusal",
  dialTimeouts: "TCP dial timed out",
  keepAliveProbes: "TCP keep-alive probe",
  timeouts: "TCP connection given up",
};

const LABELS: Readonly<Record<string, string>> = {
  "power off of several at once": "power off of several members",
  "cut of one direction": "one-way link failure",
  "flapping line": "flapping link",
  "lossy line": "lossy link",
  "line with jitter": "link with jitter",
  "slow line": "slow link",
  "lead to be moved": "leadership transfer requested",
  "vote refused, given to another": "vote refused, already voted",
  "vote request unheard by lease": "vote request ignored during the leader lease",
  "candidate gave way": "candidate became follower",
  "read index asked of the leader": "ReadIndex sent to the leader",
  "read asked again": "ReadIndex retried",
  "read given up for a new leader": "read failed by a leader change",
  "proposal handed on": "proposal forwarded",
  "transfer of the lead done": "leadership transfer completed",
  "transfer of the lead given up": "leadership transfer timed out",
  "transfer of the lead refused": "leadership transfer refused",
  "removed member ended itself": "removed member exited",
  "message by a request of its own": "peer message sent as a separate request",
  "request handed on to the leader": "request forwarded to the leader",
  "watch brought up": "watch caught up",
  "quota alarm taken back": "quota alarm disarmed",
  "serializable read behind": "stale serializable read",
} satisfies Partial<Record<FaultKind | Transition, string>>;

/** The name of a counter in printed reports, which may differ from its key in the --json output. */
export function labelOf(key: string): string {
  return LABELS[key] ?? key;
}

/**
 * How often each kind of fault (`faults`) and each protocol transition (`turns`) occurred, including zero
 * counts.
 */
export interface Counts {
  readonly faults: Record<string, number>;
  readonly turns: Record<string, number>;
}

export function zeroCounts(): Counts {
  const zeros = (names: readonly string[]) => Object.fromEntries(names.map((name) => [name, 0]));
  return { faults: zeros(FAULT_KINDS), turns: zeros([...TRANSITIONS, ...Object.values(TCP_TRANSITIONS)]) };
}

export class Counter {
  readonly counts = zeroCounts();

  fault(kind: FaultKind): void {
    this.counts.faults[kind] = (this.counts.faults[kind] ?? 0) + 1;
  }

  transition(transition: Transition): void {
    this.counts.turns[transition] = (this.counts.turns[transition] ?? 0) + 1;
  }

  tcp(tally: TcpCounters): void {
    for (const [name, transition] of Object.entries(TCP_TRANSITIONS))
      this.counts.turns[transition] = (this.counts.turns[transition] ?? 0) + tally[name as keyof TcpCounters];
  }
}

/** Adds `more` to `sum` in place. */
export function addCounts(sum: Counts, more: Counts): void {
  for (const part of ["faults", "turns"] as const)
    for (const [name, count] of Object.entries(more[part])) sum[part][name] = (sum[part][name] ?? 0) + count;
}

/** Returns the faults and transitions that never occurred. */
export function missingOf({ faults, turns }: Counts): string[] {
  return [...Object.entries(faults), ...Object.entries(turns)]
    .filter(([, count]) => count === 0)
    .map(([name]) => name);
}
