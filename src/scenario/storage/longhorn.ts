/** Compiles the NFS servers of Longhorn's ReadWriteMany volumes, and lists the settings that are simulated. */
import { storageWorkersIn } from "../../cluster/applications/rules/places.ts";
import type { Model } from "../../cluster/model/model.ts";
import type { ShareManagerModel } from "../../cluster/model/storage.ts";
import type { KubernetesObject } from "../../kube/api/objects.ts";
import { hasOneLonghornReplica, type StorageClass } from "../../kube/api/storage.ts";
import { clusterOfCentre, type Topology } from "../../topology/topology.ts";
import type { ObjectContext } from "../compile/objects.ts";
import { assumeFact } from "../evidence/facts.ts";
import type { ScenarioFields, ScenarioSpec } from "../schema/scenario.ts";
import { addProblem } from "../shape.ts";
import { type ClusterObjects, workloadsOn } from "./compile.ts";

export function withLonghornSettings(
  objects: readonly KubernetesObject[],
  { longhorn }: ScenarioSpec,
): readonly KubernetesObject[] {
  if (longhorn === undefined) return objects;
  return objects.map((one) =>
    one.kind === "StorageClass" && one.longhorn
      ? { ...one, longhorn: { ...one.longhorn, ...longhorn } }
      : one,
  );
}

/** States the policy for a scenario that gets only the simulated objects, and not Longhorn's settings. */
export function deletionPolicyOf(objects: readonly KubernetesObject[]): ScenarioFields {
  const [nodeDownPodDeletionPolicy] = objects.flatMap((one) =>
    one.kind === "StorageClass" ? (one.longhorn?.nodeDownPodDeletionPolicy ?? []) : [],
  );
  return nodeDownPodDeletionPolicy === undefined ? {} : { longhorn: { nodeDownPodDeletionPolicy } };
}

export function compileLonghorn(
  spec: ScenarioSpec,
  clusters: readonly ClusterObjects[],
  topology: Topology,
  context: ObjectContext,
): Pick<Model, "shareManagers"> {
  const shareManagers = clusters.flatMap(({ cluster = 0, objects }) =>
    objects.flatMap((object): ShareManagerModel | [] => {
      if (object.kind !== "StorageClass" || object.longhorn === undefined) return [];
      const className = object.metadata.name;
      const { nodeDownPodDeletionPolicy: policy = "do-nothing", rwxVolumeFastFailover } = object.longhorn;
      const isStated = spec.longhorn?.nodeDownPodDeletionPolicy !== undefined;
      const users = policy === "do-nothing" || isStated ? [] : workloadsOn(className, objects);
      if (users.length > 0)
        assumeFact(
          context,
          `Longhorn's policy ${policy} is in force`,
          "longhorn.nodeDownPodDeletionPolicy",
          users,
        );
      const isPlaced = spec.storage?.some((one) => one.class === className);
      const exposed = hasOneLonghornReplica(object) && !isPlaced ? workloadsOn(className, objects) : [];
      if (exposed.length > 0)
        assumeFact(
          context,
          `the one replica of a volume of StorageClass ${className} is on the node of its pod`,
          "storage",
          exposed,
        );
      const workloads = workloadsOn(className, objects, ({ isSharedFileSystem }) => isSharedFileSystem);
      if (workloads.length === 0) return [];
      const server = spec.longhorn?.rwxVolumeFastFailover ?? spec.longhorn?.shareManagerNodeSelector;
      const subject = `the NFS server of a ReadWriteMany volume of StorageClass ${className}`;
      if (server === undefined && context.facts === undefined)
        assumeFact(
          context,
          `${subject} is on a node that does not fail`,
          "longhorn.shareManagerNodeSelector",
        );
      if (server === undefined && !context.facts?.use("survivingVolume")) return [];
      const nodes = serverNodes(object, cluster, topology);
      if (nodes.length === 0) {
        const message = `no worker can run the NFS servers of StorageClass ${className}, so its ReadWriteMany volumes never work`;
        addProblem(context.place, ["workload"], { message, warning: "unschedulablePod" }, context.problems);
      }
      const text = `${subject} is on a node that fails`;
      assumeFact(context, text, "longhorn.shareManagerNodeSelector", workloads);
      const hasFastFailover = rwxVolumeFastFailover === true;
      return { of: `storageclass/${className}`, className, cluster, nodes, hasFastFailover };
    }),
  );
  return shareManagers.length === 0 ? {} : { shareManagers };
}

/** Longhorn turns the class's `allowedTopologies` into the node affinity of its share-manager pods. */
function serverNodes(
  { longhorn, allowedTopologies }: StorageClass,
  cluster: number,
  topology: Topology,
): number[] {
  const required = [
    ...Object.entries(longhorn?.shareManagerNodeSelector ?? {}).map(([key, value]) => ({
      key,
      values: [value],
    })),
    ...allowedTopologies.flat(),
  ];
  return topology.centres
    .flatMap(({ id }) =>
      clusterOfCentre(topology, id) === cluster ? storageWorkersIn(id, topology, true) : [],
    )
    .filter((id) =>
      required.every(({ key, values }) => values.includes(topology.nodes[id]?.labels[key] ?? "")),
    );
}
