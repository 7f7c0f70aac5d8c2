/** Makes changes and compares policies on seatrial.html, in a real browser with a small window. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { parse } from "csv-parse/sync";
import type { Page } from "playwright-core";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { accessibilityProblems, NO_BROWSER, useBrowser } from "../../report/browser.ts";
import { deployment, SERVICE, Workspace } from "../cli/harness.ts";
import { button, click, dropFile, IDLE, navigating, PAGE, press } from "./page-driver.ts";

const POOL = 'nodePools: [{ name: web, count: 1, allocatable: { cpu: "8", memory: 8Gi } }]';

/** Each zone has two pods of web and one member of etcd. Zone a fails at 2m, and its pods are replaced at about 3m 30s. */
const SCENARIO = `apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: changing }
spec:
  warmUp: 30s
  horizon: 5m
  replications: 3
  topology:
    sites: [{ name: here, zones: [{ name: a, ${POOL} }, { name: b, ${POOL} }, { name: c, ${POOL} }] }]
  controlPlane:
    etcd: { members: { a: 1, b: 1, c: 1 } }
    apiServers: { a: 1, b: 1, c: 1 }
    controllerManager: { instances: [b] }
    scheduler: { instances: [b] }
    apiServer: { defaultUnreachableTolerationSeconds: 30 }
  workload:
    manifests: [web.yaml]
    traffic: [{ service: default/web, from: { here: 10/s } }]
  failures: [{ name: planned, kind: power, scope: { zone: a }, at: 2m }]
`;

const BUDGET = `apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: { name: web }
spec: { maxUnavailable: 0, selector: { matchLabels: { app: web } } }
`;

describe.skipIf(NO_BROWSER)("a what-if on seatrial.html", { timeout: 300_000 }, () => {
  const open = useBrowser();
  const workspace = new Workspace();
  let page: Page;
  let original: string;
  beforeAll(async () => {
    workspace.write("changing/scenario.yaml", SCENARIO);
    workspace.write("changing/web.yaml", `${deployment(6)}---\n${SERVICE}`);
    page = await open(PAGE, { width: 1280, height: 800, hash: IDLE });
    await dropFile(page, join(workspace.folder, "changing"));
    original = page.url();
  }, 300_000);
  afterAll(() => workspace.remove());

  const goTo = (parameters: string, from = original) =>
    navigating(page, () => page.goto(from.replace(/&(?:select|t|run)=[^&]*/g, "") + parameters));
  const replicas = () => page.locator("dialog").getByLabel("replicas");
  const differenceIn = (metric: string) =>
    page.locator(".difference tr", { hasText: metric }).first().innerText();

  it("applies two scalings at one time in order, shows the last, and takes it for no faster recovery", async () => {
    await goTo("&t=130");
    for (const [current, next] of [
      ["6", "9"],
      ["9", "3"],
    ] as const) {
      await click(page, "Settings");
      expect(await replicas().inputValue()).toBe(current);
      await replicas().fill(next);
      await press(page, "Scale");
    }
    const capacity = await differenceIn("full capacity");
    expect(capacity).toContain("scaled down");
    expect(capacity).not.toContain("better");

    for (const run of [0, 1, 2]) {
      await goTo(`&run=${run}&t=200&select=workload/deployment/default/web`, page.url());
      expect(await page.innerText(".inspector"), `run ${run}`).toMatch(/\d of 3\b/);
      expect(await page.getByLabel("replicas").inputValue()).toBe("3");
    }
  });

  it("shows the timer, the policy and the length of the run in Settings", async () => {
    await goTo("&runs=1&change=timer:nodeMonitorGracePeriod:20:60&change=policy:BestFit:60&t=60");
    await click(page, "Settings");
    expect(await page.getByLabel("node-monitor-grace-period").inputValue()).toBe("20s");
    expect(await page.getByLabel("kube-scheduler policy").locator(":checked").innerText()).toBe("BestFit");
    expect(await page.getByLabel("Duration").getAttribute("placeholder")).toBe("5m");
  });

  it("reads the durations that are typed into Settings", async () => {
    await page.getByLabel("Duration").pressSequentially("1 hour 30 min");
    expect(await page.getByLabel("Duration").inputValue()).toBe("1 hour 30 min");
    const timer = page.getByLabel("node-monitor-grace-period");
    await timer.fill("soon");
    expect(await timer.and(page.locator(":invalid")).count()).toBe(1);
    await timer.clear();
    await timer.pressSequentially("1m 30s");
    await press(page, "Apply at 1m");
    expect(page.url()).toContain("nodeMonitorGracePeriod:90:60");
  });

  it("keeps the file's failure beside an added one, whose repair comes after the run", async () => {
    await goTo("&runs=1&select=centre/c&t=60");
    await press(page, "Power off");
    expect(await page.innerText(".recovery")).toContain("your failure and planned");
    expect(await differenceIn("Failed requests")).toContain("worse");
    expect(await page.innerText(".what-if-changes")).toContain("10m, beyond");
    const text = await page.innerText(".view");
    expect(text).toContain("quorum back");
    expect(text).not.toContain("needs manual");
  });

  it("removes the file's failure on request, and says so in the verdict", async () => {
    await goTo("&runs=1&select=centre/c&t=60");
    await page.getByLabel("later failures").check();
    await press(page, "Power off");
    expect(await page.innerText(".recovery")).not.toContain("planned");
    expect(await page.innerText("h1")).toContain("without the later");
  });

  it("shows a failure that is made in the run of an added one, and compares it with the file's run", async () => {
    const objective = "{ metric: rto, of: deployment/default/web, atMost: 90s, under: anyZone }";
    const scenario = SCENARIO.replace("replications: 3", "replications: 1");
    workspace.write("class/scenario.yaml", `${scenario}  objectives: [${objective}]\n`);
    workspace.write("class/web.yaml", `${deployment(3)}---\n${SERVICE}`);
    await dropFile(page, join(workspace.folder, "class"));
    await goTo("&run=1&select=centre/c&t=60", page.url());
    await press(page, "Power off");
    expect(await page.innerText(".screen-topology")).toMatch(/^c\s+No power/m);
    expect(await differenceIn("Failed requests")).toMatch(/your failure.*worse/s);
    expect(await page.innerText(".difference")).not.toMatch(/zone b|Nodes in use/);
    expect(await page.innerText(".what-if-changes")).toContain("until 1m.");
    await click(page, "Settings");
    expect(await page.getByLabel("Duration").getAttribute("placeholder")).toBe("5m");
    await button(page, "Close").click();
  });

  it("opens a comparison's map with the chosen policy and a whole legend, and saves its table", async () => {
    await goTo("#scenario=dns-zone-lost&runs=2", original.replace(/#.*/, ""));
    const [download] = await Promise.all([
      page.waitForEvent("download"),
      page.locator(".comparison button", { hasText: "CSV" }).click(),
    ]);
    const rows = parse<Record<string, string>>(readFileSync(await download.path()), { columns: true });
    expect(rows).toMatchObject([
      { policy: "all-zones", chosen: "true" },
      { policy: "one-zone", chosen: "false" },
    ]);
    expect(await page.innerText(".comparison table")).toContain(rows[1]?.["Success rate"]);

    const map = page.locator(".screen-topology");
    expect(await map.getByLabel("Map of").locator(":checked").innerText()).toMatch(/^all-zones, run/);
    const [card, legend] = [await map.boundingBox(), await page.locator(".topology-legend").boundingBox()];
    expect(legend && card && legend.y + legend.height < card.y + card.height).toBe(true);
    expect(
      await page.evaluate(
        "((map) => map.scrollHeight - map.clientHeight)(document.querySelector('.screen-topology'))",
      ),
    ).toBe(0);
    expect(await accessibilityProblems(page, ".screen-topology")).toEqual([]);
  });

  it("says that a blocked drain finishes with its fix", async () => {
    workspace.write("blocked/web.yaml", `${deployment(3)}---\n${SERVICE}---\n${BUDGET}`);
    await dropFile(page, join(workspace.folder, "blocked"));
    await press(page, "Compare with the fix");
    expect(await page.innerText(".screen-verdict")).toMatch(/drain finished within \d/);
    expect(await differenceIn("drain")).toMatch(/100 %\s+0 %.*now finishes/s);
  });
});
