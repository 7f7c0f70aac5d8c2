/** The endpoints that one node's kube-proxy uses (CategorizeEndpoints in pkg/proxy/topology.go). */
import type { ServiceRouting } from "../../../kube/api/services.ts";

/** The conditions and hints of a Service's endpoints. They are recorded only if something depends on them. */
export interface EndpointDetails {
  /** The pods that are terminating but still serve, in ascending order. */
  readonly terminating: readonly number[];
  /** With `topology-mode: Auto`, the centre that each ready endpoint is hinted for. Empty if there are no hints. */
  readonly hints: readonly number[];
}

export interface ServiceEndpoints {
  /** The ready pods or, if there are none, the terminating pods that still serve. */
  readonly pods: readonly number[];
  readonly details: EndpointDetails | undefined;
}

export interface EndpointLocations {
  nodeOf(pod: number): number;
  centreOf(pod: number): number;
}

/** Whether the endpoints that a caller in the cluster uses depend on its node, and not only on its centre. */
export function dependsOnNode(routing: ServiceRouting | undefined): boolean {
  return routing?.internalLocal === true || routing?.prefersNode === true;
}

export function readyEndpoints({ pods, details }: ServiceEndpoints): readonly number[] {
  return details?.terminating.includes(pods[0] ?? -1) === true ? [] : pods;
}

/** A Local policy falls back on local terminating pods, however many pods are ready elsewhere. */
export function localEndpoints(
  endpoints: ServiceEndpoints,
  isLocal: (pod: number) => boolean,
): readonly number[] {
  const ready = endpoints.pods.filter(isLocal);
  return ready.length > 0 ? ready : (endpoints.details?.terminating.filter(isLocal) ?? ready);
}

/**
 * A Cluster policy prefers the ready pods that are hinted for the node, then those for its zone. Hints do not
 * apply to terminating pods. `node` is -1 if it is not known.
 */
export function clusterEndpoints(
  endpoints: ServiceEndpoints,
  routing: ServiceRouting | undefined,
  { centre, node }: { readonly centre: number; readonly node: number },
  placement: EndpointLocations,
): readonly number[] {
  const { pods, details } = endpoints;
  if (routing === undefined) return pods;
  const ready = readyEndpoints(endpoints);
  const onNode = routing.prefersNode ? ready.filter((pod) => placement.nodeOf(pod) === node) : [];
  if (onNode.length > 0) return onNode;
  const inZone = ready.filter((pod, index) =>
    routing.prefersZone ? placement.centreOf(pod) === centre : details?.hints[index] === centre,
  );
  return inZone.length > 0 ? inZone : pods;
}
