/**
 * Reports the VerticalPodAutoscaler's recommendations for each workload whose CPU or memory usage the
 * scenario defines. The recommendations are never applied to the pods.
 */

import { type Measurement, measurement } from "../../base/metrics/metric-table.ts";
import { MINUTE } from "../../base/units/time.ts";
import type { ClusterCore } from "../core.ts";
import { cpuRequestOf } from "../model/pod-resources.ts";
import type { MetricsServer } from "./metrics-server.ts";
import { type Recommendation, UsageHistory } from "./rules/vertical/recommendation.ts";

export class VerticalReport {
  readonly #core: ClusterCore;
  readonly #metrics: MetricsServer;
  readonly #histories = new Map<string, UsageHistory>();
  #lastSampleUs = Number.NEGATIVE_INFINITY;

  /** Returns undefined unless the scenario asks for vertical recommendations. */
  static of(core: ClusterCore, metrics: MetricsServer): VerticalReport | undefined {
    return core.model.autoscaling?.vertical === true ? new VerticalReport(core, metrics) : undefined;
  }

  constructor(core: ClusterCore, metrics: MetricsServer) {
    this.#core = core;
    this.#metrics = metrics;
    metrics.onScrape(() => this.#sample());
  }

  /** Adds the current usage to the histories, at most once a minute. */
  #sample(): void {
    const { sim, store } = this.#core;
    if (sim.now - this.#lastSampleUs < MINUTE) return;
    this.#lastSampleUs = sim.now;
    for (const pod of store.livePods) {
      const cpu = this.#metrics.usageOf(pod, "cpu");
      const memory = this.#metrics.usageOf(pod, "memory");
      if (memory === undefined) continue;
      const of = this.#core.model.load?.memory.get(pod.workload)?.of ?? pod.workload;
      const history = this.#histories.getOrInsertComputed(of, () => new UsageHistory());
      history.add(
        pod.id,
        sim.now,
        (cpu?.milli ?? 0) / 1_000,
        memory.milli / 1_000,
        cpuRequestOf(pod.template.spec),
      );
    }
  }

  metrics(): Measurement[] {
    return [...this.#histories].flatMap(([of, history]) => {
      const recommendation = history.recommend();
      if (recommendation === undefined) return [];
      const rows = (
        name: "cpu" | "memory",
        { target, lowerBound, upperBound }: Recommendation,
      ): Measurement[] => [
        measurement(`${name}Recommended`, of, target),
        measurement(`${name}RecommendedLow`, of, lowerBound),
        // The upper bound is infinite until the usage history has samples from two different times, and is
        // then left out.
        ...(Number.isFinite(upperBound) ? [measurement(`${name}RecommendedHigh`, of, upperBound)] : []),
      ];
      const hasCpu = this.#core.model.load?.costs.has(of) === true;
      return [...(hasCpu ? rows("cpu", recommendation.cpu) : []), ...rows("memory", recommendation.memory)];
    });
  }
}
