/** Models nginx in front of the backend servers. */

import { backendTimelines } from "./backends.ts";
import { type EntryPoint, type RandomSource, type Reply, simulateClients } from "./client.ts";
import { durationMs, wordAfter } from "./config.ts";
import { type EntryPointModel, NotModelled } from "./model.ts";
import type { EntryPointCase } from "./recording.ts";
import type { ConditionChange } from "./rules/backend.ts";
import {
  attempt,
  freshPeer,
  mayTryNextUpstream,
  NGINX_DEFAULTS,
  type NginxPeer,
  type NginxSettings,
  pickPeer,
  recordFailure,
  recordResponse,
} from "./rules/nginx.ts";

export function readNginxConfig(config: string): NginxSettings {
  const ms = (word: string, fallback: number) => {
    const found = wordAfter(config, word);
    return found === undefined ? fallback : durationMs(found, "s");
  };
  const words = /proxy_next_upstream\s+([^;]+);/.exec(config)?.[1];
  const { failTimeoutS, connectTimeoutMs, readTimeoutMs, maxFails, tries, nextUpstream } = NGINX_DEFAULTS;
  for (const word of ["least_conn", "ip_hash", "random", "hash"]) {
    if (new RegExp(`[;{\\s]${word}[\\s;]`).test(config)) throw new NotModelled(`upstream ${word}`);
  }
  return {
    maxFails: Number(wordAfter(config, "max_fails") ?? maxFails),
    failTimeoutS: ms("fail_timeout", 1000 * failTimeoutS) / 1000,
    nextUpstream: words === undefined ? nextUpstream : new Set(words.trim().split(/\s+/)),
    tries: Number(wordAfter(config, "proxy_next_upstream_tries") ?? tries),
    connectTimeoutMs: ms("proxy_connect_timeout", connectTimeoutMs),
    readTimeoutMs: ms("proxy_read_timeout", readTimeoutMs),
  };
}

export function nginxModel(recorded: EntryPointCase): EntryPointModel {
  const { config, intervalMs, observeMs, serviceMs: normalMs } = recorded;
  const settings = readNginxConfig(config);
  const count = [...config.matchAll(/^\s*server \d/gm)].length;
  // With a shared memory `zone`, all nginx workers share the state of the backends, so they are modelled as
  // one worker.
  const workers = /[;{\s]zone\s/.test(config) ? 1 : Number(wordAfter(config, "worker_processes") ?? 1);
  return {
    marks: {},
    isRandomized: false,
    intervalMs,
    observeMs,
    simulate: (random) => {
      const timelines = backendTimelines(recorded, count, random);
      const trial = new NginxTrial(recorded, settings, timelines, workers, random);
      return {
        ...simulateClients(trial, { intervalMs, observeMs, normalMs, kept: true }, random),
        marks: {},
      };
    },
  };
}

/**
 * Models nginx during one trial. Each client connection is represented by the index of the nginx worker that
 * handles it.
 */
class NginxTrial implements EntryPoint<number> {
  readonly #case: EntryPointCase;
  readonly #settings: NginxSettings;
  readonly #timelines: readonly (readonly ConditionChange[])[];
  readonly #random: RandomSource;
  readonly #workers: readonly (readonly NginxPeer[])[];
  /**
   * The value of nginx's clock at simulated time 0. Its fraction of a second is random, because nginx records
   * the times of failures in whole seconds.
   */
  readonly #clockMs: number;
  /**
   * Upstream attempts that will fail in the future, sorted by time. A failure counts towards `max_fails` only
   * once that time is reached.
   */
  readonly #failing: { readonly atMs: number; readonly peer: NginxPeer }[] = [];

  constructor(
    recorded: EntryPointCase,
    settings: NginxSettings,
    timelines: readonly (readonly ConditionChange[])[],
    workers: number,
    random: RandomSource,
  ) {
    this.#case = recorded;
    this.#settings = settings;
    this.#timelines = timelines;
    this.#random = random;
    this.#workers = Array.from({ length: workers }, () => timelines.map(freshPeer));
    this.#clockMs = 1000 * (100 + random());
    for (const peers of this.#workers) {
      for (let turn = Math.floor(random() * timelines.length); turn > 0; turn--) {
        pickPeer(settings, peers, new Set(), 0);
      }
    }
  }

  open(atMs: number): Reply<number> {
    return this.reuse(Math.floor(this.#random() * this.#workers.length), atMs);
  }

  reuse(worker: number, atMs: number): Reply<number> {
    this.#applyDueFailures(atMs);
    const { post, serviceMs, answerTimeoutMs } = this.#case;
    const peers = this.#workers[worker] ?? [];
    const limitMs = atMs + answerTimeoutMs;
    const tried = new Set<NginxPeer>();
    const maxTries = this.#settings.tries === 0 ? peers.length : this.#settings.tries;
    let now = atMs;
    for (;;) {
      const peer = pickPeer(this.#settings, peers, tried, this.#second(now));
      if (peer === undefined) return { letter: "B", endMs: now, server: "", link: worker };
      tried.add(peer);
      const index = peers.indexOf(peer);
      const tries = attempt(this.#settings, this.#timelines[index] ?? [], now, serviceMs);
      // If the client times out first, nginx abandons the attempt and does not count it as a failure of the
      // backend.
      if (tries.atMs >= limitMs) return { letter: "t", endMs: limitMs, server: "", link: undefined };
      now = tries.atMs;
      const server = `b${index + 1}`;
      if (tries.kind === "answer") {
        recordResponse(peer);
        return { letter: "o", endMs: now, server, link: worker };
      }
      const passesOn = tried.size < maxTries && mayTryNextUpstream(this.#settings, tries, post);
      if (tries.kind === "http_500" && !passesOn) {
        recordResponse(peer);
        return { letter: "A", endMs: now, server, link: worker };
      }
      this.#fail(peer, now, atMs);
      if (!passesOn)
        return { letter: tries.kind === "timeout" ? "D" : "B", endMs: now, server: "", link: worker };
    }
  }

  closedMs(): number {
    return Infinity;
  }

  #second(atMs: number): number {
    return Math.floor((atMs + this.#clockMs) / 1000);
  }

  #fail(peer: NginxPeer, atMs: number, nowMs: number): void {
    if (atMs <= nowMs) {
      recordFailure(this.#settings, peer, this.#second(atMs));
      return;
    }
    const place = this.#failing.findIndex((other) => other.atMs > atMs);
    this.#failing.splice(place < 0 ? this.#failing.length : place, 0, { atMs, peer });
  }

  #applyDueFailures(nowMs: number): void {
    for (let next = this.#failing[0]; next !== undefined && next.atMs <= nowMs; next = this.#failing[0]) {
      this.#failing.shift();
      recordFailure(this.#settings, next.peer, this.#second(next.atMs));
    }
  }
}
