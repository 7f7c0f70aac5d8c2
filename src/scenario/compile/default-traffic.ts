/** Compiles `workload.defaultTraffic`, which gives requests to the Services that `workload.traffic` does not list. */
import { parseNamespacedName, withNamespace } from "../../base/metrics/subject.ts";
import { namePattern } from "../../base/name-pattern.ts";
import type { ClusterModel } from "../../cluster/model/clusters.ts";
import type { TrafficModel } from "../../cluster/model/network.ts";
import type { Problems } from "../../kube/read/problems.ts";
import { serviceClients } from "../../kube/rules/service-clients.ts";
import type { Topology } from "../../topology/topology.ts";
import { ratePerSecond } from "../scalars.ts";
import type { WorkloadInput } from "../schema/workload.ts";
import { addUnknown, type Place } from "../shape.ts";
import type { ScenarioObjects } from "./objects.ts";

/** Returns `listed` followed by the default traffic. `place` is the location of `spec`. */
export function withDefaultTraffic(
  listed: readonly TrafficModel[],
  input: WorkloadInput["defaultTraffic"],
  { objects, complete }: ScenarioObjects,
  topology: Topology,
  place: Place,
  problems: Problems,
): readonly TrafficModel[] {
  if (input === undefined) return listed;
  const clients = serviceClients(objects);
  const known = [...clients.keys()];
  const excluded = new Set(listed.map(({ namespace, service }) => `${namespace}/${service}`));
  for (const [index, value] of (input.except ?? []).entries()) {
    const pattern = namePattern(withNamespace(value));
    const names = known.filter((name) => pattern.test(name));
    for (const name of names) excluded.add(name);
    if (names.length > 0 || !complete) continue;
    const path = ["workload", "defaultTraffic", "except", index];
    addUnknown(place, path, { what: "a Service in the manifests", value, known }, problems);
  }
  const withNodes = new Set(topology.nodes.map(({ centre }) => centre));
  const rates = topology.centres.map(({ id }) =>
    withNodes.has(id) ? ratePerSecond(input.rate) / withNodes.size : 0,
  );
  const added = [...clients].flatMap(([name, from]): TrafficModel[] => {
    if (excluded.has(name) || (from !== "outside" && from !== "inCluster")) return [];
    const { namespace, name: service } = parseNamespacedName(name);
    return [{ namespace, service, ratePerSecond: rates, ...(from === "inCluster" && { inCluster: true }) }];
  });
  return [...listed, ...added];
}

/** Moves the default traffic of a Service out of the clusters that start without its pods, such as a pilot light. */
export function whereItRuns(users: TrafficModel, clusters: readonly ClusterModel[]): TrafficModel {
  const centres = clusters
    .filter(({ model }) =>
      model.traffic.some((one) => one.namespace === users.namespace && one.service === users.service),
    )
    .flatMap((one) => one.centres);
  const kept = users.ratePerSecond.map((rate, centre) => (centres.includes(centre) ? rate : 0));
  const sumOf = (rates: readonly number[]): number => rates.reduce((sum, rate) => sum + rate, 0);
  if (sumOf(kept) === 0) return users;
  return { ...users, ratePerSecond: kept.map((rate) => (rate * sumOf(users.ratePerSecond)) / sumOf(kept)) };
}
