/** Finds a workload that has one pod, and the volumes with its data, which work by hand replaces. */
import { formatQuantity } from "../../../base/units/quantity.ts";
import type { Volume } from "../../../kube/api/pods.ts";
import type { PersistentVolumeClaim } from "../../../kube/api/storage.ts";
import { workloadSize } from "../../../kube/rules/workload-kinds.ts";
import { dataVolumesOf } from "../../../scenario/applications/data-storage.ts";
import { workloadsOf } from "../../../scenario/applications/workloads.ts";
import { type Edit, keyOfManifest, type WrittenObject } from "../../manifests/edits.ts";
import { autoscalerOf, type FixTarget } from "../../manifests/targets.ts";
import type { Situation } from "../fix.ts";

export const POD_PATH = ["spec", "template", "spec"];

/** For a volume whose size the manifests do not state. Nothing that is simulated depends on it. */
const VOLUME_SIZE = "10Gi";

export interface WrittenWorkload {
  readonly target: FixTarget;
  readonly source: WrittenObject;
}

/** Returns a Deployment or StatefulSet of the user's own. That of a snapshot has running pods, which no edit would replace. */
export function writtenWorkloadOf({ files, subject }: Situation): WrittenWorkload | undefined {
  const target = files.canEditManifests ? files.manifests().target(subject) : undefined;
  const source = target?.source;
  if (target === undefined || source === undefined || target.workload.metadata.uid !== "") return undefined;
  return source.manifest.kind === "Deployment" || source.manifest.kind === "StatefulSet"
    ? { target, source }
    : undefined;
}

export function onlyPodOf(situation: Situation): WrittenWorkload | undefined {
  const written = writtenWorkloadOf(situation);
  const isSingle =
    written && workloadSize(written.target.workload) === 1 && autoscalerOf(written.target) === undefined;
  return isSingle ? written : undefined;
}

/** Leaves out the volumes that hold no data, such as ConfigMaps. */
export function dataVolumesIn({ workload, manifests }: FixTarget): Volume[] {
  return workloadsOf([workload], manifests.configuration)
    .flatMap(dataVolumesOf)
    .filter(
      ({ claimName, volumeClaimTemplate, ephemeral, disk, local, inMemory }) =>
        (claimName ?? volumeClaimTemplate ?? ephemeral ?? disk ?? local ?? inMemory) !== undefined,
    );
}

export function claimOf({ claimName }: Volume, { neighbours }: FixTarget): PersistentVolumeClaim | undefined {
  const claims = neighbours.filter((object) => object.kind === "PersistentVolumeClaim");
  return claims.find(({ metadata }) => metadata.name === claimName);
}

export function sizeOfVolume(volume: Volume, target: FixTarget): string {
  const size = claimOf(volume, target)?.spec.storage ?? volume.emptyDir?.sizeLimit;
  return size ? formatQuantity(size) : VOLUME_SIZE;
}

/** Returns no edit if an earlier change has added the class. */
export function newClass(
  { manifests }: FixTarget,
  name: string,
  provisioner: string,
  beside: WrittenObject,
): Edit[] {
  const manifest = {
    apiVersion: "storage.k8s.io/v1",
    kind: "StorageClass",
    metadata: { name },
    provisioner,
    volumeBindingMode: "WaitForFirstConsumer",
  };
  const object = keyOfManifest(manifest);
  return manifests.written.get(object) ? [] : [{ op: "create", object, manifest, beside: beside.key }];
}
