/** Lets a Pending pod use nodes that one of its rules excludes. A rule may be deliberate, so each change comes with a question. */
import { isDeepEqual, valueAt } from "../../../base/units/plain-data.ts";
import { listText } from "../../../base/words.ts";
import { Placements } from "../../../cluster/results/placement.ts";
import { CONTROL_PLANE_TAINTS } from "../../../kube/api/well-known.ts";
import { tieToNode } from "../../manifests/node-ties.ts";
import { holdsData } from "../../manifests/replication.ts";
import { questionFor } from "../../safety.ts";
import { ifChanged, itemsAt, orNothing, type Remedy, setMembers } from "../../workloads/remedy.ts";
import { defineFixes, type Proposal, RANK, type Situation } from "../fix.ts";
import { relaxesIsolation } from "../isolation.ts";
import { ofWorkload } from "../workloads.ts";

const REQUIRED = "requiredDuringSchedulingIgnoredDuringExecution";
const PREFERRED = "preferredDuringSchedulingIgnoredDuringExecution";
/** The highest weight of a preferred term. */
const WEIGHT_MAX = 100;

export const FIXES = defineFixes({
  tolerateTaint: { rank: RANK.setting, alternatives: [[relaxing(toleration)]] },
  preferNodes: { rank: RANK.costly, alternatives: [[relaxing(preferredNodes)]] },
  preferPods: { rank: RANK.setting, alternatives: [[relaxing(() => preferredPods)]] },
  scheduleAnyway: { rank: RANK.costly, alternatives: [[relaxing(() => scheduleAnyway)]] },
});

function relaxing(remedyFor: (situation: Situation) => Remedy): Proposal {
  return (situation) => {
    const proposal = ofWorkload(remedyFor(situation));
    // A rule that an earlier change has added is taken back by dropping that change.
    if (proposal({ ...situation, files: situation.files.original }) === undefined) return undefined;
    const change = proposal(situation);
    if (change === undefined || "obstacle" in change || !relaxesIsolation(situation, change.edits))
      return change;
    return { obstacle: `To let the pods of ${change.of} use other nodes would weaken their isolation.` };
  };
}

/** A taint reserves its nodes. It speaks against the change if another workload has the toleration for them. */
function toleration({ root, model }: Situation): Remedy {
  const keys = (root?.kind === "rejected" ? root.reasons : []).flatMap((reason) =>
    reason.code === "taint" && reason.taint ? reason.taint.key : [],
  );
  const taint = model.topology.nodes
    .flatMap(({ taints }) => taints)
    .find(({ key }) => keys.includes(key) && !CONTROL_PLANE_TAINTS.includes(key));
  return ({ source, paths, name, workload }) => {
    if (taint === undefined || source === undefined || paths.pod === undefined) return undefined;
    const { key, value, effect } = taint;
    const added =
      value === "" ? { key, operator: "Exists", effect } : { key, operator: "Equal", value, effect };
    const written = itemsAt(source.manifest, [...paths.pod, "tolerations"]);
    if (written.some((other) => isDeepEqual(other, added))) return undefined;
    const { nodeSelector, affinity } = workload.template.spec;
    // A pod that selects the tainted nodes is meant for them, and has only forgotten the toleration.
    const selectsNodes =
      Object.keys(nodeSelector).length > 0 || affinity?.nodeAffinity?.required !== undefined;
    return {
      summary: `tolerate the taint ${key}`,
      edits: setMembers(source, paths.pod, { tolerations: [...written, added] }),
      caveat: "The pods then take capacity from those for which the nodes are reserved.",
      question: questionFor(
        `May ${name} run on the nodes with the taint ${key}?`,
        "The taint reserves them.",
        !selectsNodes,
      ),
    };
  };
}

/** The pods keep using the selected nodes while these have free capacity. */
function preferredNodes({ model }: Situation): Remedy {
  return (target) => {
    const { source, paths, name, workload } = target;
    if (source === undefined || paths.nodeSelector === undefined || paths.affinity === undefined)
      return undefined;
    const path = [...paths.affinity, "nodeAffinity"];
    const labels = Object.entries(valueAt(source.manifest, [...paths.nodeSelector, "nodeSelector"]) ?? {});
    const expressions = labels.map(([key, value]) => ({ key, operator: "In", values: [value] }));
    const terms = itemsAt(source.manifest, [...path, REQUIRED, "nodeSelectorTerms"]);
    const preferences = [...(labels.length > 0 ? [{ matchExpressions: expressions }] : []), ...terms];
    if (preferences.length === 0) return undefined;
    const preferred = [
      ...itemsAt(source.manifest, [...path, PREFERRED]),
      ...preferences.map((preference) => ({ weight: WEIGHT_MAX, preference })),
    ];
    const pod = { namespace: workload.metadata.namespace, ...workload.template };
    const hasNodes = new Placements(model).eligibleNodes(pod).length > 0;
    const rules = [
      ...(labels.length > 0 ? ["nodeSelector"] : []),
      ...(terms.length > 0 ? ["nodeAffinity"] : []),
    ];
    return {
      summary: `a preference instead of the required ${listText(rules)}`,
      edits: [
        ...setMembers(source, path, { [PREFERRED]: preferred, [REQUIRED]: undefined }),
        ...setMembers(source, paths.nodeSelector, { nodeSelector: undefined }),
      ],
      caveat: "The pods can then run on any kind of node.",
      question: {
        text: `Can ${name} run on other kinds of nodes too?`,
        detail: "It may need their architecture, their devices or their network.",
        objection:
          tieToNode(target) ?? (hasNodes ? "It selects a kind of node that the cluster has." : undefined),
      },
    };
  };
}

const preferredPods: Remedy = ({ source, paths, name }) => {
  if (source === undefined || paths.affinity === undefined) return undefined;
  const path = [...paths.affinity, "podAffinity"];
  const terms = itemsAt(source.manifest, [...path, REQUIRED]);
  if (terms.length === 0) return undefined;
  const preferred = terms.map((podAffinityTerm) => ({ weight: WEIGHT_MAX, podAffinityTerm }));
  return {
    summary: "a preference instead of the required podAffinity",
    edits: setMembers(source, path, {
      [PREFERRED]: [...itemsAt(source.manifest, [...path, PREFERRED]), ...preferred],
      [REQUIRED]: undefined,
    }),
    caveat: "Requests between these pods may cross nodes and zones.",
    question: {
      text: `Can ${name} run apart from the pods that its podAffinity names?`,
      detail: "They may share a volume or a socket of their node.",
    },
  };
};

const scheduleAnyway: Remedy = (target) => {
  const { source, paths, name } = target;
  if (source === undefined || paths.spread === undefined) return undefined;
  // The API server allows minDomains only with DoNotSchedule, and only one constraint for each key and strength.
  const constraints = itemsAt(source.manifest, [...paths.spread, "topologySpreadConstraints"])
    .map(({ minDomains: _, ...constraint }) => ({ ...constraint, whenUnsatisfiable: "ScheduleAnyway" }))
    .filter(
      (constraint, index, all) =>
        index ===
        all.findIndex((other) => valueAt(other, ["topologyKey"]) === valueAt(constraint, ["topologyKey"])),
    );
  return ifChanged({
    summary: "whenUnsatisfiable DoNotSchedule -> ScheduleAnyway",
    topic: "spread",
    edits: setMembers(source, paths.spread, { topologySpreadConstraints: orNothing(constraints) }),
    caveat: "The pods can then gather in one zone or on one node.",
    question: {
      text: `May the pods of ${name} be spread unevenly?`,
      objection: holdsData(target) ? "They hold data, and the manifest keeps its copies apart." : undefined,
    },
  });
};
