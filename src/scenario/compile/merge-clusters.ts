/** Lists the nodes, control plane processes and objects of several clusters together (cluster/model/clusters.ts). */
import { present } from "../../base/assert.ts";
import { type ClusterModel, sharedLocation } from "../../cluster/model/clusters.ts";
import type { ControlPlaneModel } from "../../cluster/model/control-plane.ts";
import type { Model } from "../../cluster/model/model.ts";
import type { KubernetesObject } from "../../kube/api/objects.ts";
import { subjectOf } from "../../kube/rules/workload-kinds.ts";
import { clusterNames, type Topology } from "../../topology/topology.ts";

export function clusterModels(models: readonly Model[]): ClusterModel[] {
  return models.map((model, index) => {
    const before = (count: (one: Model) => number): number =>
      models.slice(0, index).reduce((sum, one) => sum + count(one), 0);
    return {
      name: clusterNames(model.topology)[index] ?? "",
      centres: model.topology.centres.flatMap(({ id, cluster }) => (cluster === index ? id : [])),
      offsets: {
        node: before(({ topology }) => topology.nodes.length),
        etcdMember: before(({ controlPlane }) => controlPlane.etcd.members.length),
        apiServer: before(({ controlPlane }) => controlPlane.apiServers.instances.length),
        host: before(({ controlPlane }) => controlPlane.hosts?.length ?? 0),
      },
      model,
    };
  });
}

export function mergedTopology(clusters: readonly ClusterModel[]): Topology {
  const nodes = clusters.flatMap(({ model, offsets }) =>
    model.topology.nodes.map((node) => ({
      ...node,
      id: node.id + offsets.node,
      ...(node.replaces !== undefined && { replaces: node.replaces + offsets.node }),
    })),
  );
  return { ...firstOf(clusters).topology, nodes };
}

/** Every managed control plane has the same names, so they get that of their cluster as a suffix. */
export function mergedControlPlane(clusters: readonly ClusterModel[]): ControlPlaneModel {
  const { isManaged, hosts: _, ...first } = firstOf(clusters).controlPlane;
  const hosts = clusters.flatMap(({ name, model, offsets }, cluster) =>
    (model.controlPlane.hosts ?? []).map((host) =>
      host.node < 0
        ? { ...host, cluster, name: `${host.name}-${name}` }
        : { ...host, cluster, node: host.node + offsets.node },
    ),
  );
  const processes = <Process extends { readonly name: string; readonly centre: number }>(
    read: (controlPlane: ControlPlaneModel) => readonly Process[],
  ): Process[] =>
    clusters.flatMap((cluster) =>
      read(cluster.model.controlPlane).map((one) => {
        const centre = sharedLocation(cluster, one.centre);
        const isExternal = hosts[centre - cluster.model.topology.centres.length]?.node === -1;
        return { ...one, centre, name: isExternal ? `${one.name}-${cluster.name}` : one.name };
      }),
    );
  const instances = (component: "controllerManager" | "scheduler"): number[] =>
    clusters.flatMap((one) =>
      one.model.controlPlane[component].instances.map((at) => sharedLocation(one, at)),
    );
  return {
    ...first,
    ...(clusters.every(({ model }) => model.controlPlane.isManaged) && { isManaged: true }),
    ...(hosts.length > 0 && { hosts }),
    etcd: { ...first.etcd, members: processes(({ etcd }) => etcd.members) },
    apiServers: { ...first.apiServers, instances: processes(({ apiServers }) => apiServers.instances) },
    controllerManager: { ...first.controllerManager, instances: instances("controllerManager") },
    scheduler: { ...first.scheduler, instances: instances("scheduler") },
  };
}

/** Of the objects that have the same kind, namespace and name, the first is kept. */
export function mergedObjects(lists: readonly (readonly KubernetesObject[])[]): KubernetesObject[] {
  const seen = new Set<string>();
  return lists.flatMap((objects) => {
    const added = objects.filter((object) => !seen.has(subjectOf(object)));
    for (const object of added) seen.add(subjectOf(object));
    return added;
  });
}

export function firstOf([first]: readonly ClusterModel[]): Model {
  return present(first, "a scenario has a cluster").model;
}
