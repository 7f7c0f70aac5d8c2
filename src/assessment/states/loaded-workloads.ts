/** Follows each workload through the stated day (day.ts): its requests, the pods that it has for them, and what a loss leaves. */

import { present } from "../../base/assert.ts";
import { coresUsed } from "../../cluster/load/rules/cost.ts";
import { type ClusterModel, clustersOf } from "../../cluster/model/clusters.ts";
import type { Model } from "../../cluster/model/model.ts";
import { runningRequestCores } from "../../cluster/model/pod-resources.ts";
import type { WorkloadObject } from "../../kube/api/workloads.ts";
import { isWorkload, subjectOf, workloadSize } from "../../kube/rules/workload-kinds.ts";
import type { StatedDay, TrafficMoment } from "./day.ts";
import {
  type AutoscaledWorkload,
  autoscaledWorkloads,
  isLoadStated,
  podsWanted,
  replicaRange,
  toleranceOf,
} from "./replicas.ts";

/** A workload of one cluster that has a request cost, an autoscaler or both. */
export interface LoadedWorkload {
  readonly of: string;
  readonly cluster: string;
  readonly writtenReplicas: number;
  /** Undefined unless it is autoscaled. */
  readonly scaling?: SettledReplicas;
  rateAt(moment: TrafficMoment): number;
  /**
   * The work of each pod that is left after the loss of a centre, or of a node if there is one centre. The pods are evenly
   * spread. It is a fraction of the pod's CPU request, or in cores if there is none.
   */
  survivorLoadAt(moment: TrafficMoment, replicas: number): number;
}

export interface SettledReplicas {
  /** If it is false, the replicas below are only lower bounds. */
  readonly isStated: boolean;
  /** The fewest replicas that the autoscaler can have settled on. */
  fewestAt(moment: TrafficMoment): number;
  /** The highest of those during the day. */
  readonly highest: number;
  /** The most pods that it removes at once: after the start, at a step of the traffic, or once its tolerance is exceeded. */
  readonly stepMax: number;
  /** The replicas that it wants, which is the most that it settles on. */
  mostAt(moment: TrafficMoment): number;
}

/** A product such as 50 × 1.1 is slightly more than 55 in floating point, and must not be rounded up. */
const ROUNDING_ERROR = 1e-9;

export function loadedWorkloads(model: Model, day: StatedDay, scales: boolean): LoadedWorkload[] {
  return clustersOf(model).flatMap((cluster) => {
    const autoscaled = scales ? autoscaledWorkloads(cluster.model.objects) : [];
    const autoscaledByWorkload = new Map<WorkloadObject, AutoscaledWorkload>(
      autoscaled.map((entry) => [entry.workload, entry]),
    );
    return cluster.model.objects.filter(isWorkload).flatMap((workload): LoadedWorkload | [] => {
      const of = subjectOf(workload);
      const cost = model.load?.costs.get(of);
      const autoscaler = autoscaledByWorkload.get(workload);
      if (cost === undefined && autoscaler === undefined) return [];
      const rateAt = day.rateOf(of, cluster.name);
      const requestCores = runningRequestCores(workload.template.spec) || 1;
      const placeCount = placeCountOf(cluster);
      // The clusters of a set share their load model.
      const withLoad = { ...cluster.model, ...(model.load && { load: model.load }) };
      return {
        of,
        cluster: cluster.name,
        writtenReplicas: workloadSize(workload) ?? cluster.model.topology.nodes.length,
        ...(autoscaler && { scaling: scalingOf(autoscaler, withLoad, day, rateAt) }),
        rateAt,
        survivorLoadAt(moment, replicas) {
          const survivors = Math.max(1, replicas - Math.ceil(replicas / placeCount));
          return cost ? coresUsed(cost, rateAt(moment)) / survivors / requestCores : 0;
        },
      };
    });
  });
}

function scalingOf(
  autoscaled: AutoscaledWorkload,
  model: Model,
  day: StatedDay,
  rateAt: (moment: TrafficMoment) => number,
): SettledReplicas {
  const { min, max } = replicaRange(autoscaled, model);
  const whole = (pods: number): number => Math.min(max, Math.max(min, Math.ceil(pods - ROUNDING_ERROR)));
  const peakRate = day.moments.reduce((highest, moment) => Math.max(highest, rateAt(moment)), 0);
  const podsPerRequest = peakRate === 0 ? 0 : podsWanted(autoscaled, model, peakRate) / peakRate;
  const wantedAt = (moment: TrafficMoment): number => podsPerRequest * rateAt(moment);
  const totalRateAt = day.rateOf(subjectOf(autoscaled.workload));
  const isStated = isLoadStated(
    autoscaled,
    model,
    day.moments.some((moment) => totalRateAt(moment) > 0),
  );

  if (day.moments.every((moment) => rateAt(moment) === peakRate)) {
    // A constant load moves the replicas of the manifest only once. If it raises them, the scenario's own runs show that.
    const [written, wanted] = [whole(autoscaled.workload.replicas), podsPerRequest * peakRate];
    const scalesDown = wanted < written * (1 - toleranceOf(autoscaled, model, "scaleDown"));
    const settled = scalesDown ? whole(wanted) : written;
    return {
      isStated,
      highest: settled,
      stepMax: written - settled,
      fewestAt: () => settled,
      mostAt: () => settled,
    };
  }

  // The day is followed twice, so that its start has the replicas with which it ends.
  const tolerated = 1 + toleranceOf(autoscaled, model, "scaleUp");
  const fewest: number[] = [];
  let replicas = max;
  for (const moment of [...day.moments, ...day.moments]) {
    const wanted = wantedAt(moment);
    replicas = Math.max(whole(wanted / tolerated), Math.min(replicas, whole(wanted)));
    fewest[moment.index] = replicas;
  }
  const highest = fewest.reduce((a, b) => Math.max(a, b));
  const drops = fewest.map(
    (count, index) => (fewest[index - 1] ?? whole(autoscaled.workload.replicas)) - count,
  );
  return {
    isStated,
    highest,
    stepMax: drops.reduce(
      (a, b) => Math.max(a, b),
      Math.ceil(highest * toleranceOf(autoscaled, model, "scaleDown")),
    ),
    fewestAt: ({ index }) => present(fewest[index], "each moment has its replicas"),
    mostAt: (moment) => whole(wantedAt(moment)),
  };
}

function placeCountOf({ model: { topology } }: ClusterModel): number {
  const centreCount = new Set(topology.nodes.map(({ centre }) => centre)).size;
  return Math.max(2, centreCount > 1 ? centreCount : topology.nodes.length);
}
