/** Fixes for StorageClasses, for Longhorn's settings, and for data that is on no lasting volume. */
import { parseSubject } from "../../base/metrics/subject.ts";
import { valueAt } from "../../base/units/plain-data.ts";
import { listText, nameText } from "../../base/words.ts";
import type { StorageClass } from "../../kube/api/storage.ts";
import {
  LONGHORN_FILE,
  LONGHORN_NAMES,
  longhornPlaceIn,
  longhornSettingsIn,
} from "../../kube/read/longhorn-settings.ts";
import { usersOfClass } from "../../kube/rules/storage-class-users.ts";
import { dataVolumesOf } from "../../scenario/applications/data-storage.ts";
import { workloadsOf } from "../../scenario/applications/workloads.ts";
import { type Edit, keyOfManifest, manifestKey, type WrittenObject } from "../manifests/edits.ts";
import { itemsAt, setMembers } from "../workloads/remedy.ts";
import { type Change, defineFixes, eachOf, type Proposal, RANK, type Situation } from "./fix.ts";
import {
  AFTER,
  BEFORE,
  deletionSteps,
  scenarioOnlyStep,
  updateSteps,
  withManualSteps,
} from "./manual-steps.ts";
import { changeTo } from "./store.ts";

const CLAIM_SIZE = "10Gi";

export const FIXES = defineFixes({
  longhornRelease: { rank: RANK.setting, alternatives: [[longhornRelease]] },
  longhornFailover: { rank: RANK.setting, alternatives: [[longhornFailover]] },
  longhornReplicas: { rank: RANK.setting, alternatives: eachOf(...[2, 3].map(longhornReplicas)) },
  // A misplaced volume also explains why its pod stays Pending later, when other reasons are reported.
  lateBinding: { rank: RANK.first, alternatives: [[lateBinding]] },
  claim: { rank: RANK.setting, alternatives: [[claim]] },
});

function longhornRelease(situation: Situation): ReturnType<Proposal> {
  const change = longhornSetting(
    situation,
    "nodeDownPodDeletionPolicy",
    "delete-both-statefulset-and-deployment-pod",
    "Longhorn then deletes pods on a lost node by force, even if that node is only cut off.",
  );
  return (
    change && { ...change, manualSteps: [...secondReplicaSteps(situation), ...(change.manualSteps ?? [])] }
  );
}

function longhornFailover(situation: Situation): ReturnType<Proposal> {
  return withManualSteps(
    longhornSetting(situation, "rwxVolumeFastFailover", true, "The setting is experimental."),
    [
      `Once Longhorn's ${LONGHORN_NAMES.rwxVolumeFastFailover} is on, stop all pods of each ReadWriteMany volume and start them again. A volume that stays attached keeps the old setting.`,
    ],
  );
}

function lateBinding(situation: Situation): ReturnType<Proposal> {
  const source = writtenClass(situation, parseSubject(situation.subject).name);
  if (source === undefined) return undefined;
  const { files, subject } = situation;
  const edits = setMembers(source, [], { volumeBindingMode: "WaitForFirstConsumer" });
  const cost = "A new claim stays Pending until its first pod is scheduled.";
  return withManualSteps(changeTo(subject, "volumeBindingMode: WaitForFirstConsumer", edits, cost), [
    ...updateSteps(files, edits),
    `${AFTER} copy each volume of ${nameText(subject)} that is in the wrong zone to a new claim. A volume that exists stays in its zone.`,
  ]);
}

function claim({ files, subject }: Situation): ReturnType<Proposal> {
  const target = files.canEditManifests ? files.manifests().target(subject) : undefined;
  if (target === undefined) return undefined;
  const { workload, source, paths, manifests, name } = target;
  const data = workloadsOf([workload], manifests.configuration).flatMap(dataVolumesOf);
  if (data.some((one) => one.claimName ?? one.volumeClaimTemplate)) return undefined;
  const path = [...(paths.pod ?? []), "volumes"];
  const volumes = itemsAt(source?.manifest, path);
  const own = volumes.filter((one) => one.emptyDir && data.some((volume) => volume.name === one.name));
  const [volume] = own;
  if (
    source === undefined ||
    source.manifest.kind !== "StatefulSet" ||
    volume === undefined ||
    own.length > 1
  )
    return { obstacle: `A claim for ${name} is tried only in place of the one emptyDir of a StatefulSet.` };
  const storage = valueAt(volume, ["emptyDir", "sizeLimit"]) ?? CLAIM_SIZE;
  const spec = { accessModes: ["ReadWriteOnce"], resources: { requests: { storage } } };
  const { length } = itemsAt(source.manifest, ["spec", "volumeClaimTemplates"]);
  const edits: Edit[] = [
    { op: "remove", object: source.key, path: [...path, volumes.indexOf(volume)] },
    {
      op: "set",
      object: source.key,
      path: ["spec", "volumeClaimTemplates", length],
      value: { metadata: { name: volume.name }, spec },
    },
  ];
  const of = nameText(subject);
  return {
    of,
    summary: `volume ${volume.name}: emptyDir -> a claim`,
    edits,
    caveats: [`Each pod needs a volume, and ${of} is down while its data is moved.`],
    manualSteps: [
      `Before any other step, stop the writes to ${of} and export the data in its volume ${volume.name}. An emptyDir is deleted with its pod.`,
      ...updateSteps(files, edits),
      `${AFTER} delete the old pods of ${of}, and import the data into the new ones.`,
    ],
    assumes: `each claim has ${storage} of the default StorageClass`,
  };
}

function longhornReplicas(count: number): Proposal {
  return (situation) => {
    const name = longhornClassOf(situation)?.metadata.name;
    const source = name === undefined ? undefined : writtenClass(situation, name);
    const { numberOfReplicas, dataLocality } = (source?.manifest.parameters ?? {}) as Record<string, unknown>;
    if (source === undefined || String(numberOfReplicas) !== "1") return undefined;
    const members = {
      numberOfReplicas: String(count),
      ...(dataLocality === "strict-local" && { dataLocality: "best-effort" }),
    };
    const edits = setMembers(source, ["parameters"], members);
    const cost = `Volumes take ${count} times the disk space, and writes are slower.`;
    // Longhorn's webhook rejects both updates of a strict-local volume while it is attached.
    const localitySteps = members.dataLocality
      ? [
          `${BEFORE} detach each existing volume of StorageClass ${name} by stopping its pod, set its dataLocality to best-effort in Longhorn, and start the pod again.`,
        ]
      : [];
    return withManualSteps(changeTo(`storageclass/${name}`, `numberOfReplicas 1 -> ${count}`, edits, cost), [
      ...localitySteps,
      `${BEFORE} set numberOfReplicas to ${count} on each existing volume of StorageClass ${name} in Longhorn, and wait until it is healthy. A change of the class reaches only new volumes.`,
      ...updateSteps(situation.files, edits),
    ]);
  };
}

/** The deletion policy holds for all classes. A volume that exists has the replicas of the user's own files. */
function secondReplicaSteps({ files, model }: Situation): string[] {
  const names = model.objects.flatMap((one) => {
    if (one.kind !== "StorageClass" || one.replicas?.product !== "longhorn") return [];
    const written = writtenClass({ files: files.original }, one.metadata.name);
    const count = valueAt(written?.manifest, ["parameters", "numberOfReplicas"]) ?? one.replicas.count;
    return Number(count) === 1 ? one.metadata.name : [];
  });
  return names.length === 0
    ? []
    : [
        `Do not switch on Longhorn's ${LONGHORN_NAMES.nodeDownPodDeletionPolicy} while a volume of StorageClass ${listText(names, names.length)} has one replica. Its pod would be deleted by force, although its only data is on the lost node.`,
      ];
}

/** If nothing states the setting, it becomes a Setting beside the StorageClass. */
function longhornSetting(
  situation: Situation,
  key: keyof typeof LONGHORN_NAMES,
  value: string | boolean,
  cost: string,
): Change | undefined {
  const { files } = situation;
  const name = LONGHORN_NAMES[key];
  const storageClass = writtenClass(situation, longhornClassOf(situation)?.metadata.name ?? "");
  const all = files.manifests().written.all();
  const inManifests = (beside: WrittenObject): Edit[] => {
    if (longhornSettingsIn(all.map(({ manifest }) => manifest))[key] === value) return [];
    const [source, path] = longhornPlaceIn(all, key) ?? [];
    if (source === undefined || path === undefined) {
      const metadata = { name, namespace: "longhorn-system" };
      const manifest = {
        apiVersion: "longhorn.io/v1beta2",
        kind: "Setting",
        metadata,
        value: String(value),
      };
      return [{ op: "create", object: keyOfManifest(manifest), manifest, beside: beside.key }];
    }
    if (path.at(-1) !== LONGHORN_FILE)
      return [{ op: "set", object: source.key, path, value: path.length > 1 ? value : String(value) }];
    const lines = String(valueAt(source.manifest, path) ?? "")
      .split("\n")
      .filter((line) => line !== "" && !line.startsWith(`${name}:`));
    return [{ op: "set", object: source.key, path, value: [...lines, `${name}: ${value}`, ""].join("\n") }];
  };
  const isInScenario = storageClass === undefined || files.field(["longhorn", key]) !== undefined;
  const edits = isInScenario ? files.set(["longhorn"], { [key]: value }) : inManifests(storageClass);
  if (edits.length === 0) return undefined;
  // Longhorn watches the ConfigMap of its settings, so no pod needs a restart.
  const manualSteps = isInScenario
    ? [scenarioOnlyStep(`Set Longhorn's ${name} to ${value}`)]
    : deletionSteps(files, edits);
  return { of: "Longhorn", summary: `${name}: ${value}`, edits, caveats: [cost], manualSteps };
}

/** The subject is the class, or a workload that uses it. */
function longhornClassOf({ model: { objects }, subject }: Situation): StorageClass | undefined {
  return objects
    .filter((one) => one.kind === "StorageClass")
    .find(
      (one) =>
        one.longhorn &&
        (subject === `storageclass/${one.metadata.name}` || usersOfClass(one, objects).includes(subject)),
    );
}

export function writtenClass({ files }: Pick<Situation, "files">, name: string): WrittenObject | undefined {
  return files.canEditManifests
    ? files.manifests().written.get(manifestKey("storage.k8s.io", "StorageClass", "", name))
    : undefined;
}
