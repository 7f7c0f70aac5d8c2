/** Derives the results about user requests, by Service and by backing workload, from the request counts. */
import type { CauseRow, RequestTotals } from "../../base/metrics/causes.ts";
import { type Measurement, measurement } from "../../base/metrics/metric-table.ts";
import { everyPair } from "../../base/units/lists.ts";
import type { Micros } from "../../base/units/time.ts";
import type { AutoscalerNotes } from "../requests/autoscaler-notes.ts";
import type { RequestCounts } from "../requests/request-counts.ts";
import type { Requests } from "../requests/requests.ts";
import type { SuccessHistory } from "../requests/success-history.ts";
import type { ClusterStore } from "../store/store.ts";

/** A service that receives traffic. */
interface TrafficService {
  readonly id: number;
  /** `namespace/name` */
  readonly name: string;
  /** The workloads among the initial objects whose pods the service selects. */
  readonly workloads: readonly string[];
  readonly counts: RequestCounts;
}

export class SuccessRates {
  /** Counts the requests up to the end of the run. Call it once, before reading any result. */
  readonly finishCounting: (horizonUs: Micros) => void;
  readonly #services: readonly TrafficService[];
  readonly #notes: readonly AutoscalerNotes[];

  /** The scenario's initial API objects must already be in the store. */
  constructor(
    store: ClusterStore,
    requests: Requests,
    finishCounting: (horizonUs: Micros) => void,
    notes: readonly AutoscalerNotes[],
  ) {
    this.finishCounting = finishCounting;
    this.#notes = notes;
    this.#services = requests.services.map((id) => {
      const { namespace, name } = store.service(id);
      return {
        id,
        name: `${namespace}/${name}`,
        workloads: requests.workloadsOf(id),
        counts: requests.countsOf(id),
      };
    });
  }

  takeOver(warm: SuccessRates): boolean {
    return everyPair(this.#services, warm.#services, (own, other) => own.counts.takeOver(other.counts));
  }

  /** The names of the services, in the order of their columns in the time series. */
  get services(): string[] {
    return this.#services.map(({ name }) => name);
  }

  /** The workloads that back any of the services. */
  get workloads(): string[] {
    return [...new Set(this.#services.flatMap(({ workloads }) => workloads))];
  }

  /** Returns the index of the service in {@link services}. */
  columnOf(service: number): number {
    return this.#services.findIndex(({ id }) => id === service);
  }

  /**
   * Records the new success rate of the service in this column. Returns the previous rate, which is 0 at
   * first.
   */
  answered(column: number, successRate: number, now: Micros): number {
    return (this.#services[column] as TrafficService).counts.setSuccessRate(successRate, now);
  }

  /** Returns the ids of the services that select the workload's pods. */
  servicesOf(workload: string): number[] {
    return this.#servicesBackedBy(workload).map(({ id }) => id);
  }

  /** Returns the workloads behind each service, by `service/namespace/name`. */
  backends(): Record<string, readonly string[]> {
    return Object.fromEntries(this.#services.map(({ name, workloads }) => [`service/${name}`, workloads]));
  }

  /** Returns the success rate over time of each service, by `namespace/name`. */
  histories(): Map<string, SuccessHistory> {
    return new Map(this.#services.map(({ name, counts }) => [name, counts.history]));
  }

  /** Returns the services that select the workload's pods, as `service/namespace/name`. */
  namesOf(workload: string): string[] {
    return this.#servicesBackedBy(workload).map(({ name }) => `service/${name}`);
  }

  totals(): RequestTotals[] {
    return this.#services.map(({ counts }) => counts.totals);
  }

  causes(): CauseRow[] {
    const rows = this.#services.flatMap(({ counts }) => counts.causes);
    return this.#notes.reduce((annotated, notes) => notes.annotate(annotated), rows);
  }

  /**
   * Returns the availability of the cluster, and the availability and lost requests of each service. Requests
   * that are still waiting count neither as answered nor as lost.
   */
  metrics(): Measurement[] {
    const values: Measurement[] = [];
    let allEnded = 0;
    let allAnswered = 0;
    for (const { of, answered, failed } of this.totals()) {
      allEnded += answered + failed;
      allAnswered += answered;
      if (answered + failed > 0) values.push(measurement("availability", of, answered / (answered + failed)));
      values.push(measurement("requestsLost", of, failed));
    }
    if (allEnded === 0) return values;
    return [measurement("availability", "cluster", allAnswered / allEnded), ...values];
  }

  #servicesBackedBy(workload: string): TrafficService[] {
    return this.#services.filter(({ workloads }) => workloads.includes(workload));
  }
}
