/**
 * Says which pods of the databases and brokers must not be lost together. The rules restate those of
 * `cluster/applications` for a placement, in which any member can be the primary.
 */
import { type ApplicationModel, quorumOf, ROLES } from "../../cluster/applications/rules/model.ts";
import { majorityOf } from "../../cluster/applications/rules/quorum.ts";
import type { Model } from "../../cluster/model/model.ts";
import { managedBy, subjectOf } from "../../kube/rules/workload-kinds.ts";

/**
 * What a loss must leave of an application:
 * - `quorum`: enough voting members, or a majority of the shards' masters
 * - `copy`: a member with the data, in each shard
 * - `candidate`: a member that can be promoted
 * - `confirmations`: the primary and the replicas for which its writes wait without a time limit
 * - `syncCopy`: one of the primary and its synchronous replicas, whichever members they are
 *
 * What a StatefulSet without a profile needs is unknown, so it keeps its `spread` over the failure domains.
 */
export type MustKeep = "quorum" | "copy" | "candidate" | "confirmations" | "syncCopy" | "spread";

export interface ReplicaRule {
  /** The application or the StatefulSet. */
  readonly of: string;
  readonly keeps: MustKeep;
  readonly workloads: readonly string[];
  /** The names of the pods, if the rule is about only some pods of the workloads. */
  readonly pods?: readonly string[];
  /** The number of pods. */
  readonly size: number;
  /** How many of them must survive. */
  readonly needed: number;
}

export function replicaRules({
  objects,
  applications = [],
}: Pick<Model, "objects" | "applications">): ReplicaRule[] {
  const members = applications.flatMap((one) => one.members.map(({ workload }) => workload));
  const others = objects.flatMap((object): ReplicaRule | [] => {
    const size = managedBy("StatefulSet", object)?.replicas;
    const of = subjectOf(object);
    return size === undefined || size < 2 || members.includes(of)
      ? []
      : { of, keeps: "spread", workloads: [of], size, needed: 1 };
  });
  return [...applications.flatMap(rulesOf), ...others].filter(({ size, needed }) => needed > 0 && size > 0);
}

function rulesOf(application: ApplicationModel): ReplicaRule[] {
  const { name: of, members, election, replication, shards } = application;
  const rule = (keeps: MustKeep, trait: keyof typeof ROLES.member, needed: number): ReplicaRule => {
    const own = members.filter(({ role }) => ROLES[role][trait]);
    const size = own.reduce((sum, { replicas }) => sum + replicas, 0);
    return { of, keeps, workloads: own.map(({ workload }) => workload), size, needed };
  };
  const copy = rule("copy", "holdsData", 1);
  if (shards !== undefined) {
    const masters = shards.pods.flatMap((pods) => pods.slice(0, 1));
    return [
      { ...copy, keeps: "quorum", pods: masters, size: masters.length, needed: majorityOf(masters.length) },
      ...shards.pods.map((pods) => ({ ...copy, pods, size: pods.length })),
    ];
  }
  const confirmations = replication.confirmations === "majority" ? 0 : replication.confirmations;
  const waits = confirmations > 0 && replication.timeoutUs === Infinity;
  return [
    rule("quorum", "votes", quorumOf(application)?.quorum ?? 0),
    copy,
    rule("candidate", "canLead", election === "none" ? 0 : 1),
    rule("confirmations", "holdsData", waits ? 1 + confirmations : 0),
    rule("syncCopy", "holdsData", copy.size - confirmations),
  ];
}
