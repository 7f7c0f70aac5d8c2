/**
 * Servers that proxies leave out because requests to them failed. A proxy in a pod asks pods; one before the nodes asks nodes, each of which
 * leads to any pod, so that one dead pod can have them all left out.
 */

import { MILLISECOND, type Micros } from "../../base/units/time.js";
import type { PodRecord } from "../store/records.js";
import type { DoorContext } from "./door.js";
import type { IngressDoor, NginxDoor } from "./rules/model.js";
import {
  allLeftOutAfterMs,
  leftOutAfterMs,
  leftOutOf,
  type PassiveHealth,
  triedAgainAfterMs,
} from "./rules/passive.js";

/** All nodes at once. */
const NODES = -1;

export class LeftOut {
  readonly #model: IngressDoor | NginxDoor;
  readonly #health: PassiveHealth;
  readonly #context: DoorContext;
  /** Proxies with a memory of their own. */
  readonly #proxies: () => number;
  readonly #failsAfterMs: (entry: number, pod: PodRecord) => number;
  /** How many nodes nginx asks. */
  readonly #nodes: number;
  /** By service, entry and server, made when it fails for the first time. */
  readonly #beliefs = new Map<string, number>();

  /** `failsAfterMs`: how soon a request that comes in at a centre fails at the pod; Infinity: never, or too late for anybody to notice. */
  constructor(
    model: IngressDoor | NginxDoor,
    health: PassiveHealth,
    context: DoorContext,
    proxies: () => number,
    failsAfterMs: (entry: number, pod: PodRecord) => number,
  ) {
    this.#model = model;
    this.#health = health;
    this.#context = context;
    this.#proxies = proxies;
    this.#failsAfterMs = failsAfterMs;
    const { nodes } = context.core.model.topology;
    const centres = (model.kind === "nginx" && model.centres) || model.hosts.map(({ centre }) => centre);
    this.#nodes = nodes.filter(({ centre }) => centres.includes(centre)).length;
  }

  /** Those of the pods that requests which come in at a centre are still sent to. */
  asked(service: number, entry: number, pods: readonly number[]): readonly number[] {
    const { store } = this.#context.core;
    const rate = this.#ratePerProxy(service);
    const failsMs = new Map(pods.map((id) => [id, this.#failsAfterMs(entry, store.pod(id))]));
    const failing = [...failsMs.values()].filter((ms) => ms < Infinity);
    if (this.#model.kind === "nginx") {
      const refused = pods.length === 0 ? 1 : failing.length / pods.length;
      const waitMs = failing.length === 0 ? 0 : Math.min(...failing);
      const afterMs = () => allLeftOutAfterMs(this.#health, this.#nodes, refused, rate) + waitMs;
      return this.#isIn(service, entry, NODES, refused > 0, afterMs) ? pods : [];
    }
    const marked = pods.filter((id) => {
      const waitMs = failsMs.get(id) ?? Infinity;
      const afterMs = () => leftOutAfterMs(this.#health, rate / pods.length) + waitMs;
      return !this.#isIn(service, entry, id, waitMs < Infinity, afterMs);
    });
    if (marked.length === 0) return pods;
    const out = new Set(marked.slice(0, leftOutOf(pods.length, marked.length, this.#health.most)));
    return pods.filter((id) => !out.has(id));
  }

  /** Whether the server is asked, which fails or does not. */
  #isIn(service: number, entry: number, server: number, fails: boolean, afterMs: () => number): boolean {
    const { beliefs } = this.#context;
    const key = `${service}/${entry}/${server}`;
    const known = this.#beliefs.get(key);
    if (known === undefined && !fails) return true;
    const belief = known ?? this.#add(key);
    // One that is out comes back by the clock alone.
    if (!beliefs.believes(belief)) return false;
    beliefs.follow(belief, !fails, () => afterMs() * MILLISECOND);
    return true;
  }

  #add(key: string): number {
    const { beliefs, core } = this.#context;
    const index: number = beliefs.add((sinceUs) => {
      const isOut = !beliefs.believes(index);
      if (isOut) {
        const draw = this.#context.drawsFor(`${this.#model.name}/${key}`);
        beliefs.follow(index, true, () => triedAgainAfterMs(this.#health, draw()) * MILLISECOND);
      }
      const atUs: Micros = core.sim.now;
      this.#context.changed({ sinceUs, milestones: [{ stage: "balancer", atUs }] });
    });
    this.#beliefs.set(key, index);
    return index;
  }

  #ratePerProxy(service: number): number {
    const { core } = this.#context;
    const { namespace, name } = core.store.service(service);
    const users = core.model.traffic.find((one) => one.namespace === namespace && one.service === name);
    const rate = users?.ratePerSecond.reduce((sum, one) => sum + one, 0) ?? 0;
    return rate / Math.max(1, this.#proxies());
  }
}
