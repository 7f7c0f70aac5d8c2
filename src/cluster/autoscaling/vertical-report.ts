/** What pods of each workload with a cost should request, as the VerticalPodAutoscaler would say; nobody acts on it. */

import type { MetricValue, SeriesTable } from "../../base/metrics/replication.js";
import { MINUTE } from "../../base/units/time.js";
import type { ClusterCore } from "../core.js";
import { cpuRequestOf } from "../load/load-amounts.js";
import type { MetricsServer } from "./metrics-server.js";
import { type Recommendation, UsageHistory } from "./rules/vertical/recommendation.js";

export class VerticalReport {
  readonly #core: ClusterCore;
  readonly #metrics: MetricsServer;
  readonly #histories = new Map<string, UsageHistory>();
  #lookedUs = Number.NEGATIVE_INFINITY;

  constructor(core: ClusterCore, metrics: MetricsServer) {
    this.#core = core;
    this.#metrics = metrics;
  }

  /** To be called when there are new metrics; it looks once a minute. */
  look(): void {
    const { sim, store, model } = this.#core;
    if (sim.now - this.#lookedUs < MINUTE) return;
    this.#lookedUs = sim.now;
    for (const pod of store.livePods) {
      const cpu = this.#metrics.usageOf(pod, "cpu");
      const memory = this.#metrics.usageOf(pod, "memory");
      if (cpu === undefined || memory === undefined || model.load?.costs.has(pod.workload) !== true) continue;
      const history = this.#histories.get(pod.workload) ?? new UsageHistory();
      this.#histories.set(pod.workload, history);
      history.add(pod.id, sim.now, cpu.milli / 1_000, memory.milli / 1_000, cpuRequestOf(pod.template.spec));
    }
  }

  metrics(): MetricValue[] {
    return [...this.#histories].flatMap(([of, history]) => {
      const found = history.recommend();
      if (found === undefined) return [];
      const rows = (
        name: string,
        unit: string,
        { target, lowerBound, upperBound }: Recommendation,
      ): MetricValue[] => [
        { metric: `${name}Recommended`, of, value: target, unit },
        { metric: `${name}RecommendedLow`, of, value: lowerBound, unit },
        // After a moment's watching the bound is far away; none is no figure.
        ...(Number.isFinite(upperBound)
          ? [{ metric: `${name}RecommendedHigh`, of, value: upperBound, unit }]
          : []),
      ];
      return [...rows("cpu", "cores", found.cpu), ...rows("memory", "bytes", found.memory)];
    });
  }

  series(): SeriesTable {
    return { intervalUs: this.#core.model.metrics.seriesIntervalUs, columns: [], rows: [] };
  }
}
