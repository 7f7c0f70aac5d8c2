/**
 * The experiment that measures request latency in the leader's centre while followers are delayed, lose
 * packets or are killed. Each variant applies one set of such changes, and the variants run in sequence on
 * one cluster.
 */
import { MILLISECOND } from "../../../src/base/units/time.ts";
import type { MeasuredCase } from "./case.ts";
import { overheadUs } from "./constants.ts";
import type { Fields } from "./fields.ts";
import { Harness, type Link } from "./harness.ts";
import { probe } from "./latency.ts";
import { type MeasuredClient, memberOf, membersAt, readSetup, type Setup } from "./setup.ts";
import type { Columns, Statistic, Value } from "./statistic.ts";

interface PathChange extends Link {
  /** The new one-way delay, or null to leave the delay unchanged. */
  readonly oneWayUs: number | null;
  readonly loss: number;
}

export interface Variant {
  readonly label: string;
  readonly changes: readonly PathChange[];
  readonly killed: readonly number[];
  readonly puts: number;
  readonly reads: number;
}

export interface SlowFollowerPlan {
  readonly setup: Setup;
  readonly leader: number;
  readonly client: MeasuredClient;
  readonly variants: readonly Variant[];
}

const PAUSE_MS = 10;
const TRIALS_PER_RUN = 5;
/** The time between applying a variant's changes and its first put. */
const SETTLE_MS = 1000;

export function readSlowFollower(fields: Fields): MeasuredCase<SlowFollowerPlan> {
  const setup = readSetup(fields);
  const leaderName =
    typeof fields.raw("leader") === "string" ? fields.text("leader") : setup.members[0]?.name;
  const leader = memberOf(leaderName ?? "", setup, fields, "leader");
  const centre = fields.textOr("client_dc", setup.members[leader]?.centre ?? "");
  const client = { name: `${centre}->${leaderName}`, centre, member: leader };
  const statistics: Statistic[] = [];
  const variants = fields.each("variants", (variant, index) =>
    readVariant(variant, index, setup, statistics),
  );
  const requests = Math.max(1, ...variants.map(({ puts }) => puts));
  return {
    kind: "slow-follower",
    plan: { setup, leader, client, variants },
    statistics,
    // A run gives many latencies but only one value for counts such as elections. Count it as at most five
    // trials, so that enough runs are simulated.
    trialsPerRun: Math.min(requests, TRIALS_PER_RUN),
    summary: `leader ${leaderName}, ${variants.length} variants`,
  };
}

function readVariant(variant: Fields, index: number, setup: Setup, statistics: Statistic[]): Variant {
  const label = variant.textOr("label", `variant ${index}`);
  const changes = variant.isAbsent("set")
    ? []
    : variant.each("set", (change) => changesOf(change, setup)).flat();
  const killed = variant.isAbsent("kill")
    ? []
    : variant.texts("kill").map((name) => memberOf(name, setup, variant, "kill"));
  const series = (key: string): Value[] =>
    variant.isAbsent(key) ? [] : variant.numbers(key).map((ms) => (ms < 0 ? null : ms));
  const puts = series("raw_put_ms");
  const reads = series("raw_lin_ms");
  // A request goes unanswered only if the cluster has lost its leader, which distorts the latencies. In that
  // case, test the number of unanswered requests and the latency of the answered puts instead.
  const isSettled = [...puts, ...reads].every((value) => value !== null);
  const latency = isSettled ? "latency" : "printed";
  statistics.push(
    { name: `${label}: put`, rule: latency, measured: puts },
    { name: `${label}: linearizable read`, rule: latency, measured: reads },
    {
      name: `${label}: puts not answered in 5 s`,
      rule: "count",
      measured: [failed(variant, "put_failed", puts)],
    },
    {
      name: `${label}: reads not answered in 5 s`,
      rule: "count",
      measured: [failed(variant, "lin_failed", reads)],
    },
    {
      name: `${label}: campaigns and leaders`,
      rule: "count",
      measured: [variant.numberOrNull("elections") ?? 0],
    },
  );
  const answered = puts.filter((one) => one !== null);
  if (!isSettled && answered.length > 0) {
    statistics.push({ name: `${label}: answered put`, rule: "latency", measured: answered });
  }
  return { label, changes, killed, puts: puts.length, reads: reads.length };
}

function failed(variant: Fields, key: string, values: readonly Value[]): number {
  return variant.numberOrNull(key) ?? values.filter((value) => value === null).length;
}

/**
 * Reads a change to the links from one member or centre to another. In the file, `ms` is the new one-way
 * delay and `loss` is the fraction of packets lost.
 */
function changesOf(change: Fields, setup: Setup): PathChange[] {
  const ms = change.numberOrNull("ms");
  const loss = change.numberOr("loss", 0);
  if (loss < 0 || loss > 1) change.addError("loss", "expected a fraction from 0 to 1");
  if (ms !== null && ms < 0) change.addError("ms", "expected a delay of at least 0");
  const at = (key: string): number[] => {
    const found = membersAt(change.text(key), setup);
    if (found.length === 0) change.addError(key, "expected a member or a centre");
    return found;
  };
  const oneWayUs = ms === null ? null : Math.round(ms * MILLISECOND + overheadUs(ms));
  return at("from").flatMap((from) =>
    at("to")
      .filter((to) => to !== from)
      .map((to) => ({ from, to, oneWayUs, loss })),
  );
}

export function simulateSlowFollower(
  { setup, leader, client, variants }: SlowFollowerPlan,
  seed: string,
): Columns {
  const harness = new Harness(setup, seed);
  const columns: Columns = {};
  for (const variant of variants) {
    harness.settle(leader);
    for (const change of variant.changes) {
      const nominal = setup.oneWayUs[placeOf(setup, change.from)]?.[placeOf(setup, change.to)] ?? 0;
      harness.setPath(change, change.oneWayUs ?? nominal, change.loss);
    }
    harness.kill(variant.killed);
    harness.run(SETTLE_MS);
    harness.log = [];
    const puts = probe(harness, client, "put", variant.puts, PAUSE_MS);
    const reads = probe(harness, client, "lin", variant.reads, PAUSE_MS);
    const elections = harness.log.filter(({ what }) => CAMPAIGNS.includes(what)).length;
    const unanswered = (values: readonly Value[]): number => values.filter((value) => value === null).length;
    columns[`${variant.label}: put`] = puts;
    columns[`${variant.label}: linearizable read`] = reads;
    columns[`${variant.label}: answered put`] = puts.filter((one) => one !== null);
    columns[`${variant.label}: puts not answered in 5 s`] = [unanswered(puts)];
    columns[`${variant.label}: reads not answered in 5 s`] = [unanswered(reads)];
    columns[`${variant.label}: campaigns and leaders`] = [elections];
    for (const change of variant.changes) harness.resetPath(change);
    for (const member of variant.killed) harness.start(member);
  }
  return columns;
}

const CAMPAIGNS: readonly string[] = ["pre-candidate", "candidate", "leader"];

function placeOf(setup: Setup, member: number): number {
  return setup.centres.indexOf(setup.members[member]?.centre ?? "");
}
