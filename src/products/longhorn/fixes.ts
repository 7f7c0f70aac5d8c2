/** Fixes for Longhorn's settings, and for the parameters of its StorageClasses. */
import { parseSubject } from "../../base/metrics/subject.ts";
import { valueAt } from "../../base/units/plain-data.ts";
import { listText, nameText } from "../../base/words.ts";
import type { StorageClass } from "../../kube/api/storage.ts";
import { usersOfClass } from "../../kube/rules/storage-class-users.ts";
import {
  type Change,
  defineFixes,
  eachOf,
  type Proposal,
  RANK,
  type Situation,
} from "../../remedies/fixes/fix.ts";
import {
  BEFORE,
  deletionSteps,
  scenarioOnlyStep,
  updateSteps,
  withManualSteps,
} from "../../remedies/fixes/manual-steps.ts";
import { changeTo } from "../../remedies/fixes/store.ts";
import { writtenClass } from "../../remedies/fixes/volumes.ts";
import { type Edit, keyOfManifest, type WrittenObject } from "../../remedies/manifests/edits.ts";
import { setMembers } from "../../remedies/workloads/remedy.ts";
import { settingsOf } from "./classes.ts";
import { LONGHORN_FILE, LONGHORN_NAMES, longhornPlaceIn, longhornSettingsIn } from "./settings.ts";

export const FIXES = defineFixes({
  longhornRelease: { rank: RANK.setting, alternatives: [[longhornRelease]] },
  longhornFailover: { rank: RANK.setting, alternatives: [[longhornFailover]] },
  longhornReplicas: { rank: RANK.setting, alternatives: eachOf(...[2, 3].map(longhornReplicas)) },
  anyServerNode: { rank: RANK.setting, alternatives: [[anyServerNode]] },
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

/** Lets Longhorn start the NFS server of a ReadWriteMany volume on any worker. */
function anyServerNode(situation: Situation): ReturnType<Proposal> {
  const { files, subject } = situation;
  const source = writtenClass(situation, parseSubject(subject).name);
  const inClass = source
    ? [
        ...setMembers(source, ["parameters"], { shareManagerNodeSelector: undefined }),
        ...setMembers(source, [], { allowedTopologies: undefined }),
      ]
    : [];
  const inScenario = files.set(["longhorn"], { shareManagerNodeSelector: undefined });
  const cost = "The server can then run far from the pods that use it.";
  return withManualSteps(
    changeTo(subject, "its NFS servers may run on any worker", [...inClass, ...inScenario], cost),
    [
      ...updateSteps(files, inClass),
      ...(inScenario.length > 0
        ? [scenarioOnlyStep(`Remove the shareManagerNodeSelector of ${nameText(subject)}`)]
        : []),
    ],
  );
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
  const names = model.objects.flatMap((object) => {
    if (object.kind !== "StorageClass" || object.replicas?.product !== "longhorn") return [];
    const written = writtenClass({ files: files.original }, object.metadata.name);
    const count = valueAt(written?.manifest, ["parameters", "numberOfReplicas"]) ?? object.replicas.count;
    return Number(count) === 1 ? object.metadata.name : [];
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
    .filter((object) => object.kind === "StorageClass")
    .find(
      (storageClass) =>
        settingsOf(storageClass) &&
        (subject === `storageclass/${storageClass.metadata.name}` ||
          usersOfClass(storageClass, objects).includes(subject)),
    );
}
