/**
 * The terminating endpoints and zone hints that the EndpointSlice controller publishes. They are left out where no
 * proxy would read them, so that they cause no events.
 */
import type { ClusterCore } from "../core.ts";
import type { ServiceRecord } from "../store/records.ts";
import type { EndpointDetails } from "../traffic/rules/endpoint-choice.ts";
import { needsNewHints, zoneHints } from "../traffic/rules/topology-hints.ts";

/** Nodes with one of these labels do not count towards a zone's CPU. */
const CONTROL_PLANE_LABELS = ["node-role.kubernetes.io/control-plane", "node-role.kubernetes.io/master"];

/** `pods` are the endpoints that are about to be published. `terminatingPods` lists those that still serve. */
export function endpointDetails(
  core: ClusterCore,
  { routing, publishNotReadyAddresses }: ServiceRecord,
  pods: readonly number[],
  terminatingPods: () => readonly number[],
): EndpointDetails | undefined {
  const { model, store } = core;
  const skipsTerminating = model.network.entryPoints?.some(
    ({ kind }) => kind === "ingress" || kind === "cloudLoadBalancer",
  );
  if (routing === undefined && skipsTerminating !== true && model.mesh === undefined) return undefined;
  const [first] = pods;
  if (first === undefined) return undefined;
  if (store.pod(first).deletingUs >= 0 && !publishNotReadyAddresses)
    return { terminating: [...pods], hints: [] };
  const terminating = routing?.externalLocal || routing?.internalLocal ? terminatingPods() : [];
  const centreOf = (pod: number): number => model.topology.nodes[store.pod(pod).node]?.centre ?? -1;
  const hints = routing?.autoHints ? zoneHints(pods.map(centreOf), cpuByCentre(core)) : [];
  return terminating.length + hints.length === 0 ? undefined : { terminating, hints };
}

/** Whether a change of the nodes has outdated the Service's hints. */
export function hasOutdatedHints(core: ClusterCore, { details }: ServiceRecord): boolean {
  return needsNewHints(details?.hints ?? [], cpuByCentre(core));
}

function cpuByCentre({ model, store }: ClusterCore): number[] {
  const cpu = model.topology.centres.map(() => 0);
  for (const { id, centre, labels, allocatable } of model.topology.nodes) {
    const { exists, ready } = store.node(id);
    if (!exists || ready !== "True" || CONTROL_PLANE_LABELS.some((label) => label in labels)) continue;
    cpu[centre] = (cpu[centre] ?? 0) + Number(allocatable.cpu ?? 0);
  }
  return cpu;
}
