/** Acknowledged writes that etcd has really lost, because it went on from a backup or from one member's copy. */

import type { ConditionRow } from "../../base/metrics/conditions.js";
import { type Measurement, measurement } from "../../base/metrics/metric-table.js";
import type { Replication } from "../../base/metrics/replication.js";
import { type Micros, SECOND } from "../../base/units/time.js";

export interface EtcdLoss {
  /** When it went on. */
  readonly atUs: Micros;
  /** The moment of the state with which it did, and the one until which writes had been acknowledged. */
  readonly sinceUs: Micros;
  readonly untilUs: Micros;
  readonly writes: number;
}

export class EtcdLosses {
  readonly #losses: EtcdLoss[] = [];

  add(loss: EtcdLoss): void {
    this.#losses.push(loss);
  }

  /** The tables of the run with what is known here. */
  addTo(tables: Replication): Replication {
    if (this.#losses.length === 0) return tables;
    const lostUs = this.#losses.map(({ sinceUs, untilUs, writes }) => (writes === 0 ? 0 : untilUs - sinceUs));
    const writes = this.#losses.reduce((sum, loss) => sum + loss.writes, 0);
    const metrics: Measurement[] = [
      measurement("rpo", "etcd/objects", Math.max(...lostUs) / SECOND),
      measurement("writesLost", "etcd/objects", writes),
    ];
    const conditions = this.#losses.map(
      (loss, nth): ConditionRow => ({
        of: "etcd",
        condition: "dataLost",
        cause: "restored",
        amount: loss.writes,
        unit: "writes",
        fromUs: loss.atUs,
        untilUs: loss.atUs,
        detail: String((lostUs[nth] ?? 0) / SECOND),
      }),
    );
    return {
      ...tables,
      metrics: [...tables.metrics, ...metrics],
      conditions: [...(tables.conditions ?? []), ...conditions],
    };
  }
}
