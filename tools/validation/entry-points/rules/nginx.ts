/**
 * Models nginx 1.22 as a reverse proxy. It has no active health checks: it counts failed attempts, and tries
 * the next server if the request may be retried. Its clock counts whole seconds. Follows
 * ngx_http_upstream_round_robin.c and the manual of ngx_http_proxy_module. Measurements are in
 * tools/recordings/front-doors.
 */
import { answerOf, type ConditionChange, conditionAt } from "./backend.ts";

export interface NginxSettings {
  /**
   * This many failures within `failTimeoutS` make a server unavailable for `failTimeoutS`. 0 disables the
   * accounting.
   */
  readonly maxFails: number;
  readonly failTimeoutS: number;
  /** The conditions listed in `proxy_next_upstream`. */
  readonly nextUpstream: ReadonlySet<string>;
  /** `proxy_next_upstream_tries`. 0 means one try per server. */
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

/** A worker's state for one upstream server. */
export interface NginxPeer {
  credit: number;
  /** The effective weight, which drops on failures and recovers by one per selection round. */
  weight: number;
  fails: number;
  failedS: number;
  checkedS: number;
}

export function freshPeer(): NginxPeer {
  return { credit: 0, weight: 1, fails: 0, failedS: -1, checkedS: -1 };
}

/**
 * Picks the next available server that has not been tried. Returns undefined if there is none, and nginx then
 * responds with 502.
 */
export function pickPeer(
  { maxFails, failTimeoutS }: NginxSettings,
  peers: readonly NginxPeer[],
  tried: ReadonlySet<NginxPeer>,
  nowS: number,
): NginxPeer | undefined {
  let total = 0;
  let best: NginxPeer | undefined;
  for (const peer of peers) {
    const isUnavailable = maxFails > 0 && peer.fails >= maxFails && nowS - peer.checkedS <= failTimeoutS;
    if (isUnavailable || tried.has(peer)) continue;
    peer.credit += peer.weight;
    total += peer.weight;
    if (peer.weight < 1) peer.weight++;
    if (best === undefined || peer.credit > best.credit) best = peer;
  }
  if (best === undefined) return undefined;
  best.credit -= total;
  // Only one request probes a server whose fail timeout has passed. The result of that request decides
  // whether the server is used again.
  if (nowS - best.checkedS > failTimeoutS) best.checkedS = nowS;
  return best;
}

/** Records a failed attempt. `nowS` is the time of the failure. */
export function recordFailure({ maxFails }: NginxSettings, peer: NginxPeer, nowS: number): void {
  peer.fails++;
  peer.failedS = nowS;
  peer.checkedS = nowS;
  if (maxFails > 0) peer.weight = Math.max(0, peer.weight - Math.floor(1 / maxFails));
}

/**
 * Records a response from an upstream server. The server's failure count is reset if its last failure came
 * before the last probe, which is the first request after `fail_timeout`.
 */
export function recordResponse(peer: NginxPeer): void {
  if (peer.failedS < peer.checkedS) peer.fails = 0;
}

/** The result of one attempt on one server. */
export interface NginxAttempt {
  readonly kind: "answer" | "error" | "timeout" | "http_500";
  readonly atMs: number;
  /** Whether the request had already been sent. If so, by default it is retried only if it is idempotent. */
  readonly sent: boolean;
}

export function attempt(
  { connectTimeoutMs, readTimeoutMs }: NginxSettings,
  history: readonly ConditionChange[],
  atMs: number,
  serviceMs: number,
): NginxAttempt {
  const condition = conditionAt(history, atMs);
  if (condition === "killed" || condition === "stopped") return { kind: "error", atMs, sent: false };
  if (condition === "silent") return { kind: "timeout", atMs: atMs + connectTimeoutMs, sent: false };
  const answer = answerOf(history, atMs, serviceMs);
  if (answer.kind === "nothing") return { kind: "timeout", atMs: atMs + readTimeoutMs, sent: true };
  const kind = answer.kind === "closed" ? "error" : answer.kind === "error" ? "http_500" : "answer";
  return { kind, atMs: answer.atMs, sent: true };
}

/** Whether a failed attempt may be retried on the next server. */
export function mayTryNextUpstream(
  { nextUpstream }: NginxSettings,
  { kind, sent }: NginxAttempt,
  post: boolean,
): boolean {
  return nextUpstream.has(kind) && (!sent || !post || nextUpstream.has("non_idempotent"));
}
