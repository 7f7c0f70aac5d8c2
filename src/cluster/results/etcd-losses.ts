/**
 * The acknowledged writes that etcd lost because it was restarted from a backup or from one member's data.
 */

import type { ConditionRow } from "../../base/metrics/conditions.js";
import { type Measurement, measurement } from "../../base/metrics/metric-table.js";
import { type Micros, SECOND } from "../../base/units/time.js";

export interface EtcdLoss {
  /** The time of the restore. */
  readonly atUs: Micros;
  /** The time of the restored state. The writes acknowledged between then and `untilUs` are lost. */
  readonly sinceUs: Micros;
  readonly untilUs: Micros;
  readonly writes: number;
}

export class EtcdLosses {
  readonly #losses: EtcdLoss[] = [];

  etcdRestored(loss: EtcdLoss): void {
    this.#losses.push(loss);
  }

  metrics(): Measurement[] {
    if (this.#losses.length === 0) return [];
    const writes = this.#losses.reduce((sum, loss) => sum + loss.writes, 0);
    return [
      measurement("rpo", "etcd/objects", Math.max(...this.#losses.map(lostUs)) / SECOND),
      measurement("writesLost", "etcd/objects", writes),
    ];
  }

  conditions(): ConditionRow[] {
    return this.#losses.map((loss) => ({
      of: "etcd",
      condition: "dataLost",
      cause: "restored",
      amount: loss.writes,
      unit: "writes",
      fromUs: loss.atUs,
      untilUs: loss.atUs,
      detail: String(lostUs(loss) / SECOND),
      facts: { durationUs: lostUs(loss) },
    }));
  }
}

function lostUs({ sinceUs, untilUs, writes }: EtcdLoss): Micros {
  return writes === 0 ? 0 : untilUs - sinceUs;
}
