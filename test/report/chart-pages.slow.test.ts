/** Checks the reports of comparisons, studies, plans and layouts against their CSV files, and in a real browser. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { parse } from "csv-parse/sync";
import type { Locator, Page } from "playwright-core";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { valueText } from "../../src/base/metrics/metric-text.ts";
import type { AnyChart } from "../../src/report/data/chart-types.ts";
import type { ReportData } from "../../src/report/data/report.ts";
import { deployment, Workspace } from "../app/cli/harness.ts";
import { accessibilityProblems, cutTables, NO_BROWSER, scrollsSideways, useBrowser } from "./browser.ts";

const POOL = '{ name: w, count: 3, price: 0.5, allocatable: { cpu: "4", memory: 8Gi } }';

function scenario(name: string, centres: readonly string[], more = ""): string {
  return `# Does ${name} survive?
apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: ${name} }
spec:
  replications: 3
  warmUp: 30s
  horizon: 3m
  topology: { sites: [{ name: m, centres: [${centres.map((centre) => `{ name: ${centre}, nodePools: [${POOL}] }`)}] }] }
  workload:
    manifests: [web.yaml]
    objects: [{ apiVersion: v1, kind: Service, metadata: { name: web }, spec: { selector: { app: web }, ports: [{ port: 80 }] } }]
    traffic: [{ service: default/web, from: { m: 10/s } }]
${more}`;
}

const NODE_LOST = `  failures: [{ name: plug, kind: power, scope: { node: a-w-0 }, at: 1m }]
  objectives: [{ metric: availability, of: service/default/web, atLeast: 0.87 }]
  primary: { metric: availability, of: service/default/web }
  assumptions: [{ text: 10 req/s, field: workload.traffic }]
`;
const CENTRE_LOST = "  failures: [{ name: a-lost, kind: power, scope: { centre: a }, at: 1m }]\n";
const STUDY = `apiVersion: seatrial.dev/v1alpha1
kind: Study
metadata: { name: timers }
spec:
  base: scenario.yaml
  vary:
    spec.controlPlane.controllerManager.nodeMonitorGracePeriod: [50s, 20s]
    spec.controlPlane.apiServer.defaultUnreachableTolerationSeconds: [300, 30]
  primary: { metric: rto, of: deployment/default/web }
  replications: 3
`;

/** Small and large Jobs compete for three nodes. */
const BATCH = `apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: batch }
spec:
  replications: 3
  horizon: 30m
  controlPlane: { mode: ideal }
  primary: { metric: jobWaitMean }
  topology: { sites: [{ name: m, centres: [{ name: a, nodePools: [${POOL}] }] }] }
  workload:
    arrivals:
      - { name: small, job: small.yaml, process: { poisson: 2/min }, duration: 2m }
      - { name: large, job: large.yaml, process: { poisson: 20/h }, duration: 4m }
  policies: [default, BestFit]
`;

function job(cpu: number): string {
  const containers = `[{ name: c, image: i, resources: { requests: { cpu: ${cpu} } } }]`;
  return `{ apiVersion: batch/v1, kind: Job, metadata: { name: task }, spec: { template: { spec: { restartPolicy: Never, containers: ${containers} } } } }`;
}

const COMMANDS = {
  batch: "compare batch.yaml",
  compare: "compare scenario.yaml --policy default --policy BestFit --no-challenge",
  study: "run study.yaml --no-challenge",
  pool: "plan scenario.yaml --pool a/w --min 2 --max 4 --replications 2",
  pools: "plan three.yaml --survive anyZone --no-simulate",
  layouts: "compare one.yaml three.yaml --replications 1 --no-challenge",
};

const workspace = new Workspace();
const printed: Record<string, string> = {};

beforeAll(async () => {
  workspace.write("web.yaml", deployment(6, "1"));
  workspace.write("scenario.yaml", scenario("shop", ["a"], NODE_LOST));
  workspace.write("study.yaml", STUDY);
  workspace.write("batch.yaml", BATCH);
  workspace.write("small.yaml", job(1));
  workspace.write("large.yaml", job(4));
  workspace.write("one.yaml", scenario("one", ["a"], CENTRE_LOST));
  workspace.write("three.yaml", scenario("three", ["a", "b", "c"], CENTRE_LOST));
  for (const [out, command] of Object.entries(COMMANDS)) {
    const { code, stdout, stderr } = await workspace.inFolder(...command.split(" "), "--out", out);
    expect(code, stderr).toBeLessThan(2);
    printed[out] = stdout;
  }
}, 300_000);
afterAll(() => workspace.remove());

function reportOf<Kind extends ReportData["kind"]>(
  folder: string,
  kind: Kind,
): Extract<ReportData, { kind: Kind }> {
  const [, json = ""] = /id="report">(.*?)<\/script>/s.exec(workspace.read(`${folder}/report.html`)) ?? [];
  const data = JSON.parse(json);
  expect(data.kind).toBe(kind);
  return data;
}

function chartOf<Type extends AnyChart["type"]>(
  charts: readonly AnyChart[],
  type: Type,
): Extract<AnyChart, { type: Type }> {
  const chart = charts.find((one): one is Extract<AnyChart, { type: Type }> => one.type === type);
  if (chart === undefined) throw new Error(`the report has no ${type} chart`);
  return chart;
}

type Row = Record<string, string>;

function rowsOf(file: string, where: Row): Row[] {
  const rows = parse<Row>(workspace.read(file), { columns: true });
  return rows.filter((row) => Object.entries(where).every(([column, value]) => row[column] === value));
}

/** The CSV files round derived values. */
const near = (text: string | undefined): number => expect.closeTo(Number(text), 6);
const AVAILABILITY = { metric: "availability", of: "service/default/web" };

describe("the numbers in a report", () => {
  it("of a comparison are those of summary.csv, comparison.csv and replications.csv, the best policy first", () => {
    const { panelCharts, charts, policies } = reportOf("compare", "compare");
    const ranked = chartOf(panelCharts, "ranked");
    const summary = rowsOf("compare/summary.csv", AVAILABILITY).sort(
      (a, b) => Number(b.mean) - Number(a.mean),
    );
    expect(ranked.rows.map(({ name, estimate }) => [name, estimate.mean, estimate.runs[0]?.value])).toEqual(
      summary.map(({ policy, mean, min }) => [policy, near(mean), near(min)]),
    );
    const runs = rowsOf("compare/replications.csv", { ...AVAILABILITY, policy: ranked.rows[0]?.name ?? "" });
    expect(ranked.rows[0]?.estimate.runs.map(({ value }) => value)).toEqual(
      runs.map(({ value }) => Number(value)).sort((a, b) => a - b),
    );
    const [compared] = rowsOf("compare/comparison.csv", AVAILABILITY);
    expect(chartOf(charts, "difference").rows[0]?.difference).toMatchObject({
      mean: near(compared?.meanDifference),
      halfWidth: near(String(Number(compared?.ci95High) - Number(compared?.meanDifference))),
    });
    expect(policies.map(({ name, report }) => [name, report.screen.runs[0]?.playback.policy])).toEqual([
      ["default", "default"],
      ["BestFit", "BestFit"],
    ]);
  });

  it("of the distribution of waits are those of jobs.csv", () => {
    const { groups } = chartOf(reportOf("batch", "compare").overview, "distribution");
    const large = groups.find(({ name }) => name === "Jobs of arrival stream large");
    expect(large?.curves.map(({ name }) => name)).toEqual(["default", "BestFit"]);
    for (const { name, count, censored, steps } of large?.curves ?? []) {
      const jobs = rowsOf("batch/jobs.csv", { policy: name }).filter((one) => one.job?.startsWith("large-"));
      const waits = jobs.flatMap((one) => (one.startedSeconds === "" ? [] : Number(one.waitSeconds)));
      expect([count, censored]).toEqual([jobs.length, jobs.length - waits.length]);
      expect(steps.length).toBeGreaterThan(1);
      expect(steps.map(({ started }) => started)).toEqual(
        steps.map(({ seconds }) => waits.filter((wait) => wait <= seconds).length),
      );
    }
  });

  it("of a study are those of tornado.csv and summary.csv", () => {
    const charts = reportOf("study", "study").sections.flatMap((section) => section.charts);
    expect(
      chartOf(charts, "tornado").groups.flatMap(({ name, bars }) =>
        bars.map(({ to, difference }) => [name, to, difference?.mean]),
      ),
    ).toEqual(
      rowsOf("study/tornado.csv", { metric: "rto" }).map(({ axis, to, meanDifference }) => [
        axis,
        to,
        near(meanDifference),
      ]),
    );
    const mean = (grace: string, toleration: string): number =>
      near(
        rowsOf("study/summary.csv", {
          metric: "rto",
          nodeMonitorGracePeriod: grace,
          defaultUnreachableTolerationSeconds: toleration,
        })[0]?.mean,
      );
    const response = chartOf(charts, "response");
    expect(response.categories).toEqual(["20s", "50s"]);
    expect(response.lines[0]?.points.map(({ estimate }) => estimate.mean)).toEqual([
      mean("20s", "300"),
      mean("50s", "300"),
    ]);
    expect(chartOf(charts, "heatMap").rows.map(({ cells }) => cells.map((cell) => cell?.value))).toEqual([
      [mean("20s", "30"), mean("20s", "300")],
      [mean("50s", "30"), mean("50s", "300")],
    ]);
  });

  it("of a study come with its assumptions, and its table fits 80 columns", () => {
    // The study sets the grace period, whose default the comparison lists first.
    expect(reportOf("study", "study").verdict.assumptions).toEqual(
      reportOf("compare", "compare").verdict.assumptions?.slice(1),
    );
    expect(reportOf("study", "study").verdict.assumptions).not.toEqual([]);
    expect(printed.study).toContain("Assumed: ");
    expect(printed.study).toMatch(/^nodeMonitorGracePeriod=20s/);
    expect(printed.study?.split("\n").filter((line) => line.length > 80)).toEqual([]);
  });

  it("of a plan for one pool are those of each count's summary.csv, in the order of the counts", () => {
    const { charts, verdict } = reportOf("pool", "plan");
    const points = chartOf(charts, "response").lines[0]?.points ?? [];
    expect(points.map(({ x, estimate }) => [x, estimate.mean])).toEqual(
      [2, 3, 4].map((count) => [
        count,
        near(rowsOf(`pool/nodes-${count}/summary.csv`, AVAILABILITY)[0]?.mean),
      ]),
    );
    expect(
      printed.pool?.replace(/\s+/g, " ").startsWith(`${verdict.status.toUpperCase()} ${verdict.headline}`),
    ).toBe(true);
    expect(printed.pool?.match(/^\d(?= +(?:met|missed))/gm)).toEqual(["2", "3", "4"]);
    expect(
      printed.pool?.split("\n").filter((line) => line.length > 80 && !line.includes("seatrial run")),
    ).toEqual([]);
  });

  it("of a plan for all pools are those of plan.json, and its doubt is in the verdict", () => {
    const { charts, verdict } = reportOf("pools", "plan");
    const { counts, cost } = JSON.parse(workspace.read("pools/plan.json")).plan.search;
    const nodes = Object.values<number>(counts).reduce((sum, count) => sum + count);
    const points = chartOf(charts, "response").lines[0]?.points ?? [];
    expect(points.find(({ label }) => label === "plan")).toMatchObject({
      x: nodes,
      estimate: { mean: 730 * cost },
    });
    expect(points.find(({ label }) => label === "today")).toMatchObject({
      x: 9,
      estimate: { mean: 730 * 9 * 0.5 },
    });
    expect(verdict).toMatchObject({ status: "warn", detail: expect.stringContaining("placement only") });
  });

  it("of layouts are those of layouts.csv, with the recommended layout first", () => {
    const { matrix, layouts } = reportOf("layouts", "layouts");
    const [rto] = rowsOf("layouts/layouts.csv", { layout: "three", metric: "rto" });
    expect(matrix.rows.map(({ name, cells: [cell] }) => [name, cell?.health, cell?.value])).toEqual([
      ["three", "ok", near(rto?.mean)],
      ["one", "down", null],
    ]);
    expect(layouts[0]?.sketch?.sites[0]?.centres.map(({ name, nodes }) => `${name} ${nodes}`)).toEqual([
      "a 3",
      "b 3",
      "c 3",
    ]);
  });
});

describe.skipIf(NO_BROWSER)("in a browser", () => {
  const open = useBrowser();
  const fileOf = (folder: string): string => join(workspace.folder, folder, "report.html");

  async function saved(page: Page, card: Locator, button: string): Promise<string> {
    const [download] = await Promise.all([
      page.waitForEvent("download"),
      card.getByRole("button", { name: button }).click(),
    ]);
    return readFileSync(await download.path(), "utf8");
  }

  it.each(Object.keys(COMMANDS))(
    "the report of %s is accessible, fits a phone and a laptop",
    async (folder) => {
      const page = await open(fileOf(folder), {
        width: 390,
        colorScheme: folder.startsWith("p") ? "dark" : "light",
      });
      await page.locator(".chart > svg").first().waitFor();
      expect(await accessibilityProblems(page)).toEqual([]);
      expect(await scrollsSideways(page)).toBe(false);
      expect(await cutTables(page)).toEqual([]);
    },
  );

  it("a comparison has its verdict, table, map and ranking on the first screen, and maps any policy", async () => {
    const page = await open(fileOf("compare"));
    for (const name of ["Verdict", "Policies", "Topology", "Inspector"]) {
      const box = await page.getByRole("region", { name, exact: true }).boundingBox();
      expect((box?.y ?? 900) + (box?.height ?? 1), name).toBeLessThanOrEqual(900);
    }
    const timeline = page.getByRole("region", { name: "Timeline" });
    expect(await timeline.textContent()).toMatch(/default, run \d.*BestFit, median/);
    await page.getByRole("combobox", { name: "Map" }).selectOption({ index: 1 });
    await timeline.getByText("default, median").waitFor();
    expect(await accessibilityProblems(page)).toEqual([]);
  });

  it("a comparison of jobs opens with the ranking, the waits and the trade-off, above the map", async () => {
    const page = await open(fileOf("batch"));
    const regionOf = (name: string) => page.getByRole("region", { name, exact: true });
    const map = await regionOf("Topology").boundingBox();
    for (const name of ["Policies", "Distribution of waits", "Trade-off"]) {
      const box = await regionOf(name).boundingBox();
      expect((box?.y ?? 900) + (box?.height ?? 1), name).toBeLessThanOrEqual(Math.min(900, map?.y ?? 0));
    }
    const waits = regionOf("Distribution of waits");
    await waits.getByRole("combobox").selectOption({ label: "Jobs of arrival stream large" });
    await waits.getByRole("img", { name: /^Jobs of arrival stream large/ }).waitFor();
  });

  it("the Gantt chart describes the job under the pointer as jobs.csv does, and zooms", async () => {
    const page = await open(fileOf("batch"));
    const card = page.getByRole("region", { name: "Jobs on nodes" });
    const plot = card.locator("rect[fill=transparent]").first();
    const { width = 0, height = 0 } = (await plot.boundingBox()) ?? {};
    // There are gaps between the jobs.
    let tip = "";
    for (let x = width / 2; x > width / 4 && !tip.startsWith("Job "); x -= 10) {
      await plot.hover({ position: { x, y: height - 35 } });
      tip = await page.getByRole("tooltip").innerText();
    }
    const [row] = rowsOf("batch/jobs.csv", { policy: "default", job: /^Job (\S+)/.exec(tip)?.[1] ?? "" });
    expect(tip).toContain(`waited ${valueText(Number(Number(row?.waitSeconds).toFixed(3)), "s")}`);
    expect(await card.getByText("5m", { exact: true }).count()).toBe(2);
    await page.mouse.down();
    await plot.hover({ position: { x: width * 0.6, y: 5 } });
    await page.mouse.up();
    await expect.poll(() => card.getByText("5m", { exact: true }).count()).toBe(0);
  });

  it("a comparison shows values on hover, exports a chart, and opens a policy's run", async () => {
    const page = await open(fileOf("compare"));
    const card = page.getByRole("region", { name: "Success rate of web", exact: true });
    await card
      .locator(".chart-row")
      .first()
      .hover({ position: { x: 5, y: 20 } });
    expect(await page.getByRole("tooltip").textContent()).toMatch(/Mean of 3 runs: [\d.]+ %95 % interval/);
    const exported = parse<Row>(await saved(page, card, "CSV"), { columns: true });
    expect(exported).toHaveLength(2);
    for (const { policy = "", mean } of exported)
      expect(Number(mean)).toEqual(near(rowsOf("compare/summary.csv", { ...AVAILABILITY, policy })[0]?.mean));
    const svg = await saved(page, card, "SVG");
    expect(svg).toMatch(/^<svg xmlns=.*<text[^>]* fill="rgb[^>]*>BestFit</s);
    expect(svg).not.toMatch(/var\(|class=/);
    await page.getByRole("button", { name: "BestFit", exact: true }).click();
    await page.click("#fold-replay > summary");
    await page.getByRole("button", { name: "Result", exact: true }).waitFor();
  });

  it("a table that is too wide continues below, with the names of its rows and all columns of its CSV file", async () => {
    const page = await open(fileOf("compare"), { width: 1280 });
    const card = page.getByRole("region", { name: "Success rate of web", exact: true });
    await card.getByRole("button", { name: "Table" }).click();
    await card.locator("table").nth(1).waitFor();
    const [header = []] = parse(await saved(page, card, "CSV"));
    expect(await card.locator("th:not(:first-child)").allTextContents()).toEqual(header.slice(1));
    expect(await card.locator("table").last().locator("td:first-child").allTextContents()).toContain(
      "BestFit",
    );
  });

  it("a cell of the layouts matrix shows its causes on Enter", async () => {
    const page = await open(fileOf("layouts"));
    await page.getByRole("button", { name: /^one, centre a lost: until repair/ }).press("Enter");
    expect(await page.getByRole("region", { name: "one: centre a lost" }).textContent()).toContain(
      "Does one survive?",
    );
  });
});
