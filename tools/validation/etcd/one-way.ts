/**
 * The experiment in which some links temporarily drop all packets in one direction. Each variant chooses
 * different links, and the variants run in sequence on one cluster.
 */
import { MILLISECOND } from "../../../src/base/units/time.ts";
import type { MeasuredCase } from "./case.ts";
import type { Fields } from "./fields.ts";
import { firstLine, Harness, type Link } from "./harness.ts";
import { PAUSE_AFTER_OK_MS } from "./leader-kill.ts";
import { type MeasuredClient, membersAt, readSetup, type Setup } from "./setup.ts";
import { addTrial, type Columns, type Statistic, type Value } from "./statistic.ts";
import {
  BUSY_LOAD,
  clientsOf,
  column,
  initialLeader,
  lineTime,
  startRetryClients,
  stopAll,
  WRITES_BEFORE_MS,
} from "./trials.ts";

interface Variant {
  readonly label: string;
  readonly links: readonly Link[];
  readonly trials: number;
}

export interface OneWayPlan {
  readonly setup: Setup;
  readonly leader: number;
  readonly variants: readonly Variant[];
  readonly clients: readonly MeasuredClient[];
  readonly attemptTimeoutMs: number;
  readonly holdMs: number;
}

/** All members must have followed the same leader for this long before the next trial starts. */
const SETTLED_MS = 2500;
const SETTLE_TIMEOUT_MS = 60_000;

export function readOneWay(fields: Fields): MeasuredCase<OneWayPlan> {
  const setup = readSetup(fields);
  const holdMs = fields.positive("hold_ms");
  const read = fields.each("variants", (variant, index) => {
    const label = variant.textOr("label", `variant ${index + 1}`);
    return { label, variant, trials: variant.each("trials", (trial) => trial) };
  });
  const all = read.flatMap(({ trials }) => trials);
  const clients = clientsOf(all, "clients", setup);
  const variants = read.map(({ label, variant, trials }) => ({
    label,
    links: linksOf(variant, setup),
    trials: trials.length,
  }));
  return {
    kind: "one-way",
    plan: {
      setup,
      leader: initialLeader(fields, all, setup),
      variants,
      clients,
      attemptTimeoutMs: fields.positive("attempt_timeout_ms"),
      holdMs,
    },
    statistics: read.flatMap(({ label, trials }) => statisticsOf(label, trials, clients, isBusy(trials))),
    trialsPerRun: Math.min(...variants.map(({ trials }) => trials)),
    summary: `one direction dropped for ${holdMs} ms: ${variants.map(({ label }) => label).join(", ")}`,
  };
}

function isBusy(trials: readonly Fields[]): boolean {
  return trials.some((trial) => trial.numberOr("load", 0) > BUSY_LOAD);
}

function statisticsOf(
  label: string,
  trials: readonly Fields[],
  clients: readonly MeasuredClient[],
  busy: boolean,
): Statistic[] {
  const of = (name: string, rule: Statistic["rule"], read: (trial: Fields) => Value): Statistic =>
    column(`${label}: ${name}`, rule, trials, read);
  const hasElection = trials.some((trial) => !trial.isAbsent("leader"));
  return [
    of("first pre-candidate", "time", (trial) => lineTime(trial, "preCandidate")),
    of("new leader", "time", (trial) => lineTime(trial, "leader")),
    of("old leader steps down", "time", stepDownOf),
    of("leader changes", "count", (trial) => trial.numberOrNull("leaders")),
    of("pre-votes begun until the heal", "count", (trial) => trial.numberOrNull("preVoteRounds")),
    of("pre-votes begun in all", "printed", (trial) => trial.numberOrNull("pre_candidates")),
    ...clients.flatMap(({ name }) => {
      const own = (trial: Fields): Fields => trial.fields("clients").fields(name);
      const isServed = (trial: Fields): Value => (own(trial).isAbsent("first_ok_ms") ? 0 : 1);
      return [
        of(`${name} is served`, "share", isServed),
        // If there is an election, the time to the first write depends on election timers. Otherwise it is
        // the latency of one write, which is not tested if the measuring machine was busy.
        of(`first write ${name}`, hasElection ? "time" : busy ? "printed" : "latency", (trial) =>
          own(trial).numberOrNull("first_ok_ms"),
        ),
        of(`${name} answered`, "printed", (trial) => own(trial).numberOrNull("ok")),
      ];
    }),
  ];
}

/** Reads the first time in `stepdown`, which has the form [[ms, member], …]. */
function stepDownOf(trial: Fields): Value {
  const lines = trial.raw("stepdown");
  const first = Array.isArray(lines) ? (lines[0] as unknown) : undefined;
  const ms: unknown = Array.isArray(first) ? first[0] : undefined;
  return typeof ms === "number" ? ms : null;
}

/**
 * Returns the directed links that a variant takes down. Its `from` and `to` fields each name one or more
 * members or centres. A missing field means all other members.
 */
function linksOf(variant: Fields, setup: Setup): Link[] {
  const side = (key: string): number[] | undefined => {
    if (variant.isAbsent(key)) return undefined;
    const names = Array.isArray(variant.raw(key)) ? variant.texts(key) : [variant.text(key)];
    const members = names.flatMap((name) => membersAt(name, setup));
    if (members.length === 0) variant.addError(key, "expected members");
    return members;
  };
  const [from, to] = [side("from"), side("to")];
  const all = [...setup.members.keys()];
  if (from === undefined && to === undefined) variant.addError("from", "expected a member in from or to");
  return (from ?? all).flatMap((a) => (to ?? all).flatMap((b) => (a === b ? [] : [{ from: a, to: b }])));
}

export function simulateOneWay(plan: OneWayPlan, seed: string): Columns {
  const harness = new Harness(plan.setup, seed);
  const columns: Columns = {};
  for (const variant of plan.variants) {
    for (let trial = 0; trial < variant.trials; trial++)
      addTrial(columns, simulateTrial(harness, plan, variant));
  }
  return columns;
}

function simulateTrial(harness: Harness, plan: OneWayPlan, { label, links }: Variant): Record<string, Value> {
  const { leader, clients: measured, attemptTimeoutMs, holdMs } = plan;
  harness.settle(leader);
  const clients = startRetryClients(harness, measured, attemptTimeoutMs, PAUSE_AFTER_OK_MS);
  harness.run(harness.uniform(...WRITES_BEFORE_MS));
  const partitionUs = harness.nowUs;
  harness.log = [];
  harness.partition(links);
  harness.run(holdMs);
  const healUs = harness.nowUs;
  harness.heal(links);
  stopAll(clients);
  // Wait until all members have agreed on a leader for SETTLED_MS.
  let sinceUs = harness.nowUs;
  harness.waitFor(() => {
    if (!harness.isAgreed()) sinceUs = harness.nowUs;
    return harness.nowUs - sinceUs >= SETTLED_MS * MILLISECOND;
  }, SETTLE_TIMEOUT_MS);
  const count = (what: string, untilUs: number): number =>
    harness.log.filter((line) => line.what === what && line.us <= untilUs).length;
  const values: Record<string, Value> = {
    "first pre-candidate": firstLine(harness.log, "pre-candidate", harness.members, partitionUs, healUs),
    "new leader": firstLine(harness.log, "leader", harness.members, partitionUs, healUs),
    "old leader steps down": firstLine(harness.log, "stepped down", [leader], partitionUs, healUs),
    "leader changes": count("leader", healUs),
    "pre-votes begun until the heal": count("pre-candidate", healUs),
    "pre-votes begun in all": count("pre-candidate", harness.nowUs),
  };
  for (const { client, seen } of clients) {
    const first = seen.firstAfter(partitionUs);
    const isServed = first !== null && partitionUs + first * MILLISECOND <= healUs;
    values[`${client.name} is served`] = isServed ? 1 : 0;
    values[`first write ${client.name}`] = isServed ? first : null;
    values[`${client.name} answered`] = seen.startedWithin(partitionUs, healUs);
  }
  return Object.fromEntries(Object.entries(values).map(([name, value]) => [`${label}: ${name}`, value]));
}
