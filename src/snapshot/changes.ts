/** The changes that could make a pod schedulable, as data, and the functions that apply them to objects. */

import { fromWhole, parseQuantity, type Quantity } from "../base/units/quantity.ts";
import type { Affinity, PodAffinityTerm } from "../kube/api/affinity.ts";
import type { Labels } from "../kube/api/metadata.ts";
import type { Node } from "../kube/api/nodes.ts";
import type { KubernetesObject } from "../kube/api/objects.ts";
import type { Pod, PodSpec } from "../kube/api/pods.ts";
import type { Taint, Toleration } from "../kube/api/tolerations.ts";
import { TAINT_UNSCHEDULABLE } from "../kube/api/well-known.ts";
import { podKey } from "../placement/cluster.ts";
import { daemonPodsFor, isNodeDownTaint, nodeLike } from "../placement/nodes.ts";
import { withRequestAtMost } from "./requests.ts";

/** One change to one object. Pods are named `namespace/name`, and amounts are Kubernetes quantities. */
export type Change =
  // Changes to a node
  | {
      readonly kind: "increaseAllocatable";
      readonly node: string;
      readonly resource: string;
      readonly by: string;
    }
  | { readonly kind: "setNodeLabel"; readonly node: string; readonly key: string; readonly value: string }
  | { readonly kind: "removeNodeLabel"; readonly node: string; readonly key: string }
  | { readonly kind: "removeTaint"; readonly node: string; readonly taint: Taint }
  | { readonly kind: "uncordon"; readonly node: string }
  // Changes to the cluster
  /**
   * Adds a node with the labels, taints and DaemonSet pods of `like`. `labels` overrides some labels, for
   * example the zone.
   */
  | { readonly kind: "addNode"; readonly name: string; readonly like: string; readonly labels?: Labels }
  /**
   * Adds a label to every node that lacks it. `value` is a placeholder that puts all these nodes into one
   * domain.
   */
  | { readonly kind: "labelNodes"; readonly key: string; readonly value: string }
  | { readonly kind: "removePod"; readonly pod: string; readonly node: string }
  /** Recreates a running pod on another node. */
  | { readonly kind: "movePod"; readonly pod: string; readonly from: string; readonly to: string }
  // Changes to the pod
  | { readonly kind: "addToleration"; readonly pod: string; readonly toleration: Toleration }
  | {
      readonly kind: "reduceRequest";
      readonly pod: string;
      readonly resource: string;
      readonly from: string;
      readonly to: string;
    }
  | {
      readonly kind: "changeHostPort";
      readonly pod: string;
      readonly protocol: string;
      readonly from: number;
      readonly to: number;
    }
  | { readonly kind: "removeNodeSelector"; readonly pod: string; readonly key: string }
  | { readonly kind: "removeRequiredNodeAffinity"; readonly pod: string }
  | {
      readonly kind: "removeAffinityTerm";
      readonly pod: string;
      readonly rule: AffinityRule;
      readonly term: PodAffinityTerm;
    }
  | {
      readonly kind: "setMaxSkew";
      readonly pod: string;
      readonly topologyKey: string;
      readonly maxSkew: number;
    }
  /** Changes DoNotSchedule to ScheduleAnyway. */
  | { readonly kind: "softenSpreadConstraint"; readonly pod: string; readonly topologyKey: string }
  /** Sets nodeTaintsPolicy: Honor, so that nodes with untolerated taints do not count as domains. */
  | { readonly kind: "honorNodeTaints"; readonly pod: string; readonly topologyKey: string }
  /** Raises the priority so that the pod can preempt others. */
  | {
      readonly kind: "setPriority";
      readonly pod: string;
      readonly priority: number;
      /** An existing PriorityClass; undefined if a new one is needed. */
      readonly priorityClassName?: string;
    }
  | { readonly kind: "removeSchedulingGates"; readonly pod: string; readonly gates: readonly string[] };

export type AffinityRule = "podAffinity" | "podAntiAffinity";
type NodeChange = Extract<
  Change,
  { kind: "increaseAllocatable" | "setNodeLabel" | "removeNodeLabel" | "removeTaint" | "uncordon" }
>;
type ClusterChange = Extract<Change, { kind: "addNode" | "labelNodes" | "removePod" | "movePod" }>;
export type PodChange = Exclude<Change, NodeChange | ClusterChange>;

export function isNodeChange(change: Change): change is NodeChange {
  return "node" in change && change.kind !== "removePod";
}

export function isPodChange(change: Change): change is PodChange {
  return "pod" in change && change.kind !== "removePod" && change.kind !== "movePod";
}

/** Returns the objects after applying the changes in order. The objects that a change names must exist. */
export function applyChanges(
  objects: readonly KubernetesObject[],
  changes: readonly Change[],
): KubernetesObject[] {
  return changes.reduce<KubernetesObject[]>(applyChange, [...objects]);
}

function applyChange(objects: KubernetesObject[], change: Change): KubernetesObject[] {
  if (change.kind === "addNode") {
    const like = objects.find((object) => object.kind === "Node" && object.metadata.name === change.like);
    if (like?.kind !== "Node") return objects;
    const pods = objects.filter((object) => object.kind === "Pod" && object.spec.nodeName === change.like);
    return [
      ...objects,
      nodeLike(like, change.name, change.labels),
      ...daemonPodsFor(change.name, change.like, pods as Pod[]),
    ];
  }
  if (change.kind === "removePod") {
    return objects.filter((object) => object.kind !== "Pod" || podKey(object) !== change.pod);
  }
  if (change.kind === "movePod") {
    return objects.map((object) =>
      object.kind === "Pod" && podKey(object) === change.pod ? movedPod(object, change.to) : object,
    );
  }
  if (change.kind === "labelNodes") {
    return objects.map((object) => (object.kind === "Node" ? labelledNode(object, change) : object));
  }
  return objects.map((object) => {
    if (isNodeChange(change)) {
      return object.kind === "Node" && object.metadata.name === change.node
        ? changeNode(object, change)
        : object;
    }
    return object.kind === "Pod" && podKey(object) === change.pod ? changePod(object, change) : object;
  });
}

/** Returns the pod bound to another node. */
export function movedPod(pod: Pod, node: string): Pod {
  return { ...pod, spec: { ...pod.spec, nodeName: node } };
}

/** Adds the label to the node, unless it already has that key. */
export function labelledNode(
  node: Node,
  { key, value }: { readonly key: string; readonly value: string },
): Node {
  const { metadata } = node;
  if (Object.hasOwn(metadata.labels, key)) return node;
  return { ...node, metadata: { ...metadata, labels: { ...metadata.labels, [key]: value } } };
}

export function changeNode(node: Node, change: NodeChange): Node {
  const { metadata } = node;
  switch (change.kind) {
    case "increaseAllocatable": {
      const before = node.allocatable[change.resource] ?? 0n;
      const after = before + (parseQuantity(change.by) ?? 0n);
      return { ...node, allocatable: { ...node.allocatable, [change.resource]: after } };
    }
    case "setNodeLabel":
      return {
        ...node,
        metadata: { ...metadata, labels: { ...metadata.labels, [change.key]: change.value } },
      };
    case "removeNodeLabel": {
      const labels = Object.entries(metadata.labels).filter(([key]) => key !== change.key);
      return { ...node, metadata: { ...metadata, labels: Object.fromEntries(labels) } };
    }
    case "removeTaint": {
      // Removing a not-ready, unreachable or out-of-service taint means that the node is repaired, so all
      // three are removed. In a real cluster, the node lifecycle controller removes the first two and the
      // operator removes the third.
      if (isNodeDownTaint(change.taint)) {
        return { ...node, taints: node.taints.filter((taint) => !isNodeDownTaint(taint)), ready: true };
      }
      return { ...node, taints: node.taints.filter((taint) => !sameTaint(taint, change.taint)) };
    }
    case "uncordon":
      return {
        ...node,
        unschedulable: false,
        taints: node.taints.filter(({ key }) => key !== TAINT_UNSCHEDULABLE),
      };
  }
}

function sameTaint(a: Taint, b: Taint): boolean {
  return a.key === b.key && a.value === b.value && a.effect === b.effect;
}

export function changePod(pod: Pod, change: PodChange): Pod {
  return { ...pod, spec: changeSpec(pod.spec, change) };
}

function changeSpec(spec: PodSpec, change: PodChange): PodSpec {
  switch (change.kind) {
    case "addToleration":
      return { ...spec, tolerations: [...spec.tolerations, change.toleration] };
    case "reduceRequest":
      return withRequestAtMost(spec, change.resource, parseQuantity(change.to) ?? 0n);
    case "changeHostPort":
      return withHostPort(spec, change);
    case "removeNodeSelector": {
      const kept = Object.entries(spec.nodeSelector).filter(([key]) => key !== change.key);
      return { ...spec, nodeSelector: Object.fromEntries(kept) };
    }
    case "removeRequiredNodeAffinity": {
      const { nodeAffinity } = spec.affinity ?? {};
      if (nodeAffinity === undefined) return spec;
      return { ...spec, affinity: { ...spec.affinity, nodeAffinity: { preferred: nodeAffinity.preferred } } };
    }
    case "removeAffinityTerm":
      return { ...spec, affinity: withoutTerm(spec.affinity ?? {}, change.rule, change.term) };
    case "setMaxSkew":
      return withSpread(spec, change.topologyKey, { maxSkew: change.maxSkew });
    case "softenSpreadConstraint":
      return withSpread(spec, change.topologyKey, { whenUnsatisfiable: "ScheduleAnyway" });
    case "honorNodeTaints":
      return withSpread(spec, change.topologyKey, { nodeTaintsPolicy: "Honor" });
    case "setPriority": {
      const { priorityClassName, ...rest } = spec;
      const named =
        change.priorityClassName === undefined ? {} : { priorityClassName: change.priorityClassName };
      return { ...rest, ...named, priority: change.priority, preemptionPolicy: "PreemptLowerPriority" };
    }
    case "removeSchedulingGates":
      return { ...spec, schedulingGates: [] };
  }
}

/** Changes a host port. With hostNetwork, the container port must change with it. */
function withHostPort(spec: PodSpec, change: Extract<Change, { kind: "changeHostPort" }>): PodSpec {
  const renumbered = (containers: PodSpec["containers"]): PodSpec["containers"] =>
    containers.map((container) => ({
      ...container,
      ports: container.ports.map((port) => {
        if (port.hostPort !== change.from || (port.protocol || "TCP") !== change.protocol) return port;
        const containerPort = spec.hostNetwork ? change.to : port.containerPort;
        return { ...port, hostPort: change.to, containerPort };
      }),
    }));
  return {
    ...spec,
    containers: renumbered(spec.containers),
    initContainers: renumbered(spec.initContainers),
  };
}

function withoutTerm(affinity: Affinity, rule: AffinityRule, term: PodAffinityTerm): Affinity {
  const terms = affinity[rule];
  if (terms === undefined) return affinity;
  const key = JSON.stringify(term);
  const at = terms.required.findIndex((other) => JSON.stringify(other) === key);
  return { ...affinity, [rule]: { ...terms, required: terms.required.filter((_, index) => index !== at) } };
}

/**
 * Updates the pod's DoNotSchedule spread constraint with this topology key. The Kubernetes API allows only
 * one such constraint for each key, but if a manifest has several, all of them are updated.
 */
function withSpread(
  spec: PodSpec,
  topologyKey: string,
  to: Partial<PodSpec["topologySpreadConstraints"][number]>,
): PodSpec {
  return {
    ...spec,
    topologySpreadConstraints: spec.topologySpreadConstraints.map((constraint) =>
      constraint.topologyKey === topologyKey && constraint.whenUnsatisfiable === "DoNotSchedule"
        ? { ...constraint, ...to }
        : constraint,
    ),
  };
}

/**
 * Rounds an amount up to a readable quantity. Amounts of 1 MiB or more are rounded up to whole MiB, and
 * smaller ones are unchanged.
 */
export function roundedUp(units: number): Quantity {
  const mebi = 1024 * 1024;
  return fromWhole(units < mebi ? units : Math.ceil(units / mebi) * mebi);
}
