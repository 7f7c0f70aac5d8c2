import { subjectText } from "../../base/words.ts";
import { fieldOfRoot } from "../../outages/diagnosis/blame.ts";
import { candidatesOf } from "../../remedies/workloads/candidates.ts";
import { rootText } from "../../report/phrases/roots.ts";
import { lostQuorum, placementOf } from "../detection/outages.ts";
import { outageTitle } from "../titles.ts";
import { ZONE_SPREAD } from "./examples.ts";
import type { Explanation, Impact, Rule } from "./rule.ts";

export const quorumSize: Rule = {
  summary: "A number of members that cannot keep a quorum when a zone or node fails",
  help: {
    description:
      "The application serves only while a majority of its members is available. With this number of members, the loss of one zone or node can leave no majority, however they are placed. Two members tolerate no failure, and four members in three zones have two in one zone.",
    remedy: "Run three or five members, spread over at least three zones.",
    example: `spec:\n  replicas: 3\n${ZONE_SPREAD}`,
  },
  detect: { outage: tooFewMembers },
  title: outageTitle,
  treatment: {
    candidates: candidatesOf("members"),
    advice:
      "A majority survives the loss of any zone only with an odd number of members in at least three zones.",
  },
};

function tooFewMembers(impact: Impact): Explanation | undefined {
  const lost = lostQuorum(impact);
  if (lost === undefined) return undefined;
  const { main, workloads, voters } = lost;
  const root = placementOf(impact, main, voters);
  if (root.kind !== "tooFewMembers") return undefined;
  const placement = impact.timed.trial.kind === "rollout" ? undefined : placementOf(impact, main);
  const pin = placement?.kind === "pinned" ? ` Also, ${rootText(placement)}.` : "";
  return {
    workloads,
    why: `${subjectText(main)} loses its quorum: ${rootText(root)}.${pin}`,
    field: fieldOfRoot(root, main),
  };
}
