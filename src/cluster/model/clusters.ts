/**
 * The model of a scenario with several clusters.
 *
 * Each cluster has an ordinary model of its own, with its own ids for nodes, etcd members, API servers and hosts. Sites,
 * centres and racks have the same ids in all of them. The model of the set has what the clusters share: the users, entry
 * points, calls, applications, data, failures and actors. It also lists the nodes and the control plane processes of all
 * clusters, one cluster after the other, and one object of each name. Its other settings are those of the first cluster.
 */
import { present } from "../../base/assert.ts";
import { subjectOf } from "../../kube/rules/workload-kinds.ts";
import { clusterNames, clusterOfCentre } from "../../topology/topology.ts";
import type { Model } from "./model.ts";

export interface ClusterModel {
  readonly name: string;
  readonly centres: readonly number[];
  /** What to add to the cluster's own ids to get those of the set. */
  readonly offsets: Readonly<Record<"node" | "etcdMember" | "apiServer" | "host", number>>;
  /** The set's seed, times, failures and actors take the place of those in this model. */
  readonly model: Model;
  /** With several clusters: the replicas of each workload at the start, and before `replicas` reduced them. */
  readonly sizes?: ReadonlyMap<string, { readonly initial: number; readonly full: number }>;
}

/** Returns the clusters of any model, even if it has only one. */
export function clustersOf(model: Model): readonly ClusterModel[] {
  const [name = ""] = clusterNames(model.topology);
  const offsets = { node: 0, etcdMember: 0, apiServer: 0, host: 0 };
  return model.clusters ?? [{ name, centres: [...model.topology.centres.keys()], offsets, model }];
}

/** Returns the cluster that has the set's node with this id. */
export function clusterOfNode(model: Model, node: number): ClusterModel {
  return present(
    clustersOf(model).findLast(({ offsets }) => offsets.node <= node),
    "a node is in a cluster",
  );
}

/** Returns undefined unless the model has several clusters. */
export function clusterAround({ clusters, topology }: Model, centre: number): ClusterModel | undefined {
  return clusters?.[clusterOfCentre(topology, centre)];
}

const SUBJECTS = new WeakMap<Model, ReadonlySet<string>>();

/** Whether an object of the set, given as `kind/namespace/name`, is in the manifests of other clusters only. */
export function isOnlyElsewhere(set: Model, centre: number, subject: string): boolean {
  const has = ({ model }: ClusterModel): boolean => {
    const subjects = SUBJECTS.getOrInsertComputed(model, () => new Set(model.objects.map(subjectOf)));
    return subjects.has(subject);
  };
  const own = clusterAround(set, centre);
  return own !== undefined && !has(own) && clustersOf(set).some(has);
}

/** Returns the set's id for a location (network/rules/locations.ts) of the cluster. */
export function sharedLocation({ model, offsets }: ClusterModel, location: number): number {
  return location < model.topology.centres.length ? location : location + offsets.host;
}
