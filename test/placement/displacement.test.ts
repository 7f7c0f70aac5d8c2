/** Tests that the simulation, `check`, `schedule --without-zone` and `plan` replace the same pods. */
import { describe, expect, it } from "vitest";
import { present } from "../../src/base/assert.ts";
import { MINUTE } from "../../src/base/units/time.ts";
import type { Model } from "../../src/cluster/model/model.ts";
import { objectsAt } from "../../src/cluster/store/objects-at.ts";
import { TAINT_UNREACHABLE } from "../../src/kube/api/well-known.ts";
import { Problems } from "../../src/kube/read/problems.ts";
import { PlanCluster } from "../../src/placement/pools/plan-cluster.ts";
import { scheduleAfterChanges } from "../../src/placement/schedule-after-changes.ts";
import { whatIf } from "../../src/placement/what-if.ts";
import { defaultProfile } from "../../src/policies/profiles.ts";
import { application } from "../check/fixes/applications.ts";
import { assessed } from "../check/harness.ts";
import { clusterOf, nodeJson, objectsOf, podJson } from "../snapshot/support.ts";
import { twoZones } from "../snapshot/two-zones.ts";

const ZONE = "topology.kubernetes.io/zone";
const BRIEFLY =
  "{ key: node.kubernetes.io/unreachable, operator: Exists, effect: NoExecute, tolerationSeconds: 30 }";
const FOREVER = "{ operator: Exists, effect: NoExecute }";
const SCRATCH = `volumes: [{ name: scratch, ephemeral: { volumeClaimTemplate: { spec: { storageClassName: disk, accessModes: [ReadWriteOnce], resources: { requests: { storage: 1Gi } } } } } }]`;
const DISK = `{ apiVersion: storage.k8s.io/v1, kind: StorageClass, metadata: { name: disk }, provisioner: disk.csi.example.com, volumeBindingMode: WaitForFirstConsumer }`;

function planOf(model: Model): PlanCluster {
  return new PlanCluster(model, { profiles: [defaultProfile()], survive: ["anyNode"] });
}

describe("the pod of a lost zone", () => {
  it.each([
    ["ReplicaSet", `tolerations: [${BRIEFLY}, ${FOREVER}]`, 2, []],
    ["ReplicaSet", `tolerations: [${FOREVER}, ${BRIEFLY}]`, 1, ["toleration"]],
    ["StatefulSet", "serviceAccountName: default", 1, ["statefulSet"]],
    ["ReplicaSet", SCRATCH, 2, []],
  ])("of a %s with %s leaves %i pods in the other zone in every command", (kind, spec, expected, causes) => {
    const { model, policies } = twoZones(kind, spec, DISK);
    const at = (us: number) => objectsAt(model, present(policies[0], "a scenario has a policy"), 0, us);
    const simulated = at(10 * MINUTE).filter((one) => one.kind === "Pod" && one.spec.nodeName === "b-p-0");

    const plan = planOf(model);
    const planned = plan.lose(plan.place({}), ["a-p-0"]).podsOn("b-p-0");

    const changed = whatIf(at(MINUTE), { withoutZones: ["a"] }, new Problems());
    const cluster = clusterOf(changed.objects);
    scheduleAfterChanges(cluster, changed);

    const counts = [simulated, planned, cluster.podsOn("b-p-0")].map(({ length }) => length);
    expect(counts).toEqual([expected, expected, expected]);
    expect([...changed.strandedBy.values()]).toEqual(causes);
  });

  it("is replaced in the trials of the check if its first matching toleration ends", async () => {
    const anyTaint = { operator: "Exists", effect: "NoExecute" };
    const tolerations = [{ ...anyTaint, key: TAINT_UNREACHABLE, tolerationSeconds: 30 }, anyTaint];
    const { findings } = await assessed(application("web", { kind: "ReplicaSet", pod: { tolerations } }));
    const [{ rule, figures } = {}] = findings;
    expect([rule, figures?.untilRepair]).toEqual(["single-replica", false]);
    expect(figures?.downSeconds).toBeLessThan(120);
  });

  it("is lost if it has no controller", () => {
    const objects = objectsOf([nodeJson("n", { zone: "a" }), podJson("bare", { node: "n" })]);
    const { lost, stranded } = whatIf(objects, { withoutZones: ["a"] }, new Problems());
    expect([[...lost], [...stranded]]).toEqual([[["default/bare", "n"]], []]);
  });
});

describe("a plan", () => {
  it.each([2, 20])("counts a Terminating pod for anti-affinity with %i nodes in each zone", (count) => {
    const rule = `affinity: { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [{ topologyKey: ${ZONE}, labelSelector: { matchLabels: { app: web } } }] } }`;
    const { fits } = planOf(twoZones("ReplicaSet", rule).model).answer({ "a/p": count, "b/p": count });
    expect(fits).toBe(false);
  });

  it.each([
    [1, []],
    [
      2,
      [
        "budget default/web (minAvailable 2) allows no disruption: currentHealthy is 2 and desiredHealthy is 2",
      ],
    ],
  ])("names the budgets that block a drain if minAvailable is %i", (minAvailable, expected) => {
    const budget = `{ apiVersion: policy/v1, kind: PodDisruptionBudget, metadata: { name: web }, spec: { minAvailable: ${minAvailable}, selector: { matchLabels: { app: web } } } }`;
    const { model } = twoZones("Deployment", "serviceAccountName: default", budget);
    expect(planOf(model).blockedDrains({})).toEqual(expected);
  });
});
