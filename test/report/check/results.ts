/** Hand-made results of a check, for the tests of everything that comes after the trials. */

import type { CheckResult, Figures, Finding, Fix } from "../../../src/base/check/result.ts";
import type { Omission } from "../../../src/base/problem.ts";
import { newOmission } from "../../../src/base/problem.ts";

export function figures(changes: Partial<Figures> = {}): Figures {
  return {
    downSeconds: 387,
    degradedSeconds: 387,
    lowestSuccessRate: 0,
    failedRequests: 3_870,
    untilRepair: false,
    neverEnds: false,
    missingPods: 0,
    ...changes,
  };
}

export const FIX: Fix = {
  file: "k8s/cart.yaml",
  line: 7,
  summary: "replicas 1 -> 2, spread over zones",
  applicability: "safe",
  resolves: true,
  figures: figures({ downSeconds: 0, degradedSeconds: 52, lowestSuccessRate: 0.5, failedRequests: 260 }),
  result: "50 % of requests fail for 52s",
  cost: { cpuCores: 0.25, memoryBytes: 256 * 2 ** 20, nodes: 0, pods: 1 },
  patch: "apiVersion: apps/v1\nkind: Deployment\nmetadata: { name: cart }\nspec:\n  replicas: 2\n",
};

/** A critical finding for the Deployment and Service `shop/NAME`. */
export function finding(name: string, changes: Partial<Finding> = {}): Finding {
  const rule = changes.rule ?? "single-replica";
  return {
    id: `${rule}:deployment/shop/${name}`,
    severity: "critical",
    rule,
    subject: `service/shop/${name}`,
    workloads: [`deployment/shop/${name}`],
    affected: [`service/shop/${name}`],
    file: `k8s/${name}.yaml`,
    line: 7,
    title: `shop/${name} is down for 6m 27s if zone-b fails`,
    why: "Its only replica runs there.",
    trial: { kind: "zoneOutage", target: "zone-b" },
    figures: figures(),
    otherTrials: [],
    scenario: `scenarios/${name}.yaml`,
    replay: `seatrial run results/check/scenarios/${name}.yaml`,
    ...changes,
  };
}

/** The result has the Services `shop/cart` and `shop/web`, and those that the findings affect. */
export function result(findings: readonly Finding[], changes: Partial<CheckResult> = {}): CheckResult {
  const services = new Set([
    "service/shop/cart",
    "service/shop/web",
    ...findings.flatMap(({ affected }) => affected),
  ]);
  return {
    name: "shop",
    findings,
    services: [...services],
    workloads: [],
    workers: [],
    unchecked: [],
    trials: { zoneOutage: 3, zonePartition: 3, nodeFailure: 6, drain: 6, rollout: 2, spotInterruption: 0 },
    runs: 12,
    assumptions: [{ text: "3 zones", file: "seatrial.yaml", field: "topology" }],
    ...changes,
  };
}

/** Settings of kind Check with the given text below `spec`. The first line of that text is line 4. */
export function configText(spec: string): string {
  return `apiVersion: seatrial.dev/v1alpha1\nkind: Check\nspec:\n${spec}\n`;
}

export function uncheckedService(service: string, reason: string): Omission {
  return newOmission({
    type: "service",
    subject: service,
    kind: "Service",
    message: reason,
    affectsVerdict: true,
  });
}
