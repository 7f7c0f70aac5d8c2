/**
 * nginx 1.22 before servers: no checks of its own, only the count of failed attempts, and the next server if the request allows it. Figures:
 * docs/validation/entry-points.md. Rules: ngx_http_upstream_round_robin.c and the manual of ngx_http_proxy_module. Its clock counts whole seconds.
 */
import { answerOf, conditionAt, type Spell } from "./backend.js";

export interface NginxSettings {
  /** So many failures within `failTimeoutS` take a server out for as long; 0: never. */
  readonly maxFails: number;
  readonly failTimeoutS: number;
  /** Words of `proxy_next_upstream`. */
  readonly nextUpstream: ReadonlySet<string>;
  /** `proxy_next_upstream_tries`; 0: as many as there are servers. */
  readonly tries: number;
  readonly connectTimeoutMs: number;
  readonly readTimeoutMs: number;
}

export const NGINX_DEFAULTS: NginxSettings = {
  maxFails: 1,
  failTimeoutS: 10,
  nextUpstream: new Set(["error", "timeout"]),
  tries: 0,
  connectTimeoutMs: 60_000,
  readTimeoutMs: 60_000,
};

/** What a worker believes of one server. */
export interface NginxPeer {
  credit: number;
  /** Falls with failures, grows back by one a turn. */
  weight: number;
  fails: number;
  failedS: number;
  checkedS: number;
}

export function freshPeer(): NginxPeer {
  return { credit: 0, weight: 1, fails: 0, failedS: -1, checkedS: -1 };
}

/** The next server that is in turn, not tried yet and not out; undefined: 502 at once. */
export function pickPeer(
  { maxFails, failTimeoutS }: NginxSettings,
  peers: readonly NginxPeer[],
  tried: ReadonlySet<NginxPeer>,
  nowS: number,
): NginxPeer | undefined {
  let total = 0;
  let best: NginxPeer | undefined;
  for (const peer of peers) {
    const out = maxFails > 0 && peer.fails >= maxFails && nowS - peer.checkedS <= failTimeoutS;
    if (out || tried.has(peer)) continue;
    peer.credit += peer.weight;
    total += peer.weight;
    if (peer.weight < 1) peer.weight++;
    if (best === undefined || peer.credit > best.credit) best = peer;
  }
  if (best === undefined) return undefined;
  best.credit -= total;
  // One request alone tries a server that was out; its fate decides for the others.
  if (nowS - best.checkedS > failTimeoutS) best.checkedS = nowS;
  return best;
}

/** Counts a failed attempt, when it fails. */
export function noteFailure({ maxFails }: NginxSettings, peer: NginxPeer, nowS: number): void {
  peer.fails++;
  peer.failedS = nowS;
  peer.checkedS = nowS;
  if (maxFails > 0) peer.weight = Math.max(0, peer.weight - Math.floor(1 / maxFails));
}

/** An answer forgives what failed before the last look. */
export function noteAnswer(peer: NginxPeer): void {
  if (peer.failedS < peer.checkedS) peer.fails = 0;
}

/** How one attempt at a server went. */
export interface NginxAttempt {
  readonly kind: "answer" | "error" | "timeout" | "http_500";
  readonly atMs: number;
  /** The request had gone out: it is repeated only if that does no harm. */
  readonly sent: boolean;
}

export function attempt(
  { connectTimeoutMs, readTimeoutMs }: NginxSettings,
  life: readonly Spell[],
  atMs: number,
  serviceMs: number,
): NginxAttempt {
  const condition = conditionAt(life, atMs);
  if (condition === "killed" || condition === "stopped") return { kind: "error", atMs, sent: false };
  if (condition === "silent") return { kind: "timeout", atMs: atMs + connectTimeoutMs, sent: false };
  const answer = answerOf(life, atMs, serviceMs);
  if (answer.kind === "nothing") return { kind: "timeout", atMs: atMs + readTimeoutMs, sent: true };
  const kind = answer.kind === "closed" ? "error" : answer.kind === "error" ? "http_500" : "answer";
  return { kind, atMs: answer.atMs, sent: true };
}

/** Whether a failed attempt may be followed by another server. */
export function mayPassOn(
  { nextUpstream }: NginxSettings,
  { kind, sent }: NginxAttempt,
  post: boolean,
): boolean {
  return nextUpstream.has(kind) && (!sent || !post || nextUpstream.has("non_idempotent"));
}
