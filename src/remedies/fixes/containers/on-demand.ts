/** Keeps the pods of a workload off spot nodes. */

import { isDeepEqual, valueAt } from "../../../base/units/plain-data.ts";
import { PROVIDERS } from "../../../kube/providers/table.ts";
import type { Mapping } from "../../../kube/read/operators/manifest.ts";
import { itemsAt, setMembers } from "../../workloads/remedy.ts";
import { defineFixes, type Proposal, RANK, type Situation } from "../fix.ts";
import { ofWorkload } from "../workloads.ts";

const SPOT_LABELS = Object.values(PROVIDERS).flatMap(({ spot }) => Object.entries(spot?.labels ?? {}));
const REQUIRED = "requiredDuringSchedulingIgnoredDuringExecution";

export const FIXES = defineFixes({
  onDemand: { rank: RANK.costly, alternatives: [[onDemand]] },
});

/** The rule is `NotIn`, because an on-demand node lacks the label at some providers. A node must match one of the terms. */
function onDemand(situation: Situation): ReturnType<Proposal> {
  const { nodes } = situation.model.topology;
  const label = SPOT_LABELS.find(([key, value]) => nodes.some(({ labels }) => labels[key] === value));
  if (label === undefined)
    return { obstacle: "No label of the nodes shows which of them are spot instances." };
  const [key, value] = label;
  if (nodes.every(({ labels }) => labels[key] === value))
    return { obstacle: "The cluster has no on-demand node. Add a pool of them." };
  const rule = { key, operator: "NotIn", values: [value] };
  return ofWorkload(({ source, paths: { affinity, nodeSelector }, workload }) => {
    if (source === undefined || affinity === undefined) return undefined;
    const path = [...affinity, "nodeAffinity", REQUIRED];
    const terms = itemsAt(source.manifest, [...path, "nodeSelectorTerms"]);
    // Any other rule on the label stays, because it can exclude further kinds of nodes.
    const requiresSpot = (other: Mapping): boolean =>
      other.key === key && other.operator === "In" && isDeepEqual(other.values, [value]);
    const nodeSelectorTerms = (terms.length > 0 ? terms : [{}]).map((term) => ({
      ...term,
      matchExpressions: [
        ...itemsAt(term, ["matchExpressions"]).filter(
          (other) => !requiresSpot(other) && !isDeepEqual(other, rule),
        ),
        rule,
      ],
    }));
    const hasSpotAffinity = terms.some((term) => itemsAt(term, ["matchExpressions"]).some(requiresSpot));
    const asksForSpot =
      nodeSelector !== undefined &&
      valueAt(source.manifest, [...nodeSelector, "nodeSelector", key]) === value;
    return {
      summary: "only on-demand nodes",
      edits: [
        ...setMembers(source, path, { nodeSelectorTerms }),
        ...(asksForSpot ? setMembers(source, [...nodeSelector, "nodeSelector"], { [key]: undefined }) : []),
      ],
      caveat: "On-demand nodes cost more, and the pods stay Pending if those are full.",
      question:
        asksForSpot || hasSpotAffinity
          ? {
              text: `May ${workload.metadata.name} leave the spot nodes?`,
              detail: `Its ${asksForSpot ? "nodeSelector" : "nodeAffinity"} asks for them.`,
            }
          : undefined,
    };
  })(situation);
}
