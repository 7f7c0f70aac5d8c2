/** Compares the incremental pod counts of each disruption budget with a scan of all pods. */
import { expect, it } from "vitest";
import { SECOND } from "../../../src/base/units/time.ts";
import { isTerminating } from "../../../src/cluster/controllers/pods.ts";
import type { PodRecord } from "../../../src/cluster/store/records.ts";
import { RandomStreams } from "../../../src/engine/random.ts";
import type { LabelSelector } from "../../../src/kube/api/metadata.ts";
import type { KubernetesObject } from "../../../src/kube/api/objects.ts";
import { compileLabelSelector } from "../../../src/kube/api/selectors.ts";
import { app, company } from "../../outages/company.ts";
import { unstartedCluster } from "../scenarios.ts";
import { deployment, Harness, metadata, statefulSet } from "../workload-harness.ts";

const SELECTORS: readonly (LabelSelector | undefined)[] = [
  { matchLabels: { app: "web" }, matchExpressions: [] },
  { matchLabels: { app: "web" }, matchExpressions: [{ key: "none", operator: "DoesNotExist", values: [] }] },
  { matchLabels: { app: "db", tier: "none" }, matchExpressions: [] },
  { matchLabels: {}, matchExpressions: [{ key: "app", operator: "In", values: ["db", "api"] }] },
  { matchLabels: {}, matchExpressions: [] },
  undefined,
];

function byOwner(pods: readonly PodRecord[], kind: "ReplicaSet" | "StatefulSet"): Map<number, number> {
  const counts = new Map<number, number>();
  for (const { owner } of pods)
    if (owner.kind === kind) counts.set(owner.id, (counts.get(owner.id) ?? 0) + 1);
  return counts;
}

it.each([0, 1, 2])("budget counts always equal those of a full scan (seed %i)", (seed) => {
  const budgets = SELECTORS.flatMap((selector, nth) =>
    [metadata("web").namespace, "other"].map(
      (namespace): KubernetesObject => ({
        kind: "PodDisruptionBudget",
        metadata: { ...metadata(`budget-${nth}`), namespace },
        ...(selector && { selector }),
        disruptedPods: [],
      }),
    ),
  );
  const objects = [deployment("web", 7), deployment("api", 4), statefulSet("db", 3), ...budgets];
  const harness = new Harness({ objects }).start();
  const { store } = harness;
  const random = new RandomStreams(`budgets/${seed}`).stream("steps");
  let healthy = 0;
  for (let step = 0; step < 150; step++) {
    harness.runFor(random.below(2 * SECOND));
    const pod = [...store.livePods][random.below(Math.max(1, store.livePods.size))]?.id ?? 0;
    const choice = random.below(12);
    if (choice < 3) harness.write({ type: "podStatus", pod, ready: choice === 0 });
    else if (choice < 6) harness.write({ type: "deletePod", pod, gracePeriodUs: (choice - 3) * SECOND });
    else if (choice === 6) harness.write({ type: "podStatus", pod, phase: "Failed" });
    else if (choice === 7) harness.write({ type: "newRevision", kind: "Deployment", id: random.below(2) });
    if (random.below(3) === 0) continue;
    for (const budget of store.budgetCounts.all()) {
      const matches = compileLabelSelector(budget.record.selector);
      const pods = [...store.livePods].filter(
        ({ namespace, template }) => namespace === budget.record.namespace && matches(template.labels),
      );
      expect(budget).toMatchObject({
        healthy: pods.filter((one) => one.ready && !isTerminating(one)).length,
        ofUnscalable: pods.filter(({ owner }) => owner.kind === "Job" || owner.kind === "DaemonSet").length,
      });
      expect(budget.ofReplicaSets).toEqual(byOwner(pods, "ReplicaSet"));
      expect(budget.ofStatefulSets).toEqual(byOwner(pods, "StatefulSet"));
      expect([...store.livePods].filter((one) => store.budgetCounts.of(one).includes(budget))).toEqual(pods);
      healthy += budget.healthy;
    }
  }
  expect(healthy).toBeGreaterThan(500);
  expect(store.replicaSets.length).toBeGreaterThan(4);
});

it("budgets count their pods with an ideal control plane too, which keeps no log of changes", () => {
  const spec = { minAvailable: 1, selector: { matchLabels: { app: "web" } } };
  const budget = { apiVersion: "policy/v1", kind: "PodDisruptionBudget", metadata: { name: "web" }, spec };
  const cluster = unstartedCluster(
    company(
      1,
      [...app("web", 3), budget],
      { controlPlane: { mode: "ideal" } },
      { defaultTraffic: undefined },
    ),
  );
  cluster.start();
  cluster.run();
  expect(cluster.store.budgetCounts.all()).toMatchObject([{ healthy: 3 }]);
});
