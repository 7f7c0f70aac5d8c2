/** Tests the options and fields that `seatrial plan` refuses. */
import { afterAll, expect, it } from "vitest";
import { Workspace } from "./harness.ts";
import { type Changes, writeTwelveNodes } from "./twelve-nodes.ts";

const workspace = new Workspace();
afterAll(() => workspace.remove());

const BY_MONTH = "--growth 4% --months 2 --start 2027-01";

async function refusalOf(flags: string, changes?: Changes): Promise<string> {
  const file = writeTwelveNodes(workspace, changes);
  const { code, stderr } = await workspace.inFolder("plan", file, "--out", "out", ...flags.split(" "));
  expect([code, workspace.has("out/plan.json")], stderr).toEqual([2, false]);
  return stderr.trimEnd();
}

it.each([
  ["--months 12", "--months:"],
  ["--growth 4% --lead-time 6w", "--lead-time:"],
  ["--growth 4% --months 2 --lead-time 2m", '"2m"'],
  ["--growth 4% --range 25%", "--range:"],
  ["--growth 4% --months 2 --range 250%", "--range:"],
  ["--growth 4% --months 2 --start 2027-13", '"2027-13"'],
  ["--growth-of shop/wep=4% --months 2", '"shop/web"'],
  ["--growth 4 --months 12", "% sign"],
  ["--load 160%", "--scale-fixed"],
  ["--pool a/apps --min 1 --max 4", "spec.objectives"],
])("refuses %s", async (flags, named) => {
  const message = await refusalOf(flags);
  expect(message).toContain(named);
  expect(message).toMatchSnapshot();
});

it.each([
  ["price: 0.4, procurement: { purchasePrice: 20000 }", /^scenario\.yaml:15:.*17520.*runningCost/],
  ["procurement: { purchasePrice: 20000 }", /purchasePrice: .*runningCost/],
  ["price: 0.4, procurement: { ownership: rented, lifetime: 3y }", /procurement\.lifetime: /],
  ["price: 0.4, procurement: { commitment: { price: 0.5 } }", /commitment: .* 0\.4/],
  ["procurement: { commitment: { price: 0.5 } }", /commitment\.price: /],
  ["price: 0.4, procurement: { leadTime: 3m }", /^scenario\.yaml:15:.*leadTime: .*"3m"/],
  ["price: 0.4, procurement: { endOfLife: { 2027-01: 5 } }", /endOfLife: .*4 machines, got 5/],
])("refuses a pool with %s", async (pool, named) => {
  const [message] = (await refusalOf(BY_MONTH, { pool })).split("\n");
  expect(message).toMatch(named);
  expect(message).toMatchSnapshot();
});

it("refuses an end of life in a pool that it does not size", async () => {
  const changes = { pool: "procurement: { endOfLife: 2027-06 }" };
  const [message] = (await refusalOf(`${BY_MONTH} --pool a/apps`, changes)).split("\n");
  expect(message).toContain("b/apps: procurement.endOfLife:");
  expect(message).toMatchSnapshot();
});

it("reports all errors in spec.plan at once", async () => {
  const spec = "plan: { pools: { d/apps: { max: 4 }, a/apps: { max: 4, machine: huge } } }";
  const message = await refusalOf("--survive anyZone", { spec });
  expect(message).toContain("spec.plan.pools.d/apps:");
  expect(message).toMatch(/spec\.plan\.pools\.a\/apps\.machine: .*"huge"/);
  expect(message).toMatchSnapshot();
});
