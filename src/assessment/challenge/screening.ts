/** Finds the exposures (exposures.ts) of a placement without simulating it. A new kind of exposure is added to `exposuresOf`. */

import { present } from "../../base/assert.js";
import { clustersOf } from "../../cluster/model/clusters.js";
import type { Model } from "../../cluster/model/model.js";
import { DATA_METRICS } from "../../experiments/runner/objectives.js";
import { hasLocalRouting } from "../../outages/loss-screening.js";
import type { PodLayout } from "../../placement/sampling/placer.js";
import type { CountedPods } from "../../placement/sampling/races.js";
import type { SampledPlacement } from "../../placement/sampling/samples.js";
import type { MovableWorkload, StartedCluster } from "../../placement/sampling/started-cluster.js";
import type { Objective } from "../../scenario/objectives.js";
import { crowdingExposures, pendingExposures, shortageExposures } from "./capacity-exposures.js";
import { countedPodsOf } from "./counted-pods.js";
import { type CpuSizes, cpuSizesOf } from "./crowding.js";
import type { PlaceExposure, ScreenedCluster } from "./exposures.js";
import { groupExposures } from "./group-exposures.js";
import { type Division, divisionIn } from "./places.js";
import { podGroups, type VitalPods } from "./pod-groups.js";
import { roleExposures } from "./role-exposures.js";

/** What is the same in every placement of a cluster. */
interface ClusterContents {
  readonly workloads: readonly MovableWorkload[];
  readonly groups: readonly VitalPods[];
  /** It is undefined without a load model. */
  readonly cpuSizes: CpuSizes | undefined;
}

export class Screening {
  /** Whether it matters how many pods are left. For an RTO or a loss of data, it matters only whether enough are left to serve. */
  readonly countsPods: boolean;
  /** For each cluster, the pods whose race for the last free capacity is worth several runs. */
  readonly countedPods: readonly CountedPods[];
  readonly #model: Model;
  readonly #clusters: readonly ClusterContents[];
  readonly #hasLocalRouting: boolean;

  /** `started` has each cluster of the scenario's first run, at the time of the failure. */
  constructor(model: Model, objectives: readonly Objective[], started: readonly StartedCluster[]) {
    this.countsPods =
      model.load !== undefined ||
      model.requirements !== undefined ||
      objectives.some(({ metric }) => metric !== "rto" && !DATA_METRICS.includes(metric));
    this.#model = model;
    this.#hasLocalRouting = hasLocalRouting(model);
    this.#clusters = clustersOf(model).map((cluster, index) => {
      const { workloads } = present(started[index], "every cluster was started");
      return {
        workloads,
        groups: podGroups(cluster.model, workloads, objectives),
        cpuSizes: model.load && cpuSizesOf(model, workloads),
      };
    });
    this.countedPods = this.#clusters.map(({ workloads, groups }) =>
      countedPodsOf(model, objectives, workloads, groups),
    );
  }

  /** Returns the exposures by their place. Among those of equal weight, the first is blamed, so their order matters. */
  exposuresOf({ clusters }: SampledPlacement, division: Division): Map<string, PlaceExposure[]> {
    const { topology, applications = [] } = this.#model;
    const exposures = clusters.flatMap(({ layout, roles, shortages = [] }, index) => {
      const { workloads, groups, cpuSizes } = present(this.#clusters[index], "the model has the cluster");
      const cluster = this.#screenedCluster(index, layout, divisionIn(layout, division));
      return [
        ...shortageExposures(cluster, shortages),
        ...pendingExposures(cluster, workloads, topology),
        ...groupExposures(cluster, groups, this.#hasLocalRouting),
        ...(cpuSizes ? crowdingExposures(cluster, cpuSizes) : []),
        ...applications.flatMap((store) => roleExposures(cluster, store, roles)),
      ];
    });
    return Map.groupBy(exposures, ({ place }) => place);
  }

  #screenedCluster(index: number, layout: PodLayout, division: Division): ScreenedCluster {
    const podsByWorkload = Map.groupBy(layout, ({ workload }) => workload);
    return {
      division,
      layout,
      countsPods: this.countsPods,
      podsOf: (workloads) => workloads.flatMap((workload) => podsByWorkload.get(workload) ?? []),
      // Interchangeable places share their keys, so that one harmless run clears them all.
      locate: (name, place) => ({
        key: `${index} ${name} ${division.isInterchangeable ? "" : place}`,
        place,
      }),
    };
  }
}
