/** A plan by placement counts the nodes that a rule closes, and buys none that it does not need. */
import { afterAll, expect, it } from "vitest";
import type { PlanOptions } from "../../src/capacity/plan-options.ts";
import { setUpPlan } from "../../src/capacity/setup.ts";
import { openScenario } from "../../src/experiments/input/open-scenario.ts";
import { Workspace } from "../app/cli/harness.ts";
import { nodePool, sizedWorkload, writeScenario } from "../small-scenario.ts";
import { awayFrom, HIGH_PRIORITY, PAY_APART_FROM_GUEST, tenantWorkload } from "./tenants.ts";

const workspace = new Workspace();
afterAll(() => workspace.remove());

const URGENT = { priorityClassName: "high" };

/** The answer is for a number of nodes that are divided evenly among three centres. */
async function answersFor(cpu: number, objects: object[], isolation: object[], options: PlanOptions) {
  const pools = [nodePool("app", 1, { allocatable: { cpu: `${cpu}`, memory: "32Gi" } })];
  const centres = { a: pools, b: pools, c: pools };
  const file = writeScenario(workspace, centres, [HIGH_PRIORITY, ...objects], { isolation });
  const { cluster } = await setUpPlan(await openScenario(file, options, "first"));
  return (nodes: number) =>
    cluster.inHardOrder().answer({
      "a/app": Math.ceil(nodes / 3),
      "b/app": Math.ceil((nodes - 1) / 3),
      "c/app": Math.floor(nodes / 3),
    });
}

/** Each size has the replicas and the CPUs of a workload without a rule. */
function others(sizes: Readonly<Record<string, readonly [number, number]>>): object[] {
  return Object.entries(sizes).map(([name, size]) => sizedWorkload(name, ...size));
}

// The fixed orders accept the lower counts of these two tests, but 4 % and 1 % of random orders fail on them.
it("keeps open nodes at the start for the tenant that another's rule keeps away", async () => {
  const tenants = [tenantWorkload("pay", 2, 0.5, URGENT), tenantWorkload("guest", 6, 2.5)];
  const answer = await answersFor(
    8,
    [...others({ web: [3, 1], medium: [3, 2], large: [2, 3] }), ...tenants],
    [PAY_APART_FROM_GUEST],
    {},
  );
  expect([answer(5), answer(6)]).toMatchObject([
    { fits: false, lost: undefined, afterRivals: true, left: [{ pod: expect.stringMatching(/^guest/) }] },
    { fits: true },
  ]);
});

it("keeps them after a loss for the tenant that has the anti-affinity", async () => {
  const tenants = [tenantWorkload("pay", 3, 1), tenantWorkload("guest", 4, 2.5, awayFrom("pay"))];
  const answer = await answersFor(6, [...others({ w0: [4, 1], w1: [5, 2], w2: [3, 3] }), ...tenants], [], {
    survive: ["anyCentre"],
  });
  expect([answer(13), answer(14)]).toMatchObject([
    { fits: false, lost: expect.stringMatching(/^centre/), afterRivals: true },
    { fits: true },
  ]);
});

it("accepts counts that an estimate would reject, if many orders hold", async () => {
  const tenants = [tenantWorkload("pay", 5, 0.5, URGENT), tenantWorkload("guest", 3, 2.5)];
  const isolation = [PAY_APART_FROM_GUEST, { name: "alone", of: "namespace/guest", apart: "node" }];
  const answer = await answersFor(
    6,
    [...others({ web: [4, 1], medium: [3, 2], large: [2, 4] }), ...tenants],
    isolation,
    {
      survive: ["anyCentre"],
    },
  );
  expect([14, 15, 16].map((nodes) => answer(nodes).fits)).toEqual([false, true, true]);
});
