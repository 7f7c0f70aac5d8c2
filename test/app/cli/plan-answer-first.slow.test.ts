/** `seatrial plan` prints its answer before it turns to the second answer, or to the side questions of `--layouts` and `--range`. */
import { join, resolve } from "node:path";
import { afterAll, expect, it } from "vitest";
import { main } from "../../../src/app/cli/program.ts";
import { planCapacity, planVerdict } from "../../../src/app/experiments/plan.ts";
import type { CapacityPlan } from "../../../src/capacity/plan-capacity.ts";
import { plainText } from "../../../src/report/terminal/styles.ts";
import { CITY, rpo, scenarioOfCompany } from "../../capacity/designs/support.ts";
import { nodePool, sizedWorkload, writeScenario } from "../../small-scenario.ts";
import { Workspace } from "./harness.ts";

const workspace = new Workspace();
afterAll(() => workspace.remove());

const COMPANY = {
  objectives: [rpo("1d", CITY)],
  layouts: { only: ["homeOnly"] },
  spec: { controlPlane: { managed: true, price: 0.1 } },
};
const FILE = join(workspace.folder, workspace.write("shop.yaml", scenarioOfCompany(COMPANY)));

/** Returns the standard output before and after the start of a phase. */
async function outputAround(phase: string, flags: string) {
  const lines: string[] = [];
  let count = 0;
  await main(["plan", FILE, "--workers=0", "--out", join(workspace.folder, "out"), ...flags.split(" ")], {
    out: (text) => lines.push(text),
    styled: (styled) => lines.push(...styled.map(plainText)),
    err: () => {},
    status: (text) => {
      if (text.startsWith(phase)) count = lines.length;
    },
    width: 80,
  });
  return { before: lines.slice(0, count).join("\n"), after: lines.slice(count).join("\n"), lines };
}

const LAYOUTS = "--layouts --replications 1 --no-challenge";
const RANGE = "--growth 20% --months 2 --range 25% --no-simulate";

it.each([
  [LAYOUTS, "Pricing other objectives", /The cheapest of/, "STRICTER"],
  [RANGE, "Planning for less", /Keep 6|placement only/, "25 % higher"],
])(
  "plan %s prints the answer first and once, and names files only when they are written",
  async (flags, phase, answer, side) => {
    const { before, after, lines } = await outputAround(phase, flags);
    expect(before).toMatch(answer);
    expect(before.includes("placement only")).toBe(flags === RANGE);
    expect(before).not.toMatch(/planned\.yaml|report\.html/);
    expect(after).not.toMatch(answer);
    for (const text of [side, "planned.yaml", "report.html"]) expect(after).toContain(text);
    expect(lines.length).toBeLessThanOrEqual(40);
  },
);

it.each([LAYOUTS, RANGE])("plan %s prints one document with --json", async (flags) => {
  const { lines } = await outputAround("", `${flags} --json`);
  expect(lines).toEqual([workspace.read("out/plan.json").trim()]);
});

it("states the verdict on standard error before it searches for a second answer", async () => {
  const pools = { a: [nodePool("app", 1, { price: 1 })] };
  const file = writeScenario(workspace, pools, [sizedWorkload("web", 12, 1), sizedWorkload("big", 1, 3)]);
  const errors: string[] = [];
  let early: string[] = [];
  let output = "";
  const flags = ["--no-simulate", "--workers=0", "--out", join(workspace.folder, "second")];
  await main(["plan", resolve(workspace.folder, file), ...flags], {
    out: () => {},
    styled: (styled) => {
      output += styled.map(plainText).join(" ").replace(/\s+/g, " ");
    },
    err: (text) => errors.push(text),
    status: (text) => {
      if (text.includes("changes that save")) early = [...errors];
    },
    width: 80,
  });
  const [, label, answer] = /^Verdict \((\w+)\): (.*7 x app.*) Still/.exec(early.at(-1) ?? "") ?? [];
  expect(output.startsWith(`${label} ${answer}`), `${errors}\n${output}`).toBe(true);
  expect(output).toMatch(/4 nodes .* would do/);
});

it("knows the verdict of a plan by month before it explains the plan", async () => {
  const early: CapacityPlan[] = [];
  const options = { growth: 0.2, months: 2, replications: 1, out: join(workspace.folder, "months") };
  const plan = await planCapacity(FILE, options, { workers: 0, onFirstAnswer: (first) => early.push(first) });
  const verdictOf = (one: CapacityPlan) => {
    const { status, challenged, headline } = planVerdict(one);
    return { status, challenged, headline };
  };
  expect(early.map(verdictOf)).toEqual([verdictOf(plan)]);
  expect([...early, plan].map(({ report }) => "breakdown" in report)).toEqual([false, true]);
});

it("prints nothing with --quiet", async () => {
  expect((await outputAround("", `${RANGE} --quiet`)).lines).toEqual([]);
});

it("keeps the months that it has printed if it is stopped during --range", async () => {
  const controller = new AbortController();
  const options = {
    growth: 0.2,
    months: 2,
    range: 0.25,
    simulate: false,
    out: join(workspace.folder, "part"),
  };
  await planCapacity(FILE, options, {
    workers: 0,
    signal: controller.signal,
    onMainPlan: () => controller.abort(),
  });
  const { stopped, byMonth } = JSON.parse(workspace.read("part/plan.json"));
  expect([stopped, byMonth.months.length, byMonth.range]).toEqual([true, 3, undefined]);
  expect(workspace.has("part/planned.yaml")).toBe(false);
});
