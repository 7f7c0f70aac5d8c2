/**
 * Reads recorded failures of real load balancers, routers and DNS resolvers. Times are in milliseconds since
 * the injected event.
 */
import { Fields } from "../etcd/fields.ts";
import type { ClientResult } from "./client.ts";

export interface RecordedTrial {
  readonly new: RecordedClientResult | undefined;
  readonly kept: RecordedClientResult | undefined;
  readonly log: readonly (readonly [ms: number, text: string])[];
  /**
   * Set if the event adds or removes an ECMP next hop. `nextHop` is that hop, and `broken` is the fraction of
   * connections through the other hops that broke.
   */
  readonly flows: { readonly nextHop: number; readonly broken: number } | undefined;
}

export interface RecordedClientResult extends ClientResult {
  readonly slowestMs: number;
  readonly normalMs: number;
}

/**
 * The contents of one recording: repeated trials of one injected event against one configuration of a program
 * such as HAProxy.
 */
export interface EntryPointCase {
  readonly name: string;
  readonly software: string;
  readonly event: string;
  readonly settings: Fields;
  /** The program's configuration file. */
  readonly config: string;
  readonly observeMs: number;
  readonly intervalMs: number;
  readonly post: boolean;
  readonly serviceMs: number;
  readonly graceMs: number;
  readonly downForMs: number;
  readonly answerTimeoutMs: number;
  readonly ignoresGratuitousArp: boolean;
  /** If the event changes the ECMP next hops, how long the open connections had been idle before it. */
  readonly quietMs: number;
  readonly trials: readonly RecordedTrial[];
}

/**
 * Parses the JSON text of a recording. If it is invalid, throws an UnusableFile that lists all validation
 * errors.
 */
export function readEntryPointCase(text: string): EntryPointCase {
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
    new: trial.isAbsent("new") ? undefined : readClientResult(trial.fields("new")),
    kept: trial.isAbsent("kept") ? undefined : readClientResult(trial.fields("kept")),
    log: readLog(trial.raw("log")),
    flows: trial.isAbsent("broken_on_unchanged_doors")
      ? undefined
      : { nextHop: trial.number("door_changed"), broken: trial.number("broken_on_unchanged_doors") },
  };
}

function readClientResult(result: Fields): RecordedClientResult {
  return {
    requests: result.number("requests"),
    failed: result.numberOr("failed", 0),
    kinds: counts(result, "kinds"),
    firstFailMs: result.numberOrNull("first_fail_ms") ?? undefined,
    lastFailMs: result.numberOrNull("last_fail_ms") ?? undefined,
    slow: result.numberOr("slow_ok", 0),
    slowestMs: result.numberOr("slow_max_ms", 0),
    okBy: counts(result, "ok_by"),
    lastOkMs: counts(result, "last_ok_by_ms"),
    normalMs: result.numberOr("normal_ms", 0),
  };
}

function counts(result: Fields, key: string): Record<string, number> {
  if (result.isAbsent(key)) return {};
  const fields = result.fields(key);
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
