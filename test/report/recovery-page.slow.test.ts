/** The report of failures that take turns. It must open with their table, and keep the runs of each failure apart. */
import { join } from "node:path";
import { parse } from "csv-parse/sync";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import type { RunReport } from "../../src/report/data/run.ts";
import { deployment, Workspace } from "../app/cli/harness.ts";
import {
  accessibilityProblems,
  cutTables,
  NO_BROWSER,
  printedPages,
  scrollsSideways,
  useBrowser,
} from "./browser.ts";

const POOL = 'nodePools: [{ name: w, count: 6, allocatable: { cpu: "4", memory: 8Gi } }]';
/** It has 14 failures. Both replicas are lost with the region, and at most one with a node. */
const SCENARIO = `apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: turns }
spec:
  replications: 28
  warmUp: 30s
  horizon: 6m
  controlPlane: { managed: true }
  topology: { regions: [{ name: r, zones: [{ name: a, ${POOL} }, { name: b, ${POOL} }] }] }
  workload:
    manifests: [web.yaml]
    objects: [{ apiVersion: v1, kind: Service, metadata: { name: web }, spec: { selector: { app: web }, ports: [{ port: 80 }] } }]
    traffic: [{ service: default/web, from: { r: 10/s } }]
  failures:
    - { name: a-single-worker-node-of-the-cluster-loses-its-power, kind: power, scope: { eachNode: true }, at: 1m, timeToFailure: published, separateRuns: true }
    - { name: brief, kind: power, scope: { region: r }, at: 1m, for: 20s, separateRuns: true }
    - { name: gone, kind: power, scope: { region: r }, at: 1m, separateRuns: true }
  objectives: [{ metric: rto, of: deployment/default/web, atMost: 4m, over: worst }]
`;

const workspace = new Workspace();
const REPORT = join(workspace.folder, "out/report.html");

beforeAll(async () => {
  workspace.write("scenario.yaml", SCENARIO);
  workspace.write("web.yaml", deployment(2));
  const { code, stderr } = await workspace.inProcess(
    "run",
    "scenario.yaml",
    "--no-challenge",
    "--out",
    "out",
  );
  expect({ code, stderr: stderr.replace(/^(So far|Verdict).*\n/gm, "") }).toEqual({ code: 1, stderr: "" });
});
afterAll(() => workspace.remove());

function reportData(): RunReport {
  return JSON.parse(/id="report">(.*?)<\/script>/s.exec(workspace.read("out/report.html"))?.[1] ?? "");
}

describe("the data of the report", () => {
  it("has the failures in the order of recovery.csv, and no green for an outage that lasts until the repair", () => {
    const { failures = [] } = reportData().recovery ?? {};
    const rows = parse<Record<string, string>>(workspace.read("out/recovery.csv"), { columns: true });
    expect(failures.map(({ failure }) => failure)).toEqual(rows.map(({ failure }) => failure));
    const { cells = [] } = failures.find(({ failure }) => failure === "brief") ?? {};
    expect(cells).toContainEqual({ text: "until repair", health: "degraded" });
    expect(cells.at(-1)).toEqual({ text: "at risk", health: "degraded" });
  });

  it("has a median and a band for each failure, over its own runs", () => {
    const groups = reportData().screen.timeline.series[0]?.groups ?? [];
    expect(groups.map(({ runCount }) => runCount)).toEqual(Array(14).fill(2));
    const lastMedian = (name: string) =>
      groups.find(({ failure }) => failure === name)?.band?.median.values.at(-1);
    expect([lastMedian("gone"), lastMedian("brief")]).toEqual([0, 1]);
  });
});

describe.skipIf(NO_BROWSER)("the report in a browser", () => {
  const open = useBrowser();

  it("opens on the cell of the verdict, and shows the run of the cell that is selected", async () => {
    const page = await open(REPORT);
    const selected = page.locator(".services [aria-pressed=true]");
    expect(await selected.getAttribute("aria-label")).toMatch(/^RTO of web, .*: until repair, .*missed$/);
    expect(await page.innerText(".result-map h2")).toMatch(/^Run \d+: gone$/);
    await selected.press("ArrowLeft");
    expect(await page.innerText(".result-map h2")).toMatch(/^Run \d+: a-single-worker-node/);
    expect(await page.evaluate("document.activeElement.ariaPressed")).toBe("true");
    await selected.press("ArrowRight");

    await page.click("#fold-runs > summary");
    expect(await page.innerText(".recovery")).toMatch(/a node lost \(\d+\)/);
    expect(await page.innerText(".recovery")).toMatch(/Downtime a year.*Expected availability of web: 99/s);
    expect(await page.locator("#fold-runs .result-objectives tbody tr").count()).toBe(1);
    await page.click("#fold-details > summary");
    const causes = page.locator(".run-causes");
    expect(await causes.innerText()).toContain("to the end");

    await page.click(".recovery button:text-is('brief')");
    expect(await page.innerText(".screen-timeline")).toContain("Range of 2 runs of brief");
    expect(await page.innerText(".result-run option:checked")).toMatch(/^Run \d+: brief/);
    expect(await causes.innerText()).not.toContain("to the end");
    await page.getByText("Show all rows").click();
    expect(await page.locator(".recovery tbody").count()).toBe(14);
    expect(await cutTables(page)).toEqual([]);
  });

  it("fits a phone, and is accessible in dark mode", async () => {
    const page = await open(REPORT, { width: 390, colorScheme: "dark" });
    expect(await scrollsSideways(page)).toBe(false);
    expect(await accessibilityProblems(page, ".result")).toEqual([]);
  });

  it("prints on at most four pages", async () => {
    expect(await printedPages(await open(join(workspace.folder, "out/report.html")))).toBeLessThanOrEqual(4);
  });
});
