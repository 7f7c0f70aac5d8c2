import { listText, subjectText } from "../../base/words.ts";
import { podsOf } from "../detection/workload-facts.ts";
import { outageTitle } from "../titles.ts";
import { type Explanation, type Impact, type Rule, rated } from "./rule.ts";

export const spotNodesOnly: Rule = {
  summary: "A Service that depends on spot nodes",
  help: {
    description:
      "A provider reclaims spot nodes with a notice of 2 minutes on AWS and 30 seconds on Google Cloud and Azure, whatever the PodDisruptionBudgets say. Nodes of one machine type are often reclaimed together. The finding is a warning if the loss of all spot nodes takes the Service down. It is `info` if all its pods run on spot nodes, but move to other nodes in time.",
    remedy:
      "Keep enough replicas on on-demand nodes, for example with a topology spread constraint over the capacity type label, or with a second Deployment behind the same Service. If the outage is tolerable, accept the finding.",
  },
  detect: {
    outage: onSpotNodes,
    inTrial: (impact, isOutage) =>
      isOutage || !hasOnlySpotPods(impact) ? [] : rated("info", onSpotNodes(impact)),
  },
  title: (parts) =>
    parts.severity === "info" ? `${parts.name} runs on spot nodes alone` : outageTitle(parts),
  treatment: { candidates: [], advice: "Keep enough of its replicas on on-demand nodes." },
};

function onSpotNodes(impact: Impact): Explanation | undefined {
  if (impact.timed.trial.kind !== "spotInterruption") return undefined;
  const workloads = impact.target.backends;
  const { all, hit } = podsOf(impact, workloads);
  const owners = listText(workloads.map(subjectText));
  const pods =
    hit.length === all.length
      ? `Every pod of ${owners} runs`
      : `Of the ${all.length} pods of ${owners}, ${hit.length} ${hit.length === 1 ? "runs" : "run"}`;
  const why = `${pods} on a spot node, which goes at the end of its notice whatever a PodDisruptionBudget says.`;
  return { workloads, why, field: undefined, isWorstCase: true };
}

function hasOnlySpotPods(impact: Impact): boolean {
  if (impact.timed.trial.kind !== "spotInterruption") return false;
  const { all, hit } = podsOf(impact, impact.target.backends);
  return all.length > 0 && hit.length === all.length;
}
