import { nameText, subjectText } from "../../base/words.ts";
import { fieldOfRoot } from "../../outages/diagnosis/blame.ts";
import { candidatesOf } from "../../remedies/workloads/candidates.ts";
import { onlyPod, singlePoint } from "../detection/outages.ts";
import { exclusiveClaims } from "../detection/workload-facts.ts";
import { outageTitle } from "../titles.ts";
import type { Explanation, Impact, Rule } from "./rule.ts";

export const singleVolume: Rule = {
  summary: "A workload whose pods all depend on one volume that attaches to one node",
  help: {
    description:
      "The pods of the Service need one volume that attaches to one node at a time. A zonal disk cannot move to another zone, so the Service is down for as long as that zone is. After a node failure, the replacement pod waits until the volume is detached from the lost node.",
    remedy:
      "More replicas do not help while they share the volume. Replicate the data with a database operator, use a managed service, or use storage that spans zones and have lost nodes deleted or marked out of service. If the outage is tolerable, accept the finding.",
  },
  detect: { outage: onlyVolume },
  title: outageTitle,
  treatment: {
    candidates: candidatesOf("replicas"),
    advice: "Keep a second copy of the data in another zone.",
  },
  needsOutageToRollOut: true,
};

function onlyVolume(impact: Impact): Explanation | undefined {
  const single = singlePoint(impact);
  if (single === undefined) return undefined;
  const { workload, sharedClaim } = single;
  if (exclusiveClaims(impact.setup, workload).length === 0) return undefined;
  if (sharedClaim === undefined)
    return onlyPod(impact, workload, ", with its data on one ReadWriteOnce volume");
  const why = `All replicas of ${subjectText(workload)} share the ReadWriteOnce claim ${nameText(sharedClaim)}, which attaches to one node at a time.`;
  return {
    workloads: [workload],
    why,
    field: fieldOfRoot({ kind: "sharedClaim", claim: sharedClaim }, workload),
  };
}
