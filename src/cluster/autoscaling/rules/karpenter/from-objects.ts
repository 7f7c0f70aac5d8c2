/** Builds Karpenter's state from Kubernetes objects (pkg/controllers/state). */
import type { Micros } from "../../../../base/units/time.ts";
import type { PodDisruptionBudget } from "../../../../kube/api/disruptions.ts";
import { LABEL_NODE_POOL, type NodeClaim } from "../../../../kube/api/karpenter.ts";
import type { Labels, ResourceList } from "../../../../kube/api/metadata.ts";
import type { Node } from "../../../../kube/api/nodes.ts";
import type { KubernetesObject } from "../../../../kube/api/objects.ts";
import { isTerminal, type Pod, type PodSpec } from "../../../../kube/api/pods.ts";
import { compileLabelSelector } from "../../../../kube/api/selectors.ts";
import type { Taint } from "../../../../kube/api/tolerations.ts";
import { TAINT_NOT_READY, TAINT_UNREACHABLE } from "../../../../kube/api/well-known.ts";
import { LABEL_INSTANCE_TYPE } from "../../../../kube/machines/allocatable.ts";
import type { VolumesView } from "../../../../policies/framework/volumes.ts";
import { amountsOf } from "./amounts.ts";
import type { InstanceType, KarpenterState, NodeState, PodState, PoolState } from "./types.ts";
import { volumeLimitsOf, volumesOf } from "./volumes.ts";

/** The inputs that the Kubernetes objects do not contain. */
export interface StateContext
  extends Pick<KarpenterState, "nowUs" | "settings" | "wellKnownLabels" | "firesWithin"> {
  readonly instanceTypes: readonly InstanceType[];
  readonly volumes?: VolumesView | undefined;
  /** The names of the nodes that Karpenter has just chosen for a Pending pod. */
  readonly nominated?: ReadonlySet<string>;
  readonly isUnschedulable: (pod: Pod) => boolean;
  readonly isUnready: (pod: Pod) => boolean;
  readonly disruptionsAllowed: (budget: PodDisruptionBudget) => number;
}

export function stateFromObjects(
  objects: readonly KubernetesObject[],
  context: StateContext,
): KarpenterState {
  const { nowUs, settings, wellKnownLabels, firesWithin, instanceTypes } = context;
  const pods = objects.filter((object) => object.kind === "Pod");
  const nodePools = objects
    .filter((object) => object.kind === "NodePool")
    .map((object) => ({ object, instanceTypes }));
  const pending = pods
    .filter((pod) => pod.spec.nodeName === undefined && pod.status.nominatedNodeName === undefined)
    .filter(context.isUnschedulable)
    .map((pod) => podStateOf(pod, context))
    .filter(({ ownerKind }) => ownerKind !== "DaemonSet" && ownerKind !== "Node");
  const budgets = objects
    .filter((object) => object.kind === "PodDisruptionBudget")
    .map((object) => ({
      ...object,
      namespace: object.metadata.namespace,
      name: object.metadata.name,
      matches: compileLabelSelector(object.selector),
      disruptionsAllowed: context.disruptionsAllowed(object),
    }));
  const nodes = nodeStates(
    objects,
    nodePools,
    Map.groupBy(pods, ({ spec }) => spec.nodeName),
    context,
  );
  const daemonSets = daemonSpecsOf(objects, pods);
  const namespaces = namespaceLabelsOf(objects);
  return {
    nowUs,
    settings,
    wellKnownLabels,
    firesWithin,
    nodePools,
    nodes,
    pending,
    daemonSets,
    budgets,
    namespaces,
  };
}

/** Returns the labels of every namespace that has an object. */
export function namespaceLabelsOf(objects: readonly KubernetesObject[]): Map<string, Labels> {
  const namespaces = new Map<string, Labels>();
  for (const { kind, metadata } of objects) {
    const [name, labels] = kind === "Namespace" ? [metadata.name, metadata.labels] : [metadata.namespace, {}];
    if (name !== "" && (kind === "Namespace" || !namespaces.has(name)))
      namespaces.set(name, { "kubernetes.io/metadata.name": name, ...labels });
  }
  return namespaces;
}

export function timeUs(timestamp: string | undefined): Micros | undefined {
  const milliseconds = Date.parse(timestamp ?? "");
  return Number.isNaN(milliseconds) ? undefined : milliseconds * 1000;
}

function podStateOf(pod: Pod, { volumes, isUnready, nowUs }: StateContext): PodState {
  const { metadata, spec, status } = pod;
  const { namespace, name, labels, annotations, ownerReferences } = metadata;
  return {
    namespace,
    name,
    uid: metadata.uid || `${namespace}/${name}`,
    labels,
    annotations,
    spec,
    ownerKind: (ownerReferences.find(({ controller }) => controller) ?? ownerReferences[0])?.kind ?? "",
    createdUs: timeUs(metadata.creationTimestamp) ?? nowUs,
    startedUs: timeUs(status.startTime),
    hasEnded: isTerminal(status),
    isTerminating: metadata.deletionTimestamp !== undefined,
    isUnready: isUnready(pod),
    volumes: volumesOf({ namespace, name, spec }, volumes),
  };
}

/** A DaemonSet is represented by its newest pod, which admission may have changed, or else by its template. */
function daemonSpecsOf(objects: readonly KubernetesObject[], pods: readonly Pod[]): PodSpec[] {
  const byOwner = Map.groupBy(pods, ({ metadata }) => {
    const owner = metadata.ownerReferences.find(({ kind }) => kind === "DaemonSet");
    return owner && `${metadata.namespace}/${owner.name}`;
  });
  const createdUs = ({ metadata }: Pod): Micros => timeUs(metadata.creationTimestamp) ?? 0;
  return objects
    .filter((object) => object.kind === "DaemonSet")
    .map(({ metadata, template }) => {
      const own = byOwner.get(`${metadata.namespace}/${metadata.name}`) ?? [];
      const [newest] = own.toSorted((a, b) => createdUs(b) - createdUs(a));
      // The controller has replaced the pod's node affinity by one for its own node.
      return { ...(newest ?? template).spec, affinity: template.spec.affinity ?? {} };
    });
}

function nodeStates(
  objects: readonly KubernetesObject[],
  pools: readonly PoolState[],
  podsByNode: ReadonlyMap<string | undefined, readonly Pod[]>,
  context: StateContext,
): NodeState[] {
  const nodes = objects.filter((object) => object.kind === "Node");
  const byProviderId = new Map(nodes.map((node) => [node.providerId, node]));
  const byName = new Map(nodes.map((node) => [node.metadata.name, node]));
  const claims = new Map<Node | NodeClaim, NodeClaim>();
  for (const claim of objects.filter((object) => object.kind === "NodeClaim")) {
    const node = byProviderId.get(claim.providerId) ?? byName.get(claim.nodeName);
    if (node !== undefined || claim.providerId !== "") claims.set(node ?? claim, claim);
  }
  const types = new Map(context.instanceTypes.map((type) => [type.name, type]));
  return [...new Set([...nodes, ...claims.keys()])].map((object): NodeState => {
    const [node, claim] = [object.kind === "Node" ? object : undefined, claims.get(object)];
    const machine = machineOf(node, claim, object);
    const pods = node && podsByNode.get(node.metadata.name);
    return {
      ...machine,
      volumeLimits: volumeLimitsOf(machine.name, context.volumes),
      pods: (pods ?? []).map((pod) => podStateOf(pod, context)),
      pool: pools.find((pool) => pool.object.metadata.name === machine.labels[LABEL_NODE_POOL]),
      claim: claim && {
        instanceType: types.get(machine.labels[LABEL_INSTANCE_TYPE] ?? ""),
        createdUs: timeUs(claim.metadata.creationTimestamp) ?? context.nowUs,
        expireAfterUs: claim.expireAfterUs,
        lastPodEventUs: timeUs(claim.lastPodEventTime) ?? Number.NEGATIVE_INFINITY,
        nominatedUntilUs: context.nominated?.has(machine.name)
          ? Number.POSITIVE_INFINITY
          : Number.NEGATIVE_INFINITY,
        isTerminating: claim.isTerminating,
      },
    };
  });
}

/** Until a node is registered, its NodeClaim describes it. Until it is initialised, the NodeClaim fills the gaps. */
function machineOf(node: Node | undefined, claim: NodeClaim | undefined, either: Node | NodeClaim) {
  const hasLabel = (name: string): boolean =>
    claim === undefined || node?.metadata.labels[`karpenter.sh/${name}`] === "true";
  const { metadata, taints } = (hasLabel("registered") ? node : claim) ?? either;
  const isInitialized = hasLabel("initialized");
  const resources = (ofNode: ResourceList = {}, ofClaim: ResourceList = {}) => {
    const reported = Object.entries(ofNode).filter(([, amount]) => amount > 0n);
    return amountsOf(isInitialized ? ofNode : { ...ofClaim, ...Object.fromEntries(reported) });
  };
  return {
    name: metadata.name,
    labels: metadata.labels,
    annotations: metadata.annotations,
    taints: isInitialized ? taints : lastingTaints(taints, claim?.startupTaints ?? []),
    capacity: resources(node?.capacity ?? node?.allocatable, claim?.capacity),
    allocatable: resources(node?.allocatable, claim?.allocatable),
    hasNode: node !== undefined,
    isReady: node?.ready ?? false,
    isInitialized,
    isDeleting: (claim ?? either).metadata.deletionTimestamp !== undefined || claim?.isTerminating === true,
  };
}

const STARTING_TAINTS: readonly Pick<Taint, "key" | "effect">[] = [
  { key: TAINT_NOT_READY, effect: "NoSchedule" },
  { key: TAINT_NOT_READY, effect: "NoExecute" },
  { key: TAINT_UNREACHABLE, effect: "NoSchedule" },
  { key: "node.cloudprovider.kubernetes.io/uninitialized", effect: "NoSchedule" },
  { key: "karpenter.sh/unregistered", effect: "NoExecute" },
];

/** Leaves out the taints that a node loses while it starts. */
function lastingTaints(taints: readonly Taint[], startupTaints: readonly Taint[]): Taint[] {
  const temporary = [...STARTING_TAINTS, ...startupTaints];
  return taints.filter(
    ({ key, effect }) =>
      !key.startsWith("readiness.k8s.io/") &&
      !temporary.some((one) => one.key === key && one.effect === effect),
  );
}
