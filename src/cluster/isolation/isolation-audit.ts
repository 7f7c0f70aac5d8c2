/**
 * Hosts the audit of isolation: tells it what the API's objects and the failures do, notes when rules break and hold
 * again, and hands the tables over at the end. It changes nothing, and is there only where something is to be audited.
 */

import type { BlastRadiusRow, IsolationRow, IsolationTables } from "../../base/metrics/isolation.js";
import type { Measurement } from "../../base/metrics/metric-table.js";
import type { KubernetesObject, PodTemplate } from "../../kube/api/objects.js";
import { isTerminal } from "../../kube/api/pods.js";
import { isSandbox } from "../../kube/api/runtime-classes.js";
import { podSpecOf } from "../../kube/rules/workload-kinds.js";
import type { ClusterCore } from "../core.js";
import { nodesOf } from "../failures/failure-targets.js";
import type { ClusterRecorder } from "../results/recorder.js";
import type { PodRecord } from "../store/records.js";
import type { ApiChange, ScalableKind } from "../store/writes.js";
import type { CoreAdmission } from "./core-admission.js";
import { isolationMetrics } from "./isolation-metrics.js";
import { Audit } from "./rules/audit/audit.js";
import type { Carried } from "./rules/audit/carried.js";
import type { Check, PodKind } from "./rules/audit/check.js";
import { BreachLedger, WorstLedger } from "./rules/ledger.js";
import { DOMAINS } from "./rules/words.js";
import { arrivingWorkload, workloadsOf } from "./rules/workloads.js";

/** The fullest place of one kind, when it was looked at. */
interface Fullest {
  readonly pods: number;
  readonly place: string;
  readonly left: number;
}

const NOBODY: Fullest = { pods: 0, place: "", left: 0 };

export class IsolationAudit {
  readonly #core: ClusterCore;
  readonly audit: Audit;
  readonly #breaches: readonly BreachLedger[];
  readonly #radii = new Map<Carried, readonly WorstLedger<Fullest>[]>();
  readonly #nodesUsed: WorstLedger<undefined>;
  readonly #kinds = new Map<PodTemplate, PodKind>();
  #used = 0;
  /** Pods for which others were evicted. */
  readonly #preemptors = new Set<number>();
  /** Nodes that a failure has struck: how many hold each. */
  readonly #struck = new Map<number, number>();
  /** The failure that struck last, or -1. */
  #cause = -1;
  #finalTables: IsolationTables | undefined;

  /** Undefined where no rule is set and no workload of the manifests has constraints of its own. */
  static of(
    core: ClusterCore,
    recorder: ClusterRecorder,
    cores: CoreAdmission | undefined,
  ): IsolationAudit | undefined {
    const { model, store } = core;
    if (model.isolation === undefined && !model.objects.some(asksForPlaces)) return undefined;
    const written = workloadsOf(model.isolation?.plain?.objects ?? model.objects);
    const labels = new Map(
      model.objects.flatMap(({ kind, metadata }) =>
        kind === "Namespace" ? [[metadata.name, metadata.labels] as const] : [],
      ),
    );
    const rules = model.isolation?.rules ?? [];
    // Of a stream that a rule names one kind of pod stands for all.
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
    recorder.onContainers((pod, delta) => component.runs(pod, delta));
    cores?.onScattered((pod, delta) => component.scattered(pod, delta));
    return component;
  }

  private constructor(core: ClusterCore, audit: Audit) {
    const { warmUpUs } = core.model;
    this.#core = core;
    this.audit = audit;
    this.#nodesUsed = new WorstLedger<undefined>(warmUpUs, undefined);
    this.#breaches = audit.checks.map(() => new BreachLedger(warmUpUs));
    for (const carried of audit.carried.values()) {
      this.#radii.set(
        carried,
        DOMAINS.map(() => new WorstLedger<Fullest>(warmUpUs, NOBODY)),
      );
    }
    for (const pod of core.store.livePods) if (pod.node >= 0) this.#see(pod);
    this.#note();
    core.store.listen((change) => this.#onChange(change));
  }

  failureBegan(failure: number): void {
    this.#cause = failure;
    this.#hold(failure, 1);
  }

  /** After the repair. */
  failureEnded(failure: number): void {
    this.#hold(failure, -1);
  }

  /** Power or network of struck nodes may be another. */
  networkChanged(): void {
    const { network, model } = this.#core;
    for (const node of this.#struck.keys()) {
      const centre = model.topology.nodes[node]?.centre ?? -1;
      this.audit.nodeUp(node, network.nodeOnNetwork(node) && network.isCentrePowered(centre));
    }
    this.#note();
  }

  /** Containers of the pod started (1), or have ended (-1). */
  runs(pod: PodRecord, delta: 1 | -1): void {
    this.audit.runs(pod.name, this.#kindOf(pod), delta);
    this.#note();
  }

  /** The pod's cores lie on more NUMA nodes than they need (1), or no more (-1). */
  scattered(pod: PodRecord, delta: 1 | -1): void {
    this.audit.scattered(this.#kindOf(pod), delta);
    this.#note();
  }

  /** There are metrics only if the scenario has isolation rules. */
  metrics(): Measurement[] {
    const { isolation } = this.#core.model;
    return isolation === undefined ? [] : isolationMetrics(this.isolationTables(), isolation.rules);
  }

  /** The first call closes the violation logs at the horizon. */
  isolationTables(): IsolationTables {
    this.#finalTables ??= this.#tables();
    return this.#finalTables;
  }

  #hold(failure: number, delta: 1 | -1): void {
    const { topology, failures } = this.#core.model;
    for (const target of failures[failure]?.targets ?? []) {
      for (const node of nodesOf(topology, target)) {
        const holders = (this.#struck.get(node) ?? 0) + delta;
        if (holders === 0) this.#struck.delete(node);
        else this.#struck.set(node, holders);
      }
    }
  }

  #onChange(change: ApiChange): void {
    const { store } = this.#core;
    switch (change.type) {
      case "podBound":
        this.#see(change.pod);
        break;
      case "podNominated":
        if (change.pod.nominatedNode < 0 || this.#preemptors.has(change.pod.id)) return;
        this.#preemptors.add(change.pod.id);
        this.audit.preempts(this.#kindOf(change.pod), 1);
        break;
      case "podDeleting":
      case "podRemoved":
        this.#leave(change.pod);
        break;
      case "podStatus":
        if (!isTerminal(change.pod)) return;
        this.#leave(change.pod);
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
        this.#ask(change.kind, change.id);
        break;
      case "replicaSet":
        this.#ask("ReplicaSet", change.replicaSet);
        break;
      default:
        return;
    }
    this.#note();
  }

  #leave(pod: PodRecord): void {
    this.audit.leave(pod.id);
    if (this.#preemptors.delete(pod.id)) this.audit.preempts(this.#kindOf(pod), -1);
  }

  #see(pod: PodRecord): void {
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

  #ask(kind: ScalableKind, id: number): void {
    const { store } = this.#core;
    if (kind === "DaemonSet") return;
    if (kind === "ReplicaSet") {
      const replicaSet = store.replicaSet(id);
      // A Deployment's says nothing of how many it wants.
      if (replicaSet.deployment < 0) this.audit.ask(replicaSet.workload, replicaSet.replicas);
      return;
    }
    const { workload, replicas } = kind === "Deployment" ? store.deployment(id) : store.statefulSet(id);
    this.audit.ask(workload, replicas);
  }

  /** What the last change has made of the rules. */
  #note(): void {
    const { now } = this.#core.sim;
    const { touched, moved, checks, nodesUsed } = this.audit;
    if (nodesUsed !== this.#used) {
      this.#used = nodesUsed;
      this.#nodesUsed.set(now, nodesUsed, () => undefined);
    }
    for (const index of touched) {
      (this.#breaches[index] as BreachLedger).set(now, (checks[index] as Check).extent, this.#cause);
    }
    touched.clear();
    for (const carried of moved) {
      const radii = this.#radii.get(carried) ?? [];
      for (let i = 0; i < radii.length; i++) {
        const domain = DOMAINS[i] as (typeof DOMAINS)[number];
        (radii[i] as WorstLedger<Fullest>).set(now, carried.share(domain), () => {
          const pods = carried.most(domain);
          return { pods, place: carried.fullest(domain), left: carried.total - pods };
        });
      }
    }
    moved.clear();
  }

  #tables(): IsolationTables {
    const { horizonUs, warmUpUs, failures } = this.#core.model;
    const rules = this.audit.checks.flatMap(({ ruling }, index): IsolationRow[] => {
      const ledger = this.#breaches[index] as BreachLedger;
      ledger.finish(horizonUs);
      const held = { after: "", violations: 0, violatedUs: 0, worstPods: 0, fromUs: null, untilUs: null };
      if (ledger.breaches.size === 0) return [{ ...ruling, ...held }];
      return [...ledger.breaches].map(([cause, { violations, lastedUs, worst, fromUs, untilUs }]) => ({
        ...ruling,
        after: failures[cause]?.name ?? "",
        violations,
        violatedUs: lastedUs,
        worstPods: worst,
        fromUs,
        untilUs: untilUs < 0 ? null : untilUs,
      }));
    });
    const blastRadius = [...this.#radii].flatMap(([{ workload }, radii]) =>
      radii.flatMap((radius, i): BlastRadiusRow[] => {
        radius.finish(horizonUs);
        const { mean, worstShare, worstUs, worst } = radius;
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

/** Does the object's manifest say where its pods may stand, besides taints? */
function asksForPlaces(object: KubernetesObject): boolean {
  const { topologySpreadConstraints = [], affinity, nodeSelector = {} } = podSpecOf(object) ?? {};
  return (
    topologySpreadConstraints.length > 0 ||
    affinity?.podAntiAffinity !== undefined ||
    affinity?.nodeAffinity?.required !== undefined ||
    Object.keys(nodeSelector).length > 0
  );
}
