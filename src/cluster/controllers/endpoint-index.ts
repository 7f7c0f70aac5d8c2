/** The pods behind each Service. The index is updated on each pod change, which avoids scanning all pods. */

import { countBelow } from "../../base/units/lists.ts";
import { avalanche } from "../../engine/digest.ts";
import { isTerminal } from "../../kube/api/pods.ts";
import type { PodRecord } from "../store/records.ts";
import type { ClusterStore } from "../store/store.ts";
import { isTerminating } from "./pods.ts";

/** A pod's condition in an EndpointSlice. A pod that has no address or has ended is absent. */
const ABSENT = 0;
const READY = 1;
const NOT_READY = 2;
const TERMINATING = 3;

interface Endpoints {
  readonly publishesNotReady: boolean;
  /** The ids of the ready endpoints, in ascending order. */
  readonly ready: number[];
  /** The ids of the pods that are terminating but still Ready. */
  readonly serving: Set<number>;
  /**
   * A fingerprint of the Service's endpoints. `low` and `high` are sums of two different hashes of each pod
   * and its condition. If both sums are unchanged, the endpoints are assumed to be unchanged.
   */
  low: number;
  high: number;
}

export class EndpointIndex {
  readonly #store: ClusterStore;
  readonly #services: Endpoints[] = [];
  /** The condition of each pod, by pod id. */
  readonly #conditions: number[] = [];

  /** The index follows the latest state of the store, which stands in for the controller's informer cache. */
  constructor(store: ClusterStore) {
    this.#store = store;
    for (const pod of store.livePods) this.#update(pod);
    store.listen((change) => {
      if ("pod" in change) this.#update(change.pod);
    });
  }

  /**
   * Returns the ids of the pods that kube-proxy routes to, in ascending order. These are the ready pods or,
   * if there are none, the terminating pods that still serve. The returned array may be modified when the
   * store changes, so a caller that keeps it must copy it.
   */
  ready(service: number): readonly number[] {
    if (this.#store.service(service).unreachablePort !== undefined) return [];
    const { ready, serving } = this.#endpoints(service);
    return ready.length > 0 || serving.size === 0 ? ready : this.terminating(service);
  }

  /** Returns the ids of the terminating pods that still serve, in ascending order. */
  terminating(service: number): readonly number[] {
    return [...this.#endpoints(service).serving].sort((a, b) => a - b);
  }

  /** Returns a fingerprint of all the Service's endpoints and their conditions. */
  fingerprint(service: number): string {
    const { low, high } = this.#endpoints(service);
    return `${low},${high}`;
  }

  #update(pod: PodRecord): void {
    if (pod.services.length === 0) return;
    const before = this.#conditions[pod.id] ?? ABSENT;
    const after = conditionOf(pod);
    if (after === TERMINATING || before === TERMINATING) {
      for (const service of pod.services) {
        const { serving, publishesNotReady } = this.#endpoints(service);
        if (after === TERMINATING && pod.ready && !publishesNotReady) serving.add(pod.id);
        else serving.delete(pod.id);
      }
    }
    if (after === before) return;
    this.#conditions[pod.id] = after;
    for (const service of pod.services) {
      const endpoints = this.#endpoints(service);
      count(endpoints, pod.id, before, -1);
      count(endpoints, pod.id, after, 1);
      if (isReadyIn(endpoints, before)) endpoints.ready.splice(countBelow(endpoints.ready, pod.id), 1);
      if (isReadyIn(endpoints, after)) endpoints.ready.splice(countBelow(endpoints.ready, pod.id), 0, pod.id);
    }
  }

  #endpoints(service: number): Endpoints {
    let endpoints = this.#services[service];
    if (endpoints === undefined) {
      const publishesNotReady = this.#store.service(service).publishNotReadyAddresses === true;
      endpoints = { publishesNotReady, ready: [], serving: new Set(), low: 0, high: 0 };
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

/** The `ready` condition of an endpoint (podToEndpoint in k8s.io/endpointslice). */
function isReadyIn({ publishesNotReady }: Endpoints, condition: number): boolean {
  return publishesNotReady ? condition !== ABSENT : condition === READY;
}

function count(endpoints: Endpoints, pod: number, condition: number, sign: 1 | -1): void {
  if (condition === ABSENT) return;
  const low = avalanche(4 * pod + condition) >>> 0;
  endpoints.low += sign * low;
  endpoints.high += sign * (avalanche(low ^ 0x9e3779b9) >>> 0);
}
