/** The report of a run on paper, from the command line and from the web page. */
import { join } from "node:path";
import type { Page } from "playwright-core";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { ROOT, Workspace } from "../app/cli/harness.js";
import { NO_BROWSER, printedPages, useBrowser } from "./browser.js";
import { MARKUP, writeStudy } from "./printed-study.js";

describe.skipIf(NO_BROWSER)("the printed report of a run", { timeout: 300_000 }, () => {
  const open = useBrowser();
  const workspace = new Workspace();
  const report = join(workspace.folder, "out/report.html");
  afterAll(() => workspace.remove());
  beforeAll(async () => {
    const { stdout, stderr } = await workspace.inProcess(
      "run",
      writeStudy(workspace, "study"),
      "--margins",
      "--workers",
      "0",
      "--out",
      "out",
    );
    expect(stdout, stderr).not.toBe("");
  }, 300_000);

  /** Returns all that is visible on paper, at the width of A4 within its margins. */
  async function printedText(page: Page): Promise<string> {
    await page.setViewportSize({ width: 672, height: 900 });
    await page.emulateMedia({ media: "print" });
    await page.evaluate("dispatchEvent(new Event('beforeprint'))");
    await page.waitForSelector(".printed");
    expect(await page.evaluate("document.documentElement.scrollWidth")).toBe(672);
    return (await page.innerText("body")).replace(/\s+/g, " ").trim();
  }

  it.each([
    "A4",
    "Letter",
  ])("takes three or four pages of %s, and leaves the screen as it was", async (format) => {
    const page = await open(report);
    const before = await page.innerText("body");
    expect([3, 4]).toContain(await printedPages(page, format));
    expect(await page.innerText("body")).toBe(before);
  });

  it("calls itself a prediction, and answers a reviewer's questions in turn", async () => {
    const text = await printedText(await open(report));
    const parts = [
      /^Prediction for study This is a prediction by simulation, and not the record of a test\./,
      /The system city a 2 nodes, 8 cores/,
      /What is not covered Corrupted/,
      /Hash of the inputs [0-9a-f]{64} .*seatrial run scenario\.yaml .*--margins/,
      /The failures that were simulated .*RTO RPO of db .*b-lost/,
      /Cores of work Cores left .*city-lost 2\.4 7 6/,
      /Under city-lost, web recovers in .* 2m to decide/,
      /people need at most .* missed at .* under city-lost/,
      /Interval of the backups db: 5m stated/,
    ];
    expect(text).toMatch(new RegExp(parts.map(({ source }) => source).join(".*")));
    expect(text).toContain(MARKUP);
    expect(text).not.toMatch(/click|Show all|Map and replay|DORA|ISO|NIST/);
  });

  it("is printed by the web page too, with the same hash and nothing else", async () => {
    const [hash = "no hash"] = (await printedText(await open(report))).match(/[0-9a-f]{64}/) ?? [];
    const page = await open(join(ROOT, "dist/seatrial.html"), { hash: "#files=none" });
    const session = await page.context().newCDPSession(page);
    const data = { items: [], files: [join(workspace.folder, "study")], dragOperationsMask: 1 };
    for (const type of ["dragEnter", "dragOver", "drop"] as const)
      await session.send("Input.dispatchDragEvent", { type, x: 100, y: 200, data });
    await page.waitForSelector("#reproduce");
    expect(await printedPages(page)).toBeLessThanOrEqual(4);
    const text = await printedText(page);
    expect(text).toMatch(/^Prediction for study/);
    expect(text).toContain(hash);
    expect(text).not.toContain("Save the files");
  });
});
