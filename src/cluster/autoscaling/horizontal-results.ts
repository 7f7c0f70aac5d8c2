/**
 * Records the replica count of each autoscaled workload over time, and how often scaling reversed direction.
 */

import { Level } from "../../base/metrics/level.ts";
import { type Measurement, measurement } from "../../base/metrics/metric-table.ts";
import type { SeriesTable } from "../../base/metrics/replication.ts";
import { SeriesRecorder } from "../../base/metrics/series.ts";
import type { Micros } from "../../base/units/time.ts";
import type { Model } from "../model/model.ts";
import type { AutoscalerState, HorizontalController } from "./horizontal.ts";

interface ReplicaHistory {
  readonly scaled: AutoscalerState;
  readonly replicas: Level;
  scalings: number;
  reversals: number;
  /** Direction of the last scaling: 1, -1, or 0 before the first. */
  direction: number;
}

export class HorizontalResults {
  readonly #model: Model;
  readonly #records: readonly ReplicaHistory[];
  readonly #series: SeriesRecorder;

  constructor(model: Model, controller: HorizontalController, now: () => Micros) {
    this.#model = model;
    // A workload has one history, even if several autoscalers target it.
    const byWorkload = new Map(controller.scaled.map((scaled) => [scaled.target.workload, scaled]));
    this.#records = Array.from(byWorkload.values(), (scaled) => {
      const replicas = new Level(model.warmUpUs, controller.replicasOf(scaled));
      return { scaled, replicas, scalings: 0, reversals: 0, direction: 0 };
    });
    this.#series = new SeriesRecorder(
      model.metrics.seriesIntervalUs,
      Array.from(byWorkload.keys(), (workload) => `replicas/${workload}`),
    );
    this.#records.forEach(({ replicas }, i) => {
      this.#series.set(i, 0, replicas.value);
    });
    controller.onScaling((scaled, from, to) => this.#recordScaling(scaled, Math.sign(to - from), to, now()));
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
        measurement("replicasMin", of, replicas.min),
      ];
    });
  }

  series(horizonUs: Micros): SeriesTable {
    return this.#series.table(horizonUs);
  }

  #recordScaling(scaled: AutoscalerState, direction: number, to: number, nowUs: Micros): void {
    const index = this.#records.findIndex(
      (record) => record.scaled.target.workload === scaled.target.workload,
    );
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
