/** Finds the stores whose product has a better remedy for an outage than the general advice. */

import type { CauseFacts, StoreTrait } from "../../base/metrics/cause-facts.ts";
import type { CauseRow } from "../../base/metrics/causes.ts";
import { parseSubject } from "../../base/metrics/subject.ts";
import { deletesPodsOf, type StorageClass } from "../../kube/api/storage.ts";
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
  for (const [user, { trait }] of decidingVolumes(objects)) if (trait) traits.set(user, trait);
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

/** Returns the folders in src/products that each workload and entry point belongs to, by its subject. */
export function productsBySubject({ objects, applications = [], network }: Model): Map<string, string[]> {
  const products = new Map<string, string[]>();
  const add = (subject: string, product: string | undefined): void => {
    if (product !== undefined) products.getOrInsert(subject, []).push(product);
  };
  for (const { members, product } of applications) for (const { workload } of members) add(workload, product);
  for (const [user, { product }] of decidingVolumes(objects)) add(user, product);
  for (const { name, announcingProduct } of network.entryPoints ?? [])
    add(`entryPoint/${name}`, announcingProduct);
  return products;
}

interface Volume {
  readonly product: string | undefined;
  readonly trait: StoreTrait | undefined;
}

/** Returns the volume of each workload that the advice is about: one with a single replica, or else the last one with a trait. */
function decidingVolumes(objects: Model["objects"]): Map<string, Volume> {
  const volumes = new Map<string, Volume>();
  for (const storageClass of objects) {
    if (storageClass.kind !== "StorageClass") continue;
    if (!storageClass.replicas && !storageClass.isOnNodeOfPod && !storageClass.podDeletion) continue;
    for (const user of usersOfClass(storageClass, objects)) {
      const volume = { product: storageClass.replicas?.product, trait: volumeTrait(storageClass, user) };
      if (precedenceOf(volume) >= precedenceOf(volumes.get(user))) volumes.set(user, volume);
    }
  }
  return volumes;
}

function volumeTrait(storageClass: StorageClass, user: string): StoreTrait | undefined {
  if (storageClass.isOnNodeOfPod) return "singleReplica";
  if (storageClass.podDeletion === undefined) return undefined;
  const ownerKind = parseSubject(user).kind === "statefulset" ? "StatefulSet" : "ReplicaSet";
  return deletesPodsOf(storageClass, ownerKind) ? "releasedVolume" : "releasableVolume";
}

function precedenceOf(volume: Volume | undefined): number {
  if (volume?.trait === undefined) return 0;
  return volume.trait === "singleReplica" ? 2 : 1;
}

/** Returns the store's own setting that has held up its failover. */
export function failoverFacts({ object, facts }: CauseRow, { applications = [] }: Model): CauseFacts {
  if (facts?.outage === undefined) return {};
  const { failoverDelayUs, noFailoverSetting } = applications.find(({ name }) => name === object) ?? {};
  if (facts.outage === "noFailover" && noFailoverSetting) return { noFailoverSetting };
  return facts.outage === "failover" && failoverDelayUs ? { failoverDelayUs } : {};
}
