/** Turns the losses of a store's acknowledged writes into metrics and conditions. */

import { assert, present } from "../../base/assert.ts";
import type { ConditionRow } from "../../base/metrics/conditions.ts";
import { isNoCleanCopy, type NoCleanCopy } from "../../base/metrics/damage-facts.ts";
import { type Measurement, measurement } from "../../base/metrics/metric-table.ts";
import { type Micros, SECOND } from "../../base/units/time.ts";
import type { Topology } from "../../topology/topology.ts";
import type { DataModel } from "../model/data.ts";

/** One loss of the primary. */
export interface DataLoss {
  readonly atUs: Micros;
  /** When the primary came back without having been replaced, or null. */
  untilUs: Micros | null;
  /** How many µs of acknowledged writes are on no surviving copy. Infinity if no copy survived. */
  missingUs: Micros;
  /** The centre of the most up-to-date copy. It is -1 if there is none, and for etcd's own data. */
  centre: number;
  /** Set if that copy is no replica, or if damaged data has no clean copy. */
  readonly cause?: "sinceBackup" | "sinceCleanCopy" | NoCleanCopy;
  /** Set if only this fraction of the writes went to that primary. */
  readonly fraction?: number;
}

export interface LossTotals {
  readonly losses: readonly DataLoss[];
  /** The time for which the store accepted no writes. */
  readonly stoppedUs: Micros;
  /** The time for which a second primary accepted writes, all of which are lost. */
  readonly strandedUs?: Micros;
  /** Set if no copy took over, so that each loss is one that might have happened. Only the worst then counts. */
  readonly isHypothetical?: true;
}

/** Lost writes are counted only if the rate of writes is known. */
export function dataLossMetrics(
  of: string,
  writesPerSecond: number | undefined,
  { losses, stoppedUs, strandedUs = 0, isHypothetical }: LossTotals,
): Measurement[] {
  for (const { missingUs } of losses) assert(!Number.isNaN(missingUs), "the lost writes are known");
  // If neither a replica nor a backup survived, everything is lost. The run does not know how much that is, so it
  // reports the writes since its own start as a lower bound.
  const total = losses.find(({ missingUs }) => missingUs === Number.POSITIVE_INFINITY);
  const isLowerBound = total !== undefined;
  const partial = losses.filter(({ missingUs }) => Number.isFinite(missingUs));
  const worstUs = Math.max(0, ...partial.map(({ missingUs }) => missingUs));
  const allUs = isHypothetical
    ? worstUs
    : partial.reduce((sum, { missingUs, fraction = 1 }) => sum + missingUs * fraction, 0);
  const seconds = (us: Micros): number => (Math.max(total?.atUs ?? 0, us) + strandedUs) / SECOND;
  return [
    measurement("rpo", of, seconds(worstUs), isLowerBound),
    ...(writesPerSecond === undefined
      ? []
      : [measurement("writesLost", of, seconds(allUs) * writesPerSecond, isLowerBound)]),
    measurement("writesStopped", of, stoppedUs / SECOND),
  ];
}

export function dataLossRows(
  of: string,
  writesPerSecond: number,
  losses: readonly DataLoss[],
  { centres }: Topology,
): ConditionRow[] {
  return losses.map(({ atUs, untilUs, missingUs, centre, cause = null, fraction = 1 }) => ({
    of,
    condition: "dataLost",
    cause: missingUs === Number.POSITIVE_INFINITY && !isNoCleanCopy(cause) ? "noCopy" : cause,
    amount: missingUs === Number.POSITIVE_INFINITY ? 0 : (missingUs / SECOND) * writesPerSecond * fraction,
    unit: "writes",
    fromUs: atUs,
    untilUs,
    detail: centres[centre]?.name ?? "",
  }));
}

/** A store that never accepted a write had nothing to lose, which says nothing about its RPO. */
export function withoutWrites(metrics: readonly Measurement[]): Measurement[] {
  return metrics.map((one) => (one.metric === "writesStopped" ? one : { ...one, untouched: true }));
}

type BestCopy = Pick<DataLoss, "missingUs" | "centre">;

/** For a store without an election: each outage of its primary, with what the best copy lacked then. */
export class PrimaryLosses {
  readonly #losses: DataLoss[] = [];
  #isUp = true;

  /** When the last outage began. */
  get lastUs(): Micros {
    return this.#losses.at(-1)?.atUs ?? 0;
  }

  follow(now: Micros, isUp: boolean, bestCopy: () => BestCopy): void {
    const last = this.#losses.at(-1);
    if (isUp) {
      if (!this.#isUp && last !== undefined) last.untilUs = now;
    } else if (this.#isUp) this.#losses.push({ atUs: now, untilUs: null, ...bestCopy() });
    // One failure stops several components in turn at the same instant, and may take a copy too.
    else if (last?.atUs === now) Object.assign(last, bestCopy());
    this.#isUp = isUp;
  }

  /** A copy has taken over, which may be another than the best one. */
  replaced(copy: BestCopy): void {
    const last = present(this.#losses.at(-1), "only a lost primary is replaced");
    if (copy.missingUs > last.missingUs) Object.assign(last, copy);
    this.#isUp = true;
  }

  /** The first primary has its role again. */
  returned(now: Micros): void {
    for (const loss of this.#losses) loss.untilUs ??= now;
  }

  results(
    { of, writesPerSecond }: DataModel,
    stoppedUs: Micros,
    topology: Topology,
    strandedUs: Micros = 0,
  ): DataResults {
    const losses = this.#losses;
    return {
      metrics: dataLossMetrics(of, writesPerSecond, { losses, stoppedUs, strandedUs, isHypothetical: true }),
      conditions: dataLossRows(of, writesPerSecond, losses, topology),
    };
  }
}

export interface DataResults {
  readonly metrics: Measurement[];
  readonly conditions: ConditionRow[];
}
