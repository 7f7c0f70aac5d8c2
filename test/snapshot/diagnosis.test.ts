/** Tests that a run, `explain`, `schedule` and `plan` give one diagnosis and one remedy for a Pending pod. */
import { describe, expect, it } from "vitest";
import { present } from "../../src/base/assert.ts";
import { MINUTE } from "../../src/base/units/time.ts";
import { simulate } from "../../src/cluster/simulate.ts";
import { objectsAt } from "../../src/cluster/store/objects-at.ts";
import type { KubernetesObject } from "../../src/kube/api/objects.ts";
import { Problems } from "../../src/kube/read/problems.ts";
import { PlanCluster } from "../../src/placement/pools/plan-cluster.ts";
import { scheduleAfterChanges } from "../../src/placement/schedule-after-changes.ts";
import { type SnapshotChanges, whatIf } from "../../src/placement/what-if.ts";
import { defaultProfile } from "../../src/policies/profiles.ts";
import { constraintsOf } from "../../src/report/phrases/constraints.ts";
import { Explainer } from "../../src/snapshot/explain.ts";
import { placementRows } from "../../src/snapshot/queries/placement-report.ts";
import { clusterOf, nodeJson, objectsOf, podJson } from "./support.ts";
import { twoZones } from "./two-zones.ts";

const ZONE = "topology.kubernetes.io/zone";

function nodeAffinity(key: string, value: string) {
  const nodeSelectorTerms = [{ matchExpressions: [{ key, operator: "In", values: [value] }] }];
  return {
    affinity: { nodeAffinity: { requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms } } },
  };
}

function scheduled(objects: readonly KubernetesObject[], changes: SnapshotChanges = {}) {
  const changed = whatIf(objects, changes, new Problems());
  const cluster = clusterOf(changed.objects);
  const rows = placementRows(cluster, scheduleAfterChanges(cluster, changed), changed);
  return { rows, explanations: new Explainer(cluster).explainPending() };
}

describe("a pod that is pinned to a lost zone", () => {
  it.each([
    ["nodeSelector", { nodeSelector: { [ZONE]: "a" }, ...nodeAffinity("kubernetes.io/os", "linux") }],
    ["nodeAffinity", { nodeSelector: { "kubernetes.io/os": "linux" }, ...nodeAffinity(ZONE, "a") }],
  ])("has its %s blamed by every command, and is not told to add nodes", (field, spec) => {
    const { model, policies } = twoZones("Deployment", JSON.stringify(spec).slice(1, -1));
    const policy = present(policies[0], "a scenario has a policy");
    const { pods } = simulate(model, policy, 0, { pendingReasons: true });
    const { left } = new PlanCluster(model, { profiles: [defaultProfile()], survive: ["anyCentre"] }).answer(
      {},
    );
    const { rows, explanations } = scheduled(objectsAt(model, policy, 0, MINUTE), { withoutZones: ["a"] });

    const text = constraintsOf(pods)[0]?.text;
    expect(text).toMatchSnapshot();
    const expected = { field, text, moreNodesHelp: false };
    expect(constraintsOf(pods)).toMatchObject([expected]);
    expect(constraintsOf(left)).toMatchObject([expected]);
    expect(explanations).toMatchObject([{ limitingFactor: expected }]);
    expect(rows.map(({ causes }) => causes)).toEqual([[text], [text]]);
    const changes = explanations.flatMap(({ suggestions }) => suggestions.flatMap((one) => one.changes));
    expect(changes.length).toBeGreaterThan(0);
    expect(changes.map(({ kind }) => kind)).not.toContain("addNode");
  });
});

describe("the diagnosis of a snapshot", () => {
  it("tells apart two pods that get the same message from the scheduler", () => {
    const { rows } = scheduled(
      objectsOf([
        nodeJson("n"),
        podJson("one", { spec: { nodeSelector: { disk: "ssd" } } }),
        podJson("two", { spec: nodeAffinity("disk", "ssd") }),
      ]),
    );
    expect(rows[0]?.message).toBe(rows[1]?.message);
    const causes = rows.map((row) => row.causes);
    expect(causes).toEqual([
      [expect.stringContaining("nodeSelector")],
      [expect.stringContaining("nodeAffinity")],
    ]);
    expect(causes).toMatchSnapshot();
  });

  it.each([
    ["3", true],
    ["5", false],
  ])("knows whether more nodes with 4 CPUs help a pod that requests %s", (cpu, moreNodesHelp) => {
    const pods = [podJson("old", { node: "n", cpu: "2" }), podJson("new", { cpu })];
    const [explanation] = scheduled(objectsOf([nodeJson("n"), ...pods])).explanations;
    expect(explanation?.limitingFactor?.moreNodesHelp).toBe(moreNodesHelp);
    expect(explanation?.limitingFactor?.text).toMatchSnapshot();
  });

  it("names a rule that the lack of CPU hides in the scheduler's message", () => {
    const labels = { app: "web" };
    const term = { topologyKey: ZONE, labelSelector: { matchLabels: labels } };
    const spec = {
      affinity: { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [term] } },
    };
    const pods = [podJson("old", { node: "n", cpu: "3", labels }), podJson("new", { cpu: "3", spec })];
    const [explanation] = scheduled(objectsOf([nodeJson("n", { zone: "a" }), ...pods])).explanations;
    expect(explanation?.message).not.toContain("anti-affinity");
    expect(explanation?.limitingFactor?.field).toBe("podAntiAffinity");
  });
});
