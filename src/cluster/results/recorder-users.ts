/** How the users of each service were answered: the share over time, by service and by the workloads behind it, and the totals. */
import { type Measurement, measurement } from "../../base/metrics/metric-table.js";
import type { Micros } from "../../base/units/time.js";
import type { ClusterStore } from "../store/store.js";
import { mergeHistories, type ShareHistory } from "./recovery-time.js";

/** What the recorder asks of whoever knows the users: totals over the time after the warm-up. */
export interface TrafficTotals {
  /** Service ids that somebody asks for. */
  readonly services: readonly number[];
  ratePerSecond(service: number): number;
  requested(service: number, horizonUs: Micros): number;
  answered(service: number, horizonUs: Micros): number;
}

/** A service that somebody asks for. */
interface AskedService {
  readonly id: number;
  /** With its namespace. */
  readonly name: string;
  /** Those of the initial objects whose pods it selects. */
  readonly workloads: readonly string[];
  /** `shares[i]` of its users are answered from `atUs[i]` on. */
  readonly atUs: Micros[];
  readonly shares: number[];
}

export class AnsweredUsers {
  readonly #traffic: TrafficTotals;
  readonly #services: readonly AskedService[];

  /** After the initial objects are in the store. */
  constructor(store: ClusterStore, traffic: TrafficTotals) {
    this.#traffic = traffic;
    this.#services = traffic.services.map((id) => {
      const { namespace, name } = store.service(id);
      return {
        id,
        name: `${namespace}/${name}`,
        workloads: workloadsBehind(store, id),
        atUs: [],
        shares: [],
      };
    });
  }

  /** Names of the services, in the order of their columns. */
  get services(): string[] {
    return this.#services.map(({ name }) => name);
  }

  /** Workloads behind any of the services. */
  get workloads(): string[] {
    return [...new Set(this.#services.flatMap(({ workloads }) => workloads))];
  }

  /** The service's place among {@link services}. */
  columnOf(service: number): number {
    return this.#services.findIndex(({ id }) => id === service);
  }

  /** The users in this column are answered at this share from now on. Returns the share before; 0 at first. */
  answered(column: number, share: number, now: Micros): number {
    const { atUs, shares } = this.#services[column] as AskedService;
    const before = shares.at(-1) ?? 0;
    atUs.push(now);
    shares.push(share);
    return before;
  }

  /** Ids of the services that select the workload's pods. */
  servicesOf(workload: string): number[] {
    return this.#behind(workload).map(({ id }) => id);
  }

  /** By the service's name. */
  histories(): Map<string, ShareHistory> {
    return new Map(this.#services.map((service) => [service.name, this.#historyOf(service)]));
  }

  /** Rate-weighted over the services that select the workload's pods; undefined: nobody asks for it. */
  historyOf(workload: string): ShareHistory | undefined {
    const histories = this.#behind(workload).map((service) => this.#historyOf(service));
    return histories.length > 1 ? mergeHistories(histories) : histories[0];
  }

  /** Availability and lost requests, of the cluster and of each service. */
  metrics(horizonUs: Micros): Measurement[] {
    const values: Measurement[] = [];
    let allRequested = 0;
    let allAnswered = 0;
    for (const { id, name } of this.#services) {
      const of = `service/${name}`;
      const requested = this.#traffic.requested(id, horizonUs);
      const answered = this.#traffic.answered(id, horizonUs);
      allRequested += requested;
      allAnswered += answered;
      if (requested > 0) values.push(measurement("availability", of, answered / requested));
      values.push(measurement("requestsLost", of, requested - answered));
    }
    if (allRequested === 0) return values;
    const value = allAnswered / allRequested;
    return [measurement("availability", "cluster", value), ...values];
  }

  #behind(workload: string): AskedService[] {
    return this.#services.filter(({ workloads }) => workloads.includes(workload));
  }

  #historyOf({ id, atUs, shares }: AskedService): ShareHistory {
    return { atUs, shares, ratePerSecond: this.#traffic.ratePerSecond(id) };
  }
}

/** Workloads whose pods the service selects. */
function workloadsBehind(store: ClusterStore, service: number): string[] {
  const { matches, namespace } = store.service(service);
  if (matches === undefined) return [];
  const { deployments, replicaSets, statefulSets, daemonSets, jobs, pods } = store;
  const owners = [...deployments, ...replicaSets, ...statefulSets, ...daemonSets, ...jobs];
  const bare = pods.filter((pod) => pod.owner.kind === "None");
  const selected = [...owners, ...bare].filter(
    (one) => one.namespace === namespace && matches(one.template.labels),
  );
  return [...new Set(selected.map((one) => one.workload))];
}
