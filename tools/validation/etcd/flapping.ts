/** The experiment in which links go down and up repeatedly while clients write at a fixed rate. */

import { MILLISECOND } from "../../../src/base/units/time.ts";
import { OpenLoopWriter } from "../../../src/etcd/clients/workloads.ts";
import type { MeasuredCase } from "./case.ts";
import type { Fields } from "./fields.ts";
import { Attempts, Harness } from "./harness.ts";
import { clientOf, type MeasuredClient, memberOf, readSetup, type Setup, toUs } from "./setup.ts";
import { addTrial, type Columns } from "./statistic.ts";
import { column, initialLeader } from "./trials.ts";

export interface FlappingPlan {
  readonly setup: Setup;
  readonly leader: number;
  /** The member whose links flap, or null for the leader at the time of each partition. */
  readonly member: number | null;
  readonly upMs: number;
  readonly downMs: number;
  readonly durationMs: number;
  readonly clients: readonly MeasuredClient[];
  readonly intervalMs: number;
  readonly timeoutMs: number;
  readonly trials: number;
  /**
   * For each measured trial, the times at which the links went down and up, alternately. The list is empty if
   * a trial did not record them.
   */
  readonly phasesMs: readonly (readonly number[])[];
}

/** How often the measuring program polled for a leader before a partition. */
const LEADER_POLL_MS = 10;

export function readFlapping(fields: Fields): MeasuredCase<FlappingPlan> {
  const setup = readSetup(fields);
  const trials = fields.each("trials", (trial) => trial);
  const names = [...new Set(trials.flatMap((trial) => trial.fields("clients").keys()))];
  const clients = names.map((name) => clientOf(name, setup, trials[0] ?? fields, "clients"));
  const byClient = (key: string) => (name: string) => (trial: Fields) => {
    const seen = trial.fields("clients");
    return seen.has(name) ? seen.fields(name).numberOrNull(key) : null;
  };
  return {
    kind: "flapping",
    plan: {
      setup,
      leader: initialLeader(fields, [], setup),
      member: flappingMember(fields, trials, setup),
      upMs: fields.positive("up_ms"),
      downMs: fields.positive("down_ms"),
      durationMs: fields.positive("duration_ms"),
      clients,
      intervalMs: fields.positive("attempt_interval_ms"),
      timeoutMs: fields.positive("attempt_timeout_ms"),
      trials: trials.length,
      phasesMs: trials.map(phasesOf),
    },
    statistics: [
      column("leader elections", "count", trials, (trial) => {
        const elections = trial.raw("leader_elections");
        return Array.isArray(elections) ? elections.length : trial.number("leader_elections");
      }),
      column("pre-candidacies", "count", trials, (trial) => trial.numberOrNull("pre_candidates")),
      column("candidacies", "printed", trials, (trial) => trial.numberOrNull("candidates")),
      column("leaders that stepped down", "printed", trials, (trial) => trial.numberOrNull("stepdowns")),
      ...names.map((name) => column(`writes answered, ${name}`, "count", trials, byClient("fraction")(name))),
      ...names.map((name) =>
        column(`longest gap, ${name}`, "count", trials, byClient("longest_gap_ms")(name)),
      ),
    ],
    trialsPerRun: trials.length,
    summary: `${fields.textOr("mode", "")} ${fields.positive("down_ms")} ms down, ${fields.positive("up_ms")} ms up, ${trials.length} trials`,
  };
}

/**
 * Returns the times at which the links went down and up in a trial. The field has the form `[[ms, "down" |
 * "up", member], …]`. Returns an empty list unless the entries start with "down" and alternate.
 */
function phasesOf(trial: Fields): number[] {
  const phases = trial.raw("phases");
  if (!Array.isArray(phases)) return [];
  const times = (phases as unknown[]).map((phase, index) => {
    const [ms, what] = Array.isArray(phase) ? (phase as unknown[]) : [];
    return typeof ms === "number" && what === (index % 2 === 0 ? "down" : "up") ? ms : Number.NaN;
  });
  return times.every((ms, index) => ms >= (times[index - 1] ?? 0)) ? times : [];
}

/**
 * Returns the member whose links flap, or null if each partition isolates the current leader. It is read from
 * the `mode` field and from the members named in the trials' `phases`.
 */
function flappingMember(fields: Fields, trials: readonly Fields[], setup: Setup): number | null {
  const mode = fields.textOr("mode", "");
  if (/follow/i.test(mode)) return null;
  const targets = new Set<string>();
  for (const trial of trials) {
    const phases = trial.raw("phases");
    for (const phase of Array.isArray(phases) ? (phases as unknown[]) : []) {
      if (Array.isArray(phase) && typeof phase[2] === "string") targets.add(phase[2]);
    }
  }
  const [only] = targets;
  if (targets.size > 1) return null;
  if (only !== undefined) return memberOf(only, setup, fields, "trials");
  if (!/fixed/i.test(mode)) fields.addError("mode", "expected fixed or follow, or the phases of the trials");
  return 0;
}

export function simulateFlapping(plan: FlappingPlan, seed: string): Columns {
  const harness = new Harness(plan.setup, seed);
  const columns: Columns = {};
  for (let trial = 0; trial < plan.trials; trial++) {
    harness.settle(plan.leader);
    harness.run(harness.uniform(200, 1500));
    addTrial(columns, simulateTrial(harness, plan, plan.phasesMs[trial] ?? []));
  }
  return columns;
}

function simulateTrial(harness: Harness, plan: FlappingPlan, phasesMs: readonly number[]) {
  harness.log = [];
  const startUs = harness.nowUs;
  const endUs = startUs + toUs(plan.durationMs);
  const clients = startClients(harness, plan);
  // Use the recorded down and up times if there are any. They drift by a few milliseconds per cycle, so
  // partitions hit writes at varying stages, which an exactly periodic schedule would miss.
  const scheduleMs = phasesMs.length > 0 ? phasesMs : regularPhases(plan);
  let lateUs = 0;
  for (let phase = 0; phase < scheduleMs.length; phase += 2) {
    harness.runUntil(Math.min(endUs, startUs + toUs(scheduleMs[phase] ?? 0) + lateUs));
    const waitedFromUs = harness.nowUs;
    const target = plan.member ?? leaderNow(harness, endUs);
    if (target === undefined || harness.nowUs >= endUs) break;
    // Time spent waiting for a leader delays the rest of the schedule.
    lateUs += harness.nowUs - waitedFromUs;
    const links = harness.linksAround([target]);
    harness.partition(links);
    const upMs = scheduleMs[phase + 1];
    harness.runUntil(upMs === undefined ? endUs : Math.min(endUs, startUs + toUs(upMs) + lateUs));
    harness.heal(links);
  }
  harness.runUntil(endUs);
  const count = (what: string): number =>
    harness.log.filter((line) => line.what === what && line.us < endUs).length;
  const counts = {
    "leader elections": count("leader"),
    "pre-candidacies": count("pre-candidate"),
    candidacies: count("candidate"),
    "leaders that stepped down": count("stepped down"),
  };
  // Wait for the requests that are still in flight.
  harness.waitFor(() => clients.every(({ writer }) => writer.isFinished));
  const byClient = clients.flatMap(({ client, seen }) => [
    [`writes answered, ${client.name}`, seen.successes.length / seen.count],
    [`longest gap, ${client.name}`, longestSilence(seen, startUs, endUs)],
  ]);
  return { ...counts, ...Object.fromEntries(byClient) };
}

function regularPhases({ durationMs, downMs, upMs }: FlappingPlan): number[] {
  const phases: number[] = [];
  for (let ms = 0; ms < durationMs; ms += downMs + upMs) phases.push(ms, ms + downMs);
  return phases;
}

function startClients(harness: Harness, { clients, intervalMs, timeoutMs, durationMs }: FlappingPlan) {
  return clients.map((client) => {
    const seen = new Attempts();
    const writer = new OpenLoopWriter(harness.client(client.centre), {
      client: `${client.name}@${harness.nowUs}`,
      target: harness.target(client.member),
      sink: seen,
      intervalUs: toUs(intervalMs),
      timeoutUs: toUs(timeoutMs),
      count: Math.floor(durationMs / intervalMs),
      keyFor: () => client.name,
    });
    return { client, seen, writer };
  });
}

function leaderNow(harness: Harness, endUs: number): number | undefined {
  const { group } = harness.world;
  const currentLeader = (): number | undefined => {
    const leader = group.leader();
    return leader !== undefined && group.member(leader).role === "leader" ? leader : undefined;
  };
  while (currentLeader() === undefined && harness.nowUs < endUs) harness.run(LEADER_POLL_MS);
  return currentLeader();
}

/** Returns the longest time without a successful response between `startUs` and `endUs`. */
function longestSilence(seen: Attempts, startUs: number, endUs: number): number {
  const ends = seen.successes.map((one) => one.endUs).sort((a, b) => a - b);
  let before = startUs;
  let longest = 0;
  for (const at of [...ends, endUs]) {
    longest = Math.max(longest, at - before);
    before = Math.max(before, at);
  }
  return longest / MILLISECOND;
}
