/** `seatrial plan --layouts`, as a user types it. */
import { cpSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { planDesign } from "../../../src/app/experiments/plan-design.js";
import {
  CITY,
  type Company,
  NOT_IN_B,
  PG,
  rpo,
  rto,
  scenarioOfCompany,
  TIMES,
} from "../../capacity/designs/support.js";
import { cutTables, NO_BROWSER, useBrowser } from "../../report/browser.js";
import { ROOT, Workspace } from "./harness.js";

const workspace = new Workspace();
afterAll(() => workspace.remove());

const ETCD = [
  { a: 2, b: 1 },
  { a: 1, b: 1, far: 1 },
];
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
  objectives: [rto("30m", CITY), rpo("1m", CITY)],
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
  let stdout = "";
  beforeAll(async () => {
    const result = await plan(SHOP, "out");
    expect([result.code, result.stderr]).toEqual([0, ""]);
    stdout = result.stdout;
  });

  it("names the design, its price and that of a stricter objective on one screen", () => {
    // A node in each site and three control plane machines cost 2.3 an hour, for 730 hours.
    expect(jsonIn("out").chosen).toMatchObject({ layout: "stretched", etcd: "1+1+1", pricePerMonth: 1679 });
    expect(oneLine(stdout)).toMatch(/^MET .* 1\+1\+1: 1,679/);
    expect(oneLine(stdout)).toContain("writes +18ms");
    expect(stdout.split("\n").length).toBeLessThanOrEqual(41);
    expect(Math.max(...stdout.split("\n").map((line) => line.length))).toBeLessThanOrEqual(80);
  });

  it("gives a reason for every design that fails, in columns that the manual names", () => {
    const { designs, chosen } = jsonIn("out");
    for (const { result, why, pricePerMonth, leastPricePerMonth } of designs) {
      if (result === "failed") expect(why).not.toBe("");
      else expect(pricePerMonth ?? leastPricePerMonth).toBeGreaterThanOrEqual(chosen.pricePerMonth);
    }
    // The design for the stricter RPO was simulated, so it has its results.
    expect(designs).toContainEqual(expect.objectContaining({ result: "met", writeLatencyMs: 18 }));
    const page = readFileSync(join(ROOT, "docs/reference/output-files.md"), "utf8");
    const [header = "", ...rows] = workspace.read("out/designs.csv").trim().split("\n");
    expect(rows).toHaveLength(designs.length);
    expect(header.split(",").filter((column) => !page.includes(`\`${column}\``))).toEqual([]);
  });

  it("passes a run of planned.yaml without flags, which fails without the runbook", async () => {
    expect((await workspace.inFolder("run", "out/planned.yaml", "--out", "run")).code).toBe(0);
    workspace.write("out/late.yaml", workspace.read("out/planned.yaml").replace("after: 10m", "after: 10d"));
    expect((await workspace.inFolder("run", "out/late.yaml", "--no-challenge", "--out", "run")).code).toBe(1);
  });

  it("loses its planned.yaml to a plan without an answer", async () => {
    cpSync(join(workspace.folder, "out"), join(workspace.folder, "replaced"), { recursive: true });
    const { code } = await plan(
      { objectives: [rto("1m", CITY)], layouts: { only: ["homeOnly"] } },
      "replaced",
    );
    expect([code, workspace.has("replaced/planned.yaml")]).toEqual([1, false]);
  });

  it("writes the same files on two workers after a stop and --resume, and repeats no trial", async () => {
    const controller = new AbortController();
    let ended = 0;
    const onSimulating = () => () => (++ended === 6 ? controller.abort() : undefined);
    const [file, options] = [
      join(workspace.folder, "shop.yaml"),
      { out: join(workspace.folder, "again"), replications: 1, challenge: false },
    ];
    workspace.write("shop.yaml", scenarioOfCompany(SHOP));
    await expect(
      planDesign(file, options, { workers: 0, signal: controller.signal, onSimulating }),
    ).rejects.toThrow("--resume");
    const { runs } = await planDesign(file, { ...options, resume: true }, { workers: 2, onSimulating });
    expect(ended).toBe(runs);
    for (const name of ["plan.json", "designs.csv", "planned.yaml", "report.html"])
      expect(workspace.read(`again/${name}`), name).toBe(workspace.read(`out/${name}`));
    expect(workspace.has("again/unfinished")).toBe(false);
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
      await page.getByText('by runbook "city-lost"').first().waitFor();
    });
  });
});

it("names the required rules of a store that the answer lifts", async () => {
  const layouts = { ...STRETCHED, stores: [{ of: PG, centres: [["b", "far"]] }] };
  const company = { affinity: NOT_IN_B, remoteNodes: 1, objectives: [rto("30m", CITY)], layouts };
  const { stdout } = await plan(company, "part");
  const changes = stdout.split("\n").filter((line) => line.includes("affinity"));
  expect(changes).toEqual([expect.stringMatching(/^- pg: .* b$/)]);
  expect(changes).toMatchSnapshot();
});

it("shows the same part of the load as a run of its file", async () => {
  const stores = [{ of: PG, centres: [["a", "far"]] }];
  const layouts = { ...STRETCHED, stores, capacity: "20%" };
  // Beside the database, a node has 3 cores for the 7.2 of the portal, but holds only one of its 4 pods.
  const { stdout } = await plan({ pods: 4, cpu: 1.8, objectives: [rto("30m", CITY)], layouts }, "part");
  expect(jsonIn("part")).toMatchObject({
    chosen: { homeLostCapacity: 0.25 },
    capacity: { fraction: 0.2, other: { fraction: 1 } },
  });
  const paragraph = oneLine(
    stdout.split("\n\n").find((text) => text.includes("plan.layouts.capacity")) ?? "",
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
    const layouts = { only: ["stretched", "hotStandby"], etcd: ETCD };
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
    const caveats = oneLine(stdout)
      .split(/(?<=\.) /)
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

it("says that its RTO includes the wait for the nodes that a runbook adds", async () => {
  const layouts = { ...STRETCHED, times: { ...TIMES, addNodes: "1h" }, capacity: "100%" };
  await plan({ pods: 4, cpu: 2, objectives: [rto("2h", CITY)], layouts }, "added");
  const { chosen, changes } = jsonIn("added");
  expect(chosen.addsNodes).toBe(true);
  expect(chosen.homeLostSeconds).toBeGreaterThan(3600);
  const added = changes.filter((change: string) => change.includes("RTO"));
  expect(added).toHaveLength(1);
  expect(added).toMatchSnapshot();
});
