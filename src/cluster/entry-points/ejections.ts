/**
 * Passive health checking: tracks the servers that proxies have ejected because requests to them failed. An
 * ingress controller or the proxy of a mesh ejects individual pods. An external nginx ejects nodes, and if every node forwards to
 * every pod, one dead pod can get all nodes ejected.
 */

import { MILLISECOND, type Micros } from "../../base/units/time.js";
import { clusterOfCentre } from "../../topology/topology.js";
import type { PodRecord } from "../store/records.js";
import type { EntryPointContext } from "./entry-point.js";
import type { IngressModel, NginxModel } from "./rules/model.js";
import {
  allEjectedAfterMs,
  ejectedAfterMs,
  ejectedCount,
  ejectionDurationMs,
  type PassiveHealth,
} from "./rules/passive.js";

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
}

type Proxy = IngressModel | NginxModel | { readonly kind: "mesh"; readonly name: string };
type Context = Pick<EntryPointContext, "core" | "views" | "randomFor" | "changed">;

const NEVER: Ejection = { afterMs: Infinity, elapsedMs: 0 };

export class Ejections {
  readonly #model: Proxy;
  readonly #health: PassiveHealth;
  readonly #context: Context;
  /** Returns the requests per second of one proxy instance. Each one counts failures separately. */
  readonly #ratePerProxy: (service: number) => number;
  readonly #failsAfterMs: (entry: number, pod: PodRecord, service: number) => number;
  /**
   * Indices into `context.views`, keyed by Service, entry centre and upstream server. Each entry records
   * whether the proxy still uses the server, and is created when the server first fails.
   */
  readonly #views = new Map<string, number>();
  /** The `elapsedMs` of each view's latest ejection. */
  readonly #elapsedMs = new Map<number, number>();

  /**
   * `failsAfterMs` returns how long it takes until a request fails that enters the cluster at the centre
   * `entry` and is sent to `pod`. Infinity means that the request succeeds, or that the user gives up before
   * the proxy notices a failure.
   */
  constructor(
    model: Proxy,
    health: PassiveHealth,
    context: Context,
    ratePerProxy: (service: number) => number,
    failsAfterMs: (entry: number, pod: PodRecord, service: number) => number,
  ) {
    this.#model = model;
    this.#health = health;
    this.#context = context;
    this.#ratePerProxy = ratePerProxy;
    this.#failsAfterMs = failsAfterMs;
  }

  /**
   * Returns those of `pods` that the proxy has not ejected, for requests that enter the cluster at the centre
   * `entry`.
   */
  activePods(service: number, entry: number, pods: readonly number[]): readonly number[] {
    const { store } = this.#context.core;
    const failsMs = new Map(pods.map((id) => [id, this.#failsAfterMs(entry, store.pod(id), service)]));
    if (this.#model.kind === "nginx")
      return this.#hasNodeInRotation(service, entry, [...failsMs.values()], this.#model.centres) ? pods : [];
    const countingMs = ejectedAfterMs(this.#health, this.#ratePerProxy(service) / pods.length);
    const marked = pods.filter((id) => {
      const afterMs = countingMs + (failsMs.get(id) ?? Infinity);
      return !this.#isInRotation(service, entry, id, { afterMs, elapsedMs: 0 });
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

  /** `failsMs` has the result of `failsAfterMs` for each pod, and `centres` are those of nginx's upstream group. */
  #hasNodeInRotation(
    service: number,
    entry: number,
    failsMs: readonly number[],
    centres: readonly number[] = [entry],
  ): boolean {
    const { store, model } = this.#context.core;
    const failing = failsMs.filter((ms) => ms < Infinity);
    const refused = failsMs.length === 0 ? 1 : failing.length / failsMs.length;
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
    const waitMs = failing.length === 0 ? 0 : Math.min(...failing);
    return this.#isInRotation(service, entry, NODES, { afterMs: elapsedMs + waitMs, elapsedMs });
  }

  /** Records whether the server is failing, and returns whether it is still in rotation. */
  #isInRotation(service: number, entry: number, server: number, { afterMs, elapsedMs }: Ejection): boolean {
    const fails = afterMs < Infinity;
    const { views } = this.#context;
    const key = `${service}/${entry}/${server}`;
    const known = this.#views.get(key);
    if (known === undefined && !fails) return true;
    const view = known ?? this.#add(key, `${service}/${entry}`);
    // An ejected server returns only when its ejection time has passed.
    if (!views.isObservedUp(view)) return false;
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
