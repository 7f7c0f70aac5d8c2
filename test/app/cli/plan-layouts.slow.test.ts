/** `seatrial plan --layouts`, as a user types it. */
import { cpSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { planDesign } from "../../../src/app/experiments/plan-design.ts";
import {
  CITY,
  type Company,
  NOT_IN_B,
  PG,
  rpo,
  rto,
  scenarioOfCompany,
} from "../../capacity/designs/support.ts";
import { readPage } from "../../docs/pages.ts";
import { cutTables, NO_BROWSER, useBrowser } from "../../report/browser.ts";
import { Workspace } from "./harness.ts";

const workspace = new Workspace();
afterAll(() => workspace.remove());

const ETCD = [
  { a: 2, b: 1 },
  { a: 1, b: 1, far: 1 },
];
const TIMES = { decide: "1m", restoreEtcd: "1m", promote: "1m" };
const STRETCHED = { only: ["stretched"], etcd: ETCD.slice(1), times: TIMES };
const STORES = [
  {
    of: PG,
    centres: [
      ["a", "b"],
      ["a", "far"],
    ],
    replication: ["async", "remote"],
  },
];
const SHOP: Company = {
  objectives: [rto("15m", CITY), rpo("1m", CITY)],
  layouts: { only: ["homeOnly", "stretched"], etcd: ETCD, times: TIMES, stores: STORES },
};

function plan(company: Company, out: string, ...flags: string[]) {
  workspace.write("shop.yaml", scenarioOfCompany(company));
  return workspace.inFolder(
    "plan",
    "shop.yaml",
    "--layouts",
    "--replications",
    "1",
    "--no-challenge",
    "--out",
    out,
    ...flags,
  );
}

const oneLine = (text: string): string => text.replace(/\s+/g, " ");
const jsonIn = (out: string) => JSON.parse(workspace.read(`${out}/plan.json`));

describe("a plan of layouts", () => {
  beforeAll(async () => {
    expect(await plan(SHOP, "out")).toMatchObject({ code: 0, stderr: "" });
  });

  it("gives a reason for every design that fails, in columns that the manual names", () => {
    const { designs, chosen } = jsonIn("out");
    for (const { result, why, pricePerMonth, leastPricePerMonth } of designs) {
      if (result === "failed") expect(why).not.toBe("");
      else expect(pricePerMonth ?? leastPricePerMonth).toBeGreaterThanOrEqual(chosen.pricePerMonth);
    }
    // The design for the stricter RPO was simulated, so it has its results.
    expect(designs).toContainEqual(expect.objectContaining({ result: "met", writeLatencyMs: 18 }));
    const page = readPage("docs/reference/output-plans.md");
    const [header = "", ...rows] = workspace.read("out/designs.csv").trim().split("\n");
    expect(rows).toHaveLength(designs.length);
    expect(header.split(",").filter((column) => !page.includes(`\`${column}\``))).toEqual([]);
  });

  it("loses its planned.yaml to a plan without an answer", async () => {
    cpSync(join(workspace.folder, "out"), join(workspace.folder, "replaced"), { recursive: true });
    const { code } = await plan(
      { objectives: [rto("1m", CITY)], layouts: { only: ["homeOnly"] } },
      "replaced",
    );
    expect([code, workspace.has("replaced/planned.yaml")]).toEqual([1, false]);
  });

  describe.skipIf(NO_BROWSER)("in a browser", () => {
    const open = useBrowser();
    it("plots and draws the designs, prints on two pages and opens the replay", async () => {
      const page = await open(join(workspace.folder, "out/report.html"), { width: 1280 });
      await page.waitForSelector(".chart svg");
      expect(await page.locator(".plan-drawings figure").count()).toBe(3);
      expect(
        (await page.pdf({ format: "A4" })).toString("latin1").match(/\/Type \/Page\b/g)?.length,
      ).toBeLessThanOrEqual(2);
      expect(await cutTables(page)).toEqual([]);
      await page.getByRole("button", { name: "Replay: site city lost" }).click();
      await page.getByText('by runbook "site city lost"').first().waitFor();
    });
  });
});

it("writes the same files on workers after a stop and --resume, and repeats no trial", async () => {
  const spec = { controlPlane: { managed: true, price: 0.1 } };
  await plan(
    { pods: 1, replicas: 1, objectives: [rpo("1d", CITY)], layouts: { only: ["homeOnly"] }, spec },
    "whole",
  );
  const controller = new AbortController();
  let ended = 0;
  const onSimulating = () => () => (++ended === 1 ? controller.abort() : undefined);
  const file = join(workspace.folder, "shop.yaml");
  const options = { out: join(workspace.folder, "again"), replications: 1, challenge: false };
  await expect(
    planDesign(file, options, { workers: 0, signal: controller.signal, onSimulating }),
  ).rejects.toThrow("--resume");
  const { runs } = await planDesign(file, { ...options, resume: true }, { workers: 2, onSimulating });
  expect(runs).toBeGreaterThan(1);
  expect(ended).toBe(runs);
  for (const name of ["plan.json", "designs.csv", "planned.yaml", "report.html"])
    expect(workspace.read(`again/${name}`), name).toBe(workspace.read(`whole/${name}`));
  expect(workspace.has("again/unfinished")).toBe(false);
});

it("shows the same part of the load as a run of its file, and names the rule that it lifts", async () => {
  const stores = [{ of: PG, centres: [["b", "far"]] }];
  const layouts = { ...STRETCHED, stores, capacity: "20%" };
  // Beside the database, a node has 3 cores for the 7.2 of the portal, but holds only one of its 4 pods.
  const { stdout } = await plan(
    { pods: 4, cpu: 1.8, affinity: NOT_IN_B, remoteNodes: 1, objectives: [rto("15m", CITY)], layouts },
    "part",
  );
  const lifted = stdout.split("\n").filter((line) => line.includes("affinity"));
  expect(lifted).toEqual([expect.stringMatching(/^- pg: .* b$/)]);
  expect(lifted).toMatchSnapshot();
  expect(jsonIn("part")).toMatchObject({
    chosen: { homeLostCapacity: 0.25 },
    capacity: { fraction: 0.2, other: { fraction: 1 } },
  });
  const paragraph = oneLine(
    stdout.split(/\n(?! )/).find((text) => text.includes("plan.layouts.capacity")) ?? "",
  );
  expect(paragraph).toMatch(/25 %.* 20 %.*capacity: 100%/);
  expect(paragraph.replace(/(?<=100%\)\.).*/, "")).toMatchSnapshot();
  const run = await workspace.inFolder("run", "part/planned.yaml", "--no-challenge");
  expect([run.code, oneLine(run.stdout)]).toEqual([0, expect.stringContaining("(25 %)")]);
});

describe("a plan of layouts without an answer", () => {
  it("names a design that meets the one objective that is left, and what else it misses", async () => {
    // The standby loses nothing with the city, but never recovers from the loss of centre a with 2 of etcd's 3 members.
    const objectives = [rto("5m", "anyCentre"), rpo("0s", CITY)];
    const layouts = { only: ["stretched", "hotStandby"], etcd: ETCD, times: TIMES };
    const spec = {
      applications: { rules: [{ of: PG, profile: "patroni", replication: { mode: "majority", lag: "5s" } }] },
    };
    const { code, stderr } = await plan({ objectives, layouts, replicas: 3, spec }, "none");
    expect(code, stderr).toBe(1);
    const { verdict, warnings } = jsonIn("none");
    expect(verdict).toMatch(/RPO of shop\/pg ≤ 0s.* hot standby.* centre a lost/);
    expect(verdict).toMatchSnapshot();
    expect(warnings).toContainEqual(expect.stringMatching(/shop\/pg.*primaryIn/));
  });

  it("names an objective that --survive leaves untested, and a store that no design copies", async () => {
    const company = {
      objectives: [rto("1h", ["anyCentre"]), rto("2h", CITY)],
      layouts: { only: ["homeOnly"] },
      spec: { applications: undefined, data: undefined },
    };
    const { stdout } = await plan(company, "none", "--survive", "anyCentre");
    const caveats = stdout
      .split("\n\n")
      .flatMap((paragraph) => oneLine(paragraph).split(/(?<=\.) /))
      .filter(
        (sentence) => /--survive|shop\/pg.*applications/.test(sentence) && !sentence.startsWith("Assumed"),
      );
    expect(caveats).toContainEqual(expect.stringMatching(/--survive.*≤ 2h/));
    expect(caveats).toContainEqual(expect.stringContaining("shop/pg"));
    expect(caveats).toMatchSnapshot();
  });

  it("refuses the options of a plan for node counts", async () => {
    const { code, stderr } = await plan(SHOP, "refused", "--drained", "1", "--no-simulate");
    expect([code, stderr, workspace.has("refused")]).toEqual([
      2,
      expect.stringContaining("--drained, --no-simulate: expected no --layouts"),
      false,
    ]);
  });
});
