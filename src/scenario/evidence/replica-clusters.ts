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
import { nameText } from "../../base/words.ts";
import type { AcrossClusters, ApplicationModel } from "../../cluster/applications/rules/model.ts";
import type { Model } from "../../cluster/model/model.ts";
import type { Field } from "../../kube/read/field.ts";
import { isReplicaCluster } from "../../products/cloudnativepg/operator.ts";
import { clusterNames } from "../../topology/topology.ts";
import type { DataContext } from "../compile/data-steps.ts";
import type { WrittenObjects } from "../compile/objects.ts";
import { addProblem } from "../shape.ts";
import {
  archivesLog,
  archiveTimeoutUs,
  clustersIn,
  sourceOf,
  storeOfCluster,
} from "./cloudnativepg-copies.ts";
import { nameIn, textIn } from "./manifests.ts";
import { type Timer, type TimerContext, warnOfOptimism } from "./timers.ts";

/** PostgreSQL's default `wal_segment_size`. */
const SEGMENT_BYTES = 16 * 2 ** 20;

/** The Cluster of one store in each Kubernetes cluster, in their order. */
export type StoreResources = readonly (Field | undefined)[];

export function resourcesOf(store: string, clusters: readonly WrittenObjects[] = []): StoreResources {
  return clusters.map(({ manifests }) =>
    clustersIn(manifests).find((cluster) => storeOfCluster(cluster) === store),
  );
}

export function isReplica(cluster: Field | undefined): cluster is Field {
  return cluster !== undefined && isReplicaCluster(cluster.in("spec", "replica"), nameIn(cluster));
}

/** Returns the lag of each standby that only reads the archive, and warns of a standby that cannot follow as stated. */
export function archiveLags(
  store: ApplicationModel,
  { primary, mode }: Pick<AcrossClusters, "primary" | "mode">,
  resources: StoreResources,
  names: readonly string[],
  context: TimerContext,
): Timer[] {
  const source = resources[primary];
  if (source === undefined || mode === "none") return [];
  return resources.flatMap((standby, index): Timer | [] => {
    if (standby === undefined || index === primary) return [];
    const subject = `Cluster ${nameIn(standby)} in ${names[index]}`;
    const contradict = (clause: string): [] => {
      warnOfOptimism("mode", `${subject} is simulated as a standby (${mode}), but ${clause}`, context);
      return [];
    };
    if (!isReplica(standby)) {
      const reason = whyItDoesNotFollow(standby, source);
      return reason === undefined ? [] : contradict(reason);
    }
    if (textIn(sourceOf(standby), "connectionParameters", "host") !== "") return [];
    if (sourceOf(standby) === undefined) return contradict("its externalClusters lack its source");
    if (!archivesLog(source)) return contradict("it only reads a WAL archive, and the primary writes none");
    if (mode === "sync") return contradict("it only reads the WAL archive, so it confirms no write");
    const us = Math.min(archiveTimeoutUs(source), segmentUs(store));
    return us === Infinity
      ? contradict("it only reads the WAL archive, whose lag no archive_timeout limits")
      : { us, source: `the WAL archive, which ${subject} reads for want of connectionParameters` };
  });
}

/** Warns of each replica cluster that the model does not have as a standby. The reader warns of one with a delay. */
export function checkReplicaClusters(
  { applications = [], topology }: Model,
  clusters: readonly WrittenObjects[],
  { place, problems }: Pick<DataContext, "place" | "problems">,
): void {
  for (const [index, { manifests }] of clusters.entries()) {
    for (const replica of clustersIn(manifests).filter(isReplica)) {
      const store = storeOfCluster(replica);
      const { primary = index } = applications.find(({ name }) => name === store)?.acrossClusters ?? {};
      if (primary !== index || replica.in("spec", "replica", "minApplyDelay").present) continue;
      const message = `${nameText(store)} is a replica cluster in ${clusterNames(topology)[index]}, but is simulated as accepting writes; a standby needs a Cluster of the same name in the primary cluster (data[].acrossClusters)`;
      const problem = { message, warning: "writingReplica", doubt: { subjects: [store] } } as const;
      addProblem(place, ["clusters", index], problem, problems);
    }
  }
}

/** Returns undefined if the manifests leave open how a standby that is no replica cluster gets its data. */
function whyItDoesNotFollow(standby: Field, primary: Field): string | undefined {
  // A manifest that all clusters share shows only how the primary was once created.
  if (isDeepEqual(standby.at("spec").value, primary.at("spec").value)) return undefined;
  if (standby.in("spec", "replica").present) return "its spec.replica is disabled or names it as the primary";
  if (["recovery", "pg_basebackup"].some((method) => standby.in("spec", "bootstrap", method).present))
    return "without spec.replica it copies its source only once";
  // A Subscription, for logical replication, needs such a source too. `checkReplicaClusters` reports swapped roles.
  return standby.in("spec", "externalClusters").present || isReplica(primary)
    ? undefined
    : "without spec.replica it is an empty database of its own";
}

/** The log is larger than the writes, so a real segment fills at least this soon. */
function segmentUs({ writesPerSecond = 0, writeBytes = 0 }: ApplicationModel): Micros {
  return Math.ceil(SEGMENT_BYTES / (writesPerSecond * writeBytes)) * SECOND;
}
