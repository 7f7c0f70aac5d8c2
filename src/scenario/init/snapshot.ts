/** Converts a cluster snapshot to the manifests of a scenario. */

import {
  type ManifestGroup,
  reducedSnapshot,
  renderManifests,
  type Snapshot,
} from "../../kube/read/snapshot.ts";
import type { TextFile } from "../../kube/read/texts.ts";
import { KNOWN_PRODUCTS } from "../../products/known-products.ts";
import { withNamedServices } from "../evidence/named-services.ts";
import { evidenceToCopy } from "./copied-evidence.ts";

/** The folder, next to the scenario, that holds a snapshot's objects. */
export const MANIFESTS_FOLDER = "manifests";

/** Returns the files that hold the snapshot's objects. `owned` keeps the pods that controllers own. */
export function snapshotFiles(snapshot: Snapshot, owned = true): TextFile[] {
  const { leftOut = [] } = snapshot;
  const evidence = evidenceToCopy(snapshot);
  return manifestFiles([
    ...reducedSnapshot(snapshot, KNOWN_PRODUCTS, { owned }).map(({ name, manifests }) => ({
      name,
      manifests: withNamedServices(manifests, evidence),
    })),
    ...(leftOut.length === 0 ? [] : [{ name: "not-simulated", manifests: leftOut }]),
  ]);
}

export function manifestFiles(groups: readonly ManifestGroup[]): TextFile[] {
  return groups
    .flatMap(renderManifests)
    .map(({ path, text }) => ({ path: `${MANIFESTS_FOLDER}/${path}`, text }));
}
