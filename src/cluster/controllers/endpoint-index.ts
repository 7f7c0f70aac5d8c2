/** Which pods stand behind each Service, kept up to date by each change of a pod instead of found by a walk over all of them. */

import { countBelow } from "../../base/units/lists.js";
import { avalanche } from "../../engine/digest.js";
import { isTerminal } from "../../kube/api/pods.js";
import type { PodRecord } from "../store/records.js";
import type { ClusterStore } from "../store/store.js";
import { isTerminating } from "./pods.js";

/** What an EndpointSlice says of a pod; one without an address, or that has ended, is not in it. */
const ABSENT = 0;
const READY = 1;
const NOT_READY = 2;
const TERMINATING = 3;

interface Endpoints {
  /** Pod ids, ascending. */
  readonly ready: number[];
  /** Those that are told to go and still answer, ascending. */
  readonly serving: Set<number>;
  /** Sums of the endpoints' hashes, each pod with its condition: equal sums, equal endpoints. */
  low: number;
  high: number;
}

export class EndpointIndex {
  readonly #services: Endpoints[] = [];
  /** By pod id. */
  readonly #conditions: number[] = [];

  /** Follows the newest state of the store, as the controller's lister shows it. */
  constructor(store: ClusterStore) {
    for (const pod of store.livePods) this.#note(pod);
    store.listen((change) => {
      if ("pod" in change) this.#note(change.pod);
    });
  }

  /**
   * Pods that proxies send to, ascending: the ready ones; where there are none, those that are told to go and still answer.
   * Changes with the store: copy what is kept.
   */
  ready(service: number): readonly number[] {
    const { ready, serving } = this.#endpoints(service);
    return ready.length > 0 || serving.size === 0 ? ready : [...serving].sort((a, b) => a - b);
  }

  /** Stands for all endpoints with their conditions. */
  fingerprint(service: number): string {
    const { low, high } = this.#endpoints(service);
    return `${low},${high}`;
  }

  #note(pod: PodRecord): void {
    if (pod.services.length === 0) return;
    const before = this.#conditions[pod.id] ?? ABSENT;
    const after = conditionOf(pod);
    if (after === TERMINATING || before === TERMINATING) {
      for (const service of pod.services) {
        const { serving } = this.#endpoints(service);
        if (after === TERMINATING && pod.ready) serving.add(pod.id);
        else serving.delete(pod.id);
      }
    }
    if (after === before) return;
    this.#conditions[pod.id] = after;
    for (const service of pod.services) {
      const endpoints = this.#endpoints(service);
      count(endpoints, pod.id, before, -1);
      count(endpoints, pod.id, after, 1);
      if (before === READY) endpoints.ready.splice(countBelow(endpoints.ready, pod.id), 1);
      if (after === READY) endpoints.ready.splice(countBelow(endpoints.ready, pod.id), 0, pod.id);
    }
  }

  #endpoints(service: number): Endpoints {
    let endpoints = this.#services[service];
    if (endpoints === undefined) {
      endpoints = { ready: [], serving: new Set(), low: 0, high: 0 };
      this.#services[service] = endpoints;
    }
    return endpoints;
  }
}

function conditionOf(pod: PodRecord): number {
  if (pod.removed || pod.node < 0 || isTerminal(pod) || pod.phase === "Pending") return ABSENT;
  if (isTerminating(pod)) return TERMINATING;
  return pod.ready ? READY : NOT_READY;
}

function count(endpoints: Endpoints, pod: number, condition: number, sign: 1 | -1): void {
  if (condition === ABSENT) return;
  const low = avalanche(4 * pod + condition) >>> 0;
  endpoints.low += sign * low;
  endpoints.high += sign * (avalanche(low ^ 0x9e3779b9) >>> 0);
}
