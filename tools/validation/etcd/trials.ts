/** Helpers that the outage experiments share: readers for trial fields, and clients that retry. */

import type { Micros } from "../../../src/base/units/time.ts";
import { retryWriter, type SequentialWriter } from "../../../src/etcd/clients/workloads.ts";
import type { Fields } from "./fields.ts";
import { Attempts, type Harness } from "./harness.ts";
import { clientOf, type MeasuredClient, type Setup, toUs } from "./setup.ts";
import type { Rule, Statistic, Value } from "./statistic.ts";

/** The clients write for a random time in this range before the failure is injected. */
export const WRITES_BEFORE_MS = [200, 1500] as const;

/**
 * If the measuring machine's one-minute load average was above this, it counts as busy, because its stalls
 * then distort the latencies of individual requests.
 */
export const BUSY_LOAD = 8;

/**
 * Returns the clients named in a per-client field such as `{"M->m2": 1344.01, …}`, in order of first
 * appearance.
 */
export function clientsOf(trials: readonly Fields[], key: string, setup: Setup): MeasuredClient[] {
  const names = new Set<string>();
  for (const trial of trials)
    for (const name of trial.isAbsent(key) ? [] : trial.fields(key).keys()) names.add(name);
  const first = trials[0];
  if (first === undefined) return [];
  return [...names].map((name) => clientOf(name, setup, first, key));
}

/** Builds a statistic with one value per trial. */
export function column(
  name: string,
  rule: Rule,
  trials: readonly Fields[],
  read: (trial: Fields) => Value,
): Statistic {
  return { name, rule, measured: trials.map(read) };
}

/** Builds one statistic per client from a per-client field. */
export function columnsByClient(
  name: string,
  rule: Rule,
  trials: readonly Fields[],
  key: string,
  clients: readonly MeasuredClient[],
): Statistic[] {
  return clients.map((client) =>
    column(`${name} ${client.name}`, rule, trials, (trial) =>
      trial.isAbsent(key) ? null : trial.fields(key).numberOrNull(client.name),
    ),
  );
}

/**
 * Reads the time of a logged event from a field of the form `{t, m}` (time and member). Returns null if the
 * event did not occur.
 */
export function lineTime(trial: Fields, key: string): Value {
  return trial.isAbsent(key) ? null : trial.fields(key).number("t");
}

/** Returns 1 if the field names this member, and otherwise 0. */
export function isMember(trial: Fields, key: string, name: string): Value {
  return trial.isAbsent(key) ? 0 : trial.text(key) === name ? 1 : 0;
}

/**
 * Returns the member that was the leader before the failure. It is taken from a field of the recording if
 * there is one, or else from a "lost leader" log line. It defaults to the first member.
 */
export function initialLeader(fields: Fields, trials: readonly Fields[], setup: Setup): number {
  for (const key of ["leader", "initial_leader", "old_leader"]) {
    if (typeof fields.raw(key) !== "string") continue;
    const named = setup.members.findIndex(({ name }) => name === fields.raw(key));
    if (named >= 0) return named;
    fields.addError(key, "expected a member");
  }
  for (const trial of trials) {
    const lost = /lost leader (\S+)/.exec(JSON.stringify(trial.raw("timeline") ?? ""))?.[1];
    const member = setup.members.findIndex(({ name }) => name === lost);
    if (member >= 0) return member;
  }
  return 0;
}

/** A client that writes sequentially and retries, with its results. */
export interface RetryClient {
  readonly client: MeasuredClient;
  readonly seen: Attempts;
  readonly writer: SequentialWriter;
}

export function startRetryClients(
  harness: Harness,
  clients: readonly MeasuredClient[],
  timeoutMs: number,
  pauseAfterOkMs: number,
): RetryClient[] {
  return clients.map((client) => {
    const seen = new Attempts();
    const writer = retryWriter(harness.client(client.centre), {
      client: `${client.name}@${harness.nowUs}`,
      target: harness.target(client.member),
      sink: seen,
      timeoutUs: toUs(timeoutMs),
      pauseAfterOkUs: toUs(pauseAfterOkMs),
      keyFor: () => client.name,
    });
    return { client, seen, writer };
  });
}

export function stopAll(clients: readonly { readonly writer: { stop(): void } }[]): void {
  for (const { writer } of clients) writer.stop();
}

/**
 * Returns the time from the failure to the first successful write, for each client and for the earliest
 * client, keyed by statistic name.
 */
export function firstWrites(clients: readonly RetryClient[], eventUs: Micros): Record<string, Value> {
  const values: Record<string, Value> = {};
  let any: number | null = null;
  for (const { client, seen } of clients) {
    const first = seen.firstAfter(eventUs);
    values[`first write ${client.name}`] = first;
    if (first !== null) any = Math.min(any ?? first, first);
  }
  values["first write, any client"] = any;
  return values;
}
