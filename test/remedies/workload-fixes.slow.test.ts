import { afterAll, expect, it } from "vitest";
import type { Summary } from "../../src/report/summary/types.ts";
import { Workspace } from "../app/cli/harness.ts";
import { limitSamples } from "../assessment/challenge/few-samples.ts";
import { DESIGNS, scenarioOf } from "./workload-scenarios.ts";

const workspace = new Workspace();
afterAll(() => workspace.remove());
limitSamples(15, { afterHistory: 10 });

/** The answer run/fixes-for-a-single-replica has the remaining design. */
type Name = Exclude<keyof typeof DESIGNS, "singleReplica">;

const CHANGES: Record<Name, readonly string[]> = {
  alwaysPulls: ["web: imagePullPolicy Always -> IfNotPresent"],
  webhookBlocksItself: ["pods.gate.example.com: a namespaceSelector that exempts gate"],
  wrongSelector: ["web: spread over zones (corrected labelSelector, matchLabelKeys)"],
  poolInOneZone: ["pool web in zone b: 0 -> 1 node", "web: spread over zones (matchLabelKeys)"],
  autoscalerAtLimit: ["zone a: max 4 -> 6 nodes"],
  onePodForEachNode: ["zone a: 1 -> 2 nodes"],
  batchHoldsTheNodes: ["web: priorityClassName: serving (1000)"],
  noHeadroom: ["web: replicas 6 -> 8"],
  lowMaxReplicas: ["web: maxReplicas 4 -> 6"],
  recreate: ["web: strategy Recreate -> RollingUpdate"],
  noPreStop: ["web: preStop sleep of 5s"],
  noProbe: ["web: a readinessProbe on port 80"],
  budgetAllowsAll: ["web: PodDisruptionBudget web: maxUnavailable 100% -> maxUnavailable 1"],
  upgradeOfOnePod: [
    "web: replicas 1 -> 2, spread over zones and nodes, a PodDisruptionBudget with maxUnavailable 1",
  ],
  budgetBlocksUpgrade: ["web: PodDisruptionBudget web: minAvailable 3 -> maxUnavailable 1"],
  arbiterBesideAMember: ["web: replicas 2 -> 3", "arbiter: replicas 1 -> 0"],
};

/** Whether these changes suffice depends on the placement of the pods, so only they get a challenge. */
const PLACING: readonly Name[] = ["wrongSelector", "poolInOneZone", "onePodForEachNode", "noHeadroom"];

it.each(Object.keys(CHANGES) as Name[])(
  "finds the changes with which %s meets its objectives",
  async (name) => {
    const file = workspace.write(`${name}.yaml`, scenarioOf(DESIGNS[name]));
    const isChallenged = PLACING.includes(name);
    // The strategy Recreate speaks against the only change that helps.
    const flags = [
      "--try-fixes",
      ...(name === "recreate" ? ["--unsafe-fixes"] : []),
      ...(isChallenged ? [] : ["--no-challenge"]),
    ];
    const { stdout, stderr } = await workspace.inProcess("run", file, ...flags, "--json", "--out", name);
    expect(stdout, stderr).not.toBe("");
    const { solution } = (JSON.parse(stdout).answer as Summary).improvements ?? {};
    expect([solution?.label, solution?.changes.map(({ text }) => text)]).toEqual([
      isChallenged ? "PASS" : "MET",
      CHANGES[name],
    ]);
  },
);
