/**
 * Decides whether a workload can really run more pods. The simulation treats the pods of an unknown workload as
 * interchangeable, so it would "prove" that two unrelated copies of a database are highly available.
 */

import { valueAt } from "../../base/units/plain-data.ts";
import { ROLES, type Role } from "../../cluster/applications/rules/model.ts";
import type { AccessMode } from "../../kube/api/storage.ts";
import { ANNOTATION_APPLICATION } from "../../kube/api/well-known.ts";
import { subjectOf, workloadSize } from "../../kube/rules/workload-kinds.ts";
import {
  dataStoreKind,
  dataStoreOf,
  imageName,
  SINGLE_INSTANCE,
} from "../../scenario/applications/data-stores.ts";
import type { FoundApplication } from "../../scenario/applications/detect.ts";
import { entryFor } from "../../scenario/applications/detect.ts";
import { PROXY_PROGRAMS } from "../../scenario/balancers/registry.ts";
import { type Question, questionFor } from "../safety.ts";
import { type FixTarget, servicesOf } from "./targets.ts";

const DECLARE = `If its pods are interchangeable, annotate it with "${ANNOTATION_APPLICATION}: any".`;

/** Returns why more replicas would not be sound, in full sentences, or undefined if they would be. */
export function whyNotScalable(target: FixTarget): string | undefined {
  const { workload, name, manager } = target;
  // An operator sets up the replication itself. A Rollout is only a Deployment by another name.
  if (manager !== undefined && target.paths.pod === undefined) return undefined;
  const volume = whyVolumeIsExclusive(target);
  if (volume !== undefined) return volume;
  const role = roleOf(target);
  const limit = whyOnlyOne(target);
  if (limit !== undefined) return limit;
  // A further read replica copies the data from the primary.
  if (role === "replica") return undefined;
  if (isInterchangeable(target) || votersOf(target) !== undefined) return undefined;
  const singleton = whySingleton(target);
  if (singleton !== undefined || workload.kind !== "StatefulSet") return singleton;
  if (!hasClaimTemplate(target) && servicesOf(workload, target.neighbours).length === 0)
    return `A StatefulSet without volumes or a Service is often meant to run only once. If two pods of ${name} may briefly overlap, make it a Deployment, which replaces a lost pod. ${DECLARE}`;
  return `A second pod of ${name} would not have the data of the first. Only a second copy that the application itself replicates helps. ${DECLARE}`;
}

/** A single instance is no application, so a profile can limit a workload that it does not otherwise describe. */
function whyOnlyOne(target: FixTarget): string | undefined {
  const { profiles, workloads } = target.manifests.applications;
  const own = workloads.find(({ subject }) => subject === subjectOf(target.workload));
  const role = roleOf(target);
  const entries =
    applicationOf(target)?.profile?.workloads.filter((one) => (one.role ?? "member") === role) ??
    profiles.map((profile) => own && entryFor(profile, own));
  return entries.find((entry) => entry?.onlyOne !== undefined)?.onlyOne;
}

/** Returns why an old and a new pod must not run at the same time during a rollout, or undefined if they can. */
export function whyNoOverlap(target: FixTarget): string | undefined {
  const isSingle = workloadSize(target.workload) === 1 && !isInterchangeable(target);
  return whyVolumeIsExclusive(target) ?? (isSingle ? whySingleton(target) : undefined);
}

/** Returns why the pods depend on a volume that only one node can use, or undefined if they do not. */
export function whyVolumeIsExclusive(target: FixTarget): string | undefined {
  const remedy =
    "Only a second copy of the data helps: replicate it, or keep it in a managed service or on a ReadWriteMany volume.";
  for (const { name, claimName, disk } of target.workload.template.spec.volumes) {
    if (disk !== undefined && !("readOnly" in disk && disk.readOnly))
      return `The disk ${name} attaches to one node at a time. ${remedy}`;
    if (claimName === undefined || isShared(accessModesOf(target, claimName))) continue;
    return `The volume of the claim ${claimName} attaches to one node at a time, so more pods cannot share it. ${remedy}`;
  }
  const hostPath = hostPathsOf(target).find((path) => !SYSTEM_PATHS.test(path));
  return hostPath === undefined
    ? undefined
    : `The pods keep data in a hostPath volume on their node. ${remedy}`;
}

/** Whether a replacement pod would start without data that the old one had. */
export function holdsData(target: FixTarget): boolean {
  if (roleOf(target) === "proxy") return false;
  return dataStoreOf(target.workload.template.spec) !== undefined || target.workload.kind === "StatefulSet";
}

/** Returns the question to ask before a change replaces the pods of a data store without a persistent volume. */
export function questionAboutRestart(target: FixTarget): Question | undefined {
  const { workload, name } = target;
  const isPersistent =
    hasClaimTemplate(target) ||
    whyVolumeIsExclusive(target) !== undefined ||
    workload.template.spec.volumes.some(({ claimName }) => claimName !== undefined);
  const store = dataStoreOf(workload.template.spec) ?? signOfLocalData(target);
  if (isPersistent || store === undefined || isInterchangeable(target)) return undefined;
  // A cache fills again, and a rollout replaces the members of a replicated store one at a time.
  const isReplicated = (votersOf(target) ?? 0) > 1;
  const isRefilled = dataStoreKind(workload.template.spec) === "cache" || isReplicated;
  return questionFor(
    isReplicated
      ? `Does a new pod of ${name} copy the data before it is Ready?`
      : `Can ${name} lose its data?`,
    `It looks like a data store (${store}) without a persistent volume, and the change replaces its pods.`,
    !isRefilled,
  );
}

const CACHE_FOLDERS = PROXY_PROGRAMS.flatMap(({ cacheFolder }) => cacheFolder ?? []);
/** Where programs keep their data. Some proxies have only temporary files there. */
const DATA_PATHS = new RegExp(`^/(?:data|var/lib/(?!${CACHE_FOLDERS.join("|")})[^/]+)(?:/|$)`);

/** Returns a sign that the pods of an unknown application keep data that they cannot share, such as "SQLite". */
export function signOfLocalData({ workload, manifests, source, paths }: FixTarget): string | undefined {
  if (manifests.configuration.settingsOf(workload).some(({ text }) => /sqlite/i.test(text))) return "SQLite";
  const listAt = (data: unknown, key: string): unknown[] => [valueAt(data, [key]) ?? []].flat();
  const pod = paths.pod && valueAt(source?.manifest, paths.pod);
  const emptyDirs = listAt(pod, "volumes").flatMap((volume) =>
    valueAt(volume, ["emptyDir"]) === undefined ? [] : [valueAt(volume, ["name"])],
  );
  const hasData = listAt(pod, "containers")
    .flatMap((container) => listAt(container, "volumeMounts"))
    .some(
      (mount) =>
        emptyDirs.includes(valueAt(mount, ["name"])) &&
        DATA_PATHS.test(String(valueAt(mount, ["mountPath"]))),
    );
  return hasData ? "an emptyDir below /data or /var/lib" : undefined;
}

export function hasClaimTemplate({ workload }: FixTarget): boolean {
  return workload.template.spec.volumes.some(({ volumeClaimTemplate }) => volumeClaimTemplate !== undefined);
}

/** Returns the number of voting members if the workload belongs to a replicated application. */
export function votersOf(target: FixTarget): number | undefined {
  if (isInterchangeable(target)) return undefined;
  const size = workloadSize(target.workload) ?? 0;
  const members = applicationOf(target)?.members;
  if (members === undefined) return undefined;
  // Only a profile can tell that a single pod is configured for others to join it.
  if (size === 1 && withMember(target.manifests.applications.detected, target) === undefined)
    return undefined;
  // A primary that has its replicas in another workload would become two primaries.
  if (size === 1 && members.some(({ role }) => role === "replica")) return undefined;
  return members.reduce((sum, one) => sum + (ROLES[one.role].votes ? one.workload.replicas : 0), 0);
}

/** Returns the workload's application as the trials simulate it: detected, annotated or given in seatrial.yaml. */
export function applicationOf(target: FixTarget): FoundApplication | undefined {
  return withMember(target.manifests.applications.all, target);
}

function withMember(all: readonly FoundApplication[], { workload }: FixTarget): FoundApplication | undefined {
  return all.find(({ members }) => members.some((one) => one.workload.subject === subjectOf(workload)));
}

/** Whether the configuration lists the members by name, and lacks the last one of `replicas`. */
export function listsMembers({ workload, manifests }: FixTarget, replicas: number): boolean {
  const text = manifests.configuration.settingsOf(workload).map((setting) => setting.text);
  const names = (ordinal: number): boolean => {
    const pattern = new RegExp(`${workload.metadata.name.replaceAll(".", "\\.")}-${ordinal}(?!\\d)`);
    return text.some((one) => pattern.test(one));
  };
  return names(1) && !names(replicas - 1);
}

/** A proxy belongs to an application, but it neither votes nor holds data. */
export function isInterchangeable(target: FixTarget): boolean {
  return applicationOf(target)?.own.serves === "any" || roleOf(target) === "proxy";
}

function roleOf(target: FixTarget): Role | undefined {
  return applicationOf(target)?.members.find(
    ({ workload }) => workload.subject === subjectOf(target.workload),
  )?.role;
}

function whySingleton(target: FixTarget): string | undefined {
  const store = dataStoreOf(target.workload.template.spec);
  if (store !== undefined)
    return `${target.name} looks like a data store without replication (${store}), so a second pod would have different data. Run it with replication and failover, for example through an operator, or use a managed service.${hasClaimTemplate(target) ? "" : ` ${DECLARE}`}`;
  const names = target.workload.template.spec.containers.flatMap(({ name, image }) => [
    name,
    imageName(image),
  ]);
  const program = names.find((name) => SINGLE_INSTANCE.test(name));
  return (
    program && `${target.name} runs ${program}, whose instances do not coordinate by default. ${DECLARE}`
  );
}

/** A claim that is not in the input has no known modes, and is taken to be exclusive. */
function accessModesOf({ neighbours }: FixTarget, claimName: string): readonly AccessMode[] {
  const claims = neighbours.filter((object) => object.kind === "PersistentVolumeClaim");
  return claims.find(({ metadata }) => metadata.name === claimName)?.spec.accessModes ?? [];
}

function isShared(modes: readonly AccessMode[]): boolean {
  return modes.includes("ReadWriteMany") || modes.includes("ReadOnlyMany");
}

/** The node's own files, which a pod reads or logs to on any node. */
const SYSTEM_PATHS = /^\/($|(etc|proc|sys|dev|run|lib|usr|tmp|var\/(run|log|lib\/(docker|kubelet)))(\/|$))/;

/** Returns the paths of the pod's hostPath volumes. */
export function hostPathsOf({ source, paths }: FixTarget): string[] {
  const volumes = paths.pod && valueAt(source?.manifest, [...paths.pod, "volumes"]);
  return (Array.isArray(volumes) ? volumes : [])
    .map((volume) => valueAt(volume, ["hostPath", "path"]))
    .filter((path) => typeof path === "string");
}
