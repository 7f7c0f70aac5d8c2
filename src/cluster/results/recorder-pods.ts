/** What became of each pod, and how long pods waited for a node and to be Ready. */

import { type Measurement, type MetricName, measurement } from "../../base/metrics/metric-table.js";
import { Quantiles } from "../../base/metrics/quantiles.js";
import type { PodRow } from "../../base/metrics/replication.js";
import { Tally } from "../../base/metrics/tally.js";
import { type Micros, SECOND } from "../../base/units/time.js";
import { isTerminal } from "../../kube/api/pods.js";
import type { Model } from "../model.js";
import type { PodRecord } from "../store/records.js";
import type { ClusterStore } from "../store/store.js";

/** With a greater share of the pods unplaced a mean says nothing of what they wait. */
const OPEN_SHARE_OF_MEAN = 0.1;

/** Waits are of pods that were created after the warm-up, in seconds. */
export class PodOutcomes {
  readonly #model: Model;
  readonly #store: ClusterStore;
  /** Scheduling attempts, by pod. */
  readonly #attempts: number[] = [];
  readonly #waits = new Quantiles();
  readonly #waitTally = new Tally();
  readonly #starts = new Quantiles();

  constructor(model: Model, store: ClusterStore) {
    this.#model = model;
    this.#store = store;
  }

  /** A scheduler begins to look for a node. */
  attempt({ id }: PodRecord): void {
    this.#attempts[id] = (this.#attempts[id] ?? 0) + 1;
  }

  bound({ createdUs, boundUs }: PodRecord): void {
    if (createdUs < this.#model.warmUpUs) return;
    const seconds = (boundUs - createdUs) / SECOND;
    this.#waits.add(seconds);
    this.#waitTally.add(seconds);
  }

  /** Ready for the first time. */
  started({ createdUs, readyUs }: PodRecord): void {
    if (createdUs >= this.#model.warmUpUs) this.#starts.add((readyUs - createdUs) / SECOND);
  }

  rows(withReasons: boolean): PodRow[] {
    return this.#store.pods.map((pod) =>
      withReasons && pod.node < 0 ? { ...this.#row(pod), reasons: pod.reasons } : this.#row(pod),
    );
  }

  metrics(): Measurement[] {
    const { pods } = this.#store;
    const startupP99 = this.#starts.quantile(0.99);
    const placed = pods.reduce((sum, { boundUs }) => (boundUs >= 0 ? sum + 1 : sum), 0);
    const of = "cluster";
    return [
      ...this.#waitMetrics(),
      ...(startupP99 === undefined ? [] : [measurement("startupP99", of, startupP99)]),
      measurement("podsCreated", of, pods.length),
      measurement("podsPlaced", of, placed),
    ];
  }

  /** How long after the run's start each Job was complete; censored: it was not. */
  completions(): Measurement[] {
    const completedUs = new Map<number, Micros>();
    for (const { owner, phase, endedUs } of this.#store.pods) {
      if (owner.kind !== "Job" || phase !== "Succeeded") continue;
      completedUs.set(owner.id, Math.max(endedUs, completedUs.get(owner.id) ?? 0));
    }
    return this.#store.jobs.flatMap(({ id, workload, finished }): Measurement[] => {
      if (finished !== "Complete")
        return [measurement("completion", workload, this.#model.horizonUs / SECOND, true)];
      const atUs = completedUs.get(id);
      // One that was finished before the run has nothing to tell.
      return atUs === undefined ? [] : [measurement("completion", workload, atUs / SECOND)];
    });
  }

  /**
   * Waits for a node. A pod that waits still, longer than any that found one, has a wait of at least so long: the longest
   * wait is censored then, the 99th percentile where it falls among such pods, and the mean where they are more than a few
   * (else it takes them as they stand, as a lower bound).
   */
  #waitMetrics(): Measurement[] {
    const { warmUpUs, horizonUs } = this.#model;
    const longest = this.#waitTally.max ?? 0;
    const open = new Tally();
    for (const pod of this.#store.pods) {
      const waits = pod.boundUs < 0 && !pod.removed && pod.deletingUs < 0 && !isTerminal(pod);
      if (!waits || pod.createdUs < warmUpUs) continue;
      const seconds = (horizonUs - pod.createdUs) / SECOND;
      if (seconds > longest) open.add(seconds);
    }
    const count = this.#waitTally.count + open.count;
    if (count === 0) return [];
    const [known = 0, others = 0] = [this.#waitTally.mean, open.mean];
    const mean = open.count === 0 ? known : known + ((others - known) * open.count) / count;
    const share = open.count / count;
    const metrics: readonly [metric: MetricName, value: number | undefined, censored: boolean][] = [
      ["schedulingWaitMean", mean, share > OPEN_SHARE_OF_MEAN],
      // Those that wait are the longest: a 99th percentile that falls among them is at least the shortest of them.
      ["schedulingWaitP99", share > 0.01 ? open.min : this.#waits.quantile(0.99), share > 0.01],
      ["schedulingWaitMax", open.max ?? longest, open.count > 0],
    ];
    return metrics.flatMap(([metric, value, censored]) =>
      value === undefined ? [] : [measurement(metric, "cluster", value, censored)],
    );
  }

  #row(pod: PodRecord): PodRow {
    const { nodes, centres } = this.#model.topology;
    const node = nodes[pod.node];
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
    };
  }
}

function outcomeOf(pod: PodRecord): string {
  if (isTerminal(pod)) return pod.phase;
  if (pod.removed) return "Deleted";
  if (pod.deletingUs >= 0) return "Terminating";
  if (pod.node < 0) return "Pending";
  return pod.ready ? "Ready" : "NotReady";
}
