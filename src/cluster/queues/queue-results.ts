/** Measures the waits and the quota usage of each ClusterQueue after the warm-up. */
import { type Measurement, measurement } from "../../base/metrics/metric-table.ts";
import type { QueuePreemptions, QueueRow } from "../../base/metrics/queues.ts";
import { counted } from "../../base/text-table.ts";
import { meanOf } from "../../base/units/lists.ts";
import { type Micros, SECOND } from "../../base/units/time.ts";
import { whyWaiting } from "../../policies/kueue/explain.ts";
import type { Kueue, Preemption } from "../../policies/kueue/kueue.ts";
import type { Queue, Workload } from "../../policies/kueue/types.ts";
import type { ClusterCore } from "../core.ts";

/** If more than this fraction of the Workloads still waits at the end, the mean wait is only a lower bound. */
const WAITING_FRACTION_MAX = 0.1;

interface History {
  readonly queue: Queue | undefined;
  readonly submittedUs: Micros;
  /** The time without quota before `waitingSinceUs`, which is -1 unless the Workload waits now. */
  waitUs: Micros;
  waitingSinceUs: Micros;
  wasAdmitted: boolean;
  readonly preemptions: Omit<QueuePreemptions, "count">[];
  timedOut: number;
}

/** The usage of one pair of flavor and resource. The sums are integrals over time, in µs. */
interface Meter {
  usage: number;
  usageSum: number;
  borrowedSum: number;
  max: number;
}

export class QueueResults {
  readonly #core: ClusterCore;
  readonly #kueue: Kueue;
  readonly #all: History[] = [];
  readonly #unfinished = new Map<Workload, History>();
  readonly #deactivated: { readonly workload: Workload; readonly reason: string }[] = [];
  readonly #meters = new Map<Queue, { sinceUs: Micros; readonly pairs: readonly Meter[] }>();

  constructor(core: ClusterCore, kueue: Kueue) {
    this.#core = core;
    this.#kueue = kueue;
    for (const queue of kueue.state.queues.values()) {
      const pairs = queue.node.quotas.map(() => ({ usage: 0, usageSum: 0, borrowedSum: 0, max: 0 }));
      this.#meters.set(queue, { sinceUs: core.model.warmUpUs, pairs });
    }
  }

  submitted(workload: Workload, submittedUs: Micros): void {
    const history = {
      queue: workload.queue,
      submittedUs,
      waitUs: 0,
      waitingSinceUs: submittedUs,
      wasAdmitted: false,
      preemptions: [],
      timedOut: 0,
    };
    this.#unfinished.set(workload, history);
    if (submittedUs >= this.#core.model.warmUpUs) this.#all.push(history);
    this.update(workload);
  }

  preempted({ workload, reason, by }: Preemption): void {
    this.#unfinished.get(workload)?.preemptions.push({ reason, by: by.queue?.node.name ?? "" });
  }

  timedOut(workload: Workload): void {
    const history = this.#unfinished.get(workload);
    if (history !== undefined) history.timedOut++;
  }

  finished(workload: Workload): void {
    this.#record(workload, false);
    this.#unfinished.delete(workload);
  }

  /** A deactivated Workload no longer waits, although its Job has not finished. */
  deactivated(workload: Workload, reason: string): void {
    this.finished(workload);
    this.#deactivated.push({ workload, reason });
  }

  /** Call this whenever the Workload has gained or lost quota. */
  update(workload: Workload): void {
    this.#record(workload, workload.admission === undefined || workload.isEvicted);
  }

  get warnings(): string[] {
    const deactivations = Array.from(
      Map.groupBy(this.#deactivated, ({ reason }) => reason),
      ([reason, all]) => `Kueue deactivated ${namesOf(all.map(({ workload }) => workload))}: ${reason}`,
    );
    return [...this.#inadmissible(), ...deactivations];
  }

  /** Names the Workloads that no release of quota could help. */
  #inadmissible(): string[] {
    const waiting = [...this.#unfinished.keys()].filter(({ admission }) => admission === undefined);
    const alike = Map.groupBy(
      waiting,
      ({ namespace, queueName, demand }) => `${namespace}/${queueName}/${demand.shape}`,
    );
    return [...alike.values()].flatMap((workloads) => {
      const [first] = workloads;
      if (first === undefined) return [];
      const { message, isBlocked } = whyWaiting(this.#kueue, first);
      return isBlocked ? [`Kueue has not admitted ${namesOf(workloads)}: ${message}`] : [];
    });
  }

  metrics(): Measurement[] {
    if (this.#all.length === 0) return [];
    const { waitingAtEnd, preemptions } = this.#totals(this.#all);
    const byQueue = Map.groupBy(this.#all, ({ queue }) => queue && `queue/${queue.node.name}`);
    const { waitSubjects = [] } = this.#core.model.metrics;
    return [
      ...this.#meanWait("cluster", this.#all),
      measurement("workloadPreemptions", "cluster", preemptions),
      measurement("workloadsWaitingAtEnd", "cluster", waitingAtEnd),
      ...waitSubjects.flatMap((of) => this.#meanWait(of, byQueue.get(of) ?? [])),
    ];
  }

  #meanWait(of: string, histories: readonly History[]): Measurement[] {
    const { submitted, waitingAtEnd, waitMeanUs } = this.#totals(histories);
    const isCensored = waitingAtEnd > WAITING_FRACTION_MAX * submitted;
    return waitMeanUs === null ? [] : [measurement("admissionWaitMean", of, waitMeanUs / SECOND, isCensored)];
  }

  queueRows(): QueueRow[] {
    const { warmUpUs, horizonUs } = this.#core.model;
    const byQueue = Map.groupBy(this.#all, ({ queue }) => queue);
    return [...this.#meters].flatMap(([queue, { pairs }]) => {
      this.#measure(queue, horizonUs);
      const { node, spec } = queue;
      const histories = byQueue.get(queue) ?? [];
      const [totals, facts] = [this.#totals(histories), { preemptions: countPreemptions(histories) }];
      const flavors = spec.resourceGroups.flatMap((group) => group.flavors);
      return flavors.flatMap(({ name: flavor, resources }) =>
        resources.map(({ name: resource }): QueueRow => {
          const id = this.#kueue.state.pairs.idOf(flavor, resource);
          const { usageSum = 0, borrowedSum = 0, max = 0 } = pairs[id] ?? {};
          const unit = resource === "cpu" ? 1000 : 1;
          const span = unit * Math.max(1, horizonUs - warmUpUs);
          return {
            clusterQueue: node.name,
            cohort: node.parent?.name ?? "",
            ...totals,
            flavor,
            resource,
            nominalQuota: node.quota(id).nominal / unit,
            usageMean: usageSum / span,
            usageMax: max / unit,
            borrowedMean: borrowedSum / span,
            facts,
          };
        }),
      );
    });
  }

  #record(workload: Workload, isWaiting: boolean): void {
    const { now } = this.#core.sim;
    if (workload.queue !== undefined) this.#measure(workload.queue, now);
    const history = this.#unfinished.get(workload);
    if (history === undefined) return;
    if (history.waitingSinceUs >= 0) history.waitUs += now - history.waitingSinceUs;
    history.waitingSinceUs = isWaiting ? now : -1;
    history.wasAdmitted ||= workload.admission !== undefined;
  }

  /** Adds the time since the last call with the usage of that time, and then reads the current usage. */
  #measure(queue: Queue, nowUs: Micros): void {
    const meters = this.#meters.get(queue);
    if (meters === undefined) return;
    const elapsedUs = Math.max(0, nowUs - meters.sinceUs);
    meters.sinceUs += elapsedUs;
    for (const [pair, meter] of meters.pairs.entries()) {
      const { usage, nominal } = queue.node.quota(pair);
      meter.usageSum += meter.usage * elapsedUs;
      meter.borrowedSum += Math.max(0, meter.usage - nominal) * elapsedUs;
      if (elapsedUs > 0) meter.max = Math.max(meter.max, meter.usage);
      meter.usage = usage;
    }
  }

  #totals(histories: readonly History[]) {
    const { horizonUs } = this.#core.model;
    const waits = histories.map(
      ({ waitUs, waitingSinceUs }) => waitUs + (waitingSinceUs < 0 ? 0 : horizonUs - waitingSinceUs),
    );
    const sum = (countOf: (history: History) => number | boolean): number =>
      histories.reduce((total, one) => total + Number(countOf(one)), 0);
    const isEmpty = waits.length === 0;
    return {
      submitted: histories.length,
      admitted: sum(({ wasAdmitted }) => wasAdmitted),
      waitingAtEnd: sum(({ waitingSinceUs }) => waitingSinceUs >= 0),
      preemptions: sum(({ preemptions }) => preemptions.length),
      readinessTimeouts: sum(({ timedOut }) => timedOut),
      waitMeanUs: isEmpty ? null : Math.round(meanOf(waits)),
      waitMaxUs: isEmpty ? null : waits.reduce((max, wait) => Math.max(max, wait), 0),
    };
  }
}

function countPreemptions(histories: readonly History[]): QueuePreemptions[] {
  const all = histories.flatMap(({ preemptions }) => preemptions);
  const alike = Map.groupBy(all, ({ reason, by }) => `${reason} ${by}`);
  return [...alike.values()].flatMap((same) =>
    same.slice(0, 1).map((one) => ({ ...one, count: same.length })),
  );
}

function namesOf([first, ...others]: readonly Workload[]): string {
  const more = others.length === 0 ? "" : ` and ${counted(others.length, "similar Job")}`;
  return `${first?.namespace}/${first?.name}${more}`;
}
