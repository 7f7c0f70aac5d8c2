/** Replaces a pod that no controller owns with a Deployment. That is work by hand, because an object cannot change its kind. */
import { parseSubject } from "../../../base/metrics/subject.ts";
import { mappingAt } from "../../../base/units/plain-data.ts";
import { nameText } from "../../../base/words.ts";
import { manifestKey } from "../../manifests/edits.ts";
import { setMembers } from "../../workloads/remedy.ts";
import { defineFixes, type Proposal, RANK, type Situation } from "../fix.ts";
import { withKind } from "./other-kind.ts";

export const FIXES = defineFixes({
  ownedPod: { rank: RANK.setting, alternatives: [[ownedPod]] },
});

/** It keeps one replica. Whether it may run twice is then decided as for any other Deployment. */
function ownedPod({ files, subject }: Situation): ReturnType<Proposal> {
  const { kind, namespace = "", name } = parseSubject(subject);
  if (kind !== "pod" || !files.canEditManifests) return undefined;
  const source = files.manifests().written.get(manifestKey("", "Pod", namespace, name));
  const metadata = mappingAt(source?.manifest, "metadata");
  if (source === undefined || metadata.ownerReferences !== undefined) return undefined;
  const kindEdits = withKind(files, source, "Deployment");
  if ("obstacle" in kindEdits) return kindEdits;
  const { labels = { app: name }, annotations } = metadata;
  const { restartPolicy: _, ...spec } = mappingAt(source.manifest, "spec");
  const template = { metadata: { labels, ...(annotations !== undefined && { annotations }) }, spec };
  const members = { spec: { replicas: 1, selector: { matchLabels: labels }, template }, status: undefined };
  const of = nameText(subject);
  return {
    of,
    summary: "replace the Pod with a Deployment",
    edits: [...kindEdits, ...setMembers(source, [], members)],
    isWorkByHand: true,
    caveats: ["Its pods then have generated names."],
    manualSteps: [`Create a Deployment with the labels and the spec of ${of}, and delete the Pod.`],
  };
}
