import { valueAt } from "../../base/units/plain-data.ts";
import { writtenObjects } from "../../remedies/fixes/entry-settings.ts";
import type { EditedFiles } from "../../remedies/fixes/files.ts";
import type { ProductEdits } from "../../remedies/fixes/product-edits.ts";
import { type Edit, keyOfManifest } from "../../remedies/manifests/edits.ts";
import { setMembers } from "../../remedies/workloads/remedy.ts";

export const EDITS: ProductEdits = {
  traffic: { bfd, bfdRequirement: "MetalLB needs its FRR mode for that." },
};

/** MetalLB uses BFD only for the peers that name a profile. */
function bfd(files: EditedFiles, name: string): { edits: Edit[]; step: string } | undefined {
  const peers = writtenObjects(files).filter(
    ({ manifest }) => manifest.kind === "BGPPeer" && !valueAt(manifest, ["spec", "bfdProfile"]),
  );
  const [firstPeer] = peers;
  if (firstPeer === undefined) return undefined;
  const profile = `${name}-bfd`;
  const manifest = {
    apiVersion: "metallb.io/v1beta1",
    kind: "BFDProfile",
    metadata: { name: profile, namespace: valueAt(firstPeer.manifest, ["metadata", "namespace"]) },
    spec: { detectMultiplier: 3 },
  };
  return {
    edits: [
      { op: "create", object: keyOfManifest(manifest), manifest, beside: firstPeer.key },
      ...peers.flatMap((peer) => setMembers(peer, ["spec"], { bfdProfile: profile })),
    ],
    step: `Run MetalLB in its FRR mode, and enable BFD on the routers that are the peers of ${name}.`,
  };
}
