/**
 * Reads what the Clusters of CloudNativePG show of a store that several Kubernetes clusters share.
 *
 * A Cluster with `spec.replica` is a standby. It streams from its source if that has `connectionParameters`, and otherwise only
 * reads the WAL archive. It is then behind by a whole segment, which is archived once it is full, or after `archive_timeout`.
 *
 * For example, writes of 20 KB/s fill a segment in 14m, so the default timeout of 5m is the lag. With 1 MB/s, it is 17s.
 *
 * Source: docs/src/replica_cluster.md and wal_archiving.md of cloudnative-pg/cloudnative-pg.
 */
import { isDeepEqual } from "../../base/units/plain-data.ts";
import { type Micros, SECOND } from "../../base/units/time.ts";
import type { ApplicationModel } from "../../cluster/applications/rules/model.ts";
import type { Field } from "../../kube/read/field.ts";
import { namespaceOf } from "../../kube/read/operators/custom-resources.ts";
import { nameIn, textIn } from "../../scenario/evidence/manifests.ts";
import type { Following, SimulatedStandby, StandbyReader } from "../../scenario/evidence/shown-copies.ts";
import { archivesLog, archiveTimeoutUs, delayOf, sourceOf } from "./backups.ts";
import { isReplicaCluster } from "./operator.ts";

/** PostgreSQL's default `wal_segment_size`. */
const SEGMENT_BYTES = 16 * 2 ** 20;

export const REPLICA_CLUSTERS: StandbyReader = {
  workloadOf: (cluster) => `statefulset/${namespaceOf(cluster)}/${nameIn(cluster)}`,
  isStandby: isReplica,
  setsDelay: (cluster) => cluster.in("spec", "replica", "minApplyDelay").present,
  delayOf,
  followingOf,
};

function isReplica(cluster: Field): boolean {
  return isReplicaCluster(cluster.in("spec", "replica"), nameIn(cluster));
}

function followingOf({ resource, primary, subject, store, mode }: SimulatedStandby): Following | undefined {
  if (!isReplica(resource)) {
    const contradiction = whyItDoesNotFollow(resource, primary);
    return contradiction === undefined ? undefined : { contradiction };
  }
  const source = sourceOf(resource);
  if (source === undefined) return { contradiction: "its externalClusters lack its source" };
  if (textIn(source, "connectionParameters", "host") !== "") return undefined;
  if (!archivesLog(primary))
    return { contradiction: "it only reads a WAL archive, and the primary writes none" };
  if (mode === "sync") return { contradiction: "it only reads the WAL archive, so it confirms no write" };
  const us = Math.min(archiveTimeoutUs(primary), segmentUs(store));
  return us === Infinity
    ? { contradiction: "it only reads the WAL archive, whose lag no archive_timeout limits" }
    : { lag: { us, source: `the WAL archive, which ${subject} reads for want of connectionParameters` } };
}

/** Returns undefined if the manifests leave open how a standby that is no replica cluster gets its data. */
function whyItDoesNotFollow(standby: Field, primary: Field): string | undefined {
  // A manifest that all clusters share shows only how the primary was once created.
  if (isDeepEqual(standby.at("spec").value, primary.at("spec").value)) return undefined;
  if (standby.in("spec", "replica").present) return "its spec.replica is disabled or names it as the primary";
  if (["recovery", "pg_basebackup"].some((method) => standby.in("spec", "bootstrap", method).present))
    return "without spec.replica it copies its source only once";
  // A Subscription, for logical replication, needs such a source too. `checkStandbys` reports swapped roles.
  return standby.in("spec", "externalClusters").present || isReplica(primary)
    ? undefined
    : "without spec.replica it is an empty database of its own";
}

/** The log is larger than the writes, so a real segment fills at least this soon. */
function segmentUs({ writesPerSecond = 0, writeBytes = 0 }: ApplicationModel): Micros {
  return Math.ceil(SEGMENT_BYTES / (writesPerSecond * writeBytes)) * SECOND;
}
