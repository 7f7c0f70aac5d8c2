/**
 * Runs the descheduler, which periodically reads the cluster state from the API and requests evictions one at
 * a time. An eviction that a PodDisruptionBudget refuses is not retried until the next round.
 */

import { type Measurement, measurement } from "../../base/metrics/metric-table.ts";
import type { Labels } from "../../kube/api/metadata.ts";
import { isTerminal } from "../../kube/api/pods.ts";
import { LABEL_POD_TEMPLATE_HASH } from "../../kube/api/well-known.ts";
import { centreWithApi } from "../api-servers/api-access.ts";
import type { ApiClient, ClusterCore } from "../core.ts";
import type { DeschedulerModel } from "../model/model.ts";
import type { PodController, PodRecord } from "../store/records.ts";
import type { BoundPod, ReadyNode } from "./rules/descheduler/cluster-view.ts";
import { deschedule } from "./rules/descheduler/deschedule.ts";
import type { Evictions } from "./rules/descheduler/evictor.ts";

export class Descheduler {
  readonly #core: ClusterCore;
  readonly #model: DeschedulerModel;
  readonly #client: ApiClient;
  readonly #namespaceLabels = new Map<string, Labels>();
  #evictions = 0;
  #isInRound = false;

  constructor(core: ClusterCore, model: DeschedulerModel) {
    this.#core = core;
    this.#model = model;
    this.#client = core.api.client("descheduler", () => centreWithApi(core), 0, 0);
    for (const { kind, metadata } of core.model.objects)
      if (kind === "Namespace") this.#namespaceLabels.set(metadata.name, metadata.labels);
  }

  readonly handlers = { descheduler: () => this.#round() };

  /** The first round runs as soon as the descheduler starts. */
  start(): void {
    const { sim } = this.#core;
    sim.after(0, sim.kinds.descheduler, 0);
  }

  metrics(): Measurement[] {
    return [measurement("descheduled", "cluster", this.#evictions)];
  }

  #round(): void {
    const { sim } = this.#core;
    sim.after(this.#model.everyUs, sim.kinds.descheduler, 0);
    if (this.#isInRound || centreWithApi(this.#core) < 0) return;
    const view = { nodes: this.#readyNodes(), namespaceLabels: this.#namespaceLabels };
    this.#evictNext(deschedule(view, this.#model), false, 0);
  }

  /** `granted` is the number of evictions that the round has achieved so far. */
  #evictNext(round: Evictions, wasGranted: boolean, granted: number): void {
    const { sim, model, observer, store } = this.#core;
    const next = round.next(wasGranted);
    this.#isInRound = next.done !== true;
    if (next.done === true) {
      if (granted > 0) observer.actor("descheduler", `${granted} evicted`);
      return;
    }
    const { pod, ...rule } = next.value;
    observer.evicting(store.pod(pod), { by: "descheduler", ...rule });
    this.#client.submit({ type: "evictPod", pod }, (outcome) => {
      const isGranted = outcome === "ok";
      if (isGranted) observer.podFailed(store.pod(pod), "descheduled");
      if (isGranted && sim.now >= model.warmUpUs) this.#evictions++;
      this.#evictNext(round, isGranted, granted + Number(isGranted));
    });
  }

  #readyNodes(): ReadyNode[] {
    const { store, model } = this.#core;
    return store.nodes.flatMap(({ id, exists, ready, taints, unschedulable, pods }) => {
      const node = model.topology.nodes[id];
      if (!exists || ready !== "True" || node === undefined) return [];
      const { name, labels, allocatable } = node;
      const bound = [...pods].filter((pod) => !isTerminal(pod)).map((pod) => this.#viewOf(pod));
      return [{ id, name, labels, taints, unschedulable, images: [], allocatable, pods: bound }];
    });
  }

  #viewOf(pod: PodRecord): BoundPod {
    const { store, sim } = this.#core;
    const { id, namespace, node, owner, template, revision } = pod;
    // `matchLabelKeys` usually names a revision label, which simulated pods do not carry.
    const revisionLabel = owner.kind === "ReplicaSet" ? LABEL_POD_TEMPLATE_HASH : "controller-revision-hash";
    return {
      ...template,
      id,
      namespace,
      node,
      labels: { [revisionLabel]: `${pod.workload}/${revision}`, ...template.labels },
      owner: owner.kind === "None" ? undefined : { ...owner, podCount: this.#podsOf(owner).size },
      isTerminating: pod.deletingUs >= 0,
      hasBudget: store.budgetCounts.of(pod).length > 0,
      ageUs: sim.now - pod.boundUs,
    };
  }

  #podsOf({ kind, id }: PodController): ReadonlySet<PodRecord> {
    const { replicaSets, statefulSets, daemonSets, jobs } = this.#core.store;
    const owners = { ReplicaSet: replicaSets, StatefulSet: statefulSets, DaemonSet: daemonSets, Job: jobs };
    return owners[kind][id]?.pods ?? new Set();
  }
}
