/**
 * Runs the audit of isolation rules during a simulation. This component passes API changes and failures to
 * the audit, records when each rule is violated and satisfied again, and produces the result tables. It does
 * not affect the simulation, and is created only if there is something to audit.
 */

import type { FailureTarget } from "../../base/failures/targets.ts";
import type { BlastRadiusRow, IsolationRow, IsolationTables } from "../../base/metrics/isolation.ts";
import type { Measurement } from "../../base/metrics/metric-table.ts";
import { isTerminal, type PodTemplate } from "../../kube/api/pods.ts";
import { isSandbox } from "../../kube/api/runtime-classes.ts";
import type { ClusterCore } from "../core.ts";
import { nodesOf } from "../failures/failure-targets.ts";
import type { ClusterRecorder } from "../results/recorder.ts";
import type { PodRecord } from "../store/records.ts";
import type { ApiChange, ScalableKind } from "../store/writes.ts";
import type { CoreAdmission } from "./core-admission.ts";
import { isAudited } from "./is-audited.ts";
import { isolationMetrics } from "./isolation-metrics.ts";
import { Audit } from "./rules/audit/audit.ts";
import type { Check, PodKind } from "./rules/audit/check.ts";
import type { PodDistribution } from "./rules/audit/pod-distribution.ts";
import { DOMAINS } from "./rules/dimensions.ts";
import { PeakTracker, ViolationLog } from "./rules/violation-log.ts";
import { arrivingWorkload, workloadsOf } from "./rules/workloads.ts";

/** The failure domain with the most pods of a workload, at one point in time. */
interface FullestDomain {
  readonly pods: number;
  readonly place: string;
  readonly left: number;
}

const NO_PODS: FullestDomain = { pods: 0, place: "", left: 0 };

export class IsolationAudit {
  readonly #core: ClusterCore;
  readonly audit: Audit;
  readonly #violationLogs: readonly ViolationLog[];
  /** The indices of the checks whose workload had too few pods at some time. */
  readonly #belowMinimum = new Set<number>();
  readonly #blastRadii = new Map<PodDistribution, readonly PeakTracker<FullestDomain>[]>();
  readonly #nodesUsed: PeakTracker<undefined>;
  readonly #kinds = new Map<PodTemplate, PodKind>();
  #used = 0;
  /** The pods that have preempted others. */
  readonly #preemptors = new Set<number>();
  /** For each node affected by an active failure, the number of such failures. */
  readonly #affectedNodes = new Map<number, number>();
  /** The index of the most recently injected failure, or -1. */
  #cause = -1;
  #finalTables: IsolationTables | undefined;

  /** Returns undefined if the scenario has no isolation rules and no workload has placement constraints. */
  static of(
    core: ClusterCore,
    recorder: ClusterRecorder,
    cores: CoreAdmission | undefined,
  ): IsolationAudit | undefined {
    const { model, store } = core;
    if (!isAudited(model)) return undefined;
    const written = workloadsOf(model.isolation?.plain?.objects ?? model.objects);
    const labels = new Map(
      model.objects.flatMap(({ kind, metadata }) =>
        kind === "Namespace" ? [[metadata.name, metadata.labels] as const] : [],
      ),
    );
    const rules = model.isolation?.rules ?? [];
    // An arrival stream creates pods during the run from one or more templates (`classes`). If a rule names
    // the stream, its first template represents the whole stream.
    const arriving = model.arrivals.flatMap(({ name, classes: [first] }) => {
      if (first === undefined || !rules.some(({ of }) => of.includes(`arrival/${name}`))) return [];
      return [arrivingWorkload(name, first.namespace, first.template)];
    });
    const audit = new Audit({
      nodes: model.topology.nodes.map(({ id, name, labels: own, taints, allocatable }) => {
        return { name, labels: own, taints, allocatable, exists: store.node(id).exists, up: true };
      }),
      rules,
      workloads: [...workloadsOf(model.objects), ...arriving],
      written,
      namespaceLabels: (namespace) => labels.get(namespace) ?? {},
      sandboxes: new Set(
        model.objects.flatMap((object) =>
          object.kind === "RuntimeClass" && isSandbox(object) ? [object.metadata.name] : [],
        ),
      ),
      coreManager: model.kubelet.cores !== undefined,
    });
    const component = new IsolationAudit(core, audit);
    recorder.onContainers((pod, delta) => component.containersChanged(pod, delta));
    cores?.onScattered((pod, delta) => component.scattered(pod, delta));
    return component;
  }

  private constructor(core: ClusterCore, audit: Audit) {
    const { warmUpUs } = core.model;
    this.#core = core;
    this.audit = audit;
    this.#nodesUsed = new PeakTracker<undefined>(warmUpUs, undefined);
    this.#violationLogs = audit.checks.map(() => new ViolationLog(warmUpUs));
    for (const distribution of audit.distributions.values()) {
      this.#blastRadii.set(
        distribution,
        DOMAINS.map(() => new PeakTracker<FullestDomain>(warmUpUs, NO_PODS)),
      );
    }
    for (const pod of core.store.livePods) if (pod.node >= 0) this.#addPod(pod);
    this.#record();
    core.store.listen((change) => this.#onChange(change));
  }

  failureBegan(failure: number, targets: readonly FailureTarget[]): void {
    this.#cause = failure;
    this.#countFailure(targets, 1);
  }

  /** Called after the failure has been repaired. */
  failureEnded(_failure: number, targets: readonly FailureTarget[]): void {
    this.#countFailure(targets, -1);
  }

  /** Called when the power or connectivity of affected nodes may have changed. */
  networkChanged(): void {
    const { network, model } = this.#core;
    for (const node of this.#affectedNodes.keys()) {
      const centre = model.topology.nodes[node]?.centre ?? -1;
      this.audit.nodeUp(node, network.nodeOnNetwork(node) && network.isCentrePowered(centre));
    }
    this.#record();
  }

  /** Records that the pod's containers have started (1) or terminated (-1). */
  containersChanged(pod: PodRecord, delta: 1 | -1): void {
    this.audit.containersChanged(pod.name, this.#kindOf(pod), delta);
    this.#record();
  }

  /** Records that the pod's cores span more NUMA nodes than necessary (1), or no longer do (-1). */
  scattered(pod: PodRecord, delta: 1 | -1): void {
    this.audit.scattered(this.#kindOf(pod), delta);
    this.#record();
  }

  /** Returns the isolation metrics, or an empty list if the scenario has no isolation rules. */
  metrics(): Measurement[] {
    const { isolation } = this.#core.model;
    return isolation === undefined ? [] : isolationMetrics(this.isolationTables(), isolation.rules);
  }

  /**
   * Returns the result tables of the audit. Call it only after the run, because the first call closes the
   * violation logs at the run's end time and the result is cached.
   */
  isolationTables(): IsolationTables {
    this.#finalTables ??= this.#tables();
    return this.#finalTables;
  }

  #countFailure(targets: readonly FailureTarget[], delta: 1 | -1): void {
    const { topology } = this.#core.model;
    for (const target of targets) {
      for (const node of nodesOf(topology, target)) {
        const failureCount = (this.#affectedNodes.get(node) ?? 0) + delta;
        if (failureCount === 0) this.#affectedNodes.delete(node);
        else this.#affectedNodes.set(node, failureCount);
      }
    }
  }

  #onChange(change: ApiChange): void {
    const { store } = this.#core;
    switch (change.type) {
      case "podBound":
        this.#addPod(change.pod);
        break;
      case "podNominated":
        if (change.pod.nominatedNode < 0 || this.#preemptors.has(change.pod.id)) return;
        this.#preemptors.add(change.pod.id);
        this.audit.preempts(this.#kindOf(change.pod), 1);
        break;
      case "podDeleting":
      case "podRemoved":
        this.#removePod(change.pod);
        break;
      case "podStatus":
        if (!isTerminal(change.pod)) return;
        this.#removePod(change.pod);
        break;
      case "nodeAdded":
      case "nodeRemoved":
      case "nodeTaints": {
        const { exists, taints } = store.node(change.node);
        this.audit.nodeChanged(change.node, exists, taints);
        break;
      }
      case "workload":
        if (change.kind === "Job") return;
        this.#updateDesired(change.kind, change.id);
        break;
      case "replicaSet":
        this.#updateDesired("ReplicaSet", change.replicaSet);
        break;
      default:
        return;
    }
    this.#record();
  }

  #removePod(pod: PodRecord): void {
    this.audit.remove(pod.id);
    if (this.#preemptors.delete(pod.id)) this.audit.preempts(this.#kindOf(pod), -1);
  }

  #addPod(pod: PodRecord): void {
    if (pod.deletingUs >= 0 || isTerminal(pod)) return;
    this.audit.place(pod.id, this.#kindOf(pod), pod.node);
  }

  #kindOf(pod: PodRecord): PodKind {
    const { template, namespace, workload, owner } = pod;
    let kind = this.#kinds.get(template);
    if (kind === undefined || kind.namespace !== namespace || kind.workload !== workload) {
      const { labels, spec } = template;
      kind = { namespace, workload, labels, spec, daemon: owner.kind === "DaemonSet" };
      this.#kinds.set(template, kind);
    }
    return kind;
  }

  #updateDesired(kind: ScalableKind, id: number): void {
    const { store } = this.#core;
    if (kind === "DaemonSet") return;
    if (kind === "ReplicaSet") {
      const replicaSet = store.replicaSet(id);
      // A ReplicaSet owned by a Deployment does not determine the workload's desired replica count.
      if (replicaSet.deployment < 0) this.audit.setDesired(replicaSet.workload, replicaSet.replicas);
      return;
    }
    const { workload, replicas } = kind === "Deployment" ? store.deployment(id) : store.statefulSet(id);
    this.audit.setDesired(workload, replicas);
  }

  /**
   * Records the effect of the latest change on the rule violations and on each workload's blast radius, which
   * is the largest fraction of its pods in a single failure domain.
   */
  #record(): void {
    const { now } = this.#core.sim;
    const { touched, moved, checks, nodesUsed } = this.audit;
    if (nodesUsed !== this.#used) {
      this.#used = nodesUsed;
      this.#nodesUsed.set(now, nodesUsed, () => undefined);
    }
    for (const index of touched) {
      const { extent, isBelowMinimum } = checks[index] as Check;
      (this.#violationLogs[index] as ViolationLog).set(now, extent, this.#cause);
      if (isBelowMinimum && now >= this.#core.model.warmUpUs) this.#belowMinimum.add(index);
    }
    touched.clear();
    for (const distribution of moved) {
      const radii = this.#blastRadii.get(distribution) ?? [];
      for (let i = 0; i < radii.length; i++) {
        const domain = DOMAINS[i] as (typeof DOMAINS)[number];
        (radii[i] as PeakTracker<FullestDomain>).set(now, distribution.maxFraction(domain), () => {
          const pods = distribution.maxPods(domain);
          return { pods, place: distribution.fullest(domain), left: distribution.total - pods };
        });
      }
    }
    moved.clear();
  }

  #tables(): IsolationTables {
    const { horizonUs, warmUpUs, failures } = this.#core.model;
    const rules = this.audit.checks.flatMap(({ ruling, isBelowMinimum }, index): IsolationRow[] => {
      const log = this.#violationLogs[index] as ViolationLog;
      log.finish(horizonUs);
      const noViolations = {
        after: "",
        violations: 0,
        violatedUs: 0,
        worstPods: 0,
        fromUs: null,
        untilUs: null,
      };
      if (log.byCause.size === 0) return [{ ...ruling, ...noViolations }];
      const keptMinimum = isBelowMinimum === false && !this.#belowMinimum.has(index);
      return [...log.byCause].map(([cause, { violations, lastedUs, worst, fromUs, untilUs }]) => ({
        ...ruling,
        after: failures[cause]?.name ?? "",
        violations,
        violatedUs: lastedUs,
        worstPods: worst,
        fromUs,
        untilUs: untilUs < 0 ? null : untilUs,
        ...(keptMinimum && failures[cause] !== undefined && { facts: { keptMinimum } }),
      }));
    });
    const blastRadius = [...this.#blastRadii].flatMap(([{ workload }, radii]) =>
      radii.flatMap((radius, i): BlastRadiusRow[] => {
        radius.finish(horizonUs);
        const { mean, peak: worstShare, worstUs, worst } = radius;
        if (worstShare === 0) return [];
        return [
          {
            workload,
            over: DOMAINS[i] ?? "",
            meanShare: mean,
            worstShare,
            worstPods: worst.pods,
            worstPlace: worst.place,
            worstUs,
            leftPods: worst.left,
          },
        ];
      }),
    );
    this.#nodesUsed.finish(horizonUs);
    return { rules, blastRadius, nodesUsed: this.#nodesUsed.mean, observedUs: horizonUs - warmUpUs };
  }
}
