/** Records the load results: time series, and metrics for the period after the warm-up. */

import type { ConditionRow } from "../../base/metrics/conditions.ts";
import { type Measurement, type MetricName, measurement } from "../../base/metrics/metric-table.ts";
import type { SeriesTable } from "../../base/metrics/replication.ts";
import { SeriesRecorder } from "../../base/metrics/series.ts";
import { type Micros, SECOND } from "../../base/units/time.ts";
import type { Model } from "../model/model.ts";
import { Busiest } from "./busiest.ts";
import type { Load } from "./load.ts";
import type { LoadProbes } from "./load-probes.ts";

/** The columns of timeseries.csv for each Service, named `<column>/<namespace>/<name>`. */
const COLUMNS = ["offered", "answered", "capacity", "responseTime"] as const;

export class LoadResults {
  readonly busiest: Busiest;
  readonly #load: Load;
  readonly #probes: LoadProbes;
  readonly #series: SeriesRecorder;
  readonly #warmUpUs: Micros;
  #responseMaxUs: number[];

  constructor(model: Model, load: Load, probes: LoadProbes) {
    this.#load = load;
    this.#probes = probes;
    this.#warmUpUs = model.warmUpUs;
    this.#responseMaxUs = load.services.map(() => 0);
    this.#series = new SeriesRecorder(
      model.metrics.seriesIntervalUs,
      load.services.flatMap(({ name }) => COLUMNS.map((column) => `${column}/${name}`)),
    );
    this.busiest = new Busiest(model.warmUpUs);
    load.onStep((atUs) => this.#recordStep(atUs, atUs > model.warmUpUs));
    if (model.failures.length > 0) load.onStep((atUs) => this.busiest.observe(atUs, load.pods.all));
  }

  metrics(): Measurement[] {
    const times = this.#load.services.flatMap(({ name, times }, i) => {
      const of = `service/${name}`;
      const add = (metric: MetricName, us: number | undefined): Measurement[] =>
        us === undefined ? [] : [measurement(metric, of, us / SECOND)];
      // The slowest step is known without the histogram, which a run without `responseTimes` leaves empty.
      const maxUs = this.#responseMaxUs[i];
      return [
        ...add("responseTime", times.meanUs),
        ...add("responseTimeP95", times.quantileUs(0.95)),
        ...add("responseTimeP99", times.quantileUs(0.99)),
        ...(times.meanUs === undefined && maxUs === 0 ? [] : add("responseTimeMax", maxUs)),
      ];
    });
    return [...times, measurement("restartsByOverload", "cluster", this.#probes.restarts)];
  }

  conditions(): ConditionRow[] {
    const bounds = [...(this.#load.slowResponses?.bounds.values() ?? [])].flat();
    const metrics = bounds.length === 0 ? [] : this.metrics();
    return bounds.flatMap((bound) => bound.rows(metrics, this.#warmUpUs));
  }

  series(horizonUs: Micros): SeriesTable {
    return this.#series.table(horizonUs);
  }

  /**
   * Records the values of the load step that has just ended. In the time series, they apply until the next
   * step ends.
   */
  #recordStep(atUs: Micros, warm: boolean): void {
    this.#load.services.forEach(({ offered, answered, capacity, responseUs }, i) => {
      let column = i * COLUMNS.length;
      for (const level of [offered, answered, capacity, responseUs / SECOND])
        this.#series.set(column++, atUs, level);
      if (warm) this.#responseMaxUs[i] = Math.max(this.#responseMaxUs[i] ?? 0, responseUs);
    });
  }
}
