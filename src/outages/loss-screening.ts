/**
 * Screens the loss of a node or rack without simulating time, so that the worst ones of a large cluster can be selected.
 * It asks the run's own request paths, and a scheduler with its policy, because retries, routes and free capacity decide
 * what a loss costs.
 */
import { sum } from "d3-array";
import { present } from "../base/assert.ts";
import type { Cluster } from "../cluster/cluster.ts";
import { isActive } from "../cluster/controllers/pods.ts";
import { clusterOfNode, clustersOf } from "../cluster/model/clusters.ts";
import type { Model } from "../cluster/model/model.ts";
import type { NetworkState } from "../cluster/network/network.ts";
import { clustersIn, type Simulated } from "../cluster/simulate.ts";
import { objectsOf } from "../cluster/store/objects-at.ts";
import type { PodRecord } from "../cluster/store/records.ts";
import { FAILURE_RATE_MIN } from "../cluster/traffic/flows.ts";
import type { Traffic } from "../cluster/traffic/traffic.ts";
import { PlacementCluster } from "../placement/cluster.ts";
import { smallLosses } from "../placement/small-losses.ts";
import { podRequestsOf, roundedAmount } from "../policies/framework/pod-requests.ts";

export interface ScreenedHarm {
  /**
   * The amount of each kind of harm: a Service's fraction of failing requests, a workload's lost pods, and its pods that
   * stay Pending or are preempted.
   */
  readonly amounts: ReadonlyMap<string, number>;
  /** The size of the lost pods, as the sum of their fractions of each requested resource. */
  readonly load: number;
  /** The sum of all Services' fractions of failing requests. */
  readonly failing: number;
}

/** Returns a function that screens the loss of nodes in one centre. The run must not continue afterwards. */
export function lossScreening(simulated: Simulated): (nodes: readonly number[]) => ScreenedHarm {
  const { core, store, traffic } = simulated;
  const { model } = core;
  const sizeOf = sizesAmong([...store.livePods]);
  const usualRates = new Map(traffic.services.map((service) => [service, traffic.successRate(service)]));
  // Requests that stay in a centre can overload the pods that are left there, which the request paths do not show.
  const isLocal = hasLocalRouting(model);
  const clusters = clustersIn(simulated).map((cluster) => ({ cluster, harmedBy: rehearsalIn(cluster) }));
  return (nodes) => {
    const [first = 0] = nodes;
    const { name, offsets } = clusterOfNode(model, first);
    const index = clustersOf(model).findIndex((one) => one.name === name);
    const { cluster, harmedBy } = present(clusters[index], "a node belongs to a cluster");
    const own = nodes.map((node) => node - offsets.node);
    const pods = own.flatMap((node) => [...cluster.store.node(node).pods].filter(isActive));
    const amounts = pods.some(({ services }) => services.length > 0)
      ? failingRequests(traffic, usualRates, cluster.network, own)
      : new Map<string, number>();
    const failing = sum(amounts.values());
    const count = (some: readonly PodRecord[], keyOf: (pod: PodRecord) => string): void => {
      for (const [key, { length }] of Map.groupBy(some, keyOf))
        amounts.set(key, Math.max(length, amounts.get(key) ?? 0));
    };
    const place = isLocal ? model.topology.nodes[first]?.centre : "";
    count(pods, ({ workload, revision, ready }) => `lost ${workload} ${revision} ${ready} ${place}`);
    count(pods, () => "lost");
    const replaced = pods
      .filter(({ owner }) => owner.kind === "ReplicaSet" || owner.kind === "Job")
      .sort((a, b) => sizeOf(a) - sizeOf(b));
    // Small pods that come first can take the only place for a large one. In a shortage, any pod can come last.
    const smallFirst = replaced.length === 0 ? [] : harmedBy(own, replaced);
    const largeFirst = smallFirst.length === 0 ? [] : harmedBy(own, replaced.toReversed());
    for (const harmed of [smallFirst, largeFirst]) {
      count(harmed, ({ workload }) => `unplaced ${workload} ${place}`);
      count(harmed, () => "unplaced");
    }
    if (smallFirst.length > 0) count(replaced, ({ workload }) => `competing ${workload}`);
    return { amounts, load: sum(pods, sizeOf), failing };
  };
}

/** Returns a function that replaces `pods` in their order, and returns the pods that stay Pending or are preempted. */
function rehearsalIn(
  cluster: Cluster,
): (nodes: readonly number[], pods: readonly PodRecord[]) => PodRecord[] {
  const { policy, registry } = cluster.scheduler.configuration;
  // A pod that is Pending already is no harm of the loss.
  const objects = objectsOf(cluster).filter((one) => one.kind !== "Pod" || one.spec.nodeName !== undefined);
  const rehearse = smallLosses(
    PlacementCluster.of(objects, { profiles: policy.profiles, registry, volumes: true }),
  );
  const keyOf = ({ namespace, name }: PodRecord): string => `${namespace}/${name}`;
  const records = new Map(Array.from(cluster.store.livePods, (pod) => [keyOf(pod), pod]));
  return (ids, pods) => {
    const nodes = ids.map((id) => present(cluster.core.model.topology.nodes[id], "a lost node exists").name);
    const { pending, preempted } = rehearse({ nodes }, (after) =>
      pods.flatMap((pod) => after.find(keyOf(pod)) ?? []).filter(({ node }) => node === undefined),
    );
    return [...new Set([...pending, ...preempted])].map(({ key }) =>
      present(records.get(key), "a pod is live"),
    );
  };
}

/** Returns the fractions of each Service's requests that fail because the nodes leave the network. */
function failingRequests(
  traffic: Traffic,
  usualRates: ReadonlyMap<number, number>,
  network: NetworkState,
  nodes: readonly number[],
): Map<string, number> {
  const fractions = new Map<string, number>();
  const measure = (kind: string, rateOf: (service: number) => number): void => {
    for (const [service, usual] of usualRates) {
      const fraction = usual - rateOf(service);
      // Rounding lets equal losses tie.
      if (fraction > FAILURE_RATE_MIN) fractions.set(`${kind} ${service}`, Number(fraction.toPrecision(6)));
    }
  };
  for (const node of nodes) network.isolateNode(node);
  traffic.networkChanged();
  measure("failing", (service) => traffic.successRate(service));
  for (const node of nodes) network.rejoinNode(node);
  const { hung, discovery } = traffic.outcomes;
  if (!hung.isAnyHung) return fractions;
  // Keep-alive connections hang for much longer than the other requests fail. They are all that is left of the loss now.
  traffic.entryPoints?.networkChanged();
  discovery?.invalidate();
  measure("hanging", (service) => traffic.clients.computeSuccessRate(service, traffic.flows.of(service)));
  hung.refresh();
  return fractions;
}

function sizesAmong(pods: readonly PodRecord[]): (pod: PodRecord) => number {
  const requestsOf = ({ template }: PodRecord) => {
    const { effective } = podRequestsOf(template.spec);
    return Array.from(effective.keys(), (name) => ({ name, amount: roundedAmount(effective, name) }));
  };
  const totals = new Map<string, number>();
  for (const { name, amount } of pods.flatMap(requestsOf)) totals.set(name, (totals.get(name) ?? 0) + amount);
  return (pod) => sum(requestsOf(pod), ({ name, amount }) => amount / (totals.get(name) || 1));
}

/** Whether requests can prefer the pods of their own centre. */
export function hasLocalRouting({ mesh, clusters, network, objects }: Model): boolean {
  return (
    (mesh ?? clusters) !== undefined ||
    network.entryPoints?.some(({ kind }) => kind !== "dns") === true ||
    objects.some((one) => one.kind === "Service" && one.routing !== undefined)
  );
}
