/** Models HAProxy in front of the backend servers, in TCP and HTTP mode. */

import { backendTimelines } from "./backends.ts";
import { type EntryPoint, type RandomSource, type Reply, simulateClients } from "./client.ts";
import { durationMs, wordAfter } from "./config.ts";
import { type EntryPointModel, NotModelled } from "./model.ts";
import type { EntryPointCase } from "./recording.ts";
import { answerOf, type ConditionChange, idleClosedMs, pickWeightedRoundRobin } from "./rules/backend.ts";
import {
  HAPROXY_DEFAULTS,
  type HaproxyEnvironment,
  type HaproxySettings,
  type Health,
  markDownAfterMs,
  markUpAfterMs,
  serveByHaproxy,
  slowStartFraction,
} from "./rules/haproxy.ts";

const LETTER = { answer: "o", error: "A", 502: "B", 503: "C", 504: "D", closed: "x", nothing: "t" } as const;

/** A period during which a server is out of rotation. */
interface DownPeriod {
  readonly fromMs: number;
  readonly toMs: number;
}

export function readHaproxyConfig(config: string): HaproxySettings {
  const ms = (words: string) => {
    const word = wordAfter(config, words);
    return word === undefined ? undefined : durationMs(word, "ms");
  };
  const number = (words: string) => Number(wordAfter(config, words) ?? Number.NaN);
  const or = (value: number, fallback: number) => (Number.isNaN(value) ? fallback : value);
  const defaults = HAPROXY_DEFAULTS;
  const balance = wordAfter(config, "balance") ?? "roundrobin";
  if (balance !== "roundrobin" && balance !== "static-rr") throw new NotModelled(`balance ${balance}`);
  const retryOn = wordAfter(config, "retry-on");
  return {
    mode: wordAfter(config, "mode") === "http" ? "http" : "tcp",
    interMs: ms("inter") ?? defaults.interMs,
    fall: or(number("fall"), defaults.fall),
    rise: or(number("rise"), defaults.rise),
    checkTimeoutMs: ms("timeout check"),
    httpCheck: /option httpchk/.test(config),
    connectTimeoutMs: ms("timeout connect") ?? defaults.connectTimeoutMs,
    serverTimeoutMs: ms("timeout server") ?? defaults.serverTimeoutMs,
    retries: or(number("retries"), defaults.retries),
    redispatch: /option redispatch/.test(config) ? or(number("option redispatch"), -1) : 0,
    retryAnswers: retryOn === "all-retryable-errors",
    slowStartMs: ms("slowstart") ?? 0,
    shutsSessions: /on-marked-down shutdown-sessions/.test(config),
    errorLimit: /on-error mark-down/.test(config) ? or(number("error-limit"), 10) : 0,
  };
}

export function haproxyModel(recorded: EntryPointCase): EntryPointModel {
  const settings = readHaproxyConfig(recorded.config);
  const count = [...recorded.config.matchAll(/^\s*server /gm)].length;
  const { intervalMs, observeMs, serviceMs: normalMs } = recorded;
  return {
    marks: { down: /^Server be\/b1 is DOWN/, up: /^Server be\/b1 is UP, / },
    isRandomized: false,
    intervalMs,
    observeMs,
    simulate: (random) => {
      const trial = new HaproxyTrial(recorded, settings, backendTimelines(recorded, count, random), random);
      const results = simulateClients(trial, { intervalMs, observeMs, normalMs, kept: true }, random);
      return { ...results, marks: trial.marks };
    },
  };
}

interface Connection {
  readonly server: number;
}

class HaproxyTrial implements EntryPoint<Connection>, HaproxyEnvironment {
  readonly #case: EntryPointCase;
  readonly #settings: HaproxySettings;
  readonly #timelines: readonly (readonly ConditionChange[])[];
  /** The time of each server's first health check after the injected event. */
  readonly #checksMs: readonly number[];
  readonly #downPeriods: DownPeriod[][];
  readonly #credits: number[];
  readonly #errors: number[];

  constructor(
    recorded: EntryPointCase,
    settings: HaproxySettings,
    timelines: readonly (readonly ConditionChange[])[],
    random: RandomSource,
  ) {
    this.#case = recorded;
    this.#settings = settings;
    this.#timelines = timelines;
    const phase = random();
    this.#checksMs = timelines.map((_, index) => ((phase + index / timelines.length) % 1) * settings.interMs);
    this.#downPeriods = timelines.map((timeline, index) => this.#downPeriodsOf(timeline, index));
    this.#credits = timelines.map(() => 0);
    this.#errors = timelines.map(() => 0);
    for (let turn = Math.floor(random() * timelines.length); turn > 0; turn--) this.pick(-Infinity);
  }

  get marks(): Record<string, number | undefined> {
    const [out] = this.#downPeriods[0] ?? [];
    if (this.#case.event.startsWith("drain")) return {};
    const down = out !== undefined && out.fromMs >= 0 ? out.fromMs : undefined;
    return { down, up: out !== undefined && out.toMs < Infinity ? out.toMs : undefined };
  }

  /** Returns the time of the server's first health check at or after `fromMs`. */
  #checkMs(server: number, fromMs: number): number {
    const { interMs } = this.#settings;
    const first = this.#checksMs[server] ?? 0;
    return first + Math.ceil((fromMs - first) / interMs) * interMs;
  }

  #downPeriodsOf(timeline: readonly ConditionChange[], index: number): DownPeriod[] {
    const { event } = this.#case;
    if (index === 0 && event.startsWith("drain")) return [{ fromMs: 0, toMs: Infinity }];
    const spells: readonly { fromMs: number; condition: Health }[] =
      index === 0 && event.startsWith("unready") ? [{ fromMs: 0, condition: "unready" }] : timeline;
    const downPeriods: DownPeriod[] = [];
    for (const [place, { fromMs, condition }] of spells.entries()) {
      const notice = markDownAfterMs(this.#settings, condition);
      const endMs = spells[place + 1]?.fromMs ?? Infinity;
      if (notice === undefined) continue;
      const downMs = this.#checkMs(index, fromMs) + notice;
      if (downMs > endMs) continue;
      downPeriods.push({
        fromMs: downMs,
        toMs: endMs === Infinity ? Infinity : this.#checkMs(index, endMs) + markUpAfterMs(this.#settings),
      });
    }
    return downPeriods;
  }

  history(server: number): readonly ConditionChange[] {
    return this.#timelines[server] ?? [];
  }

  pick(atMs: number, but?: number): number | undefined {
    const weights = this.#downPeriods.map((downPeriods, server) => {
      if (server === but || downPeriods.some(({ fromMs, toMs }) => fromMs <= atMs && atMs < toMs)) return 0;
      const upMs = downPeriods.findLast(({ toMs }) => toMs <= atMs)?.toMs;
      return upMs === undefined ? 1 : slowStartFraction(this.#settings, atMs - upMs);
    });
    return pickWeightedRoundRobin(this.#credits, weights);
  }

  markedDownMs(server: number, afterMs: number): number {
    return this.#downPeriods[server]?.find(({ fromMs }) => fromMs > afterMs)?.fromMs ?? Infinity;
  }

  answered(server: number, atMs: number, good: boolean): void {
    const { errorLimit, rise, interMs } = this.#settings;
    if (errorLimit === 0) return;
    const errors = good ? 0 : (this.#errors[server] ?? 0) + 1;
    this.#errors[server] = errors % errorLimit;
    const downPeriods = this.#downPeriods[server];
    if (errors < errorLimit || downPeriods?.some(({ fromMs, toMs }) => fromMs <= atMs && atMs < toMs)) return;
    // Too many errors mark the server down. Its health checks are still passing (or it would already be
    // down), so it returns after `rise` checks.
    downPeriods?.push({ fromMs: atMs, toMs: this.#checkMs(server, atMs) + (rise - 1) * interMs });
  }

  open(atMs: number): Reply<Connection> {
    return this.#serve(atMs, false);
  }

  reuse(link: Connection, atMs: number): Reply<Connection> {
    if (this.#settings.mode === "http") return this.#serve(atMs, true);
    const { kind, atMs: endMs } = answerOf(this.history(link.server), atMs, this.#case.serviceMs);
    const letter = kind === "answer" ? "o" : kind === "error" ? "A" : kind === "closed" ? "x" : "t";
    return this.#reply(letter, atMs, endMs, link.server);
  }

  closedMs(link: Connection, sinceMs: number): number {
    return this.#settings.mode === "http" ? Infinity : idleClosedMs(this.history(link.server), sinceMs);
  }

  #serve(atMs: number, reused: boolean): Reply<Connection> {
    const { kind, atMs: endMs, server } = serveByHaproxy(this.#settings, this, atMs, this.#case.serviceMs);
    // On a reused connection, HAProxy closes the connection instead of returning 502.
    return this.#reply(kind === 502 && reused ? "x" : LETTER[kind], atMs, endMs, server ?? -1);
  }

  #reply(letter: string, atMs: number, endMs: number, server: number): Reply<Connection> {
    const limitMs = atMs + this.#case.answerTimeoutMs;
    if (endMs >= limitMs) return { letter: "t", endMs: limitMs, server: "", link: undefined };
    const staysOpen = letter === "o" || /[A-D]/.test(letter);
    return { letter, endMs, server: `b${server + 1}`, link: staysOpen ? { server } : undefined };
  }
}
