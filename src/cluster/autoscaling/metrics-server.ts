/**
 * metrics-server: every so often it asks all kubelets what their pods use, and knows the mean since the last time. A pod
 * has no metrics before it was asked twice. What nobody says the cost of has none at all.
 */

import { type Micros, SECOND } from "../../base/units/time.js";
import type { ClusterCore } from "../core.js";
import type { Load } from "../load/load.js";
import type { PodRecord } from "../store/records.js";
import type { ServingPods } from "../traffic/endpoints.js";
import type { PodMetric } from "./rules/horizontal/types.js";

interface Sample {
  readonly atUs: Micros;
  readonly cpuUs: number;
  /** undefined until the pod was asked twice. */
  readonly cpuMilli: number | undefined;
  readonly windowUs: Micros;
  readonly memoryBytes: number;
}

/** The value of --metric-resolution in the manifests of metrics-server. */
const DEFAULT_RESOLUTION_US = 15_000_000;

export class MetricsServer {
  readonly #core: ClusterCore;
  readonly #load: Load;
  readonly #serving: ServingPods;
  readonly #resolutionUs: Micros;
  readonly #listeners: (() => void)[] = [];
  #samples = new Map<number, Sample>();

  /** Returns undefined if neither an autoscaler nor the scheduling policy reads metrics. */
  static of(
    core: ClusterCore,
    load: Load,
    serving: ServingPods,
    policyNeedsUsage: boolean,
  ): MetricsServer | undefined {
    const { autoscaling } = core.model;
    if (autoscaling === undefined && !policyNeedsUsage) return undefined;
    return new MetricsServer(core, load, serving, autoscaling?.resolutionUs ?? DEFAULT_RESOLUTION_US);
  }

  constructor(core: ClusterCore, load: Load, serving: ServingPods, resolutionUs: Micros) {
    this.#core = core;
    this.#load = load;
    this.#serving = serving;
    this.#resolutionUs = resolutionUs;
  }

  readonly handlers = {
    "metrics-scrape": () => {
      this.scrape();
      for (const listener of this.#listeners) listener();
    },
  };

  /** `listener` is called after each scrape. */
  onScrape(listener: () => void): void {
    this.#listeners.push(listener);
  }

  start(): void {
    this.#again();
  }

  /** CPU or memory of a pod in thousandths; undefined where nothing is known. */
  usageOf(pod: PodRecord, resource: string): PodMetric | undefined {
    const sample = this.#samples.get(pod.id);
    if (sample?.cpuMilli === undefined || !this.#isUp()) return undefined;
    const { atUs, windowUs, cpuMilli, memoryBytes } = sample;
    if (resource === "cpu") return { milli: cpuMilli, atUs, windowUs };
    return resource === "memory" ? { milli: memoryBytes * 1_000, atUs, windowUs } : undefined;
  }

  scrape(): void {
    const { store, network, sim, model } = this.#core;
    const before = this.#samples;
    this.#samples = new Map();
    for (const pod of store.livePods) {
      if (pod.node < 0 || !network.nodeOnNetwork(pod.node)) continue;
      const cost = model.load?.costs.get(pod.workload);
      // Containers that run but are not ready yet use next to nothing here, and are asked all the same.
      if (cost === undefined || (pod.phase !== "Running" && !this.#serving.isServing(pod))) continue;
      const used = this.#load.pods.find(pod.id);
      const last = before.get(pod.id);
      const cpuUs = used?.cpuUs ?? 0;
      const windowUs = last === undefined ? this.#resolutionUs : sim.now - last.atUs;
      // After a restart the counter begins anew.
      const spent = last === undefined ? undefined : cpuUs - (cpuUs < last.cpuUs ? 0 : last.cpuUs);
      this.#samples.set(pod.id, {
        atUs: sim.now,
        cpuUs,
        cpuMilli: spent === undefined ? undefined : Math.round((spent * 1_000) / windowUs),
        windowUs,
        memoryBytes: Math.round(used?.bytes ?? cost.memoryBytes),
      });
    }
    this.#again();
  }

  /** Where it is a workload of the manifests, somebody has to serve; else it is taken to run outside. */
  #isUp(): boolean {
    const { store } = this.#core;
    const own = store.deployments.find(({ name }) => name === "metrics-server");
    if (own === undefined) return true;
    return own.replicaSets.some((id) =>
      [...store.replicaSet(id).pods].some((pod) => this.#serving.isServing(pod)),
    );
  }

  #again(): void {
    const { sim, model } = this.#core;
    const next = sim.now + Math.max(SECOND / 1_000, this.#resolutionUs);
    if (next <= model.horizonUs) sim.schedule(next, sim.kinds["metrics-scrape"], 0);
  }
}
