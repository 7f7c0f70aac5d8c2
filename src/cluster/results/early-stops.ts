/**
 * Counts, by workload, the requests that were lost because a terminating pod exited while proxies still sent
 * traffic to it. The containers get SIGTERM at the same time as the endpoint update begins, and the kubelet
 * does not wait for the proxies (kubernetes.io, Pod termination flow).
 */
import type { ConditionRow } from "../../base/metrics/conditions.js";
import { type Micros, SECOND } from "../../base/units/time.js";
import type { Model } from "../model.js";
import type { PodRecord } from "../store/records.js";
import type { ClusterStore } from "../store/store.js";

/** A workload that lost fewer requests than this is not reported. */
const REQUESTS_MIN = 1;

/** The requests to one service that enter at one centre, and the endpoints to which its proxies send them. */
interface Stream {
  readonly ratePerSecond: number;
  endpoints: readonly number[];
  /** The endpoints whose pods have been deleted and have exited. */
  readonly ended: Set<PodRecord>;
  sinceUs: Micros;
}

interface Loss {
  readonly pods: Set<number>;
  requests: number;
  readonly fromUs: Micros;
  untilUs: Micros;
}

export class EarlyStops {
  readonly #warmUpUs: Micros;
  /** The request streams, by service and then by centre. Centres without traffic have no entry. */
  readonly #streams = new Map<number, Map<number, Stream>>();
  readonly #losses = new Map<string, Loss>();
  readonly #reaches: (centre: number, node: number) => boolean;

  /** `reaches` returns whether requests from a centre currently get to a node. */
  constructor(
    { traffic, warmUpUs }: Model,
    store: ClusterStore,
    reaches: (centre: number, node: number) => boolean,
  ) {
    this.#warmUpUs = warmUpUs;
    this.#reaches = reaches;
    for (const { namespace, service, ratePerSecond } of traffic) {
      const record = store.services.find((one) => one.namespace === namespace && one.name === service);
      if (record === undefined) continue;
      const streams = this.#streams.get(record.id) ?? new Map<number, Stream>();
      this.#streams.set(record.id, streams);
      for (const [centre, rate] of ratePerSecond.entries()) {
        const before = streams.get(centre)?.ratePerSecond ?? 0;
        if (rate + before === 0) continue;
        streams.set(centre, { ratePerSecond: rate + before, endpoints: [], ended: new Set(), sinceUs: 0 });
      }
    }
  }

  /** Records that the containers of a pod have exited. */
  stopped(pod: PodRecord, now: Micros): void {
    if (pod.deletingUs < 0) return;
    for (const service of pod.services) {
      for (const [centre, stream] of this.#streams.get(service) ?? []) {
        // Skip a pod that receives no requests from this centre. During a network partition, its requests
        // would be lost even if it were still running.
        if (!stream.endpoints.includes(pod.id) || !this.#reaches(centre, pod.node)) continue;
        this.#accumulate(stream, now);
        stream.ended.add(pod);
      }
    }
  }

  /** Records that the proxies of a centre now send the service's requests to these pods. */
  synced(service: number, centre: number, pods: readonly number[], now: Micros): void {
    const stream = this.#streams.get(service)?.get(centre);
    if (stream === undefined) return;
    this.#accumulate(stream, now);
    stream.endpoints = pods;
    for (const pod of stream.ended) if (!pods.includes(pod.id)) stream.ended.delete(pod);
  }

  /** Returns one row for each workload that lost requests. Call it at the end of the run. */
  rows(): ConditionRow[] {
    return [...this.#losses].flatMap(([of, { pods, requests, fromUs, untilUs }]): ConditionRow[] =>
      requests < REQUESTS_MIN
        ? []
        : [
            {
              of,
              condition: "stoppedEarly",
              cause: null,
              amount: requests,
              unit: "requests",
              fromUs,
              untilUs,
              detail: String(pods.size),
            },
          ],
    );
  }

  /**
   * Counts the requests lost since the last change. They were spread evenly over the endpoints, and those
   * sent to exited pods failed.
   */
  #accumulate(stream: Stream, now: Micros): void {
    const fromUs = Math.max(stream.sinceUs, this.#warmUpUs);
    stream.sinceUs = now;
    if (stream.ended.size === 0 || now <= fromUs) return;
    const requests = (stream.ratePerSecond * (now - fromUs)) / SECOND / stream.endpoints.length;
    for (const { id, workload } of stream.ended) {
      let loss = this.#losses.get(workload);
      if (loss === undefined) {
        loss = { pods: new Set(), requests: 0, fromUs, untilUs: now };
        this.#losses.set(workload, loss);
      }
      loss.pods.add(id);
      loss.requests += requests;
      loss.untilUs = now;
    }
  }
}
