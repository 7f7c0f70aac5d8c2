import { candidatesOf } from "../../remedies/workloads/candidates.ts";
import { type Loss, lostPods, lostQuorum, placed, placementOf, singlePoint } from "../detection/outages.ts";
import { outageTitle } from "../titles.ts";
import { ZONE_SPREAD } from "./examples.ts";
import type { Explanation, Impact, Rule } from "./rule.ts";

export const pinnedPlacement: Rule = {
  summary: "Replicas that may only run in one zone or on one node",
  help: {
    description:
      "A `nodeSelector`, `nodeName` or required affinity restricts all replicas to one zone or one node. They fail together, and their replacements stay Pending until that zone or node is back.",
    remedy:
      "Remove the restriction or widen it to several zones, and spread the replicas. If it selects a node pool, give that pool nodes in several zones.",
    example: `spec:\n${ZONE_SPREAD}`,
  },
  detect: { outage: pinnedPods },
  title: outageTitle,
  treatment: {
    candidates: candidatesOf("unpin"),
    advice:
      "Let the pods run in several zones, for example by adding nodes that match their constraints there.",
  },
  concernsOnePlace: true,
};

function pinnedPods(impact: Impact): Explanation | undefined {
  const quorum = lostQuorum(impact);
  if (quorum !== undefined)
    return explain(impact, quorum, `${quorum.needs}, and ${quorum.lostCount} of them run there`);
  const lost = lostPods(impact);
  if (lost === undefined || singlePoint(impact) !== undefined) return undefined;
  return explain(impact, lost, `${lost.pods} ${lost.lostCount === 1 ? "runs" : "run"} there`);
}

function explain(impact: Impact, loss: Loss, clause: string): Explanation | undefined {
  const placement = placementOf(impact, loss.main);
  const isConfined = placement.kind === "pinned" || placement.kind === "nowhereElse";
  return isConfined ? placed(loss, clause, placement) : undefined;
}
