/** `seatrial plan --layouts`, as a user types it. */
import { readFileSync } from "node:fs";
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
const LAYOUTS = { only: ["homeOnly", "stretched"], etcd: ETCD, times: TIMES };
const SHOP: Company = { objectives: [rto("30m", CITY), rpo("1m", CITY)], layouts: LAYOUTS };

function plan(company: Company, out: string, ...flags: string[]) {
  workspace.write("shop.yaml", scenarioOfCompany(company));
  return workspace.inFolder(
    "plan",
    "shop.yaml",
    "--layouts",
    "--replications",
    "1",
    "--workers",
    "0",
    "--out",
    out,
    ...flags,
  );
}

const oneLine = (text: string): string => text.replace(/\s+/g, " ");

describe("a plan of layouts", () => {
  let stdout = "";
  beforeAll(async () => {
    const result = await plan(SHOP, "out");
    expect([result.code, result.stderr]).toEqual([0, ""]);
    stdout = result.stdout;
  });

  it("names the design, its price and that of a stricter objective on one screen", () => {
    // A node in each site and three control plane machines cost 2.3 an hour, for 730 hours.
    expect(oneLine(stdout)).toMatch(
      /^PASS The cheapest of \d+ designs that meets every objective is a stretched cluster with etcd 1\+1\+1: 1,679 a month/,
    );
    expect(oneLine(stdout)).toContain("writes +18ms");
    expect(stdout.split("\n").length).toBeLessThanOrEqual(41);
    expect(Math.max(...stdout.split("\n").map((line) => line.length))).toBeLessThanOrEqual(80);
  });

  it("gives a reason for every design that fails, in columns that the manual names", () => {
    const { designs, chosen } = JSON.parse(workspace.read("out/plan.json"));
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
    expect((await workspace.inFolder("run", "out/planned.yaml", "--workers", "0", "--out", "run")).code).toBe(
      0,
    );
    workspace.write("out/late.yaml", workspace.read("out/planned.yaml").replace("after: 10m", "after: 10d"));
    expect((await workspace.inFolder("run", "out/late.yaml", "--workers", "0", "--out", "run")).code).toBe(1);
  });

  it("writes the same files on two workers after a stop and --resume, and repeats no trial", async () => {
    const controller = new AbortController();
    let ended = 0;
    const onSimulating = () => () => (++ended === 6 ? controller.abort() : undefined);
    const [file, options] = [
      join(workspace.folder, "shop.yaml"),
      { out: join(workspace.folder, "again"), replications: 1 },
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
  const stores = [{ of: PG, centres: [["b", "far"]] }];
  const layouts = { only: ["stretched"], etcd: [ETCD[1]], times: TIMES, stores };
  const company = { affinity: NOT_IN_B, remoteNodes: 1, objectives: [rto("30m", CITY)], layouts };
  expect((await plan(company, "part")).stdout).toContain(
    "- pg: remove the node affinity that keeps it out of b\n",
  );
});

it("shows the same part of the load as a run of its file", async () => {
  const stores = [{ of: PG, centres: [["a", "far"]] }];
  const layouts = { only: ["stretched"], etcd: [ETCD[1]], times: TIMES, stores, capacity: "20%" };
  // Beside the database, a node has 3 cores for the 7.2 of the portal, but holds only one of its 4 pods.
  const { stdout } = await plan({ pods: 4, cpu: 1.8, objectives: [rto("30m", CITY)], layouts }, "part");
  expect(oneLine(stdout)).toMatch(
    /the remaining nodes hold 25 % of the load \(required: 20 %\).* For all of it, this design costs [\d,]+ \(plan.layouts.capacity: 100%\)/,
  );
  const run = await workspace.inFolder("run", "part/planned.yaml");
  expect([run.code, oneLine(run.stdout)]).toEqual([0, expect.stringContaining("(25 %)")]);
});

describe("a plan of layouts without an answer", () => {
  it("names only the objectives that conflict, and removes an earlier planned.yaml", async () => {
    const latency = { metric: "writeLatency", of: "statefulset/shop/pg", atMost: "5ms", over: "worst" };
    await plan({ objectives: [rpo("1d", CITY)], layouts: { only: ["homeOnly"] } }, "none");
    expect(workspace.has("none/planned.yaml")).toBe(true);
    const { code, stdout } = await plan(
      { objectives: [rpo("1d", "anyCentre"), rpo("0s", CITY), latency], layouts: LAYOUTS },
      "none",
    );
    expect(code).toBe(1);
    expect(oneLine(stdout)).toMatch(
      /^FAIL None of \d+ designs meets these objectives together: RPO of shop\/pg ≤ 0s under site city; [^;]*latency of shop\/pg ≤ 5ms\./,
    );
    expect(workspace.has("none/planned.yaml")).toBe(false);
  });

  it("names a design that meets the one objective that is left, and what else it misses", async () => {
    // The standby loses nothing with the city, but never recovers from the loss of centre a with 2 of etcd's 3 members.
    const objectives = [rto("5m", "anyCentre"), rpo("0s", CITY)];
    const layouts = { only: ["stretched", "hotStandby"], etcd: ETCD };
    const spec = {
      applications: { rules: [{ of: PG, profile: "patroni", replication: { mode: "majority", lag: "5s" } }] },
    };
    const screen = oneLine((await plan({ objectives, layouts, replicas: 3, spec }, "none")).stdout);
    expect(screen).toMatch(
      /^FAIL None of \d+ designs meets all objectives, because they conflict\. The cheapest that meets RPO of shop\/pg ≤ 0s under site city is a cluster in city with a hot standby, but under centre a lost/,
    );
    expect(screen).toContain("Not searched: a primary of shop/pg outside city");
  });

  it("names an objective that --survive leaves untested, and a store that no design copies", async () => {
    const company = {
      objectives: [rto("1h", ["anyCentre"]), rto("2h", CITY)],
      layouts: { only: ["homeOnly"] },
      spec: { applications: undefined, data: undefined },
    };
    const screen = oneLine((await plan(company, "none", "--survive", "anyCentre")).stdout);
    expect(screen).toContain(
      "Not tested, because --survive names other failures: RTO of shop/portal ≤ 2h under site city.",
    );
    expect(screen).toContain("No design copies or restores shop/pg");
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
  const layouts = {
    only: ["stretched"],
    etcd: ETCD.slice(1),
    times: { ...TIMES, addNodes: "1h" },
    capacity: "100%",
  };
  const { stdout } = await plan({ pods: 8, objectives: [rto("2h", CITY)], layouts }, "added");
  expect(oneLine(stdout)).toMatch(/nodes to get once city is lost.*the RTO here includes the wait for them/);
});
