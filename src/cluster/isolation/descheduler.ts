/**
 * Runs the descheduler, which periodically reads the cluster state from the API and requests evictions. An
 * eviction that a PodDisruptionBudget refuses is not retried until the next round.
 */

import { type Measurement, measurement } from "../../base/metrics/metric-table.js";
import { isTerminal } from "../../kube/api/pods.js";
import type { NodeInfo } from "../../policies/framework/types.js";
import { firstCentreWithApi } from "../api-servers/api-access.js";
import type { ApiClient, ClusterCore } from "../core.js";
import type { DeschedulerModel } from "../model.js";
import { deschedule, type RunningPod } from "./rules/descheduler.js";

export class Descheduler {
  readonly #core: ClusterCore;
  readonly #model: DeschedulerModel;
  readonly #client: ApiClient;
  #evictions = 0;

  constructor(core: ClusterCore, model: DeschedulerModel) {
    this.#core = core;
    this.#model = model;
    this.#client = core.api.client("descheduler", () => firstCentreWithApi(core), 0, 0);
  }

  readonly handlers = { descheduler: () => this.round() };

  /** Schedules the first round. */
  start(): void {
    const { sim } = this.#core;
    sim.after(this.#model.everyUs, sim.kinds.descheduler, 0);
  }

  metrics(): Measurement[] {
    return [measurement("descheduled", "cluster", this.#evictions)];
  }

  /** Runs one descheduling round and schedules the next. */
  round(): void {
    const { sim, store, model, observer } = this.#core;
    sim.after(this.#model.everyUs, sim.kinds.descheduler, 0);
    if (firstCentreWithApi(this.#core) < 0) return;
    const nodes: NodeInfo[] = [];
    const pods: RunningPod[] = [];
    for (const { id, exists, ready, taints, unschedulable, pods: nodePods } of store.nodes) {
      const node = model.topology.nodes[id];
      if (!exists || ready !== "True" || node === undefined) continue;
      for (const pod of nodePods) {
        if (pod.deletingUs >= 0 || isTerminal(pod)) continue;
        const { owner, namespace, template } = pod;
        pods.push({
          id: pod.id,
          namespace,
          labels: template.labels,
          spec: template.spec,
          node: nodes.length,
          owner: owner.kind === "None" ? "" : `${owner.kind}/${owner.id}`,
          daemon: owner.kind === "DaemonSet",
        });
      }
      nodes.push({ id, name: node.name, labels: node.labels, taints, unschedulable, images: [] });
    }
    const chosen = deschedule(nodes, pods, this.#model);
    if (chosen.length === 0) return;
    observer.actor("descheduler", `${chosen.length} to evict`);
    for (const pod of chosen) {
      this.#client.submit({ type: "evictPod", pod }, (outcome) => {
        if (outcome === "ok" && sim.now >= model.warmUpUs) this.#evictions++;
      });
    }
  }
}
