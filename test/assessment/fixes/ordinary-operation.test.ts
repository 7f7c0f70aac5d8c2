/** The nodes have 4 CPUs, and a pod requests one unless the test says otherwise. */
import { expect, it } from "vitest";
import { app } from "../../outages/company.ts";
import { autoscaler, budget, surging, zonesOf } from "../../remedies/operated-clusters.ts";
import { spread, ZONE } from "../challenge/support.ts";
import { blockedBetween, clusterWith, harmsBetween } from "./operation-designs.ts";

const of = "deployment/default/web";
const QUOTA = "resourcequota/default/team";
const quotaOf = (cpu: number) => ({
  apiVersion: "v1",
  kind: "ResourceQuota",
  metadata: { name: "team" },
  spec: { hard: { "requests.cpu": cpu } },
});
const REQUIRED = spread("web", ZONE, "DoNotSchedule");
const blocked = (workers: readonly number[], before: readonly object[], after: readonly object[]) =>
  blockedBetween(clusterWith(zonesOf(workers), before), clusterWith(zonesOf(workers), after));

it("finds that a tainted zone caps an autoscaler, unless the spread honours taints", async () => {
  const web = (pod: object) => [...app("web", 2, { cpu: 0.25, pod }), autoscaler("web", 2, 10)];
  expect(await blocked([1, 1, 0], web({}), web(REQUIRED))).toContainEqual({
    kind: "scaling",
    of,
    pods: { after: 2, before: 10 },
  });
  const honouring = spread("web", ZONE, "DoNotSchedule", { nodeTaintsPolicy: "Honor" });
  expect(await blocked([1, 1, 0], web({}), web(honouring))).toEqual([]);
});

it.each([
  ["blocks the drain of a zone's only node", 4, [], [{ kind: "drain", of }]],
  ["blocks no drain that evicts only one pod", 2, [], []],
  [
    "blocks that drain at the maximum",
    2,
    [autoscaler("web", 2, 4)],
    [{ kind: "drain", of, isAtMaximum: true }],
  ],
])("a required spread beside a budget %s", async (_, replicas, others, expected) => {
  const web = (pod: object) => [...app("web", replicas, { cpu: 0.25, pod }), budget("web"), ...others];
  expect(await blocked([1, 1], web({}), web(REQUIRED))).toEqual(expected);
});

it("asks to unblock the drain of the workload whose budget holds the node", async () => {
  const web = (fields: object) => clusterWith(zonesOf([2]), [...app("web", 1), budget("web", fields)]);
  const [harm] = await harmsBetween(web({ maxUnavailable: 1 }), web({ maxUnavailable: 0 }));
  expect(harm?.needs().map(({ fix, subject }) => [fix, subject])).toContainEqual(["unblockDrain", of]);
});

it("does not blame a change for a drain that never finished", async () => {
  const web = (pod: object) => [...app("web", 4, { cpu: 0.25, pod }), budget("web", { maxUnavailable: 0 })];
  expect(await blocked([1, 1], web({}), web(REQUIRED))).toEqual([]);
});

it("finds that a replica of another workload takes the capacity of a surge pod", async () => {
  const objects = (replicas: number) => [
    ...surging("web", 2, {}),
    ...app("api", replicas, { kind: "StatefulSet" }),
  ];
  expect(await blocked([1], objects(1), objects(2))).toEqual([{ kind: "rollout", of }]);
});

it("finds that a further replica uses up the quota of a surge pod", async () => {
  const web = (replicas: number) => [quotaOf(2), ...surging("web", replicas, {})];
  expect(await blocked([1], web(1), web(2))).toEqual([{ kind: "rollout", of, quota: QUOTA }]);
});

it.each([2, 1])(
  "finds that one workload takes the quota for one of the %d pods of another",
  async (count) => {
    const objects = (cpu: number) => [quotaOf(count + 1), ...app("api", 1, { cpu }), ...app("web", count)];
    const pods = { after: count - 1, before: count };
    expect(await blocked([1], objects(1), objects(2))).toContainEqual({
      kind: "running",
      of,
      pods,
      quota: QUOTA,
    });
  },
);

it.each([
  [2, []],
  [4, [{ kind: "scaling", of, pods: { after: 4, before: 7 } }]],
])(
  "lets an autoscaler whose maximum never fitted lose few pods to %d replicas of another",
  async (count, expected) => {
    const objects = (replicas: number) => [
      ...app("api", replicas),
      ...app("web", 2),
      autoscaler("web", 2, 50),
    ];
    expect(await blocked([2], objects(1), objects(count))).toEqual(expected);
  },
);
