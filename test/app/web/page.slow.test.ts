/**
 * Opens seatrial.html from disk in a real browser that is offline, and checks that it gives the same results
 * as the command line. Each Web Worker needs seconds to compile the simulator, so the tests share one page.
 */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import type { Page } from "playwright-core";
import { afterAll, beforeAll, beforeEach, describe, expect, it } from "vitest";
import { stringify } from "yaml";
import { fileSource } from "../../../src/kube/read/files.ts";
import { versionLine } from "../../../src/report/terminal/version.ts";
import { loadScenario } from "../../../src/scenario/compile/compile.ts";
import { shippedScenarios, shortHorizonUs } from "../../../tools/digests/cases.mjs";
import { MAIN, STANDBY, twoClusters, WORKLOAD } from "../../cluster/cluster-set/support.ts";
import {
  accessibilityProblems,
  cutTables,
  NO_BROWSER,
  polled,
  printedPages,
  printedText,
  scrollsSideways,
  useBrowser,
} from "../../report/browser.ts";
import { deployment, ROOT, SERVICE, Workspace } from "../cli/harness.ts";
import {
  button,
  click,
  dropFile,
  navigating,
  openMore,
  PAGE,
  press,
  runShownCommand,
  saveFiles,
  settled,
  unfoldCommand,
} from "./page-driver.ts";

/** `npm run nightly` sets SEATRIAL_SCENARIOS=all to run all shipped scenarios, and the first screen's command. */
const IS_NIGHTLY = process.env.SEATRIAL_SCENARIOS === "all";
/** The digest of `cascade` depends on the last bit of `Math.exp`. */
const SCENARIOS = IS_NIGHTLY ? shippedScenarios(ROOT) : ["cascade"];

const expected = JSON.parse(readFileSync(join(ROOT, "test/digests.json"), "utf8")) as Record<
  string,
  { digest: string }
>;

describe.skipIf(NO_BROWSER)("seatrial.html", { timeout: 300_000 }, () => {
  const open = useBrowser();
  const workspace = new Workspace();
  let page: Page;
  beforeAll(async () => {
    page = await open(PAGE);
  });
  beforeEach(async () => {
    await page.setViewportSize({ width: 1440, height: 900 });
    await page.emulateMedia({ colorScheme: "light" });
  });
  afterAll(() => workspace.remove());

  const drop = (path: string) => dropFile(page, join(workspace.folder, path));

  /** Saves the files that the page offers into the workspace, and runs the printed command on them. */
  async function repeat(folder: string) {
    await unfoldCommand(page);
    await saveFiles(page, "Save the files", workspace, folder);
    return runShownCommand(page, workspace, folder);
  }

  /** Checks that the page explains the Pending pods as the command that it prints does. */
  async function expectExplanation(): Promise<void> {
    await page.locator(".topology button", { hasText: "Insufficient cpu" }).click();
    await button(page, "Why?").click();
    await page.locator("dialog pre").nth(1).waitFor();
    const [text, command = ""] = await page.locator("dialog pre").allTextContents();
    const { stdout } = await workspace.inProcess(...command.split(" ").slice(1), "--quiet");
    expect(stdout).toBe(`${text}\n${versionLine("1.34")}\n`);
    expect(text).toMatch(/^default\/web-\S+: pending/);
    expect(await accessibilityProblems(page, "dialog")).toEqual([]);
    await button(page, "Close").click();
  }

  /** Checks that the page lists all errors with their lines, escapes markup, and opens the editor at the line. */
  async function expectErrorsShown(): Promise<void> {
    const hostile = "<img src=x onerror='window.ran = 1'>";
    const text = `${deployment(3).replace("replicas: 3", `replicas: "${hostile}"`)}---\n${SERVICE.replace("selector", "selctor")}`;
    const line = text.split("\n").findIndex((one) => one.includes(hostile)) + 1;
    workspace.write("web.yaml", text);
    await drop("web.yaml");
    expect(await page.locator(".problems li > p").allTextContents()).toEqual([
      expect.stringMatching(new RegExp(`^web.yaml:${line}:.*<img src=x`)),
      expect.stringContaining("selctor"),
    ]);
    expect(await accessibilityProblems(page, ".failure")).toEqual([]);
    await button(page, `Edit line ${line}`).click();
    await polled(page, "getSelection().toString()").toContain("<img");
    expect(await page.evaluate("window.ran")).toBeUndefined();
    expect(await accessibilityProblems(page, "dialog")).toEqual([]);
    await button(page, "Close").click();

    await click(page, "Open your files");
    expect(await accessibilityProblems(page, "dialog")).toEqual([]);
    await page.getByLabel("YAML or JSON").fill(`a: ${"[".repeat(10_000)}`);
    await press(page, "Use this text");
    expect(await page.innerText(".failure")).toMatch(/nested/);
  }

  function digestsIn(results: string): string[] {
    const { cells } = JSON.parse(workspace.read(`${results}/manifest.json`)) as {
      cells: { digest: string }[];
    };
    return cells.map(({ digest }) => digest);
  }

  it("opens with the main example playing, and simulates nothing for it", async () => {
    const seconds = await timeline(page).getAttribute("aria-valuenow");
    await polled(page, "+document.querySelector('[role=slider]').ariaValueNow").toBeGreaterThan(
      Number(seconds),
    );
    await page.click("[aria-label='centre local-dr']");
    await page.waitForSelector(".timeline-play:text('Play')");
    await expectOneScreen(page);

    const command = await page.innerText("#reproduce pre");
    expect(command).toBe("seatrial run production-centre-lost --replications 4");
    if (IS_NIGHTLY) {
      const { output } = await runShownCommand(page, workspace, ".");
      expect(await digests(page)).toEqual({ default: digestsIn("out")[0] });
      expect(await page.innerText("h1")).toContain(output.answer?.verdict.headline);
    }

    await button(page, "Examples").click();
    expect(await accessibilityProblems(page, "dialog")).toEqual([]);
    await button(page, "Close").click();
    expect(page.workers()).toEqual([]);
  });

  it.each(SCENARIOS)(
    "runs %s from a released address, with the command line's digests",
    async (scenario) => {
      const { compiled } = loadScenario(`${ROOT}scenarios/${scenario}/scenario.yaml`, fileSource());
      const seconds = compiled === undefined ? 0 : shortHorizonUs(compiled.model) / 1e6;
      const hash = `#scenario=${scenario}&until=${seconds}s&runs=1&policy=*`;
      await page.setViewportSize({ width: 390, height: 900 });
      await page.emulateMedia({ colorScheme: "dark" });
      await navigating(page, () => page.goto(new URL(hash, page.url()).href));
      const policies = Object.entries(expected).filter(([run]) => run.startsWith(`${scenario}/`));
      expect(await digests(page)).toEqual(
        Object.fromEntries(policies.map(([run, { digest }]) => [run.slice(scenario.length + 1), digest])),
      );
      expect(await scrollsSideways(page)).toBe(false);
    },
    600_000,
  );

  it("rejects invalid files, then checks a dropped folder, replays a finding, and compares it with its fix", async () => {
    workspace.write("shop/web.yaml", deployment(1));
    workspace.write("shop/network/service.yaml", SERVICE);
    workspace.write("shop/.git/config.yaml", "not: [yaml");
    await expectErrorsShown();
    await page.evaluate(RECORD_EARLY_FINDING);
    await drop("shop");
    const title = await page.innerText(".check-detail h2");
    expect(title).toMatch(/web is down for/);
    expect(await page.evaluate("window.earlyFinding"), "the finding before its fix").toBe(title);
    const { command, output } = await repeat("checked");
    expect(command).toBe("seatrial check ./shop");
    expect(output.findings?.[0]).toMatchObject({ title, file: expect.stringContaining("shop/web.yaml") });

    await press(page, "Replay");
    const without = await digests(page);
    await expect(button(page, "Copy patch").isVisible()).resolves.toBe(true);
    await press(page, "Compare with the fix");
    expect(await digests(page)).not.toEqual(without);
    expect(await page.innerText(".difference")).toMatch(/better/);

    await button(page, "Edit assumptions").click();
    await page.locator("dialog li", { hasText: "containers listen" }).getByRole("button").click();
    expect(await page.inputValue("dialog textarea")).toMatch(/^ {2}workload:\n {4}timings:/m);
    await button(page, "Close").click();
  });

  it("inspects a run, fails and restores a zone, follows the address, and prints the command that repeats it", async () => {
    workspace.write("full/scenario.yaml", FULL);
    workspace.write("full/web.yaml", `${deployment(9)}---\n${SERVICE}`);
    await drop("full");
    const original = await digests(page);

    await goTo(page, "&select=node/b-web-0&t=100&zoom=120-240");
    await page.locator(".inspector-lanes").getByText("node controller").waitFor();
    expect(await timeline(page).getAttribute("data-from")).toBe("120");
    await expectExplanation();

    await button(page, "zone b").click();
    await button(page, "Zoom in").click();
    await page.waitForURL(/select=centre\/b&t=100&zoom=150-210$/);
    await press(page, "Power off");
    expect(page.url()).toContain("change=fail:power:zone:b:100:600:0");
    const change = await page.innerText(".what-if-changes");
    expect(change).toMatch(/zone b .*1m 40s.* 10m.* 1m 40s/);
    expect(change).toMatchSnapshot();
    expect(await page.innerText("h1")).toContain("With your failure of zone b:");
    expect(await page.innerText(".difference")).toMatch(/Before\s+After\s+Difference/);
    await expectOneScreen(page);
    expect(await accessibilityProblems(page)).toEqual([]);
    const failed = await digests(page);
    expect(failed).not.toEqual(original);

    await goTo(page, "&select=centre/b&t=130");
    await press(page, "Restore");
    expect(await page.innerText(".what-if-changes")).toMatch(/until 2m 10s/);
    await press(page, "Undo");
    expect(await digests(page)).toEqual(failed);

    await click(page, "Settings");
    await page.getByText("Built-in policies").click();
    await page.getByLabel("BestFit", { exact: true }).check();
    expect(await accessibilityProblems(page, "dialog")).toEqual([]);
    await page.getByLabel("Replications").fill("2");
    await press(page, "Run again");
    const compared = await digests(page);
    expect(Object.keys(compared)).toEqual(["default", "BestFit"]);
    const { command, output } = await repeat("saved");
    expect(command).toBe(
      "seatrial compare ./full/scenario.yaml --policy default --policy BestFit --replications 2",
    );
    expect(await page.innerText("h1")).toContain(output.answer?.verdict.headline);
    const [first, , third] = digestsIn("saved/out");
    expect([first, third]).toEqual(Object.values(compared));

    await navigating(page, () => page.goBack());
    expect(await digests(page)).toEqual(failed);
  });

  it("plays two clusters, changes and fails one of them, and saves the manifests of both", async () => {
    const clusters = [MAIN, { ...STANDBY, workload: { manifests: ["dr.yaml"] } }];
    const workload = { manifests: ["main.yaml"], traffic: WORKLOAD.traffic };
    workspace.write("two/scenario.yaml", stringify(twoClusters({ horizon: "4m", clusters, workload })));
    workspace.write("two/main.yaml", `${deployment(3)}---\n${SERVICE}`);
    workspace.write("two/dr.yaml", `${deployment(1)}---\n${SERVICE}`);
    await page.setViewportSize({ width: 1280, height: 900 });
    await drop("two");

    await goTo(page, "&select=workload/deployment/default/web@dr&t=70");
    await page.getByLabel("replicas").fill("2");
    await press(page, "Scale");
    await goTo(page, "&t=120");
    await button(page, "cluster main").click();
    await press(page, "Power off");
    await goTo(page, "&select=workload/deployment/default/web&t=130");
    expect(await page.locator(".topology-cluster").allTextContents()).toEqual([
      "Cluster mainDown",
      "Cluster dretcd 3 of 3",
    ]);
    expect(await page.innerText(".inspector")).toMatch(
      /web in main\s+0 of 3\s+Deployment web in dr\s+2 of 2/,
    );
    expect(await button(page, "Scale").count()).toBe(0);
    expect(await accessibilityProblems(page)).toEqual([]);

    await repeat("two-saved");
    expect(digestsIn("two-saved/out")).toEqual(Object.values(await digests(page)));
    expect(await cutTables(page)).toEqual([]);
  });

  it("opens an outage study under each failure, prints it, and compares it with another layout", async () => {
    const study = `${FULL}  failures: [{ kind: power, scope: { eachZone: true }, timeToFailure: 10y, timeToRepair: 8h }]\n`;
    workspace.write("study/a.yaml", study);
    workspace.write(
      "study/b.yaml",
      study.replace("name: full", "name: small").replace("count: 2", "count: 1"),
    );
    workspace.write("study/web.yaml", `${deployment(3)}---\n${SERVICE}`);
    await page.setViewportSize({ width: 1280, height: 900 });
    await drop("study");
    const each = await repeat("each");
    expect(each.command).toBe("seatrial run ./study/a.yaml --each-failure");
    expect(await page.innerText("h1")).toContain(each.output.answer?.verdict.headline);
    expect(await digests(page)).toEqual({ default: digestsIn("each/out")[0] });
    expect(await cutTables(page)).toEqual([]);
    const [hash = "no hash"] = /(?<="hash":")[0-9a-f]{64}/.exec(workspace.read("each/out/report.html")) ?? [];
    expect(await printedPages(page)).toBeLessThanOrEqual(4);
    const printed = await printedText(page);
    expect(printed).toMatch(/^Prediction for full/);
    expect(printed).toContain(hash);
    expect(printed).not.toContain("Save the files");

    await page.setViewportSize({ width: 1280, height: 900 });
    await press(page, "zone b lost");
    expect(await page.innerText(".screen-inspector")).toContain("Under zone b lost");
    await button(page, "zone a").click();
    await page.waitForURL(/select=centre\/a/);
    expect(await button(page, "Power off").count()).toBe(0);

    await chooseFailures(page, "Failures of the file");
    expect(await page.innerText("h1")).toContain("No failure occurred");
    await goTo(page, "&select=centre/b&t=100");
    await press(page, "Power off");
    await chooseFailures(page, "Each failure");
    expect(await page.innerText(".failure")).toContain("undo it first: zone b lost its power");

    await click(page, "Compare layouts");
    await page.getByLabel("study/b.yaml", { exact: true }).check();
    expect(await button(page, "Compare").isDisabled()).toBe(true);
    await page.getByLabel("study/a.yaml", { exact: true }).check();
    expect(await accessibilityProblems(page, "dialog")).toEqual([]);
    await press(page, "Compare");
    const layouts = await repeat("layouts");
    expect(layouts.command).toBe("seatrial compare ./study/a.yaml ./study/b.yaml --each-failure");
    expect(await page.innerText("h1")).toContain(layouts.output.answer?.verdict.headline);

    // The columns that do not fit are in a second card, and a result there has its causes below that card.
    expect(await page.innerText("[aria-label='Recovery from each failure']")).toMatch(
      /This card has \d+ of \d+ failures; the others continue below/,
    );
    const cell = page.locator("[aria-label$=', continued'] .chart-cell[role=button]").last();
    const [, layout, failure] = /^(.+?), (.+?):/.exec((await cell.getAttribute("aria-label")) ?? "") ?? [];
    await cell.click();
    expect(await page.innerText("[aria-label$=', continued'] + .layouts-details h2")).toBe(
      `${layout}: ${failure}`,
    );
    expect(await cutTables(page)).toEqual([]);
  });

  // Stop ends the workers, so this test comes last.
  it("keeps early findings after Stop, and replays one without checking again", async () => {
    workspace.write("early/web.yaml", `${deployment(1)}---\n${SERVICE}`);
    await page.evaluate(pressOnEarlyFindings("Stop"));
    await drop("early");
    expect(await page.innerText(".failure h1")).toBe("Stopped");
    expect(await page.innerText(".check-detail h2")).toMatch(/web is down for/);

    await page.evaluate(pressOnEarlyFindings("Replay"));
    await button(page, "Run again").click();
    await polled(page, "window.wasPressed").toBe(true);
    await page.evaluate(`new MutationObserver(() => {
      window.checkedAgain ||= document.body.innerText.includes("Simulating failures");
    }).observe(document.body, { childList: true, characterData: true, subtree: true })`);
    await button(page, "Compare with the fix").and(page.locator(":not(.check-findings *)")).waitFor();
    expect(await page.evaluate("window.checkedAgain")).toBe(false);
  });
});

/** `getByRole` would compute the role and the name of every element, which is slow on a page of this size. */
function timeline(page: Page) {
  return page.locator("[role=slider]");
}

async function expectOneScreen(page: Page): Promise<void> {
  for (const part of ["Verdict", "Topology", "Timeline"]) {
    const box = await page.locator(`section[aria-label=${part}]`).boundingBox();
    expect((box?.y ?? 0) + (box?.height ?? 901), part).toBeLessThanOrEqual(900);
  }
}

async function chooseFailures(page: Page, label: string): Promise<void> {
  await openMore(page);
  await navigating(page, () => page.locator(".top-bar select", { hasText: label }).selectOption({ label }));
}

/** Replaces the selection, the time and the zoom in the address. */
function goTo(page: Page, parameters: string): Promise<void> {
  return navigating(page, () => page.goto(page.url().replace(/&(?:select|t|zoom)=[^&]*/g, "") + parameters));
}

/** Returns the digest (a hash of the first run) that the page shows for each policy. */
async function digests(page: Page): Promise<Record<string, string>> {
  await settled(page);
  expect(await page.locator(".failure").allTextContents()).toEqual([]);
  await unfoldCommand(page);
  return page.evaluate(
    "Object.fromEntries([...document.querySelectorAll('code[data-policy]')].map((one) => [one.dataset.policy, one.textContent]))",
  );
}

/** The findings may be shown without their fixes only briefly, so the page itself watches for them. */
const RECORD_EARLY_FINDING = `new MutationObserver(() => {
  window.earlyFinding ??= document.querySelector(".early-findings .check-detail h2")?.textContent;
}).observe(document.body, { childList: true, subtree: true })`;

function pressOnEarlyFindings(label: string): string {
  return `window.wasPressed = false;
  new MutationObserver((_, observer) => {
    const buttons = [...document.querySelectorAll(".early-findings button")];
    const wanted = buttons.find((one) => one.textContent === "${label}");
    if (wanted === undefined) return;
    observer.disconnect();
    wanted.click();
    window.wasPressed = true;
  }).observe(document.body, { childList: true, subtree: true })`;
}

/** A cluster with capacity for eight pods of 1 CPU. */
const FULL = `apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: full }
spec:
  horizon: 6m
  controlPlane: { managed: true }
  replications: 1
  topology:
    sites:
      - name: here
        zones:
          - { name: a, nodePools: [{ name: web, count: 2, allocatable: { cpu: "2", memory: 8Gi } }] }
          - { name: b, nodePools: [{ name: web, count: 2, allocatable: { cpu: "2", memory: 8Gi } }] }
  workload:
    manifests: [web.yaml]
    traffic: [{ service: default/web, from: { here: 10/s } }]
`;
