/**
 * Pods that were told to go and ended while proxies still sent requests to them: what that cost, by workload. The containers
 * get their signal at the same moment at which the endpoints begin to change, and nobody waits for the proxies
 * (kubernetes.io, Pod termination flow).
 */
import type { ConditionRow } from "../../base/metrics/conditions.js";
import { type Micros, SECOND } from "../../base/units/time.js";
import type { Model } from "../model.js";
import type { PodRecord } from "../store/records.js";
import type { ClusterStore } from "../store/store.js";

/** Fewer lost requests are not worth a word. */
const REQUESTS_MIN = 1;

/** The users of a service who enter at one centre, and the endpoints that its proxies send them to. */
interface Stream {
  readonly ratePerSecond: number;
  believed: readonly number[];
  /** Those of them that ended on order. */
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
  /** By service, then centre; only where users enter. */
  readonly #streams = new Map<number, Map<number, Stream>>();
  readonly #losses = new Map<string, Loss>();
  readonly #reaches: (centre: number, node: number) => boolean;

  /** `reaches`: whether requests from a centre get to a node at all now. */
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
        streams.set(centre, { ratePerSecond: rate + before, believed: [], ended: new Set(), sinceUs: 0 });
      }
    }
  }

  /** The containers of a pod have ended. */
  stopped(pod: PodRecord, now: Micros): void {
    if (pod.deletingUs < 0) return;
    for (const service of pod.services) {
      for (const [centre, stream] of this.#streams.get(service) ?? []) {
        // Behind a cut line the requests are lost whether the pod runs or not.
        if (!stream.believed.includes(pod.id) || !this.#reaches(centre, pod.node)) continue;
        this.#settle(stream, now);
        stream.ended.add(pod);
      }
    }
  }

  /** The proxies of a centre send to these pods. */
  synced(service: number, centre: number, pods: readonly number[], now: Micros): void {
    const stream = this.#streams.get(service)?.get(centre);
    if (stream === undefined) return;
    this.#settle(stream, now);
    stream.believed = pods;
    for (const pod of stream.ended) if (!pods.includes(pod.id)) stream.ended.delete(pod);
  }

  /** Before the run has ended nothing is said. */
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

  /** Requests since the last change went evenly to all that were believed, and those to ended pods failed. */
  #settle(stream: Stream, now: Micros): void {
    const fromUs = Math.max(stream.sinceUs, this.#warmUpUs);
    stream.sinceUs = now;
    if (stream.ended.size === 0 || now <= fromUs) return;
    const requests = (stream.ratePerSecond * (now - fromUs)) / SECOND / stream.believed.length;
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
