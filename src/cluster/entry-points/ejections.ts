/**
 * Passive health checking: tracks the servers that proxies have ejected because requests to them failed. An
 * ingress controller or the proxy of a mesh ejects individual pods. An external nginx ejects nodes, and if every node forwards to
 * every pod, one dead pod can get all nodes ejected.
 */

import { MILLISECOND, type Micros } from "../../base/units/time.ts";
import { clusterOfCentre } from "../../topology/topology.ts";
import type { PodRecord } from "../store/records.ts";
import { type Fate, isSilent } from "../traffic/request-path.ts";
import type { EntryPointContext } from "./entry-point.ts";
import { meanExtraTries } from "./rules/host-failures.ts";
import type { IngressModel, PassiveBalancerModel } from "./rules/model.ts";
import {
  allEjectedAfterMs,
  ejectedAfterMs,
  ejectedCount,
  ejectionDurationMs,
  type PassiveHealth,
} from "./rules/passive.ts";

/**
 * A server id that stands for all upstream nodes of an external nginx, which are modelled as being ejected
 * together.
 */
const NODES = -1;

/** When a server is ejected. `afterMs` is Infinity if it stays in rotation. */
interface Ejection {
  readonly afterMs: number;
  /** How much of the ejection time has already passed by then. */
  readonly elapsedMs: number;
  /** For a server that works, the probability that a try times out on the way. */
  readonly lateRate?: number;
}

/** What becomes of a proxy's tries at a pod. */
export interface Tries {
  fateOf(entry: number, pod: PodRecord, service: number): Fate;
  /** The time after which silence counts as a failure. It is Infinity if the user gives up first. */
  timeoutMs(service: number): number;
}

type Proxy = IngressModel | PassiveBalancerModel | { readonly kind: "mesh"; readonly name: string };
type Context = Pick<EntryPointContext, "core" | "views" | "randomFor" | "changed">;

const NEVER: Ejection = { afterMs: Infinity, elapsedMs: 0 };

export class Ejections {
  readonly #model: Proxy;
  readonly #health: PassiveHealth;
  readonly #context: Context;
  /** Returns the requests per second of one proxy instance. Each one counts failures separately. */
  readonly #ratePerProxy: (service: number) => number;
  readonly #tries: Tries;
  /**
   * Indices into `context.views`, keyed by Service, entry centre and upstream server. Each entry records
   * whether the proxy still uses the server, and is created when the server first fails.
   */
  readonly #views = new Map<string, number>();
  /** The `elapsedMs` of each view's latest ejection. */
  readonly #elapsedMs = new Map<number, number>();
  /** The `lateRate` for which each view's next ejection was scheduled. */
  readonly #lateRates = new Map<number, number>();

  constructor(
    model: Proxy,
    health: PassiveHealth,
    context: Context,
    ratePerProxy: (service: number) => number,
    tries: Tries,
  ) {
    this.#model = model;
    this.#health = health;
    this.#context = context;
    this.#ratePerProxy = ratePerProxy;
    this.#tries = tries;
  }

  /**
   * Returns those of `pods` that the proxy has not ejected, for requests that enter the cluster at the centre
   * `entry`.
   */
  activePods(service: number, entry: number, pods: readonly number[]): readonly number[] {
    const { store } = this.#context.core;
    const failsMs = new Map(pods.map((id) => [id, this.#failsAfterMs(entry, store.pod(id), service)]));
    if (this.#model.kind === "passiveBalancer")
      return this.#hasNodeInRotation(service, entry, failsMs, this.#model.centres) ? pods : [];
    const countingMs = ejectedAfterMs(this.#health, this.#ratePerProxy(service) / pods.length);
    const marked = pods.filter((id) => {
      const afterMs = countingMs + (failsMs.get(id) ?? Infinity);
      const ejection =
        afterMs < Infinity ? { afterMs, elapsedMs: 0 } : this.#overSlowPath(service, entry, id, countingMs);
      return !this.#isInRotation(service, entry, id, ejection);
    });
    if (marked.length === 0) return pods;
    const ejected = new Set(
      marked.slice(
        0,
        ejectedCount(pods.length, marked.length, this.#health.maxFraction, this.#health.minHealthyFraction),
      ),
    );
    return pods.filter((id) => !ejected.has(id));
  }

  /** Infinity means that the request succeeds, or that the user gives up before the proxy notices a failure. */
  #failsAfterMs(entry: number, pod: PodRecord, service: number): number {
    const fate = this.#tries.fateOf(entry, pod, service);
    if (fate === "served") return Infinity;
    return isSilent(fate) ? this.#tries.timeoutMs(service) : 0;
  }

  /** A pod that works is ejected after the mean time until enough tries in a row have timed out. */
  #overSlowPath(service: number, entry: number, pod: number, countingMs: number): Ejection {
    const { failures } = this.#health;
    const timeoutMs = this.#tries.timeoutMs(service);
    const lateRate = this.#lateRate(service, entry, pod);
    if (lateRate === 0 || countingMs === Infinity) return NEVER;
    // If the rate of the tries is unknown, one is taken to follow the timeout of the other.
    const gapMs = countingMs > 0 ? countingMs / failures : timeoutMs;
    return {
      afterMs: meanExtraTries(failures, lateRate) * gapMs + countingMs + timeoutMs,
      elapsedMs: 0,
      lateRate,
    };
  }

  #lateRate(service: number, entry: number, pod: number): number {
    const { network, model, store } = this.#context.core;
    const centre = model.topology.nodes[store.pod(pod).node]?.centre ?? entry;
    const timeoutUs = this.#tries.timeoutMs(service) * MILLISECOND;
    return timeoutUs === Infinity ? 0 : network.hops.timeoutRate(entry, centre, "keepAlive", timeoutUs);
  }

  /** `failsMs` has the result of `failsAfterMs` for each pod, and `centres` are those of nginx's upstream group. */
  #hasNodeInRotation(
    service: number,
    entry: number,
    failsMs: ReadonlyMap<number, number>,
    centres: readonly number[] = [entry],
  ): boolean {
    const { store, model } = this.#context.core;
    const failing = [...failsMs.values()].filter((ms) => ms < Infinity);
    let late = 0;
    for (const [pod, ms] of failsMs) if (ms === Infinity) late += this.#lateRate(service, entry, pod);
    const refused = failsMs.size === 0 ? 1 : (failing.length + late) / failsMs.size;
    // Under a Local policy, a node is ejected only for its own pods, so those with working pods remain.
    const fails = store.service(service).routing?.externalLocal === true ? refused === 1 : refused > 0;
    if (!fails) return this.#isInRotation(service, entry, NODES, NEVER);
    const cluster = clusterOfCentre(model.topology, entry);
    const nodes = model.topology.nodes.filter(
      ({ id, centre }) =>
        centres.includes(centre) &&
        clusterOfCentre(model.topology, centre) === cluster &&
        store.node(id).exists,
    );
    // The nodes are ejected one after the other, and the outage ends when the first one returns.
    const elapsedMs = allEjectedAfterMs(this.#health, nodes.length, refused, this.#ratePerProxy(service));
    const waitMs = failsMs.size === 0 ? 0 : Math.min(...failing, this.#tries.timeoutMs(service));
    return this.#isInRotation(service, entry, NODES, { afterMs: elapsedMs + waitMs, elapsedMs });
  }

  /** Records whether the server is failing, and returns whether it is still in rotation. */
  #isInRotation(service: number, entry: number, server: number, ejection: Ejection): boolean {
    const { afterMs, elapsedMs, lateRate = 0 } = ejection;
    const fails = afterMs < Infinity;
    const { views } = this.#context;
    const key = `${service}/${entry}/${server}`;
    const known = this.#views.get(key);
    if (known === undefined && !fails) return true;
    const view = known ?? this.#add(key, `${service}/${entry}`);
    // An ejected server returns only when its ejection time has passed.
    if (!views.isObservedUp(view)) return false;
    if (lateRate !== (this.#lateRates.get(view) ?? 0)) views.cancel(view);
    this.#lateRates.set(view, lateRate);
    views.setActual(view, !fails, () => {
      this.#elapsedMs.set(view, elapsedMs);
      return afterMs * MILLISECOND;
    });
    return true;
  }

  /** The servers of one `proxy` share its clock, so those that it ejects together return together. */
  #add(key: string, proxy: string): number {
    const { views, core } = this.#context;
    const index: number = views.add((sinceUs) => {
      const isEjected = !views.isObservedUp(index);
      if (isEjected) {
        const random = this.#context.randomFor(`${this.#model.name}/${proxy}`);
        const leftMs = ejectionDurationMs(this.#health, random()) - (this.#elapsedMs.get(index) ?? 0);
        views.setActual(index, true, () => leftMs * MILLISECOND);
      }
      const atUs: Micros = core.sim.now;
      this.#context.changed({ sinceUs, milestones: [{ stage: "balancer", atUs }] });
    });
    this.#views.set(key, index);
    return index;
  }
}
