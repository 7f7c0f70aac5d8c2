/** A StorageClass of one cluster whose replicas have places. */
export interface StorageModel {
  /** The name of its stores in `Model.placedStores`. There is one for each set of centres that a volume can get. */
  readonly of: string;
  readonly className: string;
  readonly cluster: number;
  /** Whether all clusters use the same store. Otherwise, each has those in its own centres. */
  readonly isShared: boolean;
  /**
   * Which nodes can use a volume: all that reach the primary, all that reach any replica (Longhorn, whose engine runs
   * beside the pod), those in a centre with a replica, or those whose own replica works.
   */
  readonly access: "anywhere" | "anyReplica" | "replicaCentres" | "local";
  /** The workloads that have such a volume. */
  readonly workloads: readonly string[];
}

/** The NFS servers of the ReadWriteMany volumes of one class in one cluster. */
export interface ShareManagerModel extends Pick<StorageModel, "of" | "className" | "cluster"> {
  /** The folder of the storage system in src/products. */
  readonly product: string;
  /** The nodes that may run them. */
  readonly nodes: readonly number[];
  readonly hasFastFailover: boolean;
}
