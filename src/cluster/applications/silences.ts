/**
 * Decides when a slow or lossy path is silent for longer than a timeout, without simulating the messages on it.
 *
 * The path model gives the probability that a check fails. The start of the next such silence is sampled from it, and
 * so is the end, from the probability that the two sides cannot resume. A round trip that is longer than the timeout
 * is silent from the start until the repair, and a path approaches that as its loss approaches 100 %.
 */
import { instantOrNever, type Micros } from "../../base/units/time.ts";
import type { ClusterCore } from "../core.ts";
import type { Hops } from "../network/hops.ts";
import { failureProbability } from "../network/rules/outcome.ts";
import type { Transport } from "../network/rules/transport.ts";
import { outcomeOf } from "./commit.ts";
import type { HeartbeatModel } from "./rules/model.ts";
import type { Stages } from "./rules/write-plan.ts";

/** A probability this close to 0 or 1 counts as exact, so that a nearly healthy path needs no random numbers. */
const NEGLIGIBLE = 1e-9;
/** MongoDB sends a heartbeat every 2 s with a timeout of 10 s, and Galera every second with one of 5 s. */
const REQUESTS_PER_TIMEOUT = 5;
/** TCP doubles its intervals, so a stall that has reached some length lasts about twice as long. */
const BACK_OFF = 2;

export interface Check extends HeartbeatModel {
  /** The time from the start of a silence until the reaction to it is complete. */
  readonly reactionUs: Micros;
}

interface Silence {
  /** The paths and the stages for which the probabilities hold. */
  hops?: Hops;
  stages?: string;
  /** The probabilities that a check fails, and that an attempt to resume does. */
  fails: number;
  stays: number;
  fromUs: Micros;
  untilUs: Micros;
}

export class Silences {
  readonly #core: ClusterCore;
  readonly #store: string;
  readonly #known = new Map<string, Silence>();
  /** For each key, when the last answer changes. */
  readonly #changesUs = new Map<string, Micros>();

  constructor(core: ClusterCore, store: string) {
    this.#core = core;
    this.#store = store;
  }

  get nextUs(): Micros {
    let nextUs = Infinity;
    for (const atUs of this.#changesUs.values())
      if (atUs > this.#core.sim.now) nextUs = Math.min(nextUs, atUs);
    return nextUs;
  }

  clear(): void {
    if (this.#known.size === 0) return;
    this.#known.clear();
    this.#changesUs.clear();
  }

  /** Whether the check that `key` names is in a silence that began at least `forUs` ago. */
  hasLasted(forUs: Micros, key: string, check: Check, stages: Stages): boolean {
    const { now } = this.#core.sim;
    const silence = this.#known.getOrInsertComputed(key, () => ({
      fails: 0,
      stays: 0,
      fromUs: Infinity,
      untilUs: Infinity,
    }));
    if (this.#reassess(silence, check, stages) || now >= silence.untilUs) this.#sample(silence, key, check);
    const hasLasted = now >= silence.fromUs + forUs;
    this.#changesUs.set(key, Math.min(silence.untilUs, hasLasted ? Infinity : silence.fromUs + forUs));
    return hasLasted;
  }

  /** Returns whether the probabilities have changed. */
  #reassess(silence: Silence, { timeoutUs, attempts, reconnects }: Check, stages: Stages): boolean {
    const { hops } = this.#core.network;
    const text = JSON.stringify(stages);
    if (silence.hops === hops && silence.stages === text) return false;
    const isDegraded = stages.flat().some(({ from, to }) => to.some((one) => hops.isDegraded(from, one)));
    const allFail = (transport: Transport, limitUs: Micros): number => {
      const waits = stages.map((stage) => stage.map((wait) => ({ ...wait, transport })));
      const one = isDegraded ? failureProbability(outcomeOf(waits, hops), limitUs) : 0;
      const all = Math.exp(attempts * Math.log(one));
      return Math.min(all, 1 - all) < NEGLIGIBLE ? Math.round(all) : all;
    };
    const fails = allFail(reconnects ? "keepAlive" : "stream", timeoutUs);
    // The handshake has a timeout of its own.
    const stays = reconnects && fails < 1 ? allFail("newConnection", 2 * timeoutUs) : fails;
    const hasChanged = fails !== silence.fails;
    Object.assign(silence, { hops, stages: text, fails, stays });
    return hasChanged;
  }

  #sample(silence: Silence, key: string, { timeoutUs, attempts, reconnects, reactionUs }: Check): void {
    const { sim, noise } = this.#core;
    const { fails, stays } = silence;
    const randomUs = (meanUs: number): Micros =>
      meanUs === 0 || meanUs === Infinity
        ? meanUs
        : Math.ceil(-meanUs * Math.log1p(-noise.uniform(`silence/${this.#store}/${key}`)));
    // The checks on one stream fail together, so only those that are a whole stall apart are independent.
    const intervalUs = reconnects
      ? timeoutUs / REQUESTS_PER_TIMEOUT
      : timeoutUs * Math.max(BACK_OFF, attempts);
    const continues = silence.fromUs <= sim.now && sim.now < silence.untilUs;
    if (fails === 0) silence.fromUs = Infinity;
    else if (!continues)
      silence.fromUs = instantOrNever(sim.now + randomUs(intervalUs / -Math.log1p(-fails)));
    const earliestUs = Math.max(sim.now + 1, silence.fromUs + Math.ceil(BACK_OFF * reactionUs));
    silence.untilUs =
      fails === 0 ? Infinity : instantOrNever(earliestUs + randomUs((reactionUs * stays) / (1 - stays)));
  }
}
