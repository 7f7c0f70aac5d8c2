/** Load and autoscalers of one cluster: here only where the scenario speaks of them. */
import type { Measurement } from "../base/metrics/metric-table.js";
import type { Replication, SeriesTable } from "../base/metrics/replication.js";
import { HorizontalController } from "./autoscaling/horizontal.js";
import { HorizontalResults } from "./autoscaling/horizontal-results.js";
import { Karpenter } from "./autoscaling/karpenter.js";
import { MetricsServer } from "./autoscaling/metrics-server.js";
import { NodeAutoscaler } from "./autoscaling/node-autoscaler.js";
import { type Machines, NodeGroups } from "./autoscaling/node-groups.js";
import { CLUSTER_AUTOSCALER_WAYS, KARPENTER_WAYS, NodeRemovals } from "./autoscaling/node-removals.js";
import { NodeResults } from "./autoscaling/node-results.js";
import { VerticalReport } from "./autoscaling/vertical-report.js";
import type { ClusterCore, Controller } from "./core.js";
import { Load } from "./load/load.js";
import { LoadProbes, type ProbedPods } from "./load/load-probes.js";
import { LoadResults, withMore } from "./load/load-results.js";
import { type KilledPods, MemoryShortage } from "./load/memory-shortage.js";
import type { TrafficTotals } from "./results/recorder-users.js";
import type { ServingPods } from "./traffic/endpoints.js";
import type { ShareListener, Traffic } from "./traffic/traffic.js";

/** What a part adds to the tables of a run. */
interface Results {
  metrics(): Measurement[];
  series(horizonUs: number): SeriesTable;
}

/** metrics-server --metric-resolution, as its manifests have it. */
const METRIC_RESOLUTION_US = 15_000_000;

export class Elasticity {
  readonly #core: ClusterCore;
  readonly #traffic: Traffic;
  readonly load: Load | undefined;
  readonly #results: Results[] = [];
  readonly #metrics: MetricsServer | undefined;
  readonly #vertical: VerticalReport | undefined;
  /** Who gives pods more or fewer replicas, and the pools that come and go; undefined: nobody, none. */
  readonly horizontal: HorizontalController | undefined;
  readonly groups: NodeGroups | undefined;
  readonly #removals: NodeRemovals | undefined;
  readonly #nodes: NodeAutoscaler | Karpenter | undefined;

  /** After the initial objects are in the store. `literal`: nothing that a step or a pass found is used again. */
  constructor(
    core: ClusterCore,
    kubelets: ServingPods & Machines & ProbedPods & KilledPods,
    traffic: Traffic,
    asksUsage = false,
    literal = false,
  ) {
    const { model } = core;
    this.#core = core;
    this.#traffic = traffic;
    const { load, autoscaling } = model;
    const { horizontal, nodes } = autoscaling ?? {};
    if (load !== undefined) {
      this.load = new Load(core, load, kubelets, traffic, literal);
      this.#results.push(new LoadResults(model, this.load, new LoadProbes(core, this.load, kubelets)));
      if (MemoryShortage.isModelled(load.costs.values()))
        this.#results.push(new MemoryShortage(core, this.load, kubelets));
    }
    if (this.load !== undefined && (autoscaling !== undefined || asksUsage)) {
      const resolutionUs = autoscaling?.resolutionUs ?? METRIC_RESOLUTION_US;
      this.#metrics = new MetricsServer(core, this.load, kubelets, resolutionUs);
      if (autoscaling?.vertical === true) {
        this.#vertical = new VerticalReport(core, this.#metrics);
        this.#results.push(this.#vertical);
      }
      if (horizontal !== undefined) {
        this.horizontal = new HorizontalController(core, horizontal, this.load, this.#metrics);
        this.#results.push(new HorizontalResults(model, this.horizontal, () => core.sim.now));
      }
    }
    if (nodes === undefined) return;
    this.groups = new NodeGroups(core, nodes, kubelets);
    this.#results.push(new NodeResults(model, this.groups, () => core.sim.now));
    const { autoscaler } = nodes;
    if (autoscaler === undefined) return;
    const isKarpenter = autoscaler.by === "karpenter";
    const ways = isKarpenter ? KARPENTER_WAYS : CLUSTER_AUTOSCALER_WAYS;
    this.#removals = new NodeRemovals(core, this.groups, ways);
    this.#nodes = isKarpenter
      ? new Karpenter(core, autoscaler, this.groups, this.#removals, literal)
      : new NodeAutoscaler(core, autoscaler, this.groups, this.#removals, literal);
  }

  /** Thousandths of a core that the pod uses, as metrics-server last said. */
  cpuMilliOf(podId: number): number | undefined {
    return this.#metrics?.usageOf(this.#core.store.pod(podId), "cpu")?.milli;
  }

  /** Controllers that run in the controller manager. */
  get controllers(): readonly Controller[] {
    return this.horizontal === undefined ? [] : [this.horizontal];
  }

  readonly handlers = {
    "load-step": () => this.load?.step(),
    "metrics-scrape": () => {
      this.#metrics?.scrape();
      this.#vertical?.look();
    },
    "horizontal-pass": (index: number, generation: number) => this.horizontal?.pass(index, generation),
    "node-autoscaler": () => this.#nodes?.look(),
    "node-delivered": (node: number, orderedUs: number) => this.groups?.delivered(node, orderedUs),
    "node-removal": (node: number) => this.#removals?.continue(node),
  };

  start(): void {
    this.load?.start();
    this.#metrics?.start();
    this.#nodes?.start();
  }

  /** What became of the users' requests: with load by its own account. */
  get totals(): TrafficTotals {
    const { load } = this;
    if (load === undefined) return this.#traffic;
    return {
      services: this.#traffic.services,
      ratePerSecond: (service) => load.ratePerSecond(service),
      requested: (service) => load.requested(service),
      answered: (service) => load.answered(service),
    };
  }

  onShare(listener: ShareListener): void {
    (this.load ?? this.#traffic).onShare(listener);
  }

  /** The run's tables with what is known here. */
  addTo(replication: Replication): Replication {
    if (this.#results.length === 0) return replication;
    const { horizonUs } = this.#core.model;
    return withMore(
      replication,
      this.#results.flatMap((part) => part.metrics()),
      this.#results.map((part) => part.series(horizonUs)),
    );
  }
}
