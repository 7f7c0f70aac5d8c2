/** Fixes, load and the order of pods, for a portal without a database. */
import { afterAll, expect, it } from "vitest";
import { present } from "../../../src/base/assert.ts";
import { Sizer } from "../../../src/capacity/designs/sizes.ts";
import { Workspace } from "../../app/cli/harness.ts";
import { CITY, type Company, rto, scenarioOfCompany, searchOf, TIMES, workload } from "./support.ts";

const workspace = new Workspace();
afterAll(() => workspace.remove());

const ETCD = { a: 1, b: 1, far: 1 };
const SPEC = {
  applications: undefined,
  data: undefined,
  controlPlane: { price: 0.1, etcd: { members: ETCD } },
};
const PORTAL_ONLY: Company = { replicas: 0, workload: { calls: [] }, spec: SPEC };

async function plan(atMost: string, changes: Company = {}) {
  const company = {
    ...PORTAL_ONLY,
    objectives: [rto(atMost, { centre: "a" })],
    layouts: { only: ["witness"], etcd: [ETCD] },
    ...changes,
  };
  workspace.write("shop.yaml", scenarioOfCompany(company));
  const result = await workspace.inFolder(
    ..."plan shop.yaml --layouts --replications 1 --no-challenge --out out".split(" "),
  );
  return { ...result, json: JSON.parse(workspace.read("out/plan.json")) };
}

it("keeps only the fix that a missed bound needs, in a file that passes", async () => {
  const { code, stdout, json } = await plan("35s");
  expect([code, stdout]).toEqual([1, expect.stringContaining("With fixes, ")]);
  expect(json.fixes.changes).toEqual(["gslb: ttl 30s -> 10s, check failures 3 -> 2"]);
  expect((await workspace.inFolder("run", "out/improved.yaml", "--no-challenge")).code).toBe(0);
});

it("tries no fixes for an objective that no run measures", async () => {
  const { stdout } = await plan("5m", {
    workload: { calls: [], traffic: [] },
    spec: { ...SPEC, network: undefined },
  });
  expect(stdout).toMatch(/no\srun\smeasures/);
  expect(stdout).not.toContain("fixes");
});

it("prices a stricter objective with fixes, and leaves them out of the answer", async () => {
  const { stdout, json } = await plan("5m");
  expect(stdout).toMatch(/\ds: \+0\*\n\* Fixes: /);
  expect(json.objectives[0].stricter.value).toBeLessThanOrEqual(0.8 * json.objectives[0].value);
  expect(workspace.read("out/planned.yaml")).not.toContain("ttl:");
});

it.each(["stretched", "coldStandby"])(
  "gives a %s design more than the stated capacity if the load needs it",
  async (layout) => {
    // The work is 5.4 cores, and 40 % of the pods fit on one node with 4.
    const company = {
      ...PORTAL_ONLY,
      pods: 9,
      workload: {
        calls: [],
        load: [{ busy: "60%" }],
        traffic: [{ service: "shop/portal", from: { city: "300/s" } }],
      },
      objectives: [rto("30m", CITY)],
      layouts: { only: [layout], times: TIMES },
    };
    const { search, goal } = await searchOf(workspace, company, {}, 0.4);
    const design = present(
      search.designs.find(({ layout: own, etcd }) => own === layout && (own !== "stretched" || etcd?.far)),
      "there is such a design",
    );
    const { result, nodes } = await search.simulated(design, goal.objectives, "sites");
    expect([result, nodes?.standing["far/app"]]).toEqual(["passes", 2]);
  },
);

it("rejects today's nodes if a large pod fits only when it is replaced first", async () => {
  // Three nodes have 12 cores for 9, but six small pods leave only 2 on each.
  const company = {
    ...PORTAL_ONLY,
    pods: 6,
    objects: [workload("Deployment", "big", 1, 3)],
    objectives: [rto("30m", "anyCentre")],
  };
  const { basis, goal } = await searchOf(workspace, company);
  const unlucky = (count: number) =>
    new Sizer(basis, async () => true).unluckyToday(goal, {
      standing: { "a/app": count, "b/app": count, "far/app": 0 },
      added: {},
    });
  expect((await unlucky(3))?.left[0]?.pod).toContain("shop/big");
  expect(await unlucky(4)).toBeUndefined();
});
