/** Fixes for StorageClasses, and for data that is on no lasting volume. */
import { parseSubject } from "../../base/metrics/subject.ts";
import { valueAt } from "../../base/units/plain-data.ts";
import { nameText } from "../../base/words.ts";
import { dataVolumesOf } from "../../scenario/applications/data-storage.ts";
import { workloadsOf } from "../../scenario/applications/workloads.ts";
import { type Edit, manifestKey, type WrittenObject } from "../manifests/edits.ts";
import { itemsAt, setMembers } from "../workloads/remedy.ts";
import { defineFixes, type Proposal, RANK, type Situation } from "./fix.ts";
import { AFTER, updateSteps, withManualSteps } from "./manual-steps.ts";
import { changeTo } from "./store.ts";

const CLAIM_SIZE = "10Gi";

export const FIXES = defineFixes({
  // A misplaced volume also explains why its pod stays Pending later, when other reasons are reported.
  lateBinding: { rank: RANK.first, alternatives: [[lateBinding]] },
  claim: { rank: RANK.setting, alternatives: [[claim]] },
});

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

export function writtenClass({ files }: Pick<Situation, "files">, name: string): WrittenObject | undefined {
  return files.canEditManifests
    ? files.manifests().written.get(manifestKey("storage.k8s.io", "StorageClass", "", name))
    : undefined;
}
