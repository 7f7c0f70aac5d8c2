import { subjectText } from "../../base/words.ts";
import { workloadKindOfSubject } from "../../kube/rules/workload-kinds.ts";
import { candidatesOf } from "../../remedies/workloads/candidates.ts";
import { shorterTolerations } from "../../remedies/workloads/pods.ts";
import { rolledOutDeployment } from "../detection/changes.ts";
import { onlyPod, singlePoint } from "../detection/outages.ts";
import { outageTitle } from "../titles.ts";
import { ZONE_SPREAD } from "./examples.ts";
import type { Explanation, Impact, Rule } from "./rule.ts";

export const singleReplica: Rule = {
  summary: "A workload that depends on one pod",
  help: {
    description:
      "One pod answers all requests of the Service. If its node or zone fails, the Service is down until the node is marked NotReady, the pod's toleration of 5 minutes runs out, and a replacement is Ready. The pod of a StatefulSet is not replaced at all while its node is unreachable. A drain also takes the Service down. A worker, scheduler or controller without a Service does no work for the same time.",
    remedy:
      "Run two replicas, spread over zones. If the application cannot run twice, a shorter `tolerationSeconds` for the taints `node.kubernetes.io/unreachable` and `node.kubernetes.io/not-ready` shortens the outage of a Deployment.",
    example: `spec:\n  replicas: 2\n${ZONE_SPREAD}`,
  },
  detect: { outage: oneReplica },
  title: outageTitle,
  treatment: {
    candidates: candidatesOf("replicas"),
    mitigation: shorterTolerations,
    advice: "Run at least two replicas, in different zones.",
    offersAlternative: true,
  },
};

function oneReplica(impact: Impact): Explanation | undefined {
  const { workload } = singlePoint(impact) ?? {};
  // A Deployment without a volume can start its new pod first, so its number of replicas is not the cause.
  if (workload === undefined || rolledOutDeployment(impact) !== undefined) return undefined;
  if (workloadKindOfSubject(workload)?.controller !== undefined) return onlyPod(impact, workload);
  return {
    workloads: [workload],
    why: `It depends on the ${subjectText(workload)}.`,
    field: undefined,
    hasOnePod: true,
  };
}
