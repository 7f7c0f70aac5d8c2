/** Finds the exposures (exposures.ts) of a placement without simulating it. A new kind of exposure is added to `exposuresOf`. */

import { present } from "../../base/assert.ts";
import { clustersOf } from "../../cluster/model/clusters.ts";
import type { Model } from "../../cluster/model/model.ts";
import { DATA_METRICS } from "../../experiments/runner/objectives.ts";
import { hasLocalRouting } from "../../outages/loss-screening.ts";
import type { PodLayout } from "../../placement/sampling/placer.ts";
import type { CountedPods } from "../../placement/sampling/races.ts";
import type { SampledPlacement } from "../../placement/sampling/samples.ts";
import type { MovableWorkload, StartedCluster } from "../../placement/sampling/started-cluster.ts";
import type { Objective } from "../../scenario/objectives.ts";
import { crowdingExposures, pendingExposures, shortageExposures } from "./capacity-exposures.ts";
import { countedPodsOf } from "./counted-pods.ts";
import { type CpuSizes, cpuSizesOf } from "./crowding.ts";
import type { PlaceExposure, ScreenedCluster } from "./exposures.ts";
import { groupExposures } from "./group-exposures.ts";
import { type Division, divisionIn } from "./places.ts";
import { podGroups, type VitalPods } from "./pod-groups.ts";
import { roleExposures } from "./role-exposures.ts";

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
