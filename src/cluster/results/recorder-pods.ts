/** Records the outcome of each pod, and how long pods took to be scheduled and to become Ready. */

import { type Measurement, type MetricName, measurement } from "../../base/metrics/metric-table.ts";
import { Quantiles } from "../../base/metrics/quantiles.ts";
import type { PodDemand, PodRow } from "../../base/metrics/replication.ts";
import { Tally } from "../../base/metrics/tally.ts";
import { type Micros, SECOND } from "../../base/units/time.ts";
import { isTerminal, type PodSpec } from "../../kube/api/pods.ts";
import { podRequestsOf, roundedAmount } from "../../policies/framework/pod-requests.ts";
import type { Model } from "../model/model.ts";
import type { PodRecord } from "../store/records.ts";
import type { ClusterStore } from "../store/store.ts";
import { CENSORED_FRACTION_MAX, type Wait } from "./waits.ts";

/** Waiting times are in seconds and cover only the pods created after the warm-up. */
export class PodOutcomes {
  readonly #model: Model;
  readonly #store: ClusterStore;
  /** The number of scheduling attempts, by pod id. */
  #attempts: number[] = [];
  /** The pods that were created after the warm-up and then bound. Pods that name their node are not among them. */
  readonly #bound: PodRecord[] = [];
  readonly #waits = new Quantiles();
  readonly #waitTally = new Tally();
  readonly #starts = new Quantiles();
  readonly #demands = new Map<PodSpec, PodDemand>();

  constructor(model: Model, store: ClusterStore) {
    this.#model = model;
    this.#store = store;
  }

  takeOver(warm: PodOutcomes): void {
    this.#attempts = warm.#attempts.slice();
  }

  attempt({ id }: PodRecord): void {
    this.#attempts[id] = (this.#attempts[id] ?? 0) + 1;
  }

  bound(pod: PodRecord): void {
    const { createdUs, boundUs } = pod;
    if (createdUs < this.#model.warmUpUs) return;
    this.#bound.push(pod);
    const seconds = (boundUs - createdUs) / SECOND;
    this.#waits.add(seconds);
    this.#waitTally.add(seconds);
  }

  /** Records that a pod has become Ready for the first time. */
  started({ createdUs, readyUs }: PodRecord): void {
    if (createdUs >= this.#model.warmUpUs) this.#starts.add((readyUs - createdUs) / SECOND);
  }

  /** A pod that was never bound has waited until its own end or that of the run. */
  waits(): Wait[] {
    const { warmUpUs, horizonUs } = this.#model;
    // A pod that ended at time 0 had already finished in the snapshot from which the run starts.
    const unbound = this.#store.pods.filter(
      ({ node, createdUs, endedUs }) => node < 0 && createdUs >= warmUpUs && endedUs !== 0,
    );
    return this.#bound.concat(unbound).map((pod) => {
      const { owner, createdUs, boundUs, endedUs } = pod;
      const untilUs = boundUs >= 0 ? boundUs : endedUs >= 0 ? endedUs : horizonUs;
      const job = owner.kind === "Job" ? this.#store.job(owner.id) : undefined;
      return { source: pod, job, waitUs: untilUs - createdUs, isCensored: boundUs < 0 };
    });
  }

  rows(withReasons: boolean): PodRow[] {
    return this.#store.pods.map((pod) =>
      withReasons && pod.node < 0 ? { ...this.#row(pod), reasons: pod.reasons } : this.#row(pod),
    );
  }

  metrics(): Measurement[] {
    const { pods } = this.#store;
    const startupP99 = this.#starts.quantile(0.99);
    const of = "cluster";
    return [
      ...this.#waitMetrics(),
      ...(startupP99 === undefined ? [] : [measurement("startupP99", of, startupP99)]),
      measurement("podsCreated", of, pods.length),
      this.placed(),
    ];
  }

  placed(): Measurement {
    const count = this.#store.pods.reduce((sum, { boundUs }) => (boundUs >= 0 ? sum + 1 : sum), 0);
    return measurement("podsPlaced", "cluster", count);
  }

  /**
   * Returns the completion time of each Job, measured from the start of the run. For a Job that did not
   * complete, the value is the length of the run and is marked as censored (only a lower bound). A CronJob run
   * that never started has no Job, and so no value. Nor do the Jobs of an arrival stream, which share one name.
   */
  completions(): Measurement[] {
    const completedUs = new Map<number, Micros>();
    for (const { owner, phase, endedUs } of this.#store.pods) {
      if (owner.kind !== "Job" || phase !== "Succeeded") continue;
      completedUs.set(owner.id, Math.max(endedUs, completedUs.get(owner.id) ?? 0));
    }
    const scheduled = new Set(
      this.#model.cronJobs?.flatMap(({ namespace, runs }) => runs.map(({ job }) => `${namespace}/${job}`)),
    );
    return this.#store.jobs.flatMap(
      ({ id, namespace, name, workload, suspended, finished, arrival }): Measurement[] => {
        if (arrival !== undefined || (suspended && scheduled.has(`${namespace}/${name}`))) return [];
        if (finished !== "Complete")
          return [measurement("completion", workload, this.#model.horizonUs / SECOND, true)];
        const atUs = completedUs.get(id);
        // A Job that was already complete before the run gets no value.
        return atUs === undefined ? [] : [measurement("completion", workload, atUs / SECOND)];
      },
    );
  }

  /**
   * Returns the metrics of the time that pods waited to be scheduled. A pod that is still Pending is
   * included, with its wait so far, if it has waited longer than every scheduled pod. Such pods can make a
   * metric censored (only a lower bound). The maximum is censored if there is any such pod, the 99th
   * percentile if they exceed 1 % of the pods, and the mean if they exceed `CENSORED_FRACTION_MAX`.
   */
  #waitMetrics(): Measurement[] {
    const { warmUpUs, horizonUs } = this.#model;
    const longest = this.#waitTally.max ?? 0;
    const pending = new Tally();
    for (const pod of this.#store.pods) {
      const isPending = pod.boundUs < 0 && !pod.removed && pod.deletingUs < 0 && !isTerminal(pod);
      if (!isPending || pod.createdUs < warmUpUs) continue;
      const seconds = (horizonUs - pod.createdUs) / SECOND;
      if (seconds > longest) pending.add(seconds);
    }
    const count = this.#waitTally.count + pending.count;
    if (count === 0) return [];
    const [scheduledMean = 0, pendingMean = 0] = [this.#waitTally.mean, pending.mean];
    const mean =
      pending.count === 0
        ? scheduledMean
        : scheduledMean + ((pendingMean - scheduledMean) * pending.count) / count;
    const pendingFraction = pending.count / count;
    const metrics: readonly [metric: MetricName, value: number | undefined, censored: boolean][] = [
      ["schedulingWaitMean", mean, pendingFraction > CENSORED_FRACTION_MAX],
      // The Pending pods have the longest waits, so a 99th percentile among them is at least the shortest of
      // their waits.
      [
        "schedulingWaitP99",
        pendingFraction > 0.01 ? pending.min : this.#waits.quantile(0.99),
        pendingFraction > 0.01,
      ],
      ["schedulingWaitMax", pending.max ?? longest, pending.count > 0],
    ];
    return metrics.flatMap(([metric, value, censored]) =>
      value === undefined ? [] : [measurement(metric, "cluster", value, censored)],
    );
  }

  #row(pod: PodRecord): PodRow {
    const { nodes, centres } = this.#model.topology;
    const node = nodes[pod.node];
    const { spec } = pod.template;
    const demand = this.#demands.getOrInsertComputed(spec, () => demandOf(spec));
    return {
      pod: `${pod.namespace}/${pod.name}`,
      workload: pod.workload,
      node: node?.name ?? "",
      zone: node === undefined ? "" : (centres[node.centre]?.name ?? ""),
      createdUs: pod.createdUs,
      scheduledUs: pod.boundUs < 0 ? null : pod.boundUs,
      readyUs: pod.readyUs < 0 ? null : pod.readyUs,
      endedUs: pod.endedUs < 0 ? null : pod.endedUs,
      outcome: outcomeOf(pod),
      attempts: this.#attempts[pod.id] ?? 0,
      message: pod.message === "" ? pod.disruptionReason : pod.message,
      demand,
    };
  }
}

function demandOf(spec: PodSpec): PodDemand {
  const { effective } = podRequestsOf(spec);
  const others = [...effective.keys()].filter((name) => name !== "cpu" && name !== "memory").sort();
  return {
    priority: spec.priority ?? 0,
    cpuCores: roundedAmount(effective, "cpu") / 1000,
    memoryBytes: roundedAmount(effective, "memory"),
    otherRequests: others.map((name) => `${name}=${roundedAmount(effective, name)}`).join(" "),
  };
}

function outcomeOf(pod: PodRecord): string {
  if (isTerminal(pod)) return pod.phase;
  if (pod.removed) return "Deleted";
  if (pod.deletingUs >= 0) return "Terminating";
  if (pod.node < 0) return "Pending";
  return pod.ready ? "Ready" : "NotReady";
}
