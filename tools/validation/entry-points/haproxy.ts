/** HAProxy before three servers, in tcp and in http mode. */
import {
  answerOf,
  idleClosedMs,
  type Spell,
  takeTurn,
} from "../../../src/cluster/entry-points/rules/backend.js";
import {
  comeBackMs,
  HAPROXY_DEFAULTS,
  type HaproxySettings,
  type HaproxyWorld,
  type Health,
  noticeMs,
  serveByHaproxy,
  slowStartShare,
} from "../../../src/cluster/entry-points/rules/haproxy.js";
import { livesOf } from "./backends.js";
import { type Chance, type Door, playClients, type Reply } from "./client.js";
import { durationMs, wordAfter } from "./config.js";
import { type DoorPlay, NotModelled } from "./play.js";
import type { DoorCase } from "./recording.js";

const LETTER = { answer: "o", error: "A", 502: "B", 503: "C", 504: "D", closed: "x", nothing: "t" } as const;

/** A stretch in which a server is not in rotation. */
interface Out {
  readonly fromMs: number;
  readonly toMs: number;
}

/** Reads the text that HAProxy was given. */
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

export function haproxyPlay(recorded: DoorCase): DoorPlay {
  const settings = readHaproxyConfig(recorded.config);
  const count = [...recorded.config.matchAll(/^\s*server /gm)].length;
  const { intervalMs, observeMs, serviceMs: normalMs } = recorded;
  return {
    marks: { down: /^Server be\/b1 is DOWN/, up: /^Server be\/b1 is UP, / },
    random: false,
    intervalMs,
    observeMs,
    play: (chance) => {
      const trial = new HaproxyTrial(recorded, settings, livesOf(recorded, count, chance), chance);
      const seen = playClients(trial, { intervalMs, observeMs, normalMs, kept: true }, chance);
      return { ...seen, marks: trial.marks };
    },
  };
}

interface Link {
  readonly server: number;
}

class HaproxyTrial implements Door<Link>, HaproxyWorld {
  readonly #case: DoorCase;
  readonly #settings: HaproxySettings;
  readonly #lives: readonly (readonly Spell[])[];
  /** First check after the event. */
  readonly #checksMs: readonly number[];
  readonly #outs: Out[][];
  readonly #credits: number[];
  readonly #errors: number[];

  constructor(
    recorded: DoorCase,
    settings: HaproxySettings,
    lives: readonly (readonly Spell[])[],
    chance: Chance,
  ) {
    this.#case = recorded;
    this.#settings = settings;
    this.#lives = lives;
    const phase = chance();
    this.#checksMs = lives.map((_, index) => ((phase + index / lives.length) % 1) * settings.interMs);
    this.#outs = lives.map((life, index) => this.#outsOf(life, index));
    this.#credits = lives.map(() => 0);
    this.#errors = lives.map(() => 0);
    for (let turn = Math.floor(chance() * lives.length); turn > 0; turn--) this.pick(-Infinity);
  }

  get marks(): Record<string, number | undefined> {
    const [out] = this.#outs[0] ?? [];
    if (this.#case.event.startsWith("drain")) return {};
    const down = out !== undefined && out.fromMs >= 0 ? out.fromMs : undefined;
    return { down, up: out !== undefined && out.toMs < Infinity ? out.toMs : undefined };
  }

  /** The first check at or after a moment. */
  #checkMs(server: number, fromMs: number): number {
    const { interMs } = this.#settings;
    const first = this.#checksMs[server] ?? 0;
    return first + Math.ceil((fromMs - first) / interMs) * interMs;
  }

  #outsOf(life: readonly Spell[], index: number): Out[] {
    const { event } = this.#case;
    if (index === 0 && event.startsWith("drain")) return [{ fromMs: 0, toMs: Infinity }];
    const spells: readonly { fromMs: number; condition: Health }[] =
      index === 0 && event.startsWith("unready") ? [{ fromMs: 0, condition: "unready" }] : life;
    const outs: Out[] = [];
    for (const [place, { fromMs, condition }] of spells.entries()) {
      const notice = noticeMs(this.#settings, condition);
      const endMs = spells[place + 1]?.fromMs ?? Infinity;
      if (notice === undefined) continue;
      const downMs = this.#checkMs(index, fromMs) + notice;
      if (downMs > endMs) continue;
      outs.push({
        fromMs: downMs,
        toMs: endMs === Infinity ? Infinity : this.#checkMs(index, endMs) + comeBackMs(this.#settings),
      });
    }
    return outs;
  }

  life(server: number): readonly Spell[] {
    return this.#lives[server] ?? [];
  }

  pick(atMs: number, but?: number): number | undefined {
    const weights = this.#outs.map((outs, server) => {
      if (server === but || outs.some(({ fromMs, toMs }) => fromMs <= atMs && atMs < toMs)) return 0;
      const upMs = outs.findLast(({ toMs }) => toMs <= atMs)?.toMs;
      return upMs === undefined ? 1 : slowStartShare(this.#settings, atMs - upMs);
    });
    return takeTurn(this.#credits, weights);
  }

  markedDownMs(server: number, afterMs: number): number {
    return this.#outs[server]?.find(({ fromMs }) => fromMs > afterMs)?.fromMs ?? Infinity;
  }

  answered(server: number, atMs: number, good: boolean): void {
    const { errorLimit, rise, interMs } = this.#settings;
    if (errorLimit === 0) return;
    const errors = good ? 0 : (this.#errors[server] ?? 0) + 1;
    this.#errors[server] = errors % errorLimit;
    const outs = this.#outs[server];
    if (errors < errorLimit || outs?.some(({ fromMs, toMs }) => fromMs <= atMs && atMs < toMs)) return;
    // The checks pass all the while, or the server would be out already.
    outs?.push({ fromMs: atMs, toMs: this.#checkMs(server, atMs) + (rise - 1) * interMs });
  }

  open(atMs: number): Reply<Link> {
    return this.#serve(atMs, false);
  }

  again(link: Link, atMs: number): Reply<Link> {
    if (this.#settings.mode === "http") return this.#serve(atMs, true);
    const { kind, atMs: endMs } = answerOf(this.life(link.server), atMs, this.#case.serviceMs);
    const letter = kind === "answer" ? "o" : kind === "error" ? "A" : kind === "closed" ? "x" : "t";
    return this.#reply(letter, atMs, endMs, link.server);
  }

  closedMs(link: Link, sinceMs: number): number {
    return this.#settings.mode === "http" ? Infinity : idleClosedMs(this.life(link.server), sinceMs);
  }

  #serve(atMs: number, reused: boolean): Reply<Link> {
    const { kind, atMs: endMs, server } = serveByHaproxy(this.#settings, this, atMs, this.#case.serviceMs);
    // A client that was answered before is not told 502, but closed.
    return this.#reply(kind === 502 && reused ? "x" : LETTER[kind], atMs, endMs, server ?? -1);
  }

  #reply(letter: string, atMs: number, endMs: number, server: number): Reply<Link> {
    const limitMs = atMs + this.#case.answerTimeoutMs;
    if (endMs >= limitMs) return { letter: "t", endMs: limitMs, server: "", link: undefined };
    const lives = letter === "o" || /[A-D]/.test(letter);
    return { letter, endMs, server: `b${server + 1}`, link: lives ? { server } : undefined };
  }
}
