/** The recorded failures of real front doors, as their files have them. Times in ms since the event. */
import { Fields } from "../etcd/fields.js";
import type { Seen } from "./client.js";

/** One trial of a recording. */
export interface RecordedTrial {
  readonly new: RecordedSeen | undefined;
  readonly kept: RecordedSeen | undefined;
  readonly log: readonly (readonly [ms: number, text: string])[];
  /** Of a change of next hops: which door left or came, and what share of the flows on the others broke. */
  readonly flows: { readonly door: number; readonly broken: number } | undefined;
}

export interface RecordedSeen extends Seen {
  readonly slowestMs: number;
  readonly normalMs: number;
}

/** One file: one setting of one piece of software, one event. */
export interface DoorCase {
  readonly name: string;
  readonly software: string;
  readonly event: string;
  readonly settings: Fields;
  /** The text that the software was given. */
  readonly config: string;
  readonly observeMs: number;
  readonly intervalMs: number;
  readonly post: boolean;
  readonly serviceMs: number;
  readonly graceMs: number;
  readonly downForMs: number;
  readonly answerTimeoutMs: number;
  readonly ignoresGratuitousArp: boolean;
  /** Of a change of next hops: how long the open connections had been idle. */
  readonly quietMs: number;
  readonly trials: readonly RecordedTrial[];
}

/** Reads a file; throws an UnusableFile with all its mistakes. */
export function readDoorCase(text: string): DoorCase {
  return Fields.read(text, (file) => ({
    name: file.text("case"),
    software: file.text("software"),
    event: file.text("event"),
    settings: file.fields("settings"),
    config: file.textOr("door_config", ""),
    observeMs: file.numberOr("observe_ms", 0),
    intervalMs: file.numberOr("client_interval_ms", 20),
    post: file.textOr("method", "GET") === "POST",
    serviceMs: file.numberOr("service_ms", 10),
    graceMs: file.numberOr("grace_ms", 0),
    downForMs: file.numberOr("down_for_ms", 0),
    answerTimeoutMs: file.numberOr("client_read_ms", 2000),
    ignoresGratuitousArp: file.flagOr("ignore_garp", false),
    quietMs: file.numberOr("quiet_ms", 0),
    trials: file.each("trials", readTrial),
  }));
}

function readTrial(trial: Fields): RecordedTrial {
  return {
    new: trial.isNothing("new") ? undefined : readSeen(trial.fields("new")),
    kept: trial.isNothing("kept") ? undefined : readSeen(trial.fields("kept")),
    log: readLog(trial.raw("log")),
    flows: trial.isNothing("broken_on_unchanged_doors")
      ? undefined
      : { door: trial.number("door_changed"), broken: trial.number("broken_on_unchanged_doors") },
  };
}

function readSeen(seen: Fields): RecordedSeen {
  return {
    requests: seen.number("requests"),
    failed: seen.numberOr("failed", 0),
    kinds: counts(seen, "kinds"),
    firstFailMs: seen.maybe("first_fail_ms") ?? undefined,
    lastFailMs: seen.maybe("last_fail_ms") ?? undefined,
    slow: seen.numberOr("slow_ok", 0),
    slowestMs: seen.numberOr("slow_max_ms", 0),
    okBy: counts(seen, "ok_by"),
    lastOkMs: counts(seen, "last_ok_by_ms"),
    normalMs: seen.numberOr("normal_ms", 0),
  };
}

function counts(seen: Fields, key: string): Record<string, number> {
  if (seen.isNothing(key)) return {};
  const fields = seen.fields(key);
  return Object.fromEntries(fields.keys().map((name) => [name, fields.number(name)]));
}

function readLog(log: unknown): [number, string][] {
  if (!Array.isArray(log)) return [];
  return log.flatMap((line: unknown): [number, string][] => {
    if (!Array.isArray(line)) return [];
    const [ms, text] = line as unknown[];
    return typeof ms === "number" && typeof text === "string" ? [[ms, text]] : [];
  });
}
