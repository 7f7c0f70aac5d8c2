/** Finds the stores whose product has a better remedy for an outage than the general advice. */

import type { CauseFacts, StoreTrait } from "../../base/metrics/cause-facts.ts";
import type { CauseRow } from "../../base/metrics/causes.ts";
import { parseSubject } from "../../base/metrics/subject.ts";
import { deletesPodsOf } from "../../kube/api/storage.ts";
import { usersOfClass } from "../../kube/rules/storage-class-users.ts";
import { quorumOf, ROLES } from "../applications/rules/model.ts";
import { majorityOf } from "../applications/rules/quorum.ts";
import type { Model } from "../model/model.ts";

/** The keys are the subjects of workloads and external services. */
export function storeTraits({
  objects,
  applications = [],
  external = [],
  placedStores = [],
}: Model): Map<string, StoreTrait> {
  const traits = new Map<string, StoreTrait>();
  for (const storageClass of objects) {
    if (storageClass.kind !== "StorageClass" || storageClass.podDeletion === undefined) continue;
    for (const user of usersOfClass(storageClass, objects)) {
      const ownerKind = parseSubject(user).kind === "statefulset" ? "StatefulSet" : "ReplicaSet";
      if (storageClass.isOnNodeOfPod) traits.set(user, "singleReplica");
      else if (traits.get(user) !== "singleReplica")
        traits.set(user, deletesPodsOf(storageClass, ownerKind) ? "releasedVolume" : "releasableVolume");
    }
  }
  for (const application of applications) {
    const { name, adjustable, members, replication } = application;
    const replicas = members.reduce((sum, one) => sum + (ROLES[one.role].holdsData ? one.replicas : 0), -1);
    if (replicas > 1 && replication.confirmations === replicas) traits.set(name, "allConfirm");
    const votes = quorumOf(application);
    if (adjustable?.arbiter && members.some(({ role }) => role === "arbiter")) traits.set(name, "arbiter");
    if (adjustable?.quorum && votes && votes.quorum > majorityOf(votes.members))
      traits.set(name, adjustable.quorum);
  }
  for (const { of, standbyIn } of external)
    if (standbyIn) traits.set(of, standbyIn === "ownRegion" ? "standbyInOwnRegion" : "standbyInOtherRegion");
  for (const { name, centres, standby, election } of placedStores)
    if (centres.length === 1 && standby === undefined && election === "none")
      traits.set(name, "singleInstance");
  return traits;
}

/** Returns the store's own setting that has held up its failover. */
export function failoverFacts({ object, facts }: CauseRow, { applications = [] }: Model): CauseFacts {
  if (facts?.outage === undefined) return {};
  const { failoverDelayUs, noFailoverSetting } = applications.find(({ name }) => name === object) ?? {};
  if (facts.outage === "noFailover" && noFailoverSetting) return { noFailoverSetting };
  return facts.outage === "failover" && failoverDelayUs ? { failoverDelayUs } : {};
}
