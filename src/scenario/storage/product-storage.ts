/** The form of src/products/NAME/storage.ts: what a storage system adds to the model of a scenario. */
import type { PlacedStoreModel } from "../../cluster/applications/rules/places.ts";
import type { ShareManagerModel } from "../../cluster/model/storage.ts";
import type { KubernetesObject } from "../../kube/api/objects.ts";
import type { StorageClass } from "../../kube/api/storage.ts";
import type { PodConfiguration } from "../../kube/read/pod-configuration.ts";
import type { Centre, Topology } from "../../topology/topology.ts";
import type { ObjectContext } from "../compile/objects.ts";
import type { PlacedStoreSettings } from "../compile/placed-store.ts";
import type { RiskInput } from "../schema/applications.ts";
import type { ScenarioFields, ScenarioSpec } from "../schema/scenario.ts";

export interface ProductStorage {
  /** It applies to the classes whose `replicas.product` is the name of the product's folder (kube/read/storage-driver.ts). */
  readonly volumeRule?: VolumeRule;
  /** For a product that has a field of its own in a scenario. */
  readonly scenarioSettings?: {
    /** Is called for every class, and lets that field override the settings of the manifests. */
    appliedTo(storageClass: StorageClass, spec: ScenarioSpec): StorageClass;
    /** Fills that field for a scenario that gets only the simulated objects, and so loses the product's global settings. */
    fieldsFor(classes: readonly StorageClass[]): ScenarioFields;
  };
  /**
   * Is called for every class of every cluster. It records what is assumed about a class of this product, and returns the
   * NFS server that its ReadWriteMany volumes need, if that is simulated.
   */
  compileClass?(storageClass: StorageClass, context: ClassContext): ShareManagerModel | undefined;
  /** Is called for every class. Returns the settings behind it that are not simulated, although they can change a result. */
  risksOf?(storageClass: StorageClass, configuration: PodConfiguration, topology: Topology): RiskInput[];
  /**
   * Is called for every class. If its volumes stop without any one of `zoneCount` zones, this completes the sentence
   * "StorageClass NAME is in ..." with the reason. `areDeclared` says whether the scenario has listed those zones.
   */
  settingNeedingEveryZone?(
    storageClass: StorageClass,
    configuration: PodConfiguration,
    zoneCount: number,
    areDeclared: boolean,
  ): string | undefined;
}

/** Where a product puts the replicas of a volume, and how these fail over. */
export interface VolumeRule {
  /** Returns the settings for each set of centres that a volume can get. `all` are the centres of the cluster. */
  possibleStores(count: number, allowed: readonly Centre[], all: readonly Centre[]): PlacedStoreSettings[];
  /** Returns the defaults for replicas whose centres a scenario declares. Without them, the replicas form a quorum. */
  declaredStore?(centres: string[]): PlacedStoreSettings | undefined;
  /** Set if the replicas are on the disks of the cluster's workers, so that they fail with those. */
  readonly isOnWorkers?: true;
  /** Set if a node needs to reach any replica, and not the primary, because the volume's engine runs beside its pod. */
  readonly usesAnyReplica?: true;
  /** Set if the replicas of a class that lists no zones can be in several sites. */
  readonly spansSites?: true;
  /** Set if the zones of a volume follow from that of its first pod. Otherwise, the worst of the possible zones are assumed. */
  readonly followsPod?: true;
  /** For a product on the workers whose quorum also counts the nodes that have no replica of the volume. */
  readonly otherVoters?: {
    /** Completes the sentence "StorageClass NAME ...". */
    readonly assumption: string;
    /** Returns the centre of each. */
    centresOf(store: PlacedStoreModel, topology: Topology): number[];
  };
}

export interface ClassContext extends ObjectContext {
  readonly spec: ScenarioSpec;
  readonly topology: Topology;
  readonly cluster: number;
  /** All objects of that cluster. */
  readonly objects: readonly KubernetesObject[];
}
