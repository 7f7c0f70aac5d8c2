/** Reports containers that restart, pods that are evicted, and running pods that do not become Ready. */
import type { Eviction } from "../../base/metrics/cause-facts.ts";
import type { CauseKindName } from "../../base/metrics/cause-kinds.ts";
import type { ConditionRow } from "../../base/metrics/conditions.ts";
import type { PodProblem } from "../../base/metrics/state-facts.ts";
import type { Micros } from "../../base/units/time.ts";
import { faultText } from "../../kube/api/pod-faults.ts";
import { isActive } from "../controllers/pods.ts";
import type { Model } from "../model/model.ts";
import { cronJobsByJob } from "../model/workload.ts";
import type { PodRecord } from "../store/records.ts";
import type { ClusterStore } from "../store/store.ts";
import { REPORT_MIN_US } from "./waiting-owners.ts";

export const EVICTIONS: readonly CauseKindName[] = ["memoryEviction", "diskEviction", "storageLimit"];

/** These leave the containers running. */
const READINESS_PROBLEMS: readonly CauseKindName[] = [
  "readinessFailed",
  "readinessDependency",
  "orderedStart",
];

/** The restarts or evictions of one owner's pods that had the same cause, after the warm-up. */
interface Series {
  readonly of: string;
  readonly condition: "restarts" | "evicted";
  readonly problem: PodProblem;
  readonly pods: Set<PodRecord>;
  readonly fromUs: Micros;
  lastUs: Micros;
  /** The two longest times between them, the longer one first. */
  gapsUs: readonly Micros[];
  count: number;
}

export class PodProblems {
  readonly #model: Model;
  readonly #store: ClusterStore;
  readonly #owners: ReadonlyMap<string, string>;
  /** The latest problem of each pod. */
  readonly #problems = new WeakMap<
    PodRecord,
    { readonly problem: PodProblem; readonly atUs: Micros; isCounted?: true }
  >();
  /** The pods whose containers have stopped without a known problem. That is harmless unless they start again. */
  readonly #unexplained = new WeakSet<PodRecord>();
  /** The descheduler's latest request for each pod. A PodDisruptionBudget may refuse it. */
  readonly #requested = new WeakMap<PodRecord, Eviction>();
  readonly #series = new Map<string, Series>();
  /** Why the scheduler first preempted a pod of each workload. */
  readonly preemptions = new Map<string, Eviction>();

  constructor(model: Model, store: ClusterStore) {
    this.#model = model;
    this.#store = store;
    this.#owners = cronJobsByJob(model.cronJobs);
  }

  failed(pod: PodRecord, problem: PodProblem, now: Micros): void {
    const eviction = problem.kind === "descheduled" ? this.#requested.get(pod) : undefined;
    if (eviction !== undefined) this.#add("evicted", pod, { kind: problem.kind, eviction }, now);
    else if (EVICTIONS.includes(problem.kind)) this.#add("evicted", pod, problem, now);
    else this.#problems.set(pod, { problem, atUs: now });
  }

  evicting(pod: PodRecord, eviction: Eviction): void {
    if (eviction.by === "descheduler") this.#requested.set(pod, eviction);
    else if (eviction.by === "scheduler" && !this.preemptions.has(pod.workload))
      this.preemptions.set(pod.workload, eviction);
  }

  /** The containers of the node's pods restart when it boots, which is no problem of their own. */
  machineDown(node: number, now: Micros): void {
    for (const pod of this.#store.node(node).pods)
      this.#problems.set(pod, { problem: { kind: "nodeFailure" }, atUs: now });
  }

  /** The API does not show every restart, because a kubelet writes no status that differs only in that count. */
  containersStopped(pod: PodRecord, now: Micros): void {
    const latest = this.#problems.get(pod);
    // A kubelet that is cut off from the API keeps running, and killing, the containers of a deleted pod.
    const isKilled = latest?.problem.kind === "oomKill" && latest.atUs === now;
    if ((pod.deletingUs >= 0 || pod.removed) && !isKilled) return;
    if (latest === undefined || latest.isCounted || READINESS_PROBLEMS.includes(latest.problem.kind)) {
      if (pod.template.spec.restartPolicy !== "Never") this.#unexplained.add(pod);
      return;
    }
    latest.isCounted = true;
    if (latest.problem.kind !== "nodeFailure") this.#add("restarts", pod, latest.problem, now);
  }

  containersStarted(pod: PodRecord, now: Micros): void {
    const hasRebooted = this.#problems.get(pod)?.problem.kind === "nodeFailure";
    if (this.#unexplained.delete(pod) && !hasRebooted) this.#add("restarts", pod, { kind: "unknown" }, now);
    if (hasRebooted) this.#problems.delete(pod);
  }

  #add(condition: Series["condition"], pod: PodRecord, problem: PodProblem, now: Micros): void {
    if (now < this.#model.warmUpUs) return;
    const of = this.#owners.get(pod.workload) ?? pod.workload;
    const key = [condition, of, problem.kind, problem.detail, problem.shortage?.holder?.of].join("\n");
    const series = this.#series.getOrInsertComputed(key, () => ({
      of,
      condition,
      problem,
      pods: new Set(),
      fromUs: now,
      lastUs: now,
      gapsUs: [],
      count: 0,
    }));
    series.gapsUs = [...series.gapsUs, now - series.lastUs].sort((a, b) => b - a).slice(0, 2);
    series.lastUs = now;
    series.pods.add(pod);
    series.count++;
  }

  rows(): ConditionRow[] {
    const series = [...this.#series.values()];
    const restarting = new Set(series.flatMap((one) => this.#stillDown(one)));
    return [...series.map((one) => this.#rowOf(one)), ...this.#unreadyRows(restarting)];
  }

  #rowOf(series: Series): ConditionRow {
    const { of, condition, problem, pods, fromUs, lastUs, gapsUs, count } = series;
    // One long gap can lie between two separate incidents. An injected crash recurs only until its repair.
    const recurs = problem.kind !== "crash" && this.#model.horizonUs - lastUs < (gapsUs[1] ?? 0);
    return {
      of,
      condition,
      cause: null,
      amount: count,
      unit: "times",
      fromUs,
      untilUs: recurs || this.#stillDown(series).length > 0 ? null : lastUs,
      detail: problem.kind,
      facts: { problem, pods: pods.size },
    };
  }

  #stillDown({ pods, problem }: Series): PodRecord[] {
    return [...pods].filter((pod) => isActive(pod) && this.whyUnready(pod)?.kind === problem.kind);
  }

  #unreadyRows(restarting: ReadonlySet<PodRecord>): ConditionRow[] {
    const sinceUs = ({ boundUs, readyChangedUs }: PodRecord): Micros => Math.max(0, boundUs, readyChangedUs);
    const unready = [...this.#store.livePods].flatMap((pod) => {
      const problem = isActive(pod) && !restarting.has(pod) ? this.whyUnready(pod) : undefined;
      if (problem === undefined || this.#model.horizonUs - sinceUs(pod) < REPORT_MIN_US) return [];
      return { pod, problem, of: this.#owners.get(pod.workload) ?? pod.workload };
    });
    return [
      ...Map.groupBy(unready, ({ of, problem }) => [of, problem.kind, problem.detail].join("\n")).values(),
    ].flatMap(([first, ...others]): ConditionRow[] => {
      if (first === undefined) return [];
      const { of, problem } = first;
      const fromUs = others.reduce((min, { pod }) => Math.min(min, sinceUs(pod)), sinceUs(first.pod));
      const row = { of, condition: "unready", cause: null, unit: "pods", detail: problem.kind } as const;
      return [{ ...row, amount: 1 + others.length, fromUs, untilUs: null, facts: { problem } }];
    });
  }

  latestOf(pod: PodRecord): PodProblem {
    return this.#problems.get(pod)?.problem ?? { kind: "unknown" };
  }

  /** Returns undefined if the pod is Ready, is only starting, or is on a node that has failed. */
  whyUnready(pod: PodRecord): PodProblem | undefined {
    if (pod.ready || pod.node < 0 || this.#store.node(pod.node).ready !== "True") return undefined;
    const inSnapshot = this.#store.faults.of(pod);
    if (inSnapshot !== undefined) return { kind: "brokenPod", detail: faultText(inSnapshot.reason) };
    const { problem, atUs = 0 } = this.#problems.get(pod) ?? {};
    // The status follows its problem within the pod's grace period, so an older problem was overcome.
    return problem?.kind === "nodeFailure" || atUs < pod.readyChangedUs - REPORT_MIN_US ? undefined : problem;
  }
}
