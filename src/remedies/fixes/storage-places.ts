/** Fixes for where the users and the servers of replicated storage may run. */
import { parseSubject } from "../../base/metrics/subject.ts";
import { listText, nameText } from "../../base/words.ts";
import { LABEL_ZONE } from "../../kube/api/well-known.ts";
import { itemsAt, setMembers } from "../workloads/remedy.ts";
import { defineFixes, type Proposal, RANK, type Situation } from "./fix.ts";
import { scenarioOnlyStep, updateSteps, withManualSteps } from "./manual-steps.ts";
import { changeTo } from "./store.ts";
import { writtenClass } from "./volumes.ts";

const REQUIRED = ["affinity", "nodeAffinity", "requiredDuringSchedulingIgnoredDuringExecution"];

export const FIXES = defineFixes({
  nearStorage: { rank: RANK.setting, alternatives: [[nearStorage]] },
  anyServerNode: { rank: RANK.setting, alternatives: [[anyServerNode]] },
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
