/**
 * Chooses the nodes and racks to fail, so that a large cluster does not need a failure for each of them.
 *
 * Two nodes are equivalent if they are alike in the topology and run the same pods when the failure begins. A node
 * with a pod that has an identity, such as a database member, is equivalent to no other. The placement differs
 * between runs, so a choice names one machine for each run. In every run, each machine is then either chosen or
 * represented by exactly one equivalent machine. The worst case and the sum over all machines are therefore kept.
 */
import { present } from "../base/assert.ts";
import type { FailureTarget } from "../base/failures/targets.ts";
import { parseSubject } from "../base/metrics/subject.ts";
import { sortTexts } from "../base/units/lists.ts";
import type { Cluster } from "../cluster/cluster.ts";
import { isActive } from "../cluster/controllers/pods.ts";
import { clustersOf } from "../cluster/model/clusters.ts";
import type { Model } from "../cluster/model/model.ts";
import { clustersIn, type Simulated } from "../cluster/simulate.ts";
import { LABEL_HOSTNAME, LABEL_RACK } from "../topology/topology.ts";

/** A node or a rack. */
export interface NodeOrRack {
  readonly target: FailureTarget;
  readonly name: string;
  readonly nodes: readonly number[];
}

export interface NodeBeforeFailure {
  /** Equivalent nodes have the same signature. */
  readonly signature: string;
  /** The names of its workloads, without DaemonSets. Those whose pods have an identity come first. */
  readonly workloads: readonly string[];
  readonly hasIdentity: boolean;
}

/** The nodes of one run just before the failure, by id. One that does not exist or is down is undefined. */
export type NodesBeforeFailure = readonly (NodeBeforeFailure | undefined)[];

export interface MachineChoice {
  /** One for each state. */
  readonly machines: readonly NodeOrRack[];
  readonly standsFor: number;
  /** The workloads that the machine runs in every state. It is undefined if it never runs any. */
  readonly workloads: readonly string[] | undefined;
}

/** `alike` holds machines whose nodes have the same {@link nodeKinds}. */
export function chooseMachines(
  alike: readonly NodeOrRack[],
  states: readonly NodesBeforeFailure[],
): MachineChoice[] {
  const choiceOf = (machines: readonly NodeOrRack[], standsFor: number): MachineChoice => {
    const held = states.map((state, run) =>
      nodesIn(state, machines[run]).flatMap(({ workloads }) => workloads),
    );
    const common = [...new Set(held[0])].filter((name) => held.every((names) => names.includes(name)));
    return { machines, standsFor, workloads: held.some(({ length }) => length > 0) ? common : undefined };
  };
  const exists = ({ machines }: MachineChoice): boolean =>
    states.some((state, run) => nodesIn(state, machines[run]).length > 0);
  const classes = states.map((state) => classesOf(alike, state));
  const shared: MachineChoice[] = [];
  for (const signature of [...(classes[0]?.keys() ?? [])]) {
    const count = classes.reduce((min, all) => Math.min(min, all.get(signature)?.length ?? 0), alike.length);
    if (count === 0) continue;
    const taken = classes.map((all) => all.get(signature)?.splice(0, count) ?? []);
    shared.push(choiceOf(nthOfEach(taken, 0), count));
  }
  const rest = classes.map((all) => [...all.values()].flat());
  const single = (rest[0] ?? []).map((_, index) => choiceOf(nthOfEach(rest, index), 1));
  const pruned = [...shared, ...single].filter(exists);
  const all = alike.map((machine) => choiceOf(Array(states.length).fill(machine), 1)).filter(exists);
  // A failure of one named machine is easier to understand, so a small saving is not worth it.
  return 2 * pruned.length <= all.length ? pruned : all;
}

/** Groups the machines by signature. Those with an identity come first, each in a class of its own. */
function classesOf(machines: readonly NodeOrRack[], state: NodesBeforeFailure): Map<string, NodeOrRack[]> {
  const seen = new Map<string, number>();
  const signed = machines.map((machine) => {
    const nodes = nodesIn(state, machine);
    const pods = sortTexts(nodes.map(({ signature }) => `[${signature}]`)).join();
    if (!nodes.some(({ hasIdentity }) => hasIdentity)) return { machine, signature: `1 ${pods}` };
    seen.set(pods, (seen.get(pods) ?? 0) + 1);
    return { machine, signature: `0 ${pods} ${seen.get(pods)}` };
  });
  const groups = Map.groupBy(signed, ({ signature }) => signature);
  return new Map(
    sortTexts([...groups.keys()]).map((key) => [key, groups.get(key)?.map(({ machine }) => machine) ?? []]),
  );
}

function nodesIn(state: NodesBeforeFailure, machine: NodeOrRack | undefined): NodeBeforeFailure[] {
  return machine?.nodes.flatMap((node) => state[node] ?? []) ?? [];
}

function nthOfEach(lists: readonly (readonly NodeOrRack[])[], index: number): NodeOrRack[] {
  return lists.map((machines) => present(machines[index], "every state has the same machines"));
}

/** Describes each node without its pods, by id. */
export function nodeKinds(model: Model): string[] {
  const unique = specialNodes(model);
  const announcers = (model.network.entryPoints ?? []).flatMap(({ announcedBy, hosts }) =>
    announcedBy === undefined ? [] : new Set(hosts.map(({ node }) => node)),
  );
  return model.topology.nodes.map(({ id, centre, labels, taints, allocatable, unschedulable }) => {
    const { [LABEL_HOSTNAME]: _name, [LABEL_RACK]: _rack, ...others } = labels;
    const size = Object.entries(allocatable).join();
    return JSON.stringify(
      unique.has(id)
        ? id
        : [centre, others, taints, size, unschedulable, ...announcers.map((nodes) => nodes.has(id))],
    );
  });
}

/** Returns the nodes that host a part of the control plane or an entry point, or that a manual action names. */
export function specialNodes(model: Model): Set<number> {
  const { controlPlane, network, actors } = model;
  // A step has the ids of its own cluster.
  const named = actors
    .flatMap(({ steps }) => steps)
    .flatMap((step) => {
      const firstNode = clustersOf(model)[step.cluster ?? 0]?.offsets.node ?? 0;
      const targets = "nodes" in step && step.nodes !== "observed" ? step.nodes : [];
      return targets.flatMap((target) => (target.kind === "node" ? { node: firstNode + target.node } : []));
    });
  // Every node of a large cluster can announce an address. They are alike, apart from the one that holds it at first.
  const hosts = (network.entryPoints ?? []).flatMap(({ announcedBy, hosts }) =>
    announcedBy === undefined ? hosts : hosts.slice(0, 1),
  );
  const special = [...(controlPlane.hosts ?? []), ...hosts, ...named];
  return new Set(special.flatMap(({ node }) => node ?? []));
}

export function stateOf(simulated: Simulated): NodesBeforeFailure {
  return clustersIn(simulated).flatMap(stateOfCluster);
}

function stateOfCluster({ store, core: { model } }: Cluster): NodesBeforeFailure {
  const members = new Set(model.applications?.flatMap((one) => one.members.map(({ workload }) => workload)));
  const hasIdentity = (workload: string): boolean =>
    members.has(workload) || parseSubject(workload).kind === "statefulset";
  const podsByNode = Map.groupBy([...store.livePods].filter(isActive), ({ node }) => node);
  return model.topology.nodes.map(({ id }) => {
    const { exists, unschedulable } = store.node(id);
    if (!exists || model.downNodes?.includes(id) === true) return undefined;
    const pods = podsByNode.get(id) ?? [];
    const workloads = sortTexts(pods.filter(({ onlyNode }) => onlyNode < 0).map(({ workload }) => workload));
    return {
      signature: `${sortTexts(pods.map(({ workload, ready }) => `${workload} ${ready}`))} ${unschedulable}`,
      workloads: [...workloads.filter(hasIdentity), ...workloads].map((one) => parseSubject(one).name),
      hasIdentity: workloads.some(hasIdentity),
    };
  });
}
