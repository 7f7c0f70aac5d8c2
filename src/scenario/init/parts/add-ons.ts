/** Keeps the provider's add-ons out of the objectives, as `check` keeps them out of its verdict. */
import { addOnsOf } from "../../../kube/rules/add-ons.js";
import { ownersOf, PodIndex } from "../../../kube/rules/pod-index.js";
import { serviceClients } from "../../../kube/rules/service-clients.js";
import { subjectOf } from "../../../kube/rules/workload-kinds.js";
import { firstNames } from "../../applications/unrecognised.js";
import { nameOf } from "../../evidence/service-graph.js";
import { DEFAULT_RATE } from "../../invented-rates.js";
import type { ClusterFacts } from "../facts.js";
import { type Contribution, combined } from "../part.js";
import { trafficPart } from "./traffic.js";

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
