/**
 * HAProxy 2.6 before servers: what its health checks make it believe, and what it does with a connection or request until
 * then. Figures: docs/validation/entry-points.md. Times in ms.
 */
import { type Answer, answerOf, type Condition, conditionAt, type Spell } from "./backend.js";

export interface HaproxySettings {
  readonly mode: "tcp" | "http";
  /** Between two checks, and how many in a row take a server out and bring it back. */
  readonly interMs: number;
  readonly fall: number;
  readonly rise: number;
  /** `timeout check`; without it a check may last `interMs`. */
  readonly checkTimeoutMs: number | undefined;
  /** The check asks for a page (`option httpchk`), not only for a connection. */
  readonly httpCheck: boolean;
  readonly connectTimeoutMs: number;
  readonly serverTimeoutMs: number;
  readonly retries: number;
  /** Another server is taken after every so many tries; -1: for the last one only; 0: never. */
  readonly redispatch: number;
  /** `retry-on all-retryable-errors`: answers that never came or were 5xx are tried again too. */
  readonly retryAnswers: boolean;
  readonly slowStartMs: number;
  /** `on-marked-down shutdown-sessions`. */
  readonly shutsSessions: boolean;
  /** `observe` with `on-error mark-down`: bad answers in a row that take a server out; 0: not watched. */
  readonly errorLimit: number;
}

/** Defaults of HAProxy, with the time-outs that its manual's examples set. */
export const HAPROXY_DEFAULTS: HaproxySettings = {
  mode: "tcp",
  interMs: 2000,
  fall: 3,
  rise: 2,
  checkTimeoutMs: undefined,
  httpCheck: false,
  connectTimeoutMs: 5000,
  serverTimeoutMs: 50_000,
  retries: 3,
  redispatch: 0,
  retryAnswers: false,
  slowStartMs: 0,
  shutsSessions: false,
  errorLimit: 0,
};

/** Pause before the same server is tried again after a refusal; never longer than the time-out of a connection. */
const TURN_AROUND_MS = 1000;

/** What a check finds of a server. `unready`: the page of the check alone says 503. */
export type Health = Condition | "unready";

/** How long a check of it lasts until it fails; undefined: it passes. */
export function failedCheckMs(settings: HaproxySettings, health: Health): number | undefined {
  const { interMs, checkTimeoutMs, connectTimeoutMs, httpCheck } = settings;
  switch (health) {
    case "well":
      return undefined;
    case "killed":
    case "stopped":
      return 0;
    case "silent":
      return checkTimeoutMs === undefined ? interMs : Math.min(interMs, connectTimeoutMs);
    case "hanging":
      return httpCheck ? (checkTimeoutMs ?? interMs) : undefined;
    case "erring":
    case "unready":
      return httpCheck ? 0 : undefined;
  }
}

/**
 * Time to notice: from the first check after the fault to the mark "down". The next check starts one `inter` after the last one ended.
 * Undefined: never.
 */
export function noticeMs(settings: HaproxySettings, health: Health): number | undefined {
  const lasts = failedCheckMs(settings, health);
  return lasts === undefined ? undefined : settings.fall * lasts + (settings.fall - 1) * settings.interMs;
}

/** Time to come back: from the first check that passes to the mark "up". */
export function comeBackMs({ rise, interMs }: HaproxySettings): number {
  return (rise - 1) * interMs;
}

/** Share of its full weight that a server has so long after it was marked up. */
export function slowStartShare({ slowStartMs }: HaproxySettings, upForMs: number): number {
  return slowStartMs === 0 || upForMs >= slowStartMs ? 1 : Math.max(0.01, upForMs / slowStartMs);
}

/** What HAProxy sees and asks for while it serves one connection or request. */
export interface HaproxyWorld {
  life(server: number): readonly Spell[];
  /** The next server in turn at that moment, not `but`; undefined if none is up. */
  pick(atMs: number, but?: number): number | undefined;
  /** When the server is next marked down after that moment; Infinity if never. */
  markedDownMs(server: number, afterMs: number): number;
  /** Told of each answer, for `observe`. */
  answered(server: number, atMs: number, good: boolean): void;
}

/** How it ended for the client: an answer, the 500 of the server, a status of HAProxy's own, or closed without a word. */
export interface HaproxyOutcome {
  readonly kind: "answer" | "error" | 502 | 503 | 504 | "closed" | "nothing";
  readonly atMs: number;
  readonly server: number | undefined;
}

/** Serves one request (http) or a new connection and its first request (tcp) from `atMs` on. */
export function serveByHaproxy(
  settings: HaproxySettings,
  world: HaproxyWorld,
  atMs: number,
  serviceMs: number,
): HaproxyOutcome {
  const http = settings.mode === "http";
  let now = atMs;
  let server = world.pick(now);
  for (let tries = 1; ; tries++) {
    if (server === undefined) return { kind: http ? 503 : "closed", atMs: now, server };
    const tried = tryServer(settings, world.life(server), now, serviceMs);
    const shutMs = settings.shutsSessions ? world.markedDownMs(server, now) : Infinity;
    if (shutMs < tried.atMs) return { kind: http ? 503 : "closed", atMs: shutMs, server };
    if (tried.connected) world.answered(server, tried.atMs, tried.kind === "answer");
    const again = tried.connected
      ? http && settings.retryAnswers && tried.kind !== "answer"
      : tried.kind !== "answer";
    if (!again || tries > settings.retries) return { kind: finalKind(http, tried), atMs: tried.atMs, server };
    now = tried.atMs;
    const { redispatch, retries, connectTimeoutMs } = settings;
    if (redispatch > 0 ? tries % redispatch === 0 : redispatch < 0 && tries === retries) {
      server = world.pick(now, server) ?? server;
    } else if (tried.kind === "closed") now += Math.min(TURN_AROUND_MS, connectTimeoutMs);
  }
}

interface Try extends Answer {
  readonly connected: boolean;
}

function tryServer(
  { mode, connectTimeoutMs, serverTimeoutMs }: HaproxySettings,
  life: readonly Spell[],
  atMs: number,
  serviceMs: number,
): Try {
  const condition = conditionAt(life, atMs);
  if (condition === "killed" || condition === "stopped") return { kind: "closed", atMs, connected: false };
  if (condition === "silent") return { kind: "nothing", atMs: atMs + connectTimeoutMs, connected: false };
  const answer = answerOf(life, atMs, serviceMs);
  if (answer.kind !== "nothing") return { ...answer, connected: true };
  return { kind: mode === "http" ? "nothing" : "closed", atMs: atMs + serverTimeoutMs, connected: true };
}

function finalKind(http: boolean, { kind, connected }: Try): HaproxyOutcome["kind"] {
  if (kind === "answer" || kind === "error") return kind;
  if (!http) return "closed";
  if (!connected) return 503;
  return kind === "nothing" ? 504 : 502;
}
