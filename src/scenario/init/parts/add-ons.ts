/** Keeps the provider's add-ons out of the objectives, as `check` keeps them out of its verdict. */
import { addOnsOf } from "../../../kube/rules/add-ons.ts";
import { ownersOf, PodIndex } from "../../../kube/rules/pod-index.ts";
import { serviceClients } from "../../../kube/rules/service-clients.ts";
import { subjectOf } from "../../../kube/rules/workload-kinds.ts";
import { firstNames } from "../../applications/unrecognised.ts";
import { nameOf } from "../../evidence/service-graph.ts";
import { DEFAULT_RATE } from "../../invented-rates.ts";
import type { ClusterFacts } from "../facts.ts";
import { type Contribution, combined } from "../part.ts";
import { trafficPart } from "./traffic.ts";

export function trafficWithoutAddOnsPart(facts: ClusterFacts): Contribution {
  const except = addOnServices(facts);
  if (except.length === 0) return trafficPart();
  const field = "workload.defaultTraffic";
  return combined([
    trafficPart(),
    {
      spec: { workload: { defaultTraffic: { rate: DEFAULT_RATE, except } } },
      comments: { [`${field}.except`]: "add-ons that the provider manages; remove a name to measure it too" },
      assumptions: [{ text: `outages of the provider's add-ons do not count: ${firstNames(except)}`, field }],
    },
  ]);
}

/** Without Nodes, the input is what the user deploys, whatever its labels say. */
function addOnServices({ objects, nodes }: ClusterFacts): string[] {
  const addOns = addOnsOf(nodes.length === 0 ? [] : objects);
  if (addOns.size === 0) return [];
  const index = new PodIndex(objects);
  const clients = serviceClients(objects);
  const requested = objects
    .filter((object) => object.kind === "Service")
    .filter((service) => ["outside", "inCluster"].includes(clients.get(nameOf(service)) ?? ""));
  const managed = requested.filter((service) =>
    ownersOf(index.behind(service)).every((owner) => addOns.has(subjectOf(owner))),
  );
  // In a cluster with no other Services, the scenario would measure nothing.
  return managed.length === requested.length ? [] : managed.map(nameOf);
}
