/** Records the size of each node pool over time, and the resulting node hours and cost. */

import { Level } from "../../base/metrics/level.ts";
import { type Measurement, measurement } from "../../base/metrics/metric-table.ts";
import type { SeriesTable } from "../../base/metrics/replication.ts";
import { SeriesRecorder } from "../../base/metrics/series.ts";
import { HOUR, type Micros } from "../../base/units/time.ts";
import type { Model } from "../model/model.ts";
import { controlPlanePricePerHour, externalPricePerHour } from "../model/prices.ts";
import type { NodeGroups } from "./node-groups.ts";

export class NodeResults {
  readonly #model: Model;
  readonly #groups: NodeGroups;
  readonly #sizes: readonly Level[];
  readonly #series: SeriesRecorder;
  #scalings = 0;
  #reversals = 0;
  #direction = 0;

  constructor(model: Model, groups: NodeGroups, now: () => Micros) {
    this.#model = model;
    this.#groups = groups;
    this.#sizes = groups.groups.map(({ size }) => new Level(model.warmUpUs, size));
    this.#series = new SeriesRecorder(
      model.metrics.seriesIntervalUs,
      groups.groups.map((group) => `nodes/${group.model.name}`),
    );
    groups.groups.forEach(({ size }, i) => {
      this.#series.set(i, 0, size);
    });
    groups.onResize((group) => this.#recordResize(groups.groups.indexOf(group), group.size, now()));
  }

  metrics(): Measurement[] {
    return this.metricsUntil(this.#model.horizonUs);
  }

  metricsUntil(untilUs: Micros): Measurement[] {
    const { warmUpUs } = this.#model;
    const fixedPrice = controlPlanePricePerHour(this.#model) + externalPricePerHour(this.#model);
    let cost = (fixedPrice * Math.max(0, untilUs - warmUpUs)) / HOUR;
    const values = this.#groups.groups.flatMap(({ model }, i): Measurement[] => {
      const size = this.#sizes[i];
      if (size === undefined) return [];
      const hours = size.integral(untilUs) / HOUR;
      cost += hours * model.price;
      const of = `pool/${model.name}`;
      return [measurement("nodeHours", of, hours), measurement("nodesMax", of, size.max)];
    });
    return [
      ...values,
      measurement("cost", "cluster", cost, this.#omitsStandby),
      measurement("nodeScalings", "cluster", this.#scalings),
      measurement("nodeScalingReversals", "cluster", this.#reversals),
    ];
  }

  get warnings(): string[] {
    return this.#omitsStandby
      ? [
          "the cost is only a lower bound, because that of network.standby is unknown; spec.clusters prices a standby cluster",
        ]
      : [];
  }

  get #omitsStandby(): boolean {
    return (
      (this.#model.network.standby ?? []).length > 0 &&
      this.#groups.groups.some(({ model }) => model.price > 0)
    );
  }

  series(horizonUs: Micros): SeriesTable {
    return this.#series.table(horizonUs);
  }

  #recordResize(index: number, size: number, nowUs: Micros): void {
    const level = this.#sizes[index];
    if (level === undefined || level.value === size) return;
    const direction = Math.sign(size - level.value);
    level.set(nowUs, size);
    this.#series.set(index, nowUs, size);
    if (nowUs >= this.#model.warmUpUs) {
      this.#scalings++;
      if (this.#direction === -direction) this.#reversals++;
    }
    this.#direction = direction;
  }
}
