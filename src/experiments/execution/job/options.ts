export interface ClusterJobOptions {
  /** The number of shards. */
  readonly parts: number;
  readonly on: "kubernetes" | "slurm";
  /** Runs the standard failures in place of those of the files. */
  readonly eachFailure?: boolean;
  /** The cores and the memory of each shard. */
  readonly cpus: number;
  readonly memory: string;
  /** A container image that has the `seatrial` command. The default is `seatrial:VERSION`. */
  readonly image?: string;
  /** An existing volume claim for the results. By default the job creates one. */
  readonly claim?: string;
  /** The storage class of the claim that the job creates. */
  readonly storageClass?: string;
  /** A volume claim that holds the input files, for inputs that are too large for ConfigMaps. */
  readonly filesClaim?: string;
  readonly onWarning?: (line: string) => void;
}
