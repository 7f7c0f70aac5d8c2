/** Measures what the loss of each node would take away, so that the worst nodes of a large cluster can be selected. */
import { groupedBy } from "../base/units/lists.js";
import type { Cluster } from "../cluster/cluster.js";
import { isActive } from "../cluster/controllers/pods.js";
import type { Model } from "../cluster/model/model.js";
import { clustersIn, type Simulated } from "../cluster/simulate.js";
import type { PodRecord } from "../cluster/store/records.js";
import type { PodSpec } from "../kube/api/pods.js";
import { podRequestsOf, roundedAmount } from "../policies/framework/pod-requests.js";
import { LABEL_HOSTNAME, type TopologyNode } from "../topology/topology.js";

/** Calls can form a cycle. */
const CALL_DEPTH_MAX = 20;

/** The values of a rack are the sums of those of its nodes. */
export interface Stakes {
  /**
   * How much the node has of each thing that can be lost: the pods of a workload, the part of a Service's request
   * path, and the requests of its pool that would need other nodes.
   */
  readonly amounts: ReadonlyMap<string, number>;
  /** The fractions of the cluster's requests that its pods have, summed over the resources. */
  readonly load: number;
  /** The fractions of all request paths that lead through it. */
  readonly traffic: number;
}

/** Returns the stakes by node id. */
export function stakesOf(simulated: Simulated): Stakes[] {
  const { core, store, traffic } = simulated;
  const paths = traffic.services.flatMap((service) =>
    Array.from(visitsOf(service, simulated), ([workload, visits]) => ({ service, workload, visits })),
  );
  const users = groupedBy(paths, ({ workload }) => workload);
  const isLocal = hasLocalRoutes(core.model) || store.services.some(({ routing }) => routing !== undefined);
  return clustersIn(simulated).flatMap((cluster) => stakesIn(cluster, users, isLocal));
}

/** Returns how often one request to the Service reaches each workload, on average. */
function visitsOf(service: number, { core, store, traffic }: Simulated): Map<string, number> {
  const { discovery } = traffic.outcomes;
  const ingresses = (core.model.network.entryPoints ?? []).flatMap((one) =>
    one.kind === "ingress"
      ? store.services.filter(({ namespace, name }) => namespace === one.namespace && name === one.service)
      : [],
  );
  const visits = new Map<string, number>();
  let reached = new Map([service, ...ingresses.map(({ id }) => id)].map((id) => [id, 1]));
  for (let depth = 0; depth < CALL_DEPTH_MAX; depth++) {
    const next = new Map<number, number>();
    for (const [id, count] of reached) {
      for (const workload of traffic.requests.workloadsOf(id)) addTo(visits, workload, count);
      for (const { callee, fraction, by } of discovery?.callsOf(id) ?? []) {
        const dns = by === "dns" ? discovery?.queriedServer : undefined;
        addTo(next, callee, count * fraction);
        if (dns) addTo(next, dns.service, count * fraction * dns.lookups);
      }
    }
    reached = next;
  }
  return visits;
}

function stakesIn(
  { store, core }: Cluster,
  users: ReadonlyMap<string, readonly { readonly service: number; readonly visits: number }[]>,
  isLocal: boolean,
): Stakes[] {
  const pods = [...store.livePods].filter((pod) => isActive(pod) && pod.node >= 0);
  const byNode = groupedBy(pods, ({ node }) => node);
  const ready = groupedBy(
    pods.filter((pod) => pod.ready),
    ({ workload }) => workload,
  );
  const total = requestsOf(pods);
  return core.model.topology.nodes.map((node) => {
    const own = byNode.get(node.id) ?? [];
    const amounts = new Map<string, number>();
    let [load, traffic] = [0, 0];
    for (const pod of own) {
      const { workload, revision, template } = pod;
      addTo(amounts, `${workload} ${revision} ${pod.ready} ${placeOf(template.spec, node, isLocal)}`, 1);
      const fraction = pod.ready ? 1 / (ready.get(workload)?.length ?? 1) : 0;
      for (const { service, visits } of users.get(workload) ?? []) {
        addTo(amounts, `service ${service} ${isLocal ? node.centre : ""}`, visits * fraction);
        traffic += visits * fraction;
      }
    }
    for (const [resource, amount] of requestsOf(own)) {
      amounts.set(`pool ${node.centre} ${node.pool} ${resource}`, amount);
      load += amount / (total.get(resource) || 1);
    }
    return { amounts, load, traffic };
  });
}

/** Whether a request can be confined to the pods of one centre, even if no Service says so. */
function hasLocalRoutes({ mesh, clusters, network }: Model): boolean {
  return (mesh ?? clusters) !== undefined || network.entryPoints?.some(({ kind }) => kind !== "dns") === true;
}

/** Pods of one workload are interchangeable only within a place: elsewhere, a replacement may find no node. */
function placeOf(spec: PodSpec, { centre, labels }: TopologyNode, isLocal: boolean): string {
  const { podAffinity, podAntiAffinity } = spec.affinity ?? {};
  const keys = [
    ...spec.topologySpreadConstraints.filter(
      ({ whenUnsatisfiable }) => whenUnsatisfiable === "DoNotSchedule",
    ),
    ...(podAffinity?.required ?? []),
    ...(podAntiAffinity?.required ?? []),
  ].flatMap(({ topologyKey }) => (topologyKey === LABEL_HOSTNAME ? [] : topologyKey));
  return [isLocal ? centre : "", ...keys.map((key) => labels[key])].join();
}

function requestsOf(pods: readonly PodRecord[]): Map<string, number> {
  const sums = new Map<string, number>();
  for (const { template } of pods) {
    const { effective } = podRequestsOf(template.spec);
    for (const resource of effective.keys()) addTo(sums, resource, roundedAmount(effective, resource));
  }
  return sums;
}

export function addTo<Key>(sums: Map<Key, number>, key: Key, amount: number): void {
  sums.set(key, (sums.get(key) ?? 0) + amount);
}
