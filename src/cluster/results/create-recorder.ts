/** Builds the recorder of a run and connects it to the component that accounts for user requests. */
import type { ClusterCore } from "../core.js";
import type { Load } from "../load/load.js";
import type { Traffic } from "../traffic/traffic.js";
import { ClusterRecorder } from "./recorder.js";
import type { TrafficTotals } from "./recorder-users.js";

/** With a load model, pods can be overloaded, so the request counts come from `load` instead of `traffic`. */
export function createRecorder(
  { model, store, sim, network }: ClusterCore,
  traffic: Traffic,
  load: Load | undefined,
  keepEvents: boolean,
): ClusterRecorder {
  const totals: TrafficTotals =
    load === undefined
      ? traffic
      : {
          services: traffic.services,
          ratePerSecond: (service) => load.ratePerSecond(service),
          requested: (service) => load.requested(service),
          answered: (service) => load.answered(service),
        };
  const reaches = (centre: number, node: number): boolean =>
    network.connected(centre, model.topology.nodes[node]?.centre ?? -1);
  const recorder = new ClusterRecorder(model, store, () => sim.now, totals, reaches, keepEvents);
  recorder.recordInitialState();
  (load ?? traffic).onSuccessRate((service, _, successRate, cause, via) =>
    recorder.successRate(service, successRate, cause, via),
  );
  return recorder;
}
