/** Calculates the requests that reach each workload while nothing has failed, from users and along calls. */

import { sumOf } from "../../base/units/lists.ts";
import { compileMatchLabels } from "../../kube/api/selectors.ts";
import type { WorkloadObject } from "../../kube/api/workloads.ts";
import { isWorkload, subjectOf, workloadSize } from "../../kube/rules/workload-kinds.ts";
import { ROLES } from "../applications/rules/model.ts";
import { nearestFirst } from "../entry-points/rules/nearest.ts";
import { type ClusterModel, clustersOf } from "./clusters.ts";
import { daemonNodes } from "./daemon-nodes.ts";
import type { Model } from "./model.ts";
import type { TrafficModel } from "./network.ts";

export interface RequestRate {
  /** The requests per second of the whole workload. */
  readonly total: number;
  /** Those of one pod. In a store whose primary and replicas get different requests, it is the busier kind. */
  readonly perPod: number;
  /** The requests per second in each cluster that gets any, by its name. */
  readonly byCluster: ReadonlyMap<string, number>;
  /** The workload in the first cluster in which it serves. */
  readonly workload: WorkloadObject;
}

type ServiceName = Pick<TrafficModel, "namespace" | "service">;

/** A workload in one cluster, with the requests per second that each kind of its pods gets. */
interface Instance {
  readonly workload: WorkloadObject;
  readonly cluster: ClusterModel;
  readonly pods: number;
  readonly rates: { all: number; primary: number; replicas: number };
}

/** Requests that go round a cycle of calls are followed until they add less than this fraction. */
const NEGLIGIBLE = 1e-9;
/** A cycle that does not converge is a validation error, which must still be reached. */
const CALL_DEPTH_MAX = 1_000;

/** By workload. `factorOf` multiplies the users' rate of a Service, given as `namespace/name`. */
export function requestRates(model: Model, factorOf: (service: string) => number): Map<string, RequestRate> {
  const instances = Map.groupBy(clustersOf(model).flatMap(instancesIn), ({ workload }) =>
    subjectOf(workload),
  );
  let arrived = new Map<Instance, number>();
  const send = (to: ServiceName, from: string | undefined, cluster: ClusterModel, rate: number): void => {
    for (const { workloads, fraction } of destinationsOf(model, to, from)) {
      const { kind, excluded, home } = servingRule(model, to);
      const all = workloads.flatMap((one) => (excluded.includes(one) ? [] : (instances.get(one) ?? [])));
      const local = all.filter((one) => one.cluster.name === (home ?? cluster).name);
      const backends = local.length > 0 ? local : all;
      for (const one of backends) {
        const own = (rate * fraction * one.pods) / sumOf(backends, ({ pods }) => pods);
        one.rates[kind] += own;
        if (own > NEGLIGIBLE * totalOf(one)) arrived.set(one, (arrived.get(one) ?? 0) + own);
      }
    }
  };
  for (const users of model.traffic) {
    const factor = factorOf(`${users.namespace}/${users.service}`);
    const entries = entriesOf(model, users).filter(({ centre }) => !model.network.standby?.includes(centre));
    for (const cluster of clustersOf(model)) {
      const rate = sumOf(entries, (one) => (cluster.centres.includes(one.centre) ? one.rate : 0));
      send(users, undefined, cluster, factor * rate);
    }
  }
  const { calls = [], dns } = model.discovery ?? {};
  const callsFrom = Map.groupBy(calls, ({ from }) => from);
  for (let depth = 0; arrived.size > 0 && depth < CALL_DEPTH_MAX; depth++) {
    const callers = arrived;
    arrived = new Map();
    for (const [{ workload, cluster }, rate] of callers)
      for (const call of callsFrom.get(subjectOf(workload)) ?? []) {
        const made = rate * call.fraction * (call.times ?? 1);
        send(call, call.from, cluster, made);
        if (call.by === "dns" && dns?.server !== undefined && !dns.nodeLocal)
          send(dns.server, call.from, cluster, made * dns.lookups * (1 - (call.keepAlive?.fraction ?? 0)));
      }
  }
  const rates = new Map<string, RequestRate>();
  for (const [of, all] of instances) {
    // A standby cluster gets no requests, and so does not lower the mean.
    const serving = all.filter((one) => totalOf(one) > 0);
    if (serving[0] === undefined) continue;
    const perPod =
      sumOf(serving, (one) => one.pods * perPodOf(model, one)) / sumOf(serving, ({ pods }) => pods);
    const byCluster = new Map(serving.map((instance) => [instance.cluster.name, totalOf(instance)]));
    rates.set(of, { total: sumOf(serving, totalOf), perPod, byCluster, workload: serving[0].workload });
  }
  return rates;
}

function totalOf({ rates }: Instance): number {
  return rates.all + rates.primary + rates.replicas;
}

function perPodOf({ applications = [] }: Model, { workload, pods, rates }: Instance): number {
  const store = applications.find(({ members }) =>
    members.some((one) => one.workload === subjectOf(workload)),
  );
  const candidates = sumOf(store?.members ?? [], (one) => (ROLES[one.role].canLead ? one.replicas : 0));
  const own = store?.members.find((one) => one.workload === subjectOf(workload))?.replicas ?? 0;
  // If a store consists of several workloads, each has been given only its part of the primary's requests.
  const primaries = (store?.shards?.pods.length ?? 1) * (own > 0 && candidates > own ? own / candidates : 1);
  return (
    rates.all / pods + Math.max(rates.primary / primaries, rates.replicas / Math.max(1, pods - primaries))
  );
}

function instancesIn(cluster: ClusterModel): Instance[] {
  return cluster.model.objects.filter(isWorkload).flatMap((workload) => {
    const pods =
      workloadSize(workload) ?? daemonNodes(workload.template, cluster.model.topology.nodes).length;
    return pods === 0 ? [] : { workload, cluster, pods, rates: { all: 0, primary: 0, replicas: 0 } };
  });
}

function destinationsOf(model: Model, to: ServiceName, from: string | undefined) {
  const name = `${to.namespace}/${to.service}`;
  const route = model.mesh?.routes.find((one) => one.service === name && one.from === from);
  return route?.destinations ?? [{ workloads: workloadsBehind(to, model), fraction: 1 }];
}

/** Which pods behind a Service answer. `home` is set if only those of one cluster do. */
function servingRule(
  { applications = [], clusters }: Model,
  { namespace, service }: ServiceName,
): { kind: keyof Instance["rates"]; excluded: string[]; home?: ClusterModel | undefined } {
  for (const { services, members, acrossClusters } of applications) {
    const own = services.find((one) => one.namespace === namespace && one.name === service);
    if (own?.endpoints === "replicaLabel") return { kind: "replicas", excluded: [] };
    if (own?.needs !== "primary") continue;
    const excluded = members.flatMap(({ workload, role }) => (ROLES[role].canLead ? [] : workload));
    return { kind: "primary", excluded, home: acrossClusters && clusters?.[acrossClusters.primary] };
  }
  return { kind: "all", excluded: [] };
}

/** The requests per second of the users, by the centre to which the entry points lead them. */
function entriesOf({ network, topology }: Model, { ratePerSecond, inCluster }: TrafficModel) {
  let entries = ratePerSecond.map((rate, centre) => ({ centre, rate }));
  for (const point of inCluster ? [] : (network.entryPoints ?? [])) {
    const groups =
      point.kind === "dns"
        ? (point.weights ?? [{ centres: point.prefer?.[0] ?? point.centres, weight: 1 }])
        : (point.kind === "loadBalancer" || point.kind === "passiveBalancer" || point.kind === "nodePort") &&
          point.centres?.map((centre) => ({ centres: [centre], weight: 1 }));
    if (!groups) continue;
    entries = entries.flatMap(({ centre, rate }) =>
      groups.map(({ centres, weight }) => ({
        centre: nearestFirst(topology, centre, centres)[0] ?? centre,
        rate: (rate * weight) / sumOf(groups, (one) => one.weight),
      })),
    );
  }
  return entries;
}

export function workloadsBehind(
  { namespace, service }: ServiceName,
  { objects }: Pick<Model, "objects">,
): string[] {
  const found = objects.find(
    (one) => one.kind === "Service" && one.metadata.namespace === namespace && one.metadata.name === service,
  );
  if (found?.kind === "Service" && found.externalStore !== undefined) return [found.externalStore];
  if (found?.kind !== "Service" || found.selector === undefined) return [];
  const selects = compileMatchLabels(found.selector);
  return objects.flatMap((one) =>
    isWorkload(one) && one.metadata.namespace === namespace && selects(one.template.labels)
      ? [subjectOf(one)]
      : [],
  );
}
