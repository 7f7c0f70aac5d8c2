import { join } from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import { present } from "../../src/base/assert.ts";
import type { ConditionRow } from "../../src/base/metrics/conditions.ts";
import type { CompactRun } from "../../src/base/metrics/replication.ts";
import { compileAndValidate, openScenario } from "../../src/experiments/input/open-scenario.ts";
import { ChangeSet, changeText } from "../../src/remedies/fixes/change-set.ts";
import { EditedFiles } from "../../src/remedies/fixes/files.ts";
import type { DiagnosedNeed } from "../../src/remedies/fixes/fix.ts";
import { FIXES } from "../../src/remedies/fixes/table.ts";
import type { Need } from "../../src/remedies/list/remedy.ts";
import { Workspace } from "../app/cli/harness.ts";
import { partly, QUIET_RUN } from "../hand-made.ts";
import {
  apartFrom,
  autoscaler,
  DESIGNS,
  type Design,
  overload,
  pending,
  pool,
  STORE,
  scenarioOf,
  selector,
  spreadOf,
  urgent,
  WEB,
  workload,
  ZONE_LOST,
} from "./workload-scenarios.ts";

const workspace = new Workspace();
afterAll(() => workspace.remove());

/** Returns the candidate of each alternative that applies. */
async function proposed(
  design: Design,
  need: Partial<Need> & Pick<Need, "fix">,
  conditions: readonly ConditionRow[] = [],
) {
  const file = join(workspace.folder, workspace.write("shop.yaml", scenarioOf(design)));
  const opened = await openScenario(file, {}, "first");
  const { model } = (await compileAndValidate(opened)).compiled;
  // The proposals read nothing else of a run.
  const run = partly<CompactRun>({ ...QUIET_RUN, conditions });
  const wanted: DiagnosedNeed = { subject: WEB, ...need, model, run, failures: model.failures };
  const after = (base: ChangeSet) =>
    FIXES[need.fix].alternatives.flatMap((one) => base.with(wanted, one) ?? []);
  const candidates = after(new ChangeSet(new EditedFiles(opened)));
  return { candidates, texts: candidates.map(textOf), after };
}

function textOf(candidate: ChangeSet): string {
  return candidate.shown().map(changeText).join("; ");
}

it.each<[keyof typeof DESIGNS, Partial<Need> & Pick<Need, "fix">, string]>([
  ["alwaysPulls", { fix: "pullPolicy" }, "web: imagePullPolicy Always -> IfNotPresent"],
  [
    "webhookBlocksItself",
    { fix: "exemptWebhook", root: { kind: "webhook", webhook: "pods.gate.example.com" } },
    "pods.gate.example.com: a namespaceSelector that exempts gate",
  ],
])("lets the replacements of %s start, with one change", async (name, need, text) => {
  const { candidates, texts, after } = await proposed(DESIGNS[name], need);
  expect(texts).toEqual([text]);
  expect(candidates.flatMap(after)).toEqual([]);
});

describe("nodes", () => {
  it("packs the Pending pods onto the surviving zones in turn", async () => {
    const design = { objects: [workload("web", 6, { cpu: "2" })], spec: ZONE_LOST };
    const { texts } = await proposed(design, { fix: "nodes" }, [pending(WEB, 5)]);
    expect(texts).toEqual(["zone b: 1 -> 3 nodes; zone c: 1 -> 2 nodes"]);
  });

  it("leaves out a pool whose taint the pods do not tolerate", async () => {
    const pools = [pool("data", 1, { taints: [{ key: "data", effect: "NoSchedule" }] }), pool("w", 2)];
    const design = { objects: [workload("web", 2)], zones: { a: pools, b: pools }, spec: ZONE_LOST };
    expect((await proposed(design, { fix: "nodes" }, [pending(WEB, 1)])).texts).toEqual([
      "pool w in zone b: 2 -> 3 nodes",
    ]);
  });

  it("copies a pool into a zone that lacks it", async () => {
    const { candidates } = await proposed(DESIGNS.poolInOneZone, { fix: "nodes" });
    const { nodes } = (await present(candidates[0], "it applies").files.compile()).compiled.model.topology;
    expect(nodes.find(({ name }) => name === "b-web-0")?.labels.role).toBe("web");
  });
});

describe("replicas", () => {
  const cause = overload({ cpuShortage: { limitedBy: "pods", workCores: 9, cores: 6 } });

  it("follow the overload, and are shown once from the user's own number", async () => {
    const { candidates, texts, after } = await proposed(
      { objects: [workload("web", 9)] },
      { fix: "spareReplicas", cause },
    );
    expect(texts).toEqual(["web: replicas 9 -> 14"]);
    expect(candidates.flatMap(after).map(textOf)).toEqual(["web: replicas 9 -> 22"]);
  });

  it("are an autoscaler's minimum", async () => {
    const objects = [workload("web", 1, { spec: { replicas: undefined } }), autoscaler(4, 10)];
    expect((await proposed({ objects }, { fix: "spareReplicas", cause })).texts).toEqual([
      "web: minReplicas 4 -> 7 in the HorizontalPodAutoscaler",
    ]);
  });

  it("do not help if the nodes lack the cores", async () => {
    const full = overload({ cpuShortage: { limitedBy: "nodes", workCores: 9, cores: 6 } });
    expect(
      (await proposed({ objects: [workload("web", 9)] }, { fix: "spareReplicas", cause: full })).texts,
    ).toEqual([]);
  });
});

describe("a spread", () => {
  it("goes from a preference to a requirement, over the domain that failed", async () => {
    const { candidates, texts, after } = await proposed(
      { objects: [workload("web", 3)], spec: ZONE_LOST },
      { fix: "spread" },
    );
    const required = "web: spread over zones (DoNotSchedule)";
    expect(texts).toEqual(["web: spread over zones", required, required]);
    expect(candidates.map(({ key }) => key.includes("Honor"))).toEqual([false, true, false]);
    expect(candidates.map((one) => after(one).some(({ key }) => key === one.key))).not.toContain(true);
    const failures = [{ kind: "power", scope: { node: "a-w-0" }, at: "3m" }];
    const ofNode = await proposed({ objects: [workload("web", 3)], spec: { failures } }, { fix: "spread" });
    expect(ofNode.texts[0]).toBe("web: spread over nodes");
  });

  it("is no fix for one pod", async () => {
    expect(
      (await proposed({ objects: [workload("web", 1)], spec: ZONE_LOST }, { fix: "spread" })).texts,
    ).toEqual([]);
  });

  it("counts the voters of a store in all its workloads", async () => {
    const { candidates, texts } = await proposed(DESIGNS.arbiterBesideAMember, {
      fix: "spread",
      subject: STORE,
    });
    expect(texts[0]).toBe("web and arbiter: one spread over nodes (DoNotSchedule)");
    const labelSelector = { matchExpressions: [{ key: "app", operator: "In", values: ["web", "arbiter"] }] };
    expect(candidates[0]?.files.fieldEdits()).toMatchObject([
      { to: [{ labelSelector }] },
      { to: [{ labelSelector }] },
    ]);
  });

  it.each([
    [2, ["web: podAntiAffinity to default/api, by zones"]],
    [3, []],
  ])("keeps one pod away from %i others only if a zone is left for it", async (replicas, texts) => {
    const risk = {
      history: "new",
      topologyKeys: ["topology.kubernetes.io/zone"],
      others: ["deployment/default/api"],
    } as const;
    const objects = [workload("web", 1), workload("api", replicas)];
    expect((await proposed({ objects }, { fix: "keepAway", risk })).texts).toEqual(texts);
  });
});

describe("isolation", () => {
  const inZoneA = { nodeSelector: { "topology.kubernetes.io/zone": "a" } };

  it("keeps a pod on its dedicated nodes", async () => {
    const objects = [
      workload("web", 2, { pod: { ...inZoneA, tolerations: [{ key: "own", operator: "Exists" }] } }),
    ];
    const zones = {
      a: [pool("w", 1, { taints: [{ key: "own", effect: "NoSchedule" }] })],
      b: [pool("w", 1)],
    };
    expect((await proposed({ objects, zones }, { fix: "unpin" })).texts).toEqual([]);
    expect((await proposed({ objects }, { fix: "unpin" })).texts).not.toEqual([]);
  });

  it("removes a pin to a region only as the last resort", async () => {
    const objects = [
      workload("web", 2, { pod: { nodeSelector: { "topology.kubernetes.io/region": "eu" } } }),
    ];
    expect((await proposed({ objects }, { fix: "unpin" })).texts).toEqual([
      expect.stringMatching(/nodeSelector.*DoNotSchedule/),
    ]);
  });

  it("removes a list of zones only as the last resort too", async () => {
    const matchExpressions = [{ key: "topology.kubernetes.io/zone", operator: "In", values: ["a", "b"] }];
    const nodeAffinity = {
      requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms: [{ matchExpressions }] },
    };
    const objects = [workload("web", 2, { pod: { affinity: { nodeAffinity } } })];
    expect((await proposed({ objects }, { fix: "unpin" })).texts).toEqual([
      expect.stringMatching(/nodeAffinity.*DoNotSchedule/),
    ]);
  });

  it("keeps an anti-affinity that also selects other workloads", async () => {
    const relaxed = async (labelSelector: object) =>
      (
        await proposed(
          { objects: [workload("web", 2, { pod: apartFrom(labelSelector) }), workload("other", 1)] },
          { fix: "unblock" },
        )
      ).texts;
    expect(await relaxed({ matchExpressions: [{ key: "app", operator: "Exists" }] })).toEqual([]);
    expect(await relaxed(selector("web"))).toHaveLength(1);
  });

  it("keeps the constraints of a workload that has a rule in spec.isolation", async () => {
    const objects = [workload("web", 2, { pod: spreadOf("web") })];
    const spec = { isolation: [{ name: "spread", of: WEB, over: "centre" }] };
    expect((await proposed({ objects, spec }, { fix: "unblock" })).texts).toEqual([]);
    expect((await proposed({ objects }, { fix: "unblock" })).texts).toEqual(["web: nodeTaintsPolicy: Honor"]);
  });
});

describe("a priority", () => {
  it("needs pods that no objective needs", async () => {
    const objects = [workload("web", 2), workload("batch", 2)];
    expect((await proposed({ objects }, { fix: "priority" })).texts).toEqual([
      "web: priorityClassName: serving (1000)",
    ]);
    expect(
      (await proposed({ objects }, { fix: "priority", subject: "deployment/default/batch" })).texts,
    ).toEqual([]);
    expect((await proposed({ objects: objects.slice(0, 1) }, { fix: "priority" })).texts).toEqual([]);
  });

  it("is that of the preemptor", async () => {
    const objects = [
      urgent,
      workload("web", 2),
      workload("batch", 2, { pod: { priorityClassName: "urgent" } }),
    ];
    const root = {
      kind: "evicted",
      by: "scheduler",
      preemptor: "deployment/default/batch",
      priority: 5000,
      victimPriority: 0,
    } as const;
    expect((await proposed({ objects }, { fix: "priority", root })).texts).toEqual([
      "web: priorityClassName: urgent",
    ]);
  });
});

it("lets a Service with a local traffic policy use every pod", async () => {
  const spec = {
    type: "NodePort",
    externalTrafficPolicy: "Local",
    selector: { app: "web" },
    ports: [{ port: 80 }],
  };
  const objects = [
    workload("web", 2),
    { apiVersion: "v1", kind: "Service", metadata: { name: "front" }, spec },
  ];
  const { texts } = await proposed({ objects }, { fix: "clusterTraffic", subject: "service/default/front" });
  expect(texts).toEqual([expect.stringMatching(/^front: externalTrafficPolicy Local -> Cluster$/)]);
});

it("spreads the new instances of CloudNativePG over zones", async () => {
  const spec = { instances: 1, storage: { size: "1Gi" } };
  const objects = [
    workload("web", 2),
    { apiVersion: "postgresql.cnpg.io/v1", kind: "Cluster", metadata: { name: "pg" }, spec },
  ];
  const { candidates } = await proposed({ objects }, { fix: "replicas", subject: "statefulset/default/pg" });
  expect(candidates[0]?.files.fieldEdits().map(({ to }) => to)).toEqual([2, "topology.kubernetes.io/zone"]);
});
