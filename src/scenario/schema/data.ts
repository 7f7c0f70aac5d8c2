/** The schema of `spec.data`: data that must survive a failure, and how it is replicated. */
import { z } from "zod";
import { flag, oneOf, optional } from "../fields.ts";
import { bandwidth, byteSize, duration, locationName, positiveDuration, positiveRate } from "../scalars.ts";

const copies = z.strictObject({
  from: locationName.describe("The centre of the primary, which accepts the writes."),
  to: locationName.describe("The centre of the replica."),
  mode: oneOf(["sync", "semiSync", "async"]).describe(
    "The replication mode. `sync`: a write is acknowledged once the replica has it, so writes block while the replica is unreachable. `semiSync`: writes block for at most `timeout`, and then the primary continues alone. `async`: writes are acknowledged immediately.",
  ),
  lag: optional(duration, "For `async`: the replication lag.", "1s"),
  timeout: optional(
    positiveDuration,
    "For `semiSync`: how long the primary waits for the replica (MySQL `rpl_semi_sync_source_timeout`).",
    "10s",
  ),
});

const backup = z.strictObject({
  every: positiveDuration.describe("The interval. A failure is assumed to come just before the next backup."),
  in: locationName.describe(
    "The centre or site that keeps the backups. None succeeds while it is unreachable.",
  ),
  restore: duration.describe("The time that the step `restoreData` needs."),
  retention: optional(
    positiveDuration,
    "How long each backup is kept, which is at least `every`. With `pointInTime`, it is the recovery window instead. It matters for damaged data. Default: long enough, which is a doubt.",
  ),
  protected: optional(
    flag,
    "Whether the backups are immutable or offline, so that they survive a failure with `destroysBackups`. Default: they survive, which is a doubt.",
  ),
  pointInTime: optional(
    z.strictObject({
      archiveEvery: positiveDuration.describe(
        "The interval at which the log is archived (PostgreSQL `archive_timeout`).",
      ),
      replay: duration.describe(
        "The time to replay the log of one whole interval `every`. It is added to `restore`.",
      ),
    }),
    "Declares that the log is archived with the backups, so that the data can be restored to a point in time.",
  ),
});

const delayedReplica = z.strictObject({
  in: locationName.describe("The centre or site of the replica."),
  delay: positiveDuration.describe(
    "How late it applies the log (PostgreSQL `recovery_min_apply_delay`). The step `restoreData` must start within this time from the beginning of the damage.",
  ),
  restore: duration.describe("The time to roll it forward to just before the damage, and to make it serve."),
});

const acrossClusters = z.strictObject({
  primary: optional(
    locationName,
    "The cluster that accepts the writes when the run starts. Default: the first that has pods of the application, and no replica cluster of CloudNativePG.",
  ),
  mode: optional(
    oneOf(["async", "sync", "none", "independent"]),
    "`async`: the other clusters are standbys that follow the primary one. `sync`: each write also waits for the nearest standby. `none`: their pods hold no data until `restoreData`. `independent`: each cluster has its own data, and accepts writes.",
    "async",
  ),
  lag: optional(
    duration,
    "How far a standby cluster that confirms no writes is behind. Default: the application's `replication.lag`, or that of the WAL archive if a replica cluster reads only that.",
  ),
  promoteAfter: optional(
    positiveDuration,
    "Declares an automation that promotes the most up-to-date standby cluster, once none has reached a primary for this long. Default: only a runbook promotes one.",
  ),
});

export const cache = optional(
  flag,
  "Whether the data is a cache, which may lose writes. Its loss is still shown, but it raises no warning, does not count in comparisons, and misses only an objective that names it without `*`.",
  false,
);

export const dataItem = z
  .strictObject({
    of: z
      .string()
      .min(1)
      .describe(
        "The owner of the data: `etcd`, `external/NAME`, `storageclass/NAME`, or a workload as `kind/namespace/name`.",
      ),
    copies: optional(
      z.union([copies, z.array(copies).min(1)], { error: "expected {from, to, mode}, or a list of them" }),
      "One or more replicas, all with the same primary. Omit this field for etcd, whose members are its replicas, and for an application in `spec.applications`, whose pods are.",
    ),
    writes: optional(
      positiveRate,
      "The rate of acknowledged writes. Only a cache without `copies`, or an item with `acrossClusters`, may omit it.",
    ),
    cache,
    size: optional(
      byteSize,
      "For an application: the size of one member's data. Default: members that were away catch up at once.",
    ),
    writeSize: optional(
      byteSize,
      "The bytes that one write adds to the replication stream. They take bandwidth only with `size`. Default: writes take no bandwidth.",
    ),
    copyRate: optional(
      bandwidth,
      "With `size`: the highest rate at which one member receives data, also within a centre. Default: only the `bandwidth` of the links limits it.",
    ),
    rewind: optional(
      flag,
      "With `size`: whether a member with writes that a promotion has lost undoes them (pg_rewind), instead of copying the whole store. Default: what the profile and its procedure for `rebuildReplica` say, or else `false`.",
    ),
    backup: optional(
      z.union([backup, z.array(backup).min(1)], {
        error: "expected {every, in, restore}, or a list of them",
      }),
      "For an application: its regular backup, or a list of them. The step `restoreData` takes the newest that it can use.",
    ),
    delayedReplica: optional(
      delayedReplica,
      "For an application: a replica that applies the log late, from which damaged data can be restored. It takes no part in failovers.",
    ),
    acrossClusters: optional(
      acrossClusters,
      "For an application that runs in several clusters: how they share its data. Default: `independent` for a cache, and otherwise `async`. Any other workload can only be `independent`, without `writes`.",
    ),
  })
  .refine(
    ({ writes, copies: input, cache, acrossClusters: across }) =>
      writes !== undefined || ((cache === true || across !== undefined) && input === undefined),
    {
      error: 'expected writes, the rate of acknowledged writes, such as "50/s"',
    },
  )
  .refine(({ of, cache }) => of !== "etcd" || cache !== true, {
    error: "expected a workload, because etcd is no cache",
  })
  .refine(({ of, copies: input }) => of !== "etcd" || input === undefined, {
    error: "expected copies for a workload, and none for etcd",
  });

export type DataInput = z.infer<typeof dataItem>;
export type BackupInput = z.infer<typeof backup>;
