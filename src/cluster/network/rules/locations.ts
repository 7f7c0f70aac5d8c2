/**
 * The network locations at which control plane processes and API clients run.
 *
 * Every centre is a location with the centre's id. The control plane's hosts follow: each control plane node,
 * which shares its centre's links but can fail alone, and last the provider's network outside the cluster.
 * Wherever the control plane's code takes a centre, it accepts any location.
 */
import { clusterOfCentre, type Topology } from "../../../topology/topology.ts";

export interface ControlPlaneHost {
  readonly name: string;
  /** The node's id, or -1 for a host outside the cluster, which never fails. */
  readonly node: number;
  /** Set in the model of several clusters. */
  readonly cluster?: number;
}

interface Located {
  readonly topology: Topology;
  readonly controlPlane: { readonly hosts?: readonly ControlPlaneHost[] };
}

export function locationCount({ topology, controlPlane }: Located): number {
  return topology.centres.length + (controlPlane.hosts?.length ?? 0);
}

export function locationName(model: Located, location: number): string {
  return (model.topology.centres[location] ?? hostAt(model, location))?.name ?? String(location);
}

/** Returns the node that is this location, or -1. */
export function nodeAt(model: Located, location: number): number {
  return hostAt(model, location)?.node ?? -1;
}

/** Returns the centre of a control plane node. Any other location is returned unchanged. */
export function centreAt(model: Located, location: number): number {
  return model.topology.nodes[nodeAt(model, location)]?.centre ?? location;
}

/** Returns the index of the cluster to which the location belongs. */
export function clusterAt(model: Located & { readonly cluster?: number }, location: number): number {
  const host = hostAt(model, location);
  return host === undefined
    ? clusterOfCentre(model.topology, location)
    : (host.cluster ?? model.cluster ?? 0);
}

/** Whether the location belongs to another cluster than the model's. */
export function isForeign(model: Located & { readonly cluster?: number }, location: number): boolean {
  return model.cluster !== undefined && clusterAt(model, location) !== model.cluster;
}

/** Returns the location of a control plane node, or -1 for any other node. */
export function locationOfNode({ topology, controlPlane }: Located, node: number): number {
  const index = controlPlane.hosts?.findIndex((host) => host.node === node) ?? -1;
  return index < 0 ? -1 : topology.centres.length + index;
}

/** Returns the location outside the cluster, or -1 if nothing runs there. */
export function externalLocation(model: Located): number {
  return locationOfNode(model, -1);
}

function hostAt({ topology, controlPlane }: Located, location: number): ControlPlaneHost | undefined {
  const index = location - topology.centres.length;
  return index < 0 ? undefined : controlPlane.hosts?.[index];
}

/** Whether the etcd members outside these centres are a majority. A managed control plane has none, and always works. */
export function keepsQuorumWithout(
  model: Located & {
    readonly controlPlane: { readonly etcd: { readonly members: readonly { readonly centre: number }[] } };
  },
  centres: readonly number[],
): boolean {
  const { members } = model.controlPlane.etcd;
  const left = members.filter(({ centre }) => !centres.includes(centreAt(model, centre)));
  return members.length === 0 || 2 * left.length > members.length;
}
