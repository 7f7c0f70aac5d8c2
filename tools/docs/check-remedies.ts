/** Lists the remedies that `seatrial check` tries for a rule, for the rule's page. */

import { fail } from "../../src/base/assert.ts";
import { RULES, type RuleName } from "../../src/check/rules/list.ts";
import { candidatesOf, PRE_STOP_SECONDS } from "../../src/remedies/workloads/candidates.ts";
import * as disruptions from "../../src/remedies/workloads/disruptions.ts";
import * as placement from "../../src/remedies/workloads/placement.ts";
import * as pods from "../../src/remedies/workloads/pods.ts";
import type { Remedy } from "../../src/remedies/workloads/remedy.ts";
import * as replicas from "../../src/remedies/workloads/replicas.ts";

const {
  preStopSleep: _,
  unpinned: _unpinned,
  ...REMEDIES
} = { ...disruptions, ...placement, ...pods, ...replicas };

const PHRASES: Readonly<Record<keyof typeof REMEDIES, string>> = {
  secondReplica: "two replicas",
  thirdReplica: "three replicas",
  oneMoreReplica: "one more replica",
  oddMembers: "the next odd number of members",
  preferSpread: "a preferred spread",
  requireSpread: "a required spread",
  requireSpreadOverNodes: "a required spread over nodes",
  spreadAllMembers: "one spread for the members of several workloads",
  honorTaints: "`nodeTaintsPolicy: Honor`",
  dropMinDomains: "no `minDomains`",
  unpin: "no pin",
  relaxAntiAffinity: "a spread instead of a required anti-affinity",
  oneAtATime: "a budget",
  evictUnhealthy: "`unhealthyPodEvictionPolicy: AlwaysAllow`",
  surgeFirst: "a rollout that starts the new pod first",
  replaceOne: "`maxUnavailable: 1`",
  replaceOneWithoutSurge: "`maxUnavailable: 1` and `maxSurge: 0`",
  stopFirst: "a rollout that stops the only pod first",
  readinessProbe: "a readiness probe",
  shorterTolerations: "a shorter `tolerationSeconds`",
  higherPriority: "a PriorityClass for the Services that go down",
};

export function remedyBlocks(rule: RuleName): string[] {
  const { candidates, mitigation, spareNodesMax } = RULES[rule].treatment;
  const tried = candidates.map((remedies) => remedies.map(phraseOf).join(" + "));
  const all = [...tried, ...(spareNodesMax ? ["spare nodes"] : [])];
  if (all.length === 0) return ["`seatrial check` does not simulate a fix for this rule."];
  return [
    "`seatrial check` tries these [remedies](../reference/check.md#remedies) in order:",
    all.map((phrase, index) => `${index + 1}. ${phrase}`).join("\n"),
    ...(mitigation
      ? [`To reduce the harm without removing the finding, it tries ${phraseOf(mitigation)}.`]
      : []),
  ];
}

function phraseOf(remedy: Remedy): string {
  const seconds = PRE_STOP_SECONDS[candidatesOf("preStop").findIndex(([one]) => one === remedy)];
  if (seconds !== undefined) return `a preStop sleep of ${seconds}s`;
  const name = (Object.keys(REMEDIES) as (keyof typeof REMEDIES)[]).find((one) => REMEDIES[one] === remedy);
  return PHRASES[name ?? fail("every remedy is exported from one of the files above")];
}
