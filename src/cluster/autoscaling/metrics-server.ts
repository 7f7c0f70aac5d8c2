/**
 * Models metrics-server, which periodically scrapes the kubelets and reports each pod's mean CPU usage since
 * the previous scrape, and its current memory usage. A pod has no metrics until it has been scraped twice. It
 * never has any if its workload is not in `workload.load`, and none for CPU if that gives only its memory use.
 */

import { type Micros, SECOND } from "../../base/units/time.ts";
import type { ClusterCore } from "../core.ts";
import type { Kubelets } from "../kubelets/kubelet.ts";
import type { LoadUsage } from "../load/load.ts";
import { memoryUsageOf } from "../model/pod-resources.ts";
import type { PodRecord } from "../store/records.ts";
import type { PodMetric } from "./rules/horizontal/types.ts";

interface Sample {
  readonly atUs: Micros;
  readonly cpuUs: number;
  /** Undefined until the pod has been scraped twice. */
  readonly cpuMilli: number | undefined;
  readonly windowUs: Micros;
  readonly memoryBytes: number;
}

type ScrapedPods = Pick<Kubelets, "isServing" | "runningUs">;

/** The value of --metric-resolution in the manifests of metrics-server. */
const DEFAULT_RESOLUTION_US = 15_000_000;

export class MetricsServer {
  readonly #core: ClusterCore;
  readonly #load: LoadUsage;
  readonly #serving: ScrapedPods;
  readonly #resolutionUs: Micros;
  readonly #listeners: (() => void)[] = [];
  #samples = new Map<number, Sample>();

  /** Returns undefined if neither an autoscaler nor the scheduling policy reads metrics. */
  static of(
    core: ClusterCore,
    load: LoadUsage,
    serving: ScrapedPods,
    policyNeedsUsage: boolean,
  ): MetricsServer | undefined {
    const { autoscaling } = core.model;
    if (autoscaling === undefined && !policyNeedsUsage) return undefined;
    return new MetricsServer(core, load, serving, autoscaling?.resolutionUs ?? DEFAULT_RESOLUTION_US);
  }

  constructor(core: ClusterCore, load: LoadUsage, serving: ScrapedPods, resolutionUs: Micros) {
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
    this.#scheduleNextScrape();
  }

  /** Returns a pod's CPU or memory usage in milli-units, or undefined if no metric is available. */
  usageOf(pod: PodRecord, resource: string): PodMetric | undefined {
    const sample = this.#samples.get(pod.id);
    if (sample?.cpuMilli === undefined || !this.#isUp()) return undefined;
    const { atUs, windowUs, cpuMilli, memoryBytes } = sample;
    if (resource === "cpu" && this.#core.model.load?.costs.has(pod.workload))
      return { milli: cpuMilli, atUs, windowUs };
    return resource === "memory" ? { milli: memoryBytes * 1_000, atUs, windowUs } : undefined;
  }

  scrape(): void {
    const { store, network, sim, model } = this.#core;
    const before = this.#samples;
    this.#samples = new Map();
    for (const pod of store.livePods) {
      if (pod.node < 0 || !network.nodeOnNetwork(pod.node)) continue;
      const memory = model.load?.memory.get(pod.workload);
      // Containers that are running but not yet ready are scraped too, although they use almost nothing in
      // this model.
      if (memory === undefined || (pod.phase !== "Running" && !this.#serving.isServing(pod))) continue;
      const used = this.#load.pods.find(pod.id);
      const last = before.get(pod.id);
      const cpuUs = used?.cpuUs ?? 0;
      const windowUs = last === undefined ? this.#resolutionUs : sim.now - last.atUs;
      // The CPU counter resets when the container restarts.
      const spent = last === undefined ? undefined : cpuUs - (cpuUs < last.cpuUs ? 0 : last.cpuUs);
      this.#samples.set(pod.id, {
        atUs: sim.now,
        cpuUs,
        cpuMilli: spent === undefined ? undefined : Math.round((spent * 1_000) / windowUs),
        windowUs,
        memoryBytes: Math.round(
          memoryUsageOf(memory, this.#serving.runningUs(pod), used?.queueBytes).usedBytes,
        ),
      });
    }
    this.#scheduleNextScrape();
  }

  /**
   * Returns whether metrics-server is available. If the manifests include its Deployment, one of the
   * Deployment's pods must be serving. Otherwise metrics-server is assumed to be always available.
   */
  #isUp(): boolean {
    const { store } = this.#core;
    const deployment = store.deployments.find(({ name }) => name === "metrics-server");
    if (deployment === undefined) return true;
    return deployment.replicaSets.some((id) =>
      [...store.replicaSet(id).pods].some((pod) => this.#serving.isServing(pod)),
    );
  }

  #scheduleNextScrape(): void {
    const { sim, model } = this.#core;
    const next = sim.now + Math.max(SECOND / 1_000, this.#resolutionUs);
    if (next <= model.horizonUs) sim.schedule(next, sim.kinds["metrics-scrape"], 0);
  }
}
