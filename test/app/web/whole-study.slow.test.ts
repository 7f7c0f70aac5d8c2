/** Takes a study from a workbook to its dossier in a real browser, by keyboard. The tests continue each other. */
import { join } from "node:path";
import type { Locator, Page } from "playwright-core";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { workbookParts, zipped } from "../../kube/hand-made-workbooks.ts";
import {
  accessibilityProblems,
  NO_BROWSER,
  printedBottom,
  printedText,
  useBrowser,
} from "../../report/browser.ts";
import { Workspace } from "../cli/harness.ts";
import {
  button,
  dropFile,
  IDLE,
  navigating,
  PAGE,
  press,
  runShownCommand,
  saveFiles,
} from "./page-driver.ts";

const HEADER = ["Service", "Replicas", "CPU", "Memory", "Calls", "Technology"];
const MARKUP = "<img src=x onerror=console.log(1)> & Co";
/** What the user has not typed: generated names, flags, commands and lines of files. */
const INTERNAL = /\w-lost|centre-cut-off|link-down|node-of-|recover-|default\/|\s--[a-z]|\binit\b|\.yaml/;
/** In pixels, within the margins. A4 is higher. */
const LETTER_HEIGHT = 940;
/** More than any step has controls. */
const TAB_STOPS_MAX = 200;

describe.skipIf(NO_BROWSER)("a study on the web page", { timeout: 900_000 }, () => {
  const open = useBrowser();
  const workspace = new Workspace();
  afterAll(() => workspace.remove());
  let page: Page;
  beforeAll(async () => {
    page = await open(PAGE, { hash: IDLE });
  });

  const verdict = async () => (await page.innerText(".view h1")).replace(/\s+/g, " ");

  async function upload(name: string, rows: readonly string[][]): Promise<void> {
    workspace.write(name, zipped(workbookParts([{ name: "Services", rows: [HEADER, ...rows] }])));
    await dropFile(page, join(workspace.folder, name));
  }

  async function tabTo(control: Locator): Promise<void> {
    const element = await control.elementHandle();
    for (let stop = 0; stop < TAB_STOPS_MAX; stop++) {
      if (await element?.evaluate((node) => node === node.ownerDocument.activeElement)) return;
      await page.keyboard.press("Tab");
    }
    expect.fail(`Tab does not reach ${control}`);
  }

  async function type(field: Locator, text: string): Promise<void> {
    await tabTo(field);
    await page.keyboard.press("ControlOrMeta+A");
    await page.keyboard.insertText(text);
  }

  async function enter(name: string): Promise<void> {
    await tabTo(button(page, name));
    await page.keyboard.press("Enter");
  }

  /** Leaves a view, which must be accessible. */
  async function leaveBy(name: string): Promise<void> {
    expect(await accessibilityProblems(page), name).toEqual([]);
    await navigating(page, () => enter(name));
  }

  it("goes from a workbook with an error through the four steps to a FAIL", async () => {
    await upload("shop.xlsx", [
      ["web", "1", "a lot", "1Gi", "db", "Java"],
      ["db", "3", "1", "2Gi", "", "Patroni"],
    ]);
    const invalid = page.locator("#step [aria-invalid=true]");
    expect(await invalid.inputValue()).toBe("a lot");
    await type(invalid, "500m");
    await invalid.waitFor({ state: "detached" });
    await leaveBy("Continue");
    await type(page.locator("#site-1-name"), "<b>coast</b>");
    await leaveBy("Continue");
    await type(page.locator("#step [name=displayName]"), MARKUP);
    await type(page.locator("#step [name=currency]"), "EUR");
    await type(page.locator('#step [name="People/decide"]'), "10");
    // The engine counts after a pause in typing, and the time to decide is no placeholder any more.
    const status = page.locator(".values-step footer [role=status]");
    await expect.poll(() => status.innerText(), { timeout: 60_000 }).toMatch(/^27 placeholders/);
    await leaveBy("Run the study");
    expect(await page.innerText(".result-caveats")).toMatch(/ 27 placeholders.*: an RTO objective of 4m/);
    await page.click("#fold-assumptions > summary");
    await page.waitForSelector(".result-assumptions");
    expect(await page.innerText(".result")).not.toMatch(INTERNAL);
    expect(await verdict()).toMatch(/^FAIL .*web/);
    expect(await page.locator(".services [data-state=missed]").count()).toBeGreaterThan(0);
  });

  it("passes with the fixes, as its download does on the command line", async () => {
    await leaveBy("Find fixes");
    expect(await page.innerText(".fixes")).toMatch(/web: replicas 1 → 2/);
    await leaveBy("Apply 1 change");
    expect(await verdict()).toMatch(/^PASS /);
    expect(await page.locator(".services [data-state=missed]").count()).toBe(0);
    expect(await page.innerText("body")).toContain(MARKUP);
    await saveFiles(page, "Download", workspace, "saved");
    const { answer } = (await runShownCommand(page, workspace, "saved")).output;
    expect(await verdict()).toBe(`PASS ${answer?.verdict.headline}`);
  });

  it("shows before printing that a further scenario fails, and prints that verdict with the objectives", async () => {
    const headline = await verdict();
    await enter("Print");
    for (const name of ["A slow centre", "Layouts of the clusters", "Layouts of etcd"]) {
      await tabTo(page.locator(".dossier-parts label", { hasText: name }).locator("input"));
      await page.keyboard.press("Space");
    }
    await enter("Run the selected parts");
    await page.locator(".dossier-parts .badge").nth(1).waitFor({ timeout: 600_000 });
    expect(await page.innerText("dialog .verdict h1")).toMatch(/^FAIL/);
    expect(await accessibilityProblems(page)).toEqual([]);
    await page.keyboard.press("Escape");
    const overall = (await page.locator(".view .verdict-text").first().innerText()).replace(/\s+/g, " ");
    expect(overall).toMatch(/^FAIL .*damaged data.* placeholders: .*not protected.* Outages PASS/);
    expect((await page.innerText(".result h1")).replace(/\s+/g, " ")).toBe(headline);

    const text = await printedText(page);
    const firstPage = text.slice(0, text.indexOf("Approved by"));
    expect(firstPage).toContain(overall.slice(0, overall.indexOf(" Outages PASS")));
    expect(firstPage).toMatch(/Outages.* PASS .*RTO ≤ 4m.* met .*way back.{0,120}PASS/);
    expect(firstPage).toMatch(/RPO ≤ 45s.* met .*slow centre.{0,120}not covered.* FAIL RTO ≤ 6h.* missed/i);
    for (const expected of [MARKUP, "<b>coast</b>", "Date", "Owner", "proposed"])
      expect(text).toContain(expected);
    expect(text.slice(0, text.indexOf("How to repeat"))).not.toMatch(INTERNAL);
    expect(await page.locator("body img[src=x], b:text-is('coast')").count()).toBe(0);
    expect(await printedBottom(page, ".printed-approval")).toBeLessThan(LETTER_HEIGHT);
    await page.setViewportSize({ width: 1440, height: 900 });
  });

  it("shows the verdict, the table and the map of eight services without scrolling", async () => {
    page = await open(PAGE, { hash: IDLE });
    const stateless = ["portal", "billing", "imaging", "lab", "search", "mail"];
    await upload("eight.xlsx", [
      ...stateless.map((name) => [name, name === "lab" ? "1" : "3", "250m", "512Mi", "db, cache", "Java"]),
      ["db", "3", "1", "2Gi", "", "Patroni"],
      ["cache", "3", "250m", "1Gi", "", "Redis Sentinel"],
    ]);
    for (const name of ["Continue", "Continue", "Run the study"]) await press(page, name);
    expect(await page.locator(".services tbody tr:visible").count()).toBeGreaterThanOrEqual(8);
    for (const selector of [".view h1", ".services", ".result-map"]) {
      const box = await page.locator(selector).boundingBox();
      expect(box && box.y + box.height, selector).toBeLessThanOrEqual(900);
    }
    expect(await page.evaluate(CONTROLS_ABOVE_VERDICT)).toBeLessThanOrEqual(8);
  });
});

const CONTROLS_ABOVE_VERDICT = `[...document.querySelectorAll("button, select, input, a, summary")].filter((control) => {
  const { height, bottom } = control.getBoundingClientRect();
  return height > 0 && bottom <= document.querySelector(".view h1").getBoundingClientRect().top;
}).length`;
