/** Converts a cluster snapshot to the manifests of a scenario. */
import { renderSnapshot, type Snapshot } from "../../kube/read/snapshot.js";
import { assumedStorage } from "../../kube/read/storage.js";
import type { TextFile } from "../../kube/read/texts.js";
import { writeYaml } from "../../kube/read/yaml.js";

/**
 * Returns the files of the `manifests/` folder, which hold the snapshot's objects. If a PersistentVolumeClaim
 * needs a StorageClass or PersistentVolume that the snapshot lacks, a placeholder is added for it.
 */
export function snapshotManifests(
  snapshot: Snapshot,
  owned: boolean,
  warn: (line: string) => void,
): TextFile[] {
  const files = renderSnapshot(snapshot, { owned });
  const storage = assumedStorage(snapshot.objects);
  if (storage.length > 0) {
    const path = "assumed-storage.yaml";
    const names = storage.map(
      ({ kind, metadata }) => `${String(kind)} ${(metadata as { name: string }).name}`,
    );
    warn(
      `warning: the snapshot has no ${names.join(", no ")}; manifests/${path} has placeholders for them (to get the real ones, run kubectl get storageclasses,pv,pvc)`,
    );
    const head =
      "# Placeholders: the snapshot has PersistentVolumeClaims, but not their StorageClasses or PersistentVolumes.\n";
    files.push({ path, text: head + storage.map(writeYaml).join("---\n") });
  }
  return files.map(({ path, text }) => ({ path: `manifests/${path}`, text }));
}
