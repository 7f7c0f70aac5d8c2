/**
 * Screens the loss of a node or rack without simulating time, so that the worst ones of a large cluster can be selected.
 * It asks the run's own request paths and scheduler, because retries, routes and free capacity decide what a loss costs.
 */
import { sum } from "d3-array";
import { present } from "../base/assert.js";
import { groupedBy } from "../base/units/lists.js";
import { isActive } from "../cluster/controllers/pods.js";
import { clusterOfNode, clustersOf } from "../cluster/model/clusters.js";
import { clustersIn, type Simulated } from "../cluster/simulate.js";
import type { PodRecord } from "../cluster/store/records.js";
import { FAILURE_RATE_MIN } from "../cluster/traffic/flows.js";
import { podRequestsOf, roundedAmount } from "../policies/framework/pod-requests.js";

export interface Harm {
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
export function lossScreening(simulated: Simulated): (nodes: readonly number[]) => Harm {
  const { core, store } = simulated;
  const { model } = core;
  const sizeOf = sizesAmong([...store.livePods]);
  // Requests that stay in a centre can overload the pods that are left there, which the request paths do not show.
  const isLocal =
    (model.mesh ?? model.clusters) !== undefined ||
    model.network.entryPoints?.some(({ kind }) => kind !== "dns") === true ||
    store.services.some(({ routing }) => routing !== undefined);
  return (nodes) => {
    const [first = 0] = nodes;
    const { name, offsets } = clusterOfNode(model, first);
    const index = clustersOf(model).findIndex((one) => one.name === name);
    const cluster = present(clustersIn(simulated)[index], "a node belongs to a cluster");
    const own = nodes.map((node) => node - offsets.node);
    const pods = own.flatMap((node) => [...cluster.store.node(node).pods].filter(isActive));
    for (const node of own) cluster.network.isolateNode(node);
    const amounts = failingRequests(simulated, nodes);
    for (const node of own) cluster.network.rejoinNode(node);
    const failing = sum(amounts.values());
    const count = (some: readonly PodRecord[], keyOf: (pod: PodRecord) => string): void => {
      for (const [key, { length }] of groupedBy(some, keyOf))
        amounts.set(key, Math.max(length, amounts.get(key) ?? 0));
    };
    const place = isLocal ? model.topology.nodes[first]?.centre : "";
    count(pods, ({ workload, revision, ready }) => `lost ${workload} ${revision} ${ready} ${place}`);
    const replaced = pods
      .filter(({ owner }) => owner.kind === "ReplicaSet" || owner.kind === "Job")
      .sort((a, b) => sizeOf(a) - sizeOf(b));
    // Small pods that come first can take the only place for a large one. In a shortage, any pod can come last.
    const smallFirst = replaced.length === 0 ? [] : cluster.scheduler.rehearseLoss(own, replaced);
    const largeFirst =
      smallFirst.length === 0 ? [] : cluster.scheduler.rehearseLoss(own, replaced.toReversed());
    for (const harmed of [smallFirst, largeFirst]) {
      count(harmed, ({ workload }) => `unplaced ${workload} ${place}`);
      count(harmed, () => "unplaced");
    }
    if (smallFirst.length > 0) count(replaced, ({ workload }) => `competing ${workload}`);
    return { amounts, load: sum(pods, sizeOf), failing };
  };
}

/** Returns the fraction of each Service's requests that fails only because the nodes are off the network. */
function failingRequests({ store, traffic }: Simulated, nodes: readonly number[]): Map<string, number> {
  const { discovery, mesh } = traffic.outcomes;
  const served = nodes.flatMap((node) => [...store.node(node).pods].flatMap(({ services }) => services));
  const routed = [...new Set(served)].flatMap((service) => [service, ...(mesh?.sourcesOf(service) ?? [])]);
  const affected = new Set(routed.flatMap((service) => [service, ...(discovery?.callersOf(service) ?? [])]));
  discovery?.invalidate();
  const fractions = new Map<string, number>();
  for (const service of affected) {
    const flow = traffic.flows.byService.get(service);
    const fraction = flow ? flow.successRate - traffic.clients.computeSuccessRate(service, flow) : 0;
    // Rounding lets equal losses tie.
    if (fraction > FAILURE_RATE_MIN) fractions.set(`failing ${service}`, Number(fraction.toPrecision(6)));
  }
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
