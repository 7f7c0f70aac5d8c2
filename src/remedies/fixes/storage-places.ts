import { listText } from "../../base/words.ts";
import { LABEL_ZONE } from "../../kube/api/well-known.ts";
import { itemsAt, setMembers } from "../workloads/remedy.ts";
import { defineFixes, type Proposal, RANK, type Situation } from "./fix.ts";
import { changeTo } from "./store.ts";

const REQUIRED = ["affinity", "nodeAffinity", "requiredDuringSchedulingIgnoredDuringExecution"];

export const FIXES = defineFixes({
  nearStorage: { rank: RANK.setting, alternatives: [[nearStorage]] },
});

/** Keeps a workload out of the centres in which its storage has no replica. */
function nearStorage({ files, model, subject, cause }: Situation): ReturnType<Proposal> {
  const { source, paths } = (files.canEditManifests && files.manifests().target(subject)) || {};
  const stores = model.placedStores?.filter(({ name }) => name === cause?.facts?.storage?.of) ?? [];
  const zones = model.topology.centres.flatMap(({ id, name }) =>
    stores.some(({ centres }) => centres.includes(id)) ? name : [],
  );
  const hasOtherZones = model.topology.nodes.some(({ labels }) => !zones.includes(labels[LABEL_ZONE] ?? ""));
  if (source === undefined || paths?.pod === undefined || zones.length === 0 || !hasOtherZones)
    return undefined;
  const path = [...paths.pod, ...REQUIRED];
  const terms = itemsAt(source.manifest, [...path, "nodeSelectorTerms"]);
  const expressions = terms.flatMap((term) => itemsAt(term, ["matchExpressions"]));
  if (expressions.some(({ key }) => key === LABEL_ZONE)) return undefined;
  // A node must match one of the terms, so each of them gets the requirement.
  const nodeSelectorTerms = (terms.length > 0 ? terms : [{}]).map((term) => ({
    ...term,
    matchExpressions: [
      ...itemsAt(term, ["matchExpressions"]),
      { key: LABEL_ZONE, operator: "In", values: zones },
    ],
  }));
  const edits = setMembers(source, path, { nodeSelectorTerms });
  const cost = "Its pods stay Pending if those zones are full.";
  return changeTo(subject, `nodeAffinity to ${listText(zones, zones.length)}`, edits, cost);
}
