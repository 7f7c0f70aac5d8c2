/** Reads the measured cluster from a file and builds the model to simulate. */

import { MILLISECOND, type Micros } from "../../../src/base/units/time.ts";
import {
  ETCD_MODEL_DEFAULTS,
  type EtcdCosts,
  type EtcdModel,
  type HostModel,
  type MemberModel,
  type PathModel,
} from "../../../src/etcd/model.ts";
import { COSTS, overheadUs } from "./constants.ts";
import type { Fields } from "./fields.ts";

export interface MeasuredMember {
  readonly name: string;
  readonly centre: string;
  /**
   * How much later this member's Raft ticks occur than those of a reference member, or undefined if that was
   * not recorded.
   */
  readonly phaseUs: Micros | undefined;
}

/**
 * The measured cluster and its etcd settings. It must be serialisable, because it is sent to worker threads.
 */
export interface Setup {
  readonly members: readonly MeasuredMember[];
  /** The members' centres in order of first appearance. */
  readonly centres: readonly string[];
  /**
   * The one-way delays between centres, indexed like `centres`. Each is half a measured round trip, or else
   * the configured delay plus the emulator's overhead.
   */
  readonly oneWayUs: readonly (readonly Micros[])[];
  readonly heartbeatUs: Micros;
  readonly electionUs: Micros;
  readonly preVote: boolean;
  /** Whether each follower is restarted at a random time before each trial. */
  readonly randomPhases: boolean;
  readonly snapshotCount: number;
  readonly snapshotCatchUpEntries: number;
}

/**
 * A client of the measured cluster. The recordings name it by its own centre and the member that it contacts,
 * such as `P->m1`.
 */
export interface MeasuredClient {
  readonly name: string;
  readonly centre: string;
  readonly member: number;
}

/** Reads the fields that all etcd recordings share. */
export function readSetup(fields: Fields): Setup {
  const named = fields.each("members", (member) => ({
    name: member.text("name"),
    centre: member.text("dc"),
  }));
  const phases = phasesOf(
    fields,
    named.map(({ name }) => name),
  );
  const members = named.map((member, index) => ({ ...member, phaseUs: phases[index] }));
  const centres = [...new Set(named.map(({ centre }) => centre))];
  const heartbeatMs = fields.positive("heartbeat_ms");
  const electionMs = fields.positive("election_ms");
  if (electionMs < heartbeatMs) fields.addError("election_ms", "expected at least one heartbeat");
  const options = optionsOf(fields);
  return {
    members,
    centres,
    oneWayUs: delaysOf(fields, centres),
    heartbeatUs: Math.round(heartbeatMs * MILLISECOND),
    electionUs: Math.round(electionMs * MILLISECOND),
    preVote: fields.flagOr("pre_vote", options.get("pre-vote") !== "false"),
    randomPhases: /random/i.test(fields.textOr("tick_phases", "")),
    snapshotCount: Number(options.get("snapshot-count") ?? ETCD_MODEL_DEFAULTS.snapshotCount),
    // etcd 3.6 dropped the "experimental-" prefix from this flag.
    snapshotCatchUpEntries: Number(
      options.get("experimental-snapshot-catchup-entries") ??
        options.get("snapshot-catchup-entries") ??
        ETCD_MODEL_DEFAULTS.snapshotCatchUpEntries,
    ),
  };
}

/** Parses etcd flags written as "--name=value" or as "--name" followed by the value. */
function optionsOf(fields: Fields): Map<string, string> {
  const options = new Map<string, string>();
  if (!fields.has("options")) return options;
  const words = fields.texts("options");
  for (const [index, word] of words.entries()) {
    const [, name, value] = /^--([^=]+)(?:=(.*))?$/.exec(word) ?? [];
    if (name !== undefined) options.set(name, value ?? words[index + 1] ?? "true");
  }
  return options;
}

/** Parses a client name such as "P->m1". If it is invalid, records an error for the field `key`. */
export function clientOf(name: string, setup: Setup, fields: Fields, key: string): MeasuredClient {
  const [, centre, memberName] = /^(.+)->(.+)$/.exec(name) ?? [];
  const member = setup.members.findIndex((one) => one.name === memberName);
  if (centre === undefined || member < 0 || !setup.centres.includes(centre)) {
    fields.addError(key, `expected clients like "${setup.centres[0]}->${setup.members[0]?.name}"`);
    return { name, centre: setup.centres[0] ?? "", member: 0 };
  }
  return { name, centre, member };
}

/**
 * Returns the index of the named member. If there is no such member, records an error for the field `key` and
 * returns 0.
 */
export function memberOf(name: string, setup: Setup, fields: Fields, key: string): number {
  const member = setup.members.findIndex((one) => one.name === name);
  if (member < 0)
    fields.addError(key, `expected a member, one of ${setup.members.map((one) => one.name).join(", ")}`);
  return Math.max(0, member);
}

/** Returns the member with this name, or the members of the centre with this name. */
export function membersAt(name: string, setup: Setup): number[] {
  return [...setup.members.keys()].filter((index) => {
    const member = setup.members[index];
    return member?.name === name || member?.centre === name;
  });
}

/**
 * Returns the delays between centres. Each is half the measured median round trip if the file has one, and
 * otherwise the nominal delay plus the overhead of the emulator and the kernels.
 */
function delaysOf(fields: Fields, centres: readonly string[]): Micros[][] {
  const nominal = fields.fields("one_way_ms");
  const measured = fields.isAbsent("rtt_ms") ? undefined : roundTripsOf(fields.fields("rtt_ms"));
  return centres.map((from) =>
    centres.map((to) => {
      const seen = [measured?.get(`${from}>${to}`), measured?.get(`${to}>${from}`)]
        .flat()
        .filter((one) => one !== undefined);
      if (seen.length > 0)
        return Math.round((seen.reduce((a, b) => a + b, 0) / seen.length / 2) * MILLISECOND);
      const ms = nominalMs(nominal, from, to);
      return Math.round(ms * MILLISECOND + overheadUs(ms));
    }),
  );
}

/**
 * Returns the median round-trip times between centres, keyed as "from>to". A key in the file, such as
 * `P->m1(P)`, names the client's centre, the member, and the member's centre in parentheses.
 */
function roundTripsOf(fields: Fields): Map<string, number[]> {
  const trips = new Map<string, number[]>();
  for (const key of fields.keys()) {
    const [, from, to] = /^(.+)->.+\((.+)\)$/.exec(key) ?? [];
    if (from === undefined || to === undefined) continue;
    const medians = trips.getOrInsert(`${from}>${to}`, []);
    medians.push(fields.fields(key).positive("median"));
  }
  return trips;
}

function nominalMs(nominal: Fields, from: string, to: string): number {
  if (from === to) return nominal.numberOr("intra", 0);
  for (const key of [`${from}${to}`, `${from}-${to}`, `${from}->${to}`, `${to}${from}`, `${to}-${from}`]) {
    if (nominal.has(key)) return nominal.number(key);
  }
  nominal.addError(`${from}${to}`, "expected the one-way delay in ms");
  return 1;
}

/**
 * Returns the offset of each member's Raft ticks from those of a reference member, using the medians of the
 * recorded differences. In the file, the key "m1-m2" gives how much later m2 ticks than m1, modulo the tick
 * interval.
 */
function phasesOf(fields: Fields, names: readonly string[]): (Micros | undefined)[] {
  const phases: (Micros | undefined)[] = names.map(() => undefined);
  if (fields.isAbsent("tick_phase_difference_ms") || /random/i.test(fields.textOr("tick_phases", "")))
    return phases;
  const differences = fields.fields("tick_phase_difference_ms");
  const edges = differences.keys().flatMap((key) => {
    const from = names.findIndex((name) => key.startsWith(`${name}-`));
    const to = names.indexOf(key.slice((names[from]?.length ?? 0) + 1));
    const sorted = differences.numbers(key).sort((a, b) => a - b);
    const median = sorted[Math.floor(sorted.length / 2)];
    return from < 0 || to < 0 || median === undefined
      ? []
      : [{ from, to, us: Math.round(median * MILLISECOND) }];
  });
  if (edges[0] === undefined) return phases;
  phases[edges[0].from] = 0;
  // Propagate the offsets along the recorded pairs. One iteration per member is enough to reach every member
  // that is connected to the reference member.
  for (const _ of names) {
    for (const { from, to, us } of edges) {
      const [a, b] = [phases[from], phases[to]];
      if (a !== undefined && b === undefined) phases[to] = a + us;
      else if (b !== undefined && a === undefined) phases[from] = b - us;
    }
  }
  const tickUs = Math.round(fields.positive("heartbeat_ms") * MILLISECOND);
  return phases.map((phase) => (phase === undefined ? undefined : ((phase % tickUs) + tickUs) % tickUs));
}

/**
 * Returns the host of a centre's clients. A model has the members' hosts first, then one client host per
 * centre.
 */
export function clientHostOf(setup: Setup, centre: string): number {
  return setup.members.length + Math.max(0, setup.centres.indexOf(centre));
}

export function modelOf(setup: Setup, costs: EtcdCosts = COSTS): EtcdModel {
  const hosts: HostModel[] = [
    ...setup.members.map(({ name, centre }) => ({ name, centre })),
    ...setup.centres.map((centre) => ({ name: `clients-${centre}`, centre })),
  ];
  const place = hosts.map(({ centre }) => setup.centres.indexOf(centre));
  const paths = place.map((from) => place.map((to): PathModel => pathOf(setup.oneWayUs[from]?.[to] ?? 0)));
  return {
    ...ETCD_MODEL_DEFAULTS,
    hosts,
    paths,
    members: setup.members.map(
      ({ name, phaseUs }, host): MemberModel =>
        phaseUs === undefined ? { name, host } : { name, host, firstTickOffsetUs: phaseUs },
    ),
    heartbeatUs: setup.heartbeatUs,
    electionUs: setup.electionUs,
    preVote: setup.preVote,
    tickPhase: "synchronized",
    costs,
    snapshotCount: setup.snapshotCount,
    snapshotCatchUpEntries: setup.snapshotCatchUpEntries,
  };
}

/** Converts milliseconds to whole microseconds. */
export function toUs(ms: number): Micros {
  return Math.round(ms * MILLISECOND);
}

export function pathOf(oneWayUs: Micros, loss = 0): PathModel {
  return { oneWayUs: { kind: "constant", value: oneWayUs }, loss };
}
