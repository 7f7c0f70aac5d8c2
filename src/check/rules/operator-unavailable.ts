import { nameText, subjectText } from "../../base/words.ts";
import { fieldOfRoot } from "../../outages/diagnosis/blame.ts";
import { rootOfLoss } from "../../outages/diagnosis/diagnose.ts";
import { candidatesOf } from "../../remedies/workloads/candidates.ts";
import { oneAtATime } from "../../remedies/workloads/disruptions.ts";
import { preferSpread, requireSpread, unpin } from "../../remedies/workloads/placement.ts";
import { shorterTolerations } from "../../remedies/workloads/pods.ts";
import { secondReplica } from "../../remedies/workloads/replicas.ts";
import { lostPods, placementOf } from "../detection/outages.ts";
import { autoscalerOf, podsOf } from "../detection/workload-facts.ts";
import { outageTitle } from "../titles.ts";
import { ZONE_SPREAD } from "./examples.ts";
import type { Explanation, Impact, Rule } from "./rule.ts";

export const operatorUnavailable: Rule = {
  summary: "A failover that waits for an operator that failed with the primary",
  help: {
    description:
      "An operator promotes the new primary, and the operator's own pod can fail together with the old primary. The failover then starts only after the operator has been replaced, which takes more than 5 minutes with the default tolerations. The finding is critical if both fail together in a snapshot or on every placement, and otherwise a warning.",
    remedy: "Run two replicas of the operator with leader election, spread over zones.",
    example: `spec:\n  replicas: 2\n${ZONE_SPREAD}`,
  },
  detect: { outage: lostOperator },
  title: outageTitle,
  treatment: {
    candidates: [
      [secondReplica, preferSpread],
      [secondReplica, unpin, preferSpread],
      [secondReplica, requireSpread, oneAtATime],
      [oneAtATime],
      ...candidatesOf("spread"),
      [requireSpread, oneAtATime],
    ],
    mitigation: shorterTolerations,
    changes: "operator",
    advice: "Run two replicas of the operator with leader election, in different zones.",
  },
  dependsOnPlacement: true,
};

function lostOperator(impact: Impact): Explanation | undefined {
  const { application } = impact.target;
  if (application === undefined || impact.timed.trial.kind === "rollout") return undefined;
  // A failover needs a member to promote.
  if (lostPods(impact) !== undefined) return undefined;
  const { operators, name } = application;
  const { all, hit } = podsOf(impact, operators);
  const [operator] = operators;
  if (operator === undefined || hit.length === 0 || hit.length < all.length) return undefined;
  const pods = all.length === 1 ? "its only replica" : "all its replicas";
  const why = `Only the operator, ${subjectText(operator)}, promotes a replica of ${nameText(name)}, and ${pods} can fail together with the primary.`;
  const root = rootOfLoss(all.length, placementOf(impact, operator), autoscalerOf(impact.setup, operator));
  return { workloads: [...operators, name], why, field: fieldOfRoot(root, operator) };
}
