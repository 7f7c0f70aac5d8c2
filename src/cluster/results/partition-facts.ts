/** Finds out what could get requests past a network partition. */

import type { CauseFacts, Partition } from "../../base/metrics/cause-facts.ts";
import type { CauseRow } from "../../base/metrics/causes.ts";
import { storeRulesOf } from "../applications/rules/places.ts";
import { dataStoragesOf } from "../model/data.ts";
import type { Model } from "../model/model.ts";
import { workloadsBehind } from "../requests/workload-replicas.ts";
import type { ClusterStore } from "../store/store.ts";

/** These entry points can forward a request to another centre than the one that DNS gave. */
const ACROSS_CENTRES: readonly string[] = ["vrrp", "bgp", "cloudLoadBalancer"];

/** `runsIn` tells whether a workload had a pod in a centre when the row began. */
export function partitionFacts(
  { of, object }: CauseRow,
  { cutOff, centre }: Partition,
  model: Model,
  store: ClusterStore,
  runsIn: (workload: string, centre: number) => boolean,
): Pick<CauseFacts, "canStayLocal" | "isolatedStore" | "isRouted" | "usersMoveBy"> {
  const applicationOf = (workload: string) =>
    storeRulesOf(model).find(({ members }) => members.some((one) => one.workload === workload));
  // Callers on the side that keeps running can use any member, unless only the primary answers.
  const backends = backendsOfRequest(of, model, store);
  const canStayLocal =
    cutOff === "pods"
      ? applicationOf(object)?.serves !== "primary"
      : backends.every((workloads) =>
          workloads.some((one) => applicationOf(one) === undefined && runsIn(one, centre)),
        );
  const isCutOff = (workload: string): boolean =>
    cutOff === "pods" ? workload === object : cutOff === "proxies" && runsIn(workload, centre);
  const isolated = dataStoragesOf(model).find(
    (one) => one.hasOneCopy && backends.flat().includes(one.of) && isCutOff(one.of),
  )?.of;
  const usersMoveBy = moverOf(of, model);
  return {
    ...(canStayLocal && { canStayLocal }),
    ...(!canStayLocal &&
      isolated !== undefined && {
        isolatedStore: {
          of: isolated,
          ...(model.unreplicatedStores?.includes(isolated) && { holdsData: true }),
        },
      }),
    ...(model.topology.routing && { isRouted: true }),
    ...(usersMoveBy && { usersMoveBy }),
  };
}

/** Returns the workloads behind the Service, and those behind each Service that it calls directly or indirectly. */
function backendsOfRequest(of: string, { discovery }: Model, store: ClusterStore): (readonly string[])[] {
  const backends: (readonly string[])[] = [];
  const subjects = new Set([of]);
  for (const subject of subjects) {
    const found = store.services.find(({ namespace, name }) => `service/${namespace}/${name}` === subject);
    if (found === undefined || found.isExternalName === true) continue;
    const workloads = workloadsBehind(store, found.id);
    backends.push(workloads);
    for (const { from, namespace, service } of discovery?.calls ?? [])
      if (workloads.includes(from)) subjects.add(`service/${namespace}/${service}`);
  }
  return backends;
}

/** Says what could move users from one cluster to another. */
export function moverBetweenClusters({
  network: { entryPoints },
}: Model): NonNullable<CauseFacts["usersMoveBy"]> {
  const [first] = entryPoints ?? [];
  if (first?.kind === "dns") return first.checkedService === undefined ? "newCheck" : "ownCheck";
  return first === undefined || first.kind === "ingress" ? "newName" : "shift";
}

function moverOf(of: string, { traffic, network: { entryPoints = [] } }: Model): CauseFacts["usersMoveBy"] {
  const users = traffic.find(({ namespace, service }) => `service/${namespace}/${service}` === of);
  if (users?.inCluster === true) return undefined;
  if (entryPoints.some(({ kind }) => ACROSS_CENTRES.includes(kind)))
    return entryPoints.some(({ kind }) => kind === "vrrp") ? undefined : "shift";
  const dns = entryPoints.find((one) => one.kind === "dns");
  return dns === undefined ? "newName" : dns.checkedService === undefined ? "newCheck" : "ownCheck";
}
