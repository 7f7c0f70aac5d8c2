/** Builds the recorder of a run and connects it to the component that simulates user requests. */

import { clusterOfCentre } from "../../topology/topology.ts";
import type { HorizontalController } from "../autoscaling/horizontal.ts";
import type { ClusterCore } from "../core.ts";
import type { Load } from "../load/load.ts";
import type { Model } from "../model/model.ts";
import { AutoscalerNotes } from "../requests/autoscaler-notes.ts";
import type { Traffic } from "../traffic/traffic.ts";
import { ClusterRecorder } from "./recorder.ts";
import { SuccessRates } from "./recorder-users.ts";

/**
 * With a load model, pods can be overloaded, so the outcomes of requests come from `load` instead of `traffic`.
 * `horizontals` has the HorizontalPodAutoscaler controller of each cluster.
 */
export function createRecorder(
  { model, store, sim }: ClusterCore,
  traffic: Traffic,
  load: Load | undefined,
  horizontals: readonly (HorizontalController | undefined)[],
  keepEvents: boolean,
): ClusterRecorder {
  const now = (): number => sim.now;
  const source = load ?? traffic;
  const { requests } = traffic;
  const notes = horizontals.flatMap((horizontal, cluster) => {
    horizontal?.onScaling(({ target }, from, to) => {
      if (to < from) requests.losses.autoscaledDown(target.workload);
    });
    return horizontal ? new AutoscalerNotes(horizontal, now, model.clusters?.[cluster]?.name) : [];
  });
  const users = new SuccessRates(store, requests, (untilUs) => source.finishCounting(untilUs), notes);
  const recorder = new ClusterRecorder(model, store, now, users, requests.losses, keepEvents, (cluster) =>
    fractionOf(model, traffic, cluster),
  );
  if (model.clusters !== undefined) traffic.onPathsChanged(() => recorder.usersMoved());
  recorder.recordInitialState();
  source.onSuccessRate((service, _, successRate, cause, via) =>
    recorder.successRate(service, successRate, cause, via),
  );
  if (load !== undefined)
    traffic.onSuccessRate((service, _, rate, __, via) => recorder.reachableRate(service, rate, via));
  return recorder;
}

/** Returns the fraction of the users' requests to these Services that enter the cluster now. */
export function fractionOf(
  { topology }: Model,
  traffic: Traffic,
  cluster: number,
  services = traffic.services,
): number {
  let [own, total] = [0, 0];
  for (const service of services) {
    traffic.ratesOf(service).forEach((rate, home) => {
      if (rate === 0) return;
      total += rate;
      for (const { centre, fraction } of traffic.entriesOf(home, service))
        if (clusterOfCentre(topology, centre) === cluster) own += rate * fraction;
    });
  }
  return total === 0 ? 1 : own / total;
}
