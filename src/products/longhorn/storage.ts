/** Longhorn's replicas, the NFS servers of its ReadWriteMany volumes, and `spec.longhorn`. */
import { storageWorkersIn } from "../../cluster/applications/rules/places.ts";
import type { ShareManagerModel } from "../../cluster/model/storage.ts";
import type { StorageClass } from "../../kube/api/storage.ts";
import { assumeFact } from "../../scenario/evidence/facts.ts";
import type { ScenarioFields } from "../../scenario/schema/scenario.ts";
import { addProblem } from "../../scenario/shape.ts";
import { workloadsOn } from "../../scenario/storage/class-workloads.ts";
import type { ClassContext, ProductStorage } from "../../scenario/storage/product-storage.ts";
import { lastVolumeRule } from "../../scenario/storage/replica-sets.ts";
import { clusterOfCentre } from "../../topology/topology.ts";
import { PRODUCT, settingsOf, withSettings } from "./classes.ts";
import type { LonghornSettings } from "./settings.ts";

/** The setting "Engine to Replica Timeout". */
const REPLICA_TIMEOUT = "8s";

export const STORAGE: ProductStorage = {
  volumeRule: {
    ...lastVolumeRule(REPLICA_TIMEOUT),
    isOnWorkers: true,
    usesAnyReplica: true,
    spansSites: true,
  },
  scenarioSettings: {
    appliedTo: (storageClass, { longhorn }) =>
      longhorn ? withSettings(storageClass, longhorn) : storageClass,
    fieldsFor: deletionPolicyOf,
  },
  compileClass: (storageClass, context) => {
    const settings = settingsOf(storageClass);
    if (settings === undefined) return undefined;
    addAssumptions(storageClass, settings, context);
    return shareManagerOf(storageClass, settings, context);
  },
};

function deletionPolicyOf(classes: readonly StorageClass[]): ScenarioFields {
  const [nodeDownPodDeletionPolicy] = classes.flatMap(
    (storageClass) => settingsOf(storageClass)?.nodeDownPodDeletionPolicy ?? [],
  );
  return nodeDownPodDeletionPolicy === undefined ? {} : { longhorn: { nodeDownPodDeletionPolicy } };
}

function addAssumptions(
  { metadata: { name: className }, isOnNodeOfPod }: StorageClass,
  { nodeDownPodDeletionPolicy: policy = "do-nothing" }: LonghornSettings,
  context: ClassContext,
): void {
  const { spec, objects } = context;
  const isStated = spec.longhorn?.nodeDownPodDeletionPolicy !== undefined;
  const users = policy === "do-nothing" || isStated ? [] : workloadsOn(className, objects);
  if (users.length > 0)
    assumeFact(
      context,
      `Longhorn's policy ${policy} is in force`,
      "longhorn.nodeDownPodDeletionPolicy",
      users,
    );
  const isPlaced = spec.storage?.some((entry) => entry.class === className);
  const exposed = isOnNodeOfPod && !isPlaced ? workloadsOn(className, objects) : [];
  if (exposed.length > 0)
    assumeFact(
      context,
      `the one replica of a volume of StorageClass ${className} is on the node of its pod`,
      "storage",
      exposed,
    );
}

function shareManagerOf(
  storageClass: StorageClass,
  settings: LonghornSettings,
  context: ClassContext,
): ShareManagerModel | undefined {
  const { spec, objects, cluster } = context;
  const className = storageClass.metadata.name;
  const workloads = workloadsOn(className, objects, ({ isSharedFileSystem }) => isSharedFileSystem);
  if (workloads.length === 0) return undefined;
  const server = spec.longhorn?.rwxVolumeFastFailover ?? spec.longhorn?.shareManagerNodeSelector;
  const subject = `the NFS server of a ReadWriteMany volume of StorageClass ${className}`;
  if (server === undefined && context.facts === undefined)
    assumeFact(context, `${subject} is on a node that does not fail`, "longhorn.shareManagerNodeSelector");
  if (server === undefined && !context.facts?.use("survivingVolume")) return undefined;
  const nodes = serverNodes(storageClass, settings, context);
  if (nodes.length === 0) {
    const message = `no worker can run the NFS servers of StorageClass ${className}, so its ReadWriteMany volumes never work`;
    addProblem(context.place, ["workload"], { message, warning: "unschedulablePod" }, context.problems);
  }
  assumeFact(context, `${subject} is on a node that fails`, "longhorn.shareManagerNodeSelector", workloads);
  const hasFastFailover = settings.rwxVolumeFastFailover === true;
  return { of: `storageclass/${className}`, product: PRODUCT, className, cluster, nodes, hasFastFailover };
}

/** Longhorn turns the class's `allowedTopologies` into the node affinity of its share-manager pods. */
function serverNodes(
  { allowedTopologies }: StorageClass,
  { shareManagerNodeSelector = {} }: LonghornSettings,
  { cluster, topology }: ClassContext,
): number[] {
  const required = [
    ...Object.entries(shareManagerNodeSelector).map(([key, value]) => ({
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
