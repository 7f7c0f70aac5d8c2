/** Tests what the check says about the pods and nodes that are broken in a snapshot, and how its trials treat them. */

import { describe, expect, it } from "vitest";
import { MINUTE } from "../../src/base/units/time.ts";
import { describeCluster } from "../../src/check/cluster.ts";
import { findFixes } from "../../src/check/fixes/find.ts";
import { reviewCheck } from "../../src/check/review.ts";
import { patched, ZONE } from "../../src/kube/read/operators/manifest.ts";
import { Problems } from "../../src/kube/read/problems.ts";
import { readWithRaw, reducedSnapshot } from "../../src/kube/read/snapshot.ts";
import { generatedDocument } from "../../src/kube/read/yaml-document.ts";
import { presentState } from "../../src/kube/rules/snapshot/present-state.ts";
import { KNOWN_PRODUCTS } from "../../src/products/known-products.ts";
import { blockedPodsFinder } from "../../src/remedies/manifests/blocked-pods.ts";
import { checkVerdict, factsOf } from "../../src/report/check/words.ts";
import { clusterOf, compiledOf } from "../cluster/scenarios.ts";
import { assess, assessed, assessedIn, inputOf, verdicts } from "./harness.ts";
import {
  CRASHING,
  EVICTED,
  HOURS_AGO,
  JUST_NOW,
  nodes,
  notReady,
  type PodState,
  READY,
  replicaSet,
  running,
  terminating,
  waiting,
  webhook,
  workload,
} from "./snapshots.ts";

type Manifest = Readonly<Record<string, unknown>>;

const NO_IMAGE = waiting("ImagePullBackOff");
const ONE_AT_A_TIME = { budget: { maxUnavailable: 1 } };

const read = (manifests: readonly Manifest[]) =>
  readWithRaw(
    manifests.map((one) => generatedDocument("f.yaml", one)),
    new Problems(),
    { products: KNOWN_PRODUCTS },
  );

describe("the fault of a pod", () => {
  const exited = { name: "main", restartCount: 4, state: { terminated: { exitCode: 1 } } };
  it.each<[string, PodState, string | undefined]>([
    ["a crash loop", CRASHING, "CrashLoopBackOff"],
    [
      "the moment after a crash",
      { status: { phase: "Running", containerStatuses: [exited] } },
      "CrashLoopBackOff",
    ],
    [
      "an init container",
      waiting("CreateContainerConfigError", "Pending", "initContainerStatuses"),
      "CreateContainerConfigError",
    ],
    ["a normal start", waiting("ContainerCreating"), undefined],
    [
      "an overdue start",
      waiting("ContainerCreating", "Pending", "containerStatuses", HOURS_AGO),
      "ContainerCreating",
    ],
    ["a pod that is about to be Ready", notReady(JUST_NOW), undefined],
    ["a pod that is not Ready for hours", notReady(HOURS_AGO), "NotReady"],
    ["a pod that has run for hours and just failed its probe", running(HOURS_AGO), "NotReady"],
    ["a restart after a long run", running(JUST_NOW, HOURS_AGO), undefined],
    ["a restart after a short run", running(JUST_NOW, JUST_NOW), "NotReady"],
    ["a normal deletion", terminating(JUST_NOW), undefined],
    ["an overdue deletion", terminating(HOURS_AGO), "Terminating"],
  ])("is the same before and after the reduction, which drops messages, for %s", (_, state, reason) => {
    const original = read([...nodes(), ...workload("web", [state])]);
    const reduced = reducedSnapshot(original, KNOWN_PRODUCTS, { owned: true }).flatMap(
      ({ manifests }) => manifests,
    );
    for (const { objects } of [original, read(reduced)])
      expect([...presentState(objects).faults.values()].map((one) => one.reason)).toEqual(
        reason ? [reason] : [],
      );
    expect(JSON.stringify(reduced)).not.toContain("hunter2");
  });
});

describe("a run of a snapshot", () => {
  /** Returns the Ready pods before and after all pods are deleted. */
  function readyPods(manifests: readonly Manifest[], of = "deployment/shop/web"): number[] {
    const actors = [{ name: "a", at: "10m", do: [{ deletePods: { of } }] }];
    const spec = { horizon: "30m", workload: { objects: [...nodes(), ...manifests] }, actors };
    const scenario = { apiVersion: "seatrial.dev/v1alpha1", kind: "Scenario", metadata: { name: "s" }, spec };
    const { sim, store } = clusterOf(compiledOf(JSON.stringify(scenario))).cluster;
    return [9, 20].map((minutes) => {
      sim.run(minutes * MINUTE);
      return [...store.livePods].filter(({ ready }) => ready).length;
    });
  }

  it("starts a replacement only if a pod of its template was Ready", () => {
    expect(readyPods(workload("web", [NO_IMAGE, NO_IMAGE]))).toEqual([0, 0]);
    expect(readyPods(workload("web", [CRASHING, CRASHING]))).toEqual([0, 0]);
    expect(readyPods(workload("web", [READY, CRASHING]))).toEqual([1, 2]);
    expect(readyPods(workload("web", [READY, notReady(JUST_NOW)]))).toEqual([2, 2]);
  });

  it("keeps a rollout stuck halfway, and a pod that is stuck terminating", () => {
    const halfway = [READY, READY, { ...CRASHING, hash: "new" } as const];
    const set = (states: readonly PodState[]) =>
      readyPods(workload("web", states, { kind: "StatefulSet" }), "statefulset/shop/web");
    expect(readyPods(workload("web", halfway, { replicas: 2 }))).toEqual([2, 2]);
    expect(set(halfway)).toEqual([2, 2]);
    expect(set([READY, terminating(HOURS_AGO)])).toEqual([1, 1]);
  });
});

describe("the present state", () => {
  it("fails the check of a Service whose every pod is in ImagePullBackOff, also without Nodes", async () => {
    for (const cluster of [nodes(), []]) {
      const result = await assessed([...cluster, ...workload("web", [NO_IMAGE, NO_IMAGE], ONE_AT_A_TIME)]);
      expect(result.findings[0]).toMatchObject({
        severity: "critical",
        title: "shop/web is down now (ImagePullBackOff)",
        // The eviction API asks no budget about a Pending pod.
        present: { budgets: [{ currentHealthy: 0, desiredHealthy: 1, refusedPods: 0 }] },
      });
      expect(checkVerdict(reviewCheck(result))).toMatchObject({ label: "FAIL" });
    }
  });

  it("comes before a critical finding, and says that one broken pod tells nothing about its replacement", async () => {
    const { findings } = await assessed([
      ...nodes({ DiskPressure: "True" }),
      ...workload("web", [READY, CRASHING]),
    ]);
    expect(findings.slice(0, 3).map(({ id, severity }) => `${severity} ${id}`)).toEqual([
      "warning broken-pods:deployment/shop/web",
      "warning unhealthy-node:node/w0",
      "critical service-down:deployment/shop/web",
    ]);
    expect(findings[0]?.why).toContain("unknown");
    expect(findings[0]?.why).toMatchSnapshot();
  });

  it("has no evicted pod that was replaced, and no pod that is starting", async () => {
    const states = [READY, READY, notReady(JUST_NOW), EVICTED];
    expect(
      verdicts(await assessed([...nodes(), ...workload("web", states, { ...ONE_AT_A_TIME, replicas: 3 })])),
    ).toEqual([]);
    const unreplaced = await assessed([
      ...nodes(),
      ...workload("web", [READY, READY, EVICTED], ONE_AT_A_TIME),
    ]);
    expect(unreplaced.findings[0]?.present?.pods).toEqual([{ name: "web-2", node: "w2", reason: "Evicted" }]);
  });

  it("has a Service whose pods find no node, but no node that is joining or leaving", async () => {
    const [first, ...others] = nodes({ Ready: "False" });
    const taints = [{ key: "karpenter.sh/disrupted", effect: "NoSchedule" }];
    const conditions = [{ type: "PodScheduled", status: "False", reason: "Unschedulable" }];
    const state = { status: { phase: "Pending", conditions }, metadata: { creationTimestamp: HOURS_AGO } };
    const original = read([
      ...others,
      { ...first, spec: { taints } },
      { ...first, metadata: { name: "new", creationTimestamp: JUST_NOW } },
      ...workload("web", [{ ...state, isUnbound: true }]),
    ]);
    const reduced = reducedSnapshot(original, KNOWN_PRODUCTS, { owned: true }).flatMap(
      ({ manifests }) => manifests,
    );
    const { findings } = await assessed(reduced);
    expect(findings.filter(({ present }) => present).map(({ title }) => title)).toEqual([
      "shop/web is down now (Unschedulable)",
    ]);
  });

  it("does not call a later rollout stuck because of surplus pods", async () => {
    const states = [READY, READY, READY, { ...NO_IMAGE, hash: "new" } as const];
    const result = await assessedIn("rollouts", [
      ...nodes(),
      ...workload("web", states, { ...ONE_AT_A_TIME, replicas: 3 }),
    ]);
    expect(verdicts(result)).toEqual(["warning broken-pods:deployment/shop/web"]);
    expect(result.findings[0]?.why).toContain("rollout");
    expect(result.findings[0]?.why).toMatchSnapshot();
  });

  it("blocks a drain with crashing pods, until the budget has AlwaysAllow", async () => {
    const input = inputOf([
      ...nodes(),
      ...workload("web", [CRASHING, CRASHING], { budget: { minAvailable: 1 } }),
    ]);
    const { findings } = await findFixes(input, await assess(input), assess, { out: "out" });
    expect(findings).toMatchObject([
      { rule: "broken-pods", present: { budgets: [{ refusedPods: 2 }] } },
      {
        rule: "drain-blocked",
        why: expect.stringContaining("2 pods that are in CrashLoopBackOff"),
        fix: { resolves: true, patch: expect.stringContaining("unhealthyPodEvictionPolicy: AlwaysAllow") },
      },
    ]);
  });
});

describe("the finding about a webhook's Service", () => {
  const guarded = (hook: Manifest, state: PodState) => [
    ...nodes(),
    hook,
    ...workload("guard", [state]),
    ...workload("web", [READY]),
  ];
  const [GUARD, WEB] = ["deployment/shop/guard", "deployment/shop/web"];

  it("names the pods that it blocks, and the other outages name the webhook", async () => {
    const { findings } = await assessed(guarded(webhook(), READY));
    expect(findings).toMatchObject([
      { blockedPods: { workloads: [GUARD, WEB] }, why: expect.stringContaining("blocks their replacement") },
      {
        cause: { roots: ["oneReplica", "webhook"] },
        why: expect.stringContaining("guard.example.com does not respond"),
      },
    ]);
  });

  it("promises no recovery in any trial if the webhook rejects its own pods", async () => {
    const zoned = nodes().map(
      (node, index) => patched(node, { metadata: { labels: { [ZONE]: `zone-${index}` } } }) as Manifest,
    );
    const { findings } = await assessed([
      ...zoned,
      webhook(),
      ...workload("guard", [READY]),
      ...workload("web", [READY]),
    ]);
    const [guard, web] = findings.map((one) => JSON.stringify([one.title, factsOf(one, 3)]));
    expect(guard).toMatch(/does not come back.*Down without recovery in a zone partition/);
    expect(guard).not.toContain("until repaired");
    expect(web).toMatch(/for as long as.*Down until repaired in a zone partition/);
  });

  it.each([
    ["is scaled to zero", workload("guard", []), "guard is scaled to zero"],
    ["blocks its own pods", [...workload("guard", [], { replicas: 1 }), replicaSet("guard")], "No pod of"],
    ["is gone", [], "The snapshot has no Service shop/guard"],
  ])("is critical now if its backend %s", async (_, guard, why) => {
    const { findings } = await assessed([...nodes(), webhook(), ...guard, ...workload("web", [READY])]);
    expect(findings[0]).toMatchObject({
      rule: "webhook-down",
      severity: "critical",
      why: expect.stringContaining(why),
      blockedPods: { workloads: expect.arrayContaining([WEB]) },
    });
  });

  it("is reported once if its pod was evicted", async () => {
    const guard = [...workload("guard", [EVICTED]), replicaSet("guard")];
    const { findings } = await assessed([...nodes(), webhook(), ...guard, ...workload("web", [READY])]);
    expect(findings.filter(({ present }) => present)).toMatchObject([
      { rule: "broken-pods", blockedPods: { workloads: [GUARD, WEB] } },
    ]);
  });

  it("is not made up if the snapshot lacks the Service's namespace", async () => {
    const hook = webhook({ clientConfig: { service: { namespace: "other", name: "guard" } } });
    const { findings, unchecked } = await assessed([...nodes(), hook, ...workload("web", [READY])]);
    expect(findings.map(({ rule }) => rule)).not.toContain("webhook-down");
    expect(unchecked).toMatchObject([{ kind: "ValidatingWebhookConfiguration", affectsVerdict: false }]);
  });

  it.each<[string, Manifest, object | undefined]>([
    ["Ignore", webhook({ failurePolicy: "Ignore" }), undefined],
    ["other resources", webhook({}, { resources: ["pods/exec", "services"] }), undefined],
    ["cluster-scoped resources", webhook({}, { resources: ["*"], scope: "Cluster" }), undefined],
    ["an objectSelector", webhook({ objectSelector: { matchLabels: { app: "web" } } }), { workloads: [WEB] }],
    [
      "unknown labels of a namespace",
      webhook({ namespaceSelector: { matchLabels: { mesh: "on" } } }),
      { workloads: [], possibleWorkloads: [GUARD, WEB] },
    ],
    [
      "matchConditions",
      webhook({ matchConditions: [{ name: "a", expression: "true" }] }),
      { hasMatchConditions: true },
    ],
  ])("respects %s", (_, hook, blocked) => {
    const { objects } = describeCluster(inputOf(guarded(hook, CRASHING)), []).facts;
    expect(blockedPodsFinder(objects)(["service/shop/guard"])).toEqual(
      blocked && expect.objectContaining(blocked),
    );
  });
});
