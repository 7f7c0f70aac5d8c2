/** On many nodes, a plan must also hold in the orders of pods that no fixed rule produces. */
import { afterAll, expect, it } from "vitest";
import type { PlanOptions } from "../../src/capacity/plan-options.ts";
import { setUpPlan } from "../../src/capacity/setup.ts";
import { openScenario } from "../../src/experiments/input/open-scenario.ts";
import { Workspace } from "../app/cli/harness.ts";
import { nodePool, sizedWorkload, workloadOf, writeScenario } from "../small-scenario.ts";

const workspace = new Workspace();
afterAll(() => workspace.remove());

/** `sizes` has the replicas and the CPUs of each workload. */
async function answersFor(
  sizes: readonly (readonly [number, number])[],
  cpu: number,
  drained = 1,
  others: readonly object[] = [],
) {
  const pools = [
    nodePool("app", 1, { allocatable: { cpu: `${cpu}`, memory: "64Gi" } }),
    nodePool("large", 1, { allocatable: { cpu: "31", memory: "128Gi" } }),
  ];
  const objects = sizes.map(([replicas, cores], index) => sizedWorkload(`w${index}`, replicas, cores));
  const file = writeScenario(workspace, { a: pools, b: pools, c: pools }, [...objects, ...others]);
  const options: PlanOptions = { survive: ["anyCentre"], drained };
  const { cluster } = await setUpPlan(await openScenario(file, options, "first"));
  return (count: number, large = 0, inFirst = count) =>
    cluster.inHardOrder().answer({
      "a/app": inFirst,
      "b/app": count,
      "c/app": count,
      "a/large": large,
      "b/large": large,
      "c/large": large,
    });
}

it("rejects counts that pass every fixed order, and accepts one more node in each centre", async () => {
  const answer = await answersFor(
    [
      [14, 1],
      [12, 2],
      [40, 4],
      [18, 6],
    ],
    15,
  );
  expect(answer(7, 3, 6).left[0]).toMatchObject({
    pod: expect.stringContaining("w3"),
    message: expect.stringContaining("Insufficient cpu"),
  });
  expect(answer(8, 3).fits).toBe(true);
});

it("needs spare slots in proportion to their deviation", async () => {
  const answer = await answersFor(
    [
      [30, 0.5],
      [20, 1.1],
      [12, 1.9],
    ],
    4,
    0,
  );
  expect([7, 8, 10].map((inFirst) => answer(10, 0, inFirst))).toMatchObject([
    { fits: false },
    { fits: false, isRare: true },
    { fits: true },
  ]);
});

const requesting = (requests: object) => ({
  containers: [{ name: "main", image: "main", resources: { requests } }],
});
const claim = {
  storageClassName: "disk",
  accessModes: ["ReadWriteOnce"],
  resources: { requests: { storage: "1Gi" } },
};
const volumes = [{ name: "scratch", ephemeral: { volumeClaimTemplate: { spec: claim } } }];
const disk = {
  apiVersion: "storage.k8s.io/v1",
  kind: "StorageClass",
  metadata: { name: "disk" },
  provisioner: "ebs.csi.aws.com",
  volumeBindingMode: "WaitForFirstConsumer",
};

it.each([
  [
    "that have ephemeral volumes",
    [disk, workloadOf("large", 12, { ...requesting({ cpu: "1.9" }), volumes })],
  ],
  [
    "beside the only pods that request memory",
    [sizedWorkload("large", 12, 1.9), workloadOf("tiny", 6, requesting({ memory: "64Mi" }))],
  ],
])("keeps spare slots for large pods %s", async (_, others) => {
  const answer = await answersFor(
    [
      [30, 0.5],
      [20, 1.1],
    ],
    4,
    0,
    others,
  );
  expect([answer(10, 0, 8).left[0]?.pod, answer(11).fits]).toEqual([expect.stringContaining("large"), true]);
});

it("lets pods of one size fill the nodes", async () => {
  const answer = await answersFor(
    [
      [30, 4],
      [30, 4],
    ],
    16,
  );
  expect(answer(8).fits).toBe(true);
});
