/** The client-side metrics of a run: outages, latency, stale reads and acknowledged writes. */

import { type EtcdMetricName, etcdMeasurement, type Measurement } from "../../base/metrics/metric-table.ts";
import { Quantiles } from "../../base/metrics/quantiles.ts";
import { MILLISECOND, type Micros, SECOND } from "../../base/units/time.ts";
import type { ClientRecord, RecordSink } from "../clients/client-record.ts";
import { operationNumberOf } from "./clients.ts";
import { HISTORY_LENGTH_MAX } from "./history.ts";
import type { ClientPlan, EtcdVariant } from "./model.ts";
import type { OutagePeriods } from "./results.ts";

/** The prefix of the metric names for each operation. */
const KINDS = { put: "write", lin: "linearizableRead", ser: "serializableRead" } as const;

/**
 * Measures outages from the end of the warm-up. An outage is the time between the ends of two successful
 * operations, if it is longer than `gapUs`.
 */
export class Outages {
  totalUs: Micros = 0;
  longestUs: Micros = 0;
  readonly periods: [fromUs: Micros, toUs: Micros][] = [];
  /** The start of the first outage that `periods` has no room for. */
  truncatedUs: Micros | undefined;
  #lastUs: Micros;
  readonly #gapUs: Micros;

  constructor(fromUs: Micros, gapUs: Micros) {
    this.#lastUs = fromUs;
    this.#gapUs = gapUs;
  }

  success(atUs: Micros): void {
    if (atUs <= this.#lastUs) return;
    this.#add(atUs - this.#lastUs);
    this.#lastUs = atUs;
  }

  /** Closes the measurement at the end of the run, and returns whether an outage was in progress. */
  end(atUs: Micros): boolean {
    const gapUs = atUs - this.#lastUs;
    this.#add(gapUs);
    return gapUs > this.#gapUs;
  }

  #add(gapUs: Micros): void {
    if (gapUs <= this.#gapUs) return;
    if (this.periods.length < HISTORY_LENGTH_MAX) this.periods.push([this.#lastUs, this.#lastUs + gapUs]);
    else this.truncatedUs ??= this.#lastUs;
    this.totalUs += gapUs;
    this.longestUs = Math.max(this.longestUs, gapUs);
  }
}

/** The acknowledged writes of one client, in order of acknowledgement. */
export class AcknowledgedWrites {
  readonly #numbers: number[] = [];
  readonly #times: Micros[] = [];
  /**
   * The running maximum of the operation numbers in `#numbers`. It never decreases, which allows a binary
   * search.
   */
  readonly #largest: number[] = [];

  add(number: number, atUs: Micros): void {
    this.#numbers.push(number);
    this.#times.push(atUs);
    this.#largest.push(Math.max(number, this.#largest[this.#largest.length - 1] ?? -1));
  }

  /**
   * Returns the time at which a write with an operation number above `number` was first acknowledged, or
   * undefined if none was.
   */
  supersededUs(number: number): Micros | undefined {
    let low = 0;
    let high = this.#largest.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if ((this.#largest[middle] as number) > number) high = middle;
      else low = middle + 1;
    }
    return this.#times[low];
  }

  /** Visits each write that was acknowledged at or before `atUs`. */
  forEachUntil(atUs: Micros, visit: (number: number, acknowledgedUs: Micros) => void): void {
    for (const [index, timeUs] of this.#times.entries()) {
      if (timeUs <= atUs) visit(this.#numbers[index] as number, timeUs);
    }
  }
}

/** The measurements of one client. */
class ClientStats {
  readonly plan: ClientPlan;
  readonly outages: Outages;
  readonly latencies = new Quantiles();
  readonly ages = new Quantiles();
  readonly acknowledged = new AcknowledgedWrites();
  finished = 0;
  answered = 0;
  stale = 0;

  constructor(plan: ClientPlan, variant: EtcdVariant) {
    this.plan = plan;
    this.outages = new Outages(variant.warmUpUs, variant.outageGapUs);
  }
}

export class ClientMetrics implements RecordSink {
  readonly #variant: EtcdVariant;
  readonly #stats = new Map<string, ClientStats>();
  /**
   * The outages of all clients together, for each operation type. Such an outage means that none of those
   * clients succeeded.
   */
  readonly #pooled = new Map<ClientPlan["op"], Outages>();
  /** Callbacks for each acknowledged write and for the end of each operation. */
  readonly #onWrite: (startUs: Micros, endUs: Micros) => void;
  readonly #onEnded: (record: ClientRecord) => void;

  constructor(
    variant: EtcdVariant,
    onWrite: (startUs: Micros, endUs: Micros) => void,
    ended: (record: ClientRecord) => void,
  ) {
    this.#variant = variant;
    this.#onWrite = onWrite;
    this.#onEnded = ended;
    for (const plan of variant.clients) {
      this.#stats.set(plan.name, new ClientStats(plan, variant));
      if (!this.#pooled.has(plan.op))
        this.#pooled.set(plan.op, new Outages(variant.warmUpUs, variant.outageGapUs));
    }
  }

  /** Returns the acknowledged writes of the writer that uses `key`. */
  acknowledged(key: string): AcknowledgedWrites | undefined {
    return this.#stats.get(key)?.acknowledged;
  }

  ended(record: ClientRecord): void {
    this.#onEnded(record);
    const { ok, endUs, startUs } = record;
    const stats = this.#statsOf(record);
    if (startUs >= this.#variant.warmUpUs) stats.finished++;
    if (!ok || endUs === undefined) return;
    if (stats.plan.op === "put") {
      stats.acknowledged.add(record.number, endUs);
      this.#onWrite(startUs, endUs);
    }
    if (startUs >= this.#variant.warmUpUs) {
      stats.answered++;
      stats.latencies.add(endUs - startUs);
      if (stats.plan.op === "ser") this.#readSerializable(record, stats);
    }
    stats.outages.success(endUs);
    this.#pooled.get(stats.plan.op)?.success(endUs);
  }

  /** Records how long the value that was read had been stale when the read started. */
  #readSerializable(record: ClientRecord, stats: ClientStats): void {
    const outcome = record.response?.outcome;
    const writer = this.#stats.get(record.key);
    if (outcome?.type !== "range" || writer === undefined) return;
    const number = operationNumberOf(outcome.kvs[0]?.value ?? "");
    const supersededUs = writer.acknowledged.supersededUs(number);
    const ageUs = supersededUs === undefined ? 0 : Math.max(0, record.startUs - supersededUs);
    stats.ages.add(ageUs);
    if (ageUs > 0) stats.stale++;
  }

  /** Returns the client metrics. Call this once, at the end of the run. */
  metrics(): Measurement<EtcdMetricName>[] {
    const { horizonUs } = this.#variant;
    const pooled = [...this.#pooled].flatMap(([op, outages]) =>
      outageMetrics(outages, `${KINDS[op]}Outage`, "clients", horizonUs),
    );
    const own = [...this.#stats.values()].flatMap((stats) => [
      ...outageMetrics(stats.outages, "outage", `client/${stats.plan.name}`, horizonUs),
      ...clientMetrics(stats),
    ]);
    return [...pooled, ...own];
  }

  /** Returns the outages and the time until which they are complete. Call this after {@link metrics}. */
  outagePeriods(): { outages: OutagePeriods[]; untilUs: Micros } {
    const writes = this.#pooled.get("put");
    const all = [
      ...(writes === undefined ? [] : [{ of: "clients", outages: writes }]),
      ...[...this.#stats].map(([name, { outages }]) => ({ of: `client/${name}`, outages })),
    ];
    return {
      outages: all.map(({ of, outages: { periods } }) => ({ of, periods })),
      untilUs: Math.min(this.#variant.horizonUs, ...all.flatMap(({ outages }) => outages.truncatedUs ?? [])),
    };
  }

  #statsOf({ client }: ClientRecord): ClientStats {
    const stats = this.#stats.get(client);
    if (stats === undefined) throw new RangeError(`there is no client ${client}`);
    return stats;
  }
}

function outageMetrics(
  outages: Outages,
  metric: "outage" | `${(typeof KINDS)[keyof typeof KINDS]}Outage`,
  of: string,
  horizonUs: Micros,
): Measurement<EtcdMetricName>[] {
  // If an outage is still in progress at the end of the run, the longest outage is only a lower bound (it is
  // censored).
  const isOpen = outages.end(horizonUs);
  return [
    etcdMeasurement(metric, of, outages.totalUs / SECOND),
    etcdMeasurement(`${metric}Longest`, of, outages.longestUs / SECOND, isOpen),
  ];
}

function clientMetrics(stats: ClientStats): Measurement<EtcdMetricName>[] {
  const of = `client/${stats.plan.name}`;
  const { finished, answered, latencies, ages, stale } = stats;
  const metrics: Measurement<EtcdMetricName>[] = [etcdMeasurement("operations", of, finished)];
  if (finished > 0) metrics.push(etcdMeasurement("answered", of, answered / finished));
  const add = (metric: EtcdMetricName, us: number | undefined, span: Micros): void => {
    if (us !== undefined) metrics.push(etcdMeasurement(metric, of, us / span));
  };
  add("latencyP50", latencies.quantile(0.5), MILLISECOND);
  add("latencyP99", latencies.quantile(0.99), MILLISECOND);
  if (ages.count > 0) {
    metrics.push(etcdMeasurement("staleReads", of, stale / ages.count));
    add("staleAgeP99", ages.quantile(0.99), SECOND);
    add("staleAgeMax", ages.quantile(1), SECOND);
  }
  return metrics;
}
