import { candidatesOf } from "../../remedies/workloads/candidates.ts";
import { shorterTolerations } from "../../remedies/workloads/pods.ts";
import { lostPods, placed, placementOf, runThere } from "../detection/outages.ts";
import { outageTitle } from "../titles.ts";
import { ZONE_SPREAD } from "./examples.ts";
import type { Explanation, Impact, Rule } from "./rule.ts";

export const replicasNotSpread: Rule = {
  summary: "Replicas that the scheduler can put in one zone or on one node",
  help: {
    description:
      "The workload has several replicas, but nothing requires them to run apart. The scheduler only prefers to spread them, and other scores outweigh that preference when some nodes have more free capacity than others. If all replicas share a zone or node, its failure takes the Service down as if it had one replica. The finding is critical if they share one in a snapshot or on every placement, and otherwise a warning.",
    remedy:
      "Require the replicas to spread over zones. With `nodeTaintsPolicy: Honor`, the constraint ignores a lost zone, so replacements can start in the others.",
    example: `spec:\n${ZONE_SPREAD}`,
  },
  detect: { outage: replicasTogether },
  title: outageTitle,
  treatment: {
    candidates: candidatesOf("spread", "unpin"),
    mitigation: shorterTolerations,
    advice: "Spread the pods over zones with topologySpreadConstraints or a podAntiAffinity.",
  },
  dependsOnPlacement: true,
};

function replicasTogether(impact: Impact): Explanation | undefined {
  const lost = lostPods(impact);
  if (lost === undefined || lost.lostCount === 1) return undefined;
  return placed(lost, `${lost.pods} ${runThere(impact)}`, placementOf(impact, lost.main));
}
