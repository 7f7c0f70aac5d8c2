/** One direction of some links drops everything for a while, then carries again: variant after variant on one group. */
import { MILLISECOND } from "../../../src/base/units/time.js";
import type { MeasuredCase } from "./case.js";
import type { Fields } from "./fields.js";
import { PAUSE_AFTER_OK_MS } from "./leader-kill.js";
import { firstLine, Life, type Link } from "./life.js";
import { type MeasuredClient, membersAt, readSetup, type Setup } from "./setup.js";
import { addTrial, type Columns, type Statistic, type Value } from "./statistic.js";
import {
  BUSY_LOAD,
  clientsOf,
  column,
  initialLeader,
  lineTime,
  startRetryClients,
  stopAll,
  WRITES_BEFORE_MS,
} from "./trials.js";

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

/** All members have followed one leader for so long when the next trial begins. */
const SETTLED_MS = 2500;
const PATIENCE_MS = 60_000;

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
    trialsPerLife: Math.min(...variants.map(({ trials }) => trials)),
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
  const hasElection = trials.some((trial) => !trial.isNothing("leader"));
  return [
    of("first pre-candidate", "time", (trial) => lineTime(trial, "preCandidate")),
    of("new leader", "time", (trial) => lineTime(trial, "leader")),
    of("old leader steps down", "time", stepDownOf),
    of("leader changes", "count", (trial) => trial.maybe("leaders")),
    of("pre-votes begun until the heal", "count", (trial) => trial.maybe("preVoteRounds")),
    of("pre-votes begun in all", "printed", (trial) => trial.maybe("pre_candidates")),
    ...clients.flatMap(({ name }) => {
      const own = (trial: Fields): Fields => trial.fields("clients").fields(name);
      const isServed = (trial: Fields): Value => (own(trial).isNothing("first_ok_ms") ? 0 : 1);
      return [
        of(`${name} is served`, "share", isServed),
        // An election decides when; else it is the latency of one write.
        of(`first write ${name}`, hasElection ? "time" : busy ? "printed" : "latency", (trial) =>
          own(trial).maybe("first_ok_ms"),
        ),
        of(`${name} answered`, "printed", (trial) => own(trial).maybe("ok")),
      ];
    }),
  ];
}

/** `stepdown`: [[ms, member], …]. */
function stepDownOf(trial: Fields): Value {
  const lines = trial.raw("stepdown");
  const first = Array.isArray(lines) ? (lines[0] as unknown) : undefined;
  const ms: unknown = Array.isArray(first) ? first[0] : undefined;
  return typeof ms === "number" ? ms : null;
}

/** `from` and `to` name a member, a centre or several; one that is missing means all others. */
function linksOf(variant: Fields, setup: Setup): Link[] {
  const side = (key: string): number[] | undefined => {
    if (variant.isNothing(key)) return undefined;
    const names = Array.isArray(variant.raw(key)) ? variant.texts(key) : [variant.text(key)];
    const members = names.flatMap((name) => membersAt(name, setup));
    if (members.length === 0) variant.mistake(key, "expected members");
    return members;
  };
  const [from, to] = [side("from"), side("to")];
  const all = [...setup.members.keys()];
  if (from === undefined && to === undefined) variant.mistake("from", "expected a member in from or to");
  return (from ?? all).flatMap((a) => (to ?? all).flatMap((b) => (a === b ? [] : [{ from: a, to: b }])));
}

export function playOneWay(plan: OneWayPlan, seed: string): Columns {
  const life = new Life(plan.setup, seed);
  const columns: Columns = {};
  for (const variant of plan.variants) {
    for (let trial = 0; trial < variant.trials; trial++) addTrial(columns, playTrial(life, plan, variant));
  }
  return columns;
}

function playTrial(life: Life, plan: OneWayPlan, { label, links }: Variant): Record<string, Value> {
  const { leader, clients: measured, attemptTimeoutMs, holdMs } = plan;
  life.settle(leader);
  const clients = startRetryClients(life, measured, attemptTimeoutMs, PAUSE_AFTER_OK_MS);
  life.run(life.uniform(...WRITES_BEFORE_MS));
  const cutUs = life.nowUs;
  life.log = [];
  life.cut(links);
  life.run(holdMs);
  const healUs = life.nowUs;
  life.heal(links);
  stopAll(clients);
  // Until the group is whole again, and stays so.
  let sinceUs = life.nowUs;
  life.waitFor(() => {
    if (!life.isAgreed()) sinceUs = life.nowUs;
    return life.nowUs - sinceUs >= SETTLED_MS * MILLISECOND;
  }, PATIENCE_MS);
  const count = (what: string, untilUs: number): number =>
    life.log.filter((line) => line.what === what && line.us <= untilUs).length;
  const values: Record<string, Value> = {
    "first pre-candidate": firstLine(life.log, "pre-candidate", life.members, cutUs, healUs),
    "new leader": firstLine(life.log, "leader", life.members, cutUs, healUs),
    "old leader steps down": firstLine(life.log, "stepped down", [leader], cutUs, healUs),
    "leader changes": count("leader", healUs),
    "pre-votes begun until the heal": count("pre-candidate", healUs),
    "pre-votes begun in all": count("pre-candidate", life.nowUs),
  };
  for (const { client, seen } of clients) {
    const first = seen.firstAfter(cutUs);
    const isServed = first !== null && cutUs + first * MILLISECOND <= healUs;
    values[`${client.name} is served`] = isServed ? 1 : 0;
    values[`first write ${client.name}`] = isServed ? first : null;
    values[`${client.name} answered`] = seen.startedWithin(cutUs, healUs);
  }
  return Object.fromEntries(Object.entries(values).map(([name, value]) => [`${label}: ${name}`, value]));
}
