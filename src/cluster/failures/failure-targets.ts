/**
 * Expands a failure's target into centres, nodes and processes. The code that injects failures and the code
 * that measures recovery both use these functions, so they agree on what a failure affects.
 */

import type { TargetName } from "../../base/failures/target-names.ts";
import type { FailureTarget } from "../../base/failures/targets.ts";
import { clusterNames, clusterOfCentre, type Topology } from "../../topology/topology.ts";
import { isActive } from "../controllers/pods.ts";
import { hostsOf } from "../entry-points/rules/model.ts";
import type { ControlPlaneModel } from "../model/control-plane.ts";
import type { Model } from "../model/model.ts";
import { clusterAt, locationCount, locationName, locationOfNode } from "../network/rules/locations.ts";
import type { PodRecord } from "../store/records.ts";

/**
 * Replaces each `nodeOf` target, which names a workload or a single pod, with a node. Among the matching pods
 * that are active and bound to a node, the oldest one is chosen, and its node becomes the target. If there is
 * no such pod, the target is dropped.
 */
export function resolveTargets(
  targets: readonly FailureTarget[],
  livePods: Iterable<PodRecord>,
): readonly FailureTarget[] {
  if (targets.every(({ kind }) => kind !== "nodeOf")) return targets;
  const pods = [...livePods].filter((pod) => pod.node >= 0 && isActive(pod));
  return targets.flatMap((target): FailureTarget[] => {
    if (target.kind !== "nodeOf") return [target];
    const { workload } = target;
    const workloadPods = pods.filter((pod) => pod.workload === workload || podKey(pod) === workload);
    const [first] = workloadPods.sort((a, b) => a.createdUs - b.createdUs || a.id - b.id);
    return first === undefined ? [] : [{ kind: "node", node: first.node }];
  });
}

/** Returns the name by which scenario files refer to a pod. */
export function podKey({ namespace, name }: PodRecord): string {
  return `pod/${namespace}/${name}`;
}

/**
 * Returns the ids of the centres that make up a centre or site target. For any other kind of target, the list
 * is empty.
 */
export function centresOf({ centres }: Topology, target: FailureTarget): number[] {
  if (target.kind === "centre") return [target.centre];
  if (target.kind !== "site") return [];
  return centres.filter((centre) => centre.site === target.site).map((centre) => centre.id);
}

/** Returns the nodes that the target covers. */
export function nodesOf(topology: Topology, target: FailureTarget): number[] {
  const centres = centresOf(topology, target);
  return topology.nodes
    .filter(
      (node) =>
        centres.includes(node.centre) ||
        (target.kind === "node" && node.id === target.node) ||
        (target.kind === "rack" && node.rack === target.rack) ||
        (target.kind === "cluster" && clusterOfCentre(topology, node.centre) === target.cluster),
    )
    .map((node) => node.id);
}

export function nodeNamesOf(topology: Topology, target: FailureTarget): string[] {
  return nodesOf(topology, target).flatMap((id) => topology.nodes[id]?.name ?? []);
}

/** Returns the centres and the control plane nodes that the target covers, as locations. */
export function locationsOf(model: Model, target: FailureTarget): number[] {
  if (target.kind === "cluster") {
    const all = Array.from({ length: locationCount(model) }, (_, location) => location);
    return all.filter((location) => clusterAt(model, location) === target.cluster);
  }
  const centres = centresOf(model.topology, target);
  if (model.controlPlane.hosts === undefined) return centres;
  const hosts = nodesOf(model.topology, target).map((node) => locationOfNode(model, node));
  return [...centres, ...hosts.filter((location) => location >= 0)];
}

/** Returns one target for each control plane process at a location. */
export function processesIn(controlPlane: ControlPlaneModel, centre: number): FailureTarget[] {
  const { etcd, apiServers, controllerManager, scheduler } = controlPlane;
  const targets: FailureTarget[] = [];
  etcd.members.forEach((member, id) => {
    if (member.centre === centre) targets.push({ kind: "etcdMember", member: id });
  });
  apiServers.instances.forEach((instance, id) => {
    if (instance.centre === centre) targets.push({ kind: "apiServer", instance: id });
  });
  if (controllerManager.instances.includes(centre)) targets.push({ kind: "controllerManager", centre });
  if (scheduler.instances.includes(centre)) targets.push({ kind: "scheduler", centre });
  return targets;
}

/** Returns the locations whose control plane processes the target may affect. */
export function controlCentresOf(model: Model, target: FailureTarget): number[] {
  const { etcd, apiServers } = model.controlPlane;
  switch (target.kind) {
    case "controllerManager":
    case "scheduler":
      return [target.centre];
    case "etcdMember":
      return [etcd.members[target.member]?.centre ?? -1];
    case "apiServer":
      return [apiServers.instances[target.instance]?.centre ?? -1];
    case "link":
      return [target.from];
    default:
      return locationsOf(model, target);
  }
}

/** Returns the target as results name it. */
export function nameOf(model: Model, target: FailureTarget): TargetName {
  const { topology, controlPlane } = model;
  const named = (kind: TargetName["kind"], owner: { readonly name: string } | undefined): TargetName => ({
    kind,
    name: owner?.name ?? "",
  });
  switch (target.kind) {
    case "node":
      return named("node", topology.nodes[target.node]);
    case "rack":
      return named("rack", topology.racks[target.rack]);
    case "centre":
      return named("centre", topology.centres[target.centre]);
    case "site":
      return named("site", topology.sites[target.site]);
    case "cluster":
      return { kind: "cluster", name: clusterNames(topology)[target.cluster] ?? "" };
    case "link":
      return {
        ...named("link", topology.centres[target.from]),
        to: named("centre", topology.centres[target.to]).name,
      };
    case "etcdMember":
      return named("etcdMember", controlPlane.etcd.members[target.member]);
    case "apiServer":
      return named("apiServer", controlPlane.apiServers.instances[target.instance]);
    case "controllerManager":
    case "scheduler":
      return { kind: target.kind, name: locationName(model, target.centre) };
    case "entryPoint":
      return named("entryPoint", hostsOf(model.network.entryPoints)[target.host]);
    case "store": {
      const to = topology.centres[target.centre ?? -1]?.name;
      return { kind: "store", name: target.of, ...(to !== undefined && { to }) };
    }
    case "nodeOf":
      return { kind: "nodeOf", name: target.workload };
    case "podsOf":
      return { kind: target.what, name: target.workload };
  }
}
