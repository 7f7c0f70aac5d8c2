/**
 * The experiment in which the links between the leader and the other members go down temporarily, in one or
 * both directions. Clients write to the other members and read from the leader.
 */

import { MILLISECOND } from "../../../src/base/units/time.ts";
import type { MeasuredCase } from "./case.ts";
import type { Fields } from "./fields.ts";
import { firstLine, Harness, type Link } from "./harness.ts";
import { countsOfRounds, electionOf, PAUSE_AFTER_OK_MS, winners } from "./leader-kill.ts";
import { retryReader } from "./readers.ts";
import { type MeasuredClient, membersAt, readSetup, type Setup } from "./setup.ts";
import { addTrial, type Columns, type Rule } from "./statistic.ts";
import {
  clientsOf,
  column,
  columnsByClient,
  firstWrites,
  initialLeader,
  lineTime,
  startRetryClients,
  stopAll,
  WRITES_BEFORE_MS,
} from "./trials.ts";

export interface IsolatedPlan {
  readonly setup: Setup;
  readonly leader: number;
  /** The links that go down. */
  readonly links: readonly Link[];
  readonly clients: readonly MeasuredClient[];
  readonly attemptTimeoutMs: number;
  readonly holdMs: number;
  readonly trials: number;
}

/** How long the old leader was observed after it learned of the new leader. */
const WATCHED_AFTER_REJOIN_MS = 2500;
/** How long to wait for the old leader to rejoin. */
const REJOIN_TIMEOUT_MS = 60_000;
/**
 * The timeout and pauses of the two clients that read from the old leader. They give about 12 linearizable
 * and 90 serializable read attempts during a 4 s partition.
 */
const LIN_TIMEOUT_MS = 300;
const LIN_PAUSE_MS = 20;
const SER_PAUSE_MS = 40;

export function readLeaderIsolated(fields: Fields): MeasuredCase<IsolatedPlan> {
  const setup = readSetup(fields);
  const trials = fields.each("trials", (trial) => trial);
  const leader = initialLeader(fields, trials, setup);
  const clients = clientsOf(trials, "first_ok_ms", setup);
  const { links, isIsolated, isBothWays } = partitionOf(fields, leader, setup);
  const never: Rule = { description: "no linearizable read at an isolated leader", min: 0, max: 0 };
  const changes = isBothWays ? leaderChanges(setup) : "count";
  const has = (key: string): boolean => trials.some((trial) => trial.has(key));
  const optional = (name: string, rule: Rule, key: string) =>
    has(key) ? [column(name, rule, trials, (trial) => trial.numberOrNull(key))] : [];
  return {
    kind: "leader-isolated",
    plan: {
      setup,
      leader,
      links,
      clients,
      attemptTimeoutMs: fields.positive("attempt_timeout_ms"),
      holdMs: fields.positive("hold_ms"),
      trials: trials.length,
    },
    statistics: [
      ...(setup.preVote
        ? [column("first pre-candidate", "time", trials, (trial) => lineTime(trial, "preCandidate"))]
        : [column("first candidate", "time", trials, (trial) => lineTime(trial, "candidate"))]),
      column("new leader", "time", trials, (trial) => lineTime(trial, "leader")),
      column("first write, any client", "time", trials, (trial) => trial.numberOrNull("first_ok_any_ms")),
      ...columnsByClient("first write", "time", trials, "first_ok_ms", clients),
      ...optional("old leader steps down", "time", "old_leader_stepdown_ms"),
      ...optional("old leader hears the new one, after the heal", "time", "rejoin_after_heal_ms"),
      ...optional("old leader follows for good, after the cut", "time", "last_rejoin_after_cut_ms"),
      ...optional(
        "linearizable reads at the old leader",
        isIsolated ? never : "printed",
        "lin_reads_ok_during_cut",
      ),
      ...optional("serializable reads at the old leader", "printed", "ser_reads_ok_during_cut"),
      ...optional("leader changes after the heal", changes, "leader_changes_after_heal"),
      ...(has("max_write_gap_around_heal_ms")
        ? columnsByClient("gap around the heal", "printed", trials, "max_write_gap_around_heal_ms", clients)
        : []),
      ...countsOfRounds(trials),
      ...winners(trials, setup),
    ],
    trialsPerRun: trials.length,
    summary: `leader ${setup.members[leader]?.name} partitioned for ${fields.positive("hold_ms")} ms (${fields.textOr("direction", "both")}), ${trials.length} trials`,
  };
}

/**
 * Returns the test for the number of leader changes after the partition heals. With pre-vote there must be
 * none. Without it, a member that returns with a higher term deposes the leader, so the count is compared
 * with the measured one.
 */
function leaderChanges(setup: Setup): Rule {
  return setup.preVote ? { description: "no leader change on heal with pre-vote", min: 0, max: 0 } : "count";
}

/**
 * The links that go down. `isIsolated` means that all the leader's links are down in at least one direction,
 * so it cannot complete a round trip to a majority.
 */
interface Partition {
  readonly links: Link[];
  readonly isIsolated: boolean;
  readonly isBothWays: boolean;
}

/**
 * Reads which links go down. The recording either lists them (`[["m1", "m2"], …]` or `[{from, to}, …]`) or
 * has a `direction` field. A direction is "both", a pair of members or centres ("m1->m2",
 * "leader->followers"), or a word such as "out" or "in" as seen from the leader.
 */
function partitionOf(fields: Fields, leader: number, setup: Setup): Partition {
  const others = [...setup.members.keys()].filter((member) => member !== leader);
  const outward = others.map((to) => ({ from: leader, to }));
  const inward = others.map((from) => ({ from, to: leader }));
  const toPartition = (links: Link[]): Partition => {
    const has = (wanted: readonly Link[]): boolean =>
      wanted.every((one) => links.some(({ from, to }) => from === one.from && to === one.to));
    return { links, isIsolated: has(outward) || has(inward), isBothWays: has(outward) && has(inward) };
  };
  for (const key of ["links", "cut", "cuts", "drop", "dropped", "blocked"]) {
    if (Array.isArray(fields.raw(key))) return toPartition(explicitLinks(fields, key, setup));
  }
  const direction = fields.textOr("direction", "both");
  if (/^both/i.test(direction)) return toPartition([...outward, ...inward]);
  const [, fromName, toName] = /^(.+?)\s*(?:->|→|_to_|-to-| to )\s*(.+)$/.exec(direction) ?? [];
  const side = (name: string): number[] =>
    LEADER.test(name) ? [leader] : OTHERS.test(name) ? others : membersAt(name, setup);
  const pairs = side(fromName ?? "").flatMap((from) => side(toName ?? "").map((to) => ({ from, to })));
  const links = pairs.filter(({ from, to }) => from !== to);
  if (links.length > 0) return toPartition(links);
  if (OUTWARD.test(direction)) return toPartition(outward);
  if (INWARD.test(direction)) return toPartition(inward);
  fields.addError(
    "direction",
    'expected "both", a pair like "m1->m2", or a direction from ("out") or to ("in") the leader',
  );
  return toPartition(outward);
}

const LEADER = /^(the )?(old[-_ ]?)?leader$/i;
const OTHERS = /^(the )?(others?|followers?|rest|all|peers|majority)$/i;
const OUTWARD = /^(out|from|egress|send|tx)|out$|outgoing|outbound|from[-_ ]?leader/i;
const INWARD = /^(in|to|ingress|recei|rx)|in$|incoming|inbound|to[-_ ]?leader/i;

function explicitLinks(fields: Fields, key: string, setup: Setup): Link[] {
  const list = fields.raw(key) as readonly unknown[];
  return list.flatMap((item): Link[] => {
    const [from, to] = Array.isArray(item)
      ? (item as unknown[])
      : typeof item === "object" && item !== null
        ? [(item as Record<string, unknown>).from, (item as Record<string, unknown>).to]
        : String(item).split("->");
    const links = membersAt(String(from), setup).flatMap((a) =>
      membersAt(String(to), setup).map((b) => ({ from: a, to: b })),
    );
    if (links.length === 0) fields.addError(key, "expected pairs of members");
    return links;
  });
}

export function simulateLeaderIsolated(plan: IsolatedPlan, seed: string): Columns {
  const { setup, leader } = plan;
  const harness = new Harness(setup, seed);
  const others = harness.members.filter((member) => member !== leader);
  const columns: Columns = {};
  for (let trial = 0; trial < plan.trials; trial++) {
    harness.settle(leader);
    if (setup.randomPhases) {
      harness.restartFollowers(leader);
      harness.settle(leader);
    }
    const clients = startRetryClients(harness, plan.clients, plan.attemptTimeoutMs, PAUSE_AFTER_OK_MS);
    const lin = retryReader(harness, leader, false, LIN_TIMEOUT_MS, LIN_PAUSE_MS);
    const ser = retryReader(harness, leader, true, LIN_TIMEOUT_MS, SER_PAUSE_MS);
    harness.run(harness.uniform(...WRITES_BEFORE_MS));
    const partitionUs = harness.nowUs;
    harness.log = [];
    harness.partition(plan.links);
    harness.run(plan.holdMs);
    const healUs = harness.nowUs;
    harness.heal(plan.links);
    const rejoined = (): number | null => firstLine(harness.log, "elected", [leader], healUs);
    // A leader that was never deposed has no new leader to discover.
    const keptLead = (): boolean =>
      harness.log.every(({ what, member }) => member !== leader || what !== "lost");
    harness.waitFor(() => rejoined() !== null || keptLead(), REJOIN_TIMEOUT_MS);
    harness.run(WATCHED_AFTER_REJOIN_MS);
    // Wait until all members agree on a leader, as the measuring program did before it ended a trial.
    harness.waitFor(() => harness.isAgreed(), REJOIN_TIMEOUT_MS);
    const elected = harness.log.filter(
      (line) => line.what === "elected" && line.member === leader && line.us >= healUs,
    );
    const last = elected.at(-1);
    addTrial(columns, {
      ...electionOf(harness, others, partitionUs, healUs),
      ...firstWrites(clients, partitionUs),
      "old leader steps down": firstLine(harness.log, "stepped down", [leader], partitionUs),
      "old leader hears the new one, after the heal": rejoined(),
      "old leader follows for good, after the cut":
        last === undefined ? null : (last.us - partitionUs) / MILLISECOND,
      "linearizable reads at the old leader": lin.seen.startedWithin(partitionUs, healUs),
      "serializable reads at the old leader": ser.seen.startedWithin(partitionUs, healUs),
      "leader changes after the heal": harness.log.filter(
        (line) => line.what === "leader" && line.us >= healUs,
      ).length,
      ...Object.fromEntries(
        clients.map(({ client, seen }) => [
          `gap around the heal ${client.name}`,
          seen.longestGap(healUs, harness.nowUs),
        ]),
      ),
    });
    stopAll([...clients, lin, ser]);
    harness.waitFor(() => clients.every(({ writer }) => writer.isFinished), 2 * plan.attemptTimeoutMs);
  }
  return columns;
}
