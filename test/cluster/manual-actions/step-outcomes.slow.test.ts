/** Tests how the steps on nodes, pods, rollouts, traffic and etcd end if there is nothing to do, or nothing to do it with. */
import { expect, it } from "vitest";
import { outcomeOfStep } from "../../../src/base/metrics/runbooks.ts";
import { unfoundedOutcomes } from "../fuzz/combinations/step-effects.ts";
import { clusterOf } from "../scenarios.ts";
import { stretchedEtcd } from "./stretched-etcd.ts";

const WEB = "deployment/default/web";
const A = { centre: "a" };
const FAR_LOST = [{ kind: "power", scope: { centre: "far" }, at: "40s" }];
const scale = (replicas: number) => ({ scale: { of: WEB, replicas } });
const twice = (step: object) => [step, step];

function runOf(
  steps: readonly object[],
  failures: readonly object[] = [],
  trigger: object = { at: "1m" },
  more: object = {},
) {
  const compiled = stretchedEtcd({
    horizon: "3m",
    controlPlane: { etcd: { members: { a: 1, b: 1, far: 1 }, liveData: "10Mi" } },
    failures,
    actors: [{ name: "team", ...trigger, do: steps }],
    ...more,
  });
  const { cluster } = clusterOf(compiled, 0, false);
  cluster.sim.run(compiled.model.horizonUs);
  const { runbooks = [], events } = cluster.results(0);
  const outcomes = runbooks.flatMap((run) => run.steps.map((step) => step.refusal ?? outcomeOfStep(step)));
  return { compiled, outcomes, events };
}

it("records each step that is repeated as not needed, and continues", () => {
  const steps = [
    { cordon: A },
    { drain: A },
    { uncordon: A },
    { outOfService: A },
    { inService: A },
    { deleteNode: A },
    scale(3),
    { shiftTrafficFrom: "b" },
    { restoreTrafficTo: "b" },
    { fence: { of: "etcd", in: "far" } },
    { addMember: "all" },
  ];
  const { compiled, outcomes, events } = runOf([
    { drain: { centre: "b" } },
    { uncordon: { centre: "b" } },
    { cordon: { centre: "far" } },
    { deletePods: { of: WEB, in: "far" } },
    { wait: "10s" },
    ...steps.flatMap(twice),
  ]);
  expect(outcomes.slice(5)).toEqual(steps.flatMap(() => ["acted", "notNeeded"]));
  expect(events.map(({ detail }) => detail)).toContain("scale not needed");
  expect(unfoundedOutcomes(compiled)).toEqual({ isDecided: true, violations: [] });
});

it.each<[object[], string[], object[]?]>([
  [
    [
      { disarm: true },
      { deleteKeys: "100%" },
      { deleteKeys: "100%" },
      { waitUntil: { etcdHasLeader: true } },
    ],
    ["notNeeded", "acted", "notNeeded", "notNeeded"],
  ],
  [twice({ removeMember: "etcd-far-0" }), ["acted", "notNeeded"]],
  [
    [{ removeMember: "etcd-far-0" }, { promote: "etcd-far-0" }],
    ["acted", "notMember"],
  ],
  [[{ rolloutUndo: WEB }, scale(3)], ["noRevision"]],
  [
    [{ rolloutRestart: WEB }, { wait: "5s" }, { rolloutUndo: WEB }],
    ["acted", "acted", "acted"],
  ],
  [
    [scale(0), { wait: "1m" }, { deletePods: { of: WEB } }, { drain: { nodeOf: WEB } }],
    ["acted", "acted", "notNeeded", "noTarget"],
  ],
  [[{ backup: "etcd-a-0" }, { backup: "etcd-far-0" }], ["acted", "noRunningMember"], FAR_LOST],
  [[{ fence: { of: "etcd", in: "city" } }, { defragment: {} }], ["acted", "noRunningMember"], FAR_LOST],
])("%j ends with %j", (steps, outcomes, failures) => {
  expect(runOf(steps, failures).outcomes).toEqual(outcomes);
});

it.each([{ cordon: "observed" }, { removeMember: "observed" }, { deletePods: {} }])(
  "refuses %j if the trigger has observed no such object",
  (step) => {
    const failures = [{ kind: "power", scope: { site: "city" }, at: "40s" }];
    expect(runOf([step], failures, { when: { noEtcdLeaderFor: "10s" } }).outcomes).toEqual(["noTarget"]);
  },
);

const CITY = { site: "city" };
const labels = { app: "web" };

function workloadWith(spec: object, ...others: object[]) {
  const template = { metadata: { labels }, spec: { containers: [{ name: "web", image: "web" }] } };
  const web = { replicas: 2, selector: { matchLabels: labels }, template, ...spec };
  return {
    objects: [{ apiVersion: "apps/v1", kind: "Deployment", metadata: { name: "web" }, spec: web }, ...others],
  };
}

const HELD = workloadWith(
  {},
  {
    apiVersion: "policy/v1",
    kind: "PodDisruptionBudget",
    metadata: { name: "web" },
    spec: { maxUnavailable: 0, selector: { matchLabels: labels } },
  },
);

it("ends both drains of one node", () => {
  const actors = ["60s", "60.01s"].map((at, nth) => ({ name: `team${nth}`, at, do: [{ drain: CITY }] }));
  expect(runOf([], [], {}, { actors }).outcomes).toEqual(["acted", "acted"]);
});

it.each([{ drain: CITY }, { upgrade: { nodes: CITY } }])("refuses %j if another team uncordons", (step) => {
  const actors = [
    { name: "team", at: "1m", do: [step, scale(3)] },
    { name: "other", at: "2m", do: [{ uncordon: CITY }] },
  ];
  const workload = { ...HELD, placement: [{ of: WEB, nodes: ["a-w-0", "a-w-0"] }] };
  expect(runOf([], [], {}, { actors, workload }).outcomes).toEqual(["uncordoned", "acted"]);
});

it.each([
  [{}, ["drainTimedOut"]],
  [{ drainTimeout: "1m" }, ["acted", "acted"]],
])("ends a blocked upgrade on EKS with %j as %j", (limit, outcomes) => {
  const steps = [{ upgrade: { nodes: A, ...limit } }, scale(3)];
  const workload = { ...HELD, placement: [{ of: WEB, nodes: ["a-w-0", "a-w-0"] }] };
  const more = { workload, provider: "eks", horizon: "20m", controlPlane: { managed: true } };
  expect(runOf(steps, [], { at: "1m" }, more).outcomes).toEqual(outcomes);
});

it("refuses to roll back a paused Deployment", () => {
  const more = { workload: workloadWith({ paused: true }) };
  expect(runOf([{ rolloutUndo: WEB }], [], { at: "1m" }, more).outcomes).toEqual(["paused"]);
});
