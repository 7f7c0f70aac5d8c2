/** Replicas over time of what autoscalers scale, and how often they changed their mind. */

import { Level } from "../../base/metrics/level.js";
import { type Measurement, measurement } from "../../base/metrics/metric-table.js";
import type { SeriesTable } from "../../base/metrics/replication.js";
import { SeriesRecorder } from "../../base/metrics/series.js";
import type { Micros } from "../../base/units/time.js";
import type { Model } from "../model.js";
import type { HorizontalController, Scaled } from "./horizontal.js";

interface Record {
  readonly scaled: Scaled;
  readonly replicas: Level;
  scalings: number;
  reversals: number;
  /** Direction of the last scaling: 1, -1, or 0 before the first. */
  direction: number;
}

export class HorizontalResults {
  readonly #model: Model;
  readonly #records: readonly Record[];
  readonly #series: SeriesRecorder;

  constructor(model: Model, controller: HorizontalController, now: () => Micros) {
    this.#model = model;
    this.#records = controller.scaled.map((scaled) => {
      const replicas = new Level(model.warmUpUs, controller.sizeOf(scaled));
      return { scaled, replicas, scalings: 0, reversals: 0, direction: 0 };
    });
    this.#series = new SeriesRecorder(model.metrics.seriesIntervalUs, [
      ...new Set(controller.scaled.map(({ target }) => `replicas/${target.workload}`)),
    ]);
    this.#records.forEach(({ replicas }, i) => {
      this.#series.set(i, 0, replicas.value);
    });
    controller.onScaling((scaled, from, to) => this.#note(scaled, Math.sign(to - from), to, now()));
  }

  metrics(): Measurement[] {
    const { horizonUs } = this.#model;
    return this.#records.flatMap(({ scaled, replicas, scalings, reversals }) => {
      const of = scaled.target.workload;
      return [
        measurement("replicas", of, replicas.mean(horizonUs) ?? replicas.value),
        measurement("replicasMax", of, replicas.max),
        measurement("scalings", of, scalings),
        measurement("scalingReversals", of, reversals),
      ];
    });
  }

  series(horizonUs: Micros): SeriesTable {
    return this.#series.table(horizonUs);
  }

  #note(scaled: Scaled, direction: number, to: number, nowUs: Micros): void {
    const index = this.#records.findIndex((record) => record.scaled === scaled);
    const record = this.#records[index];
    if (record === undefined) return;
    record.replicas.set(nowUs, to);
    this.#series.set(index, nowUs, to);
    if (nowUs >= this.#model.warmUpUs) {
      record.scalings++;
      if (record.direction === -direction) record.reversals++;
    }
    record.direction = direction;
  }
}
