/** The report of a run on paper. test/app/web/page.slow.test.ts prints it from the web page. */
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { Workspace } from "../app/cli/harness.ts";
import { NO_BROWSER, printedPages, printedText, useBrowser } from "./browser.ts";
import { MARKUP, writeStudy } from "./printed-study.ts";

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
      "--no-challenge",
      "--out",
      "out",
    );
    expect(stdout, stderr).not.toBe("");
  }, 300_000);

  it("takes three or four pages of A4 or Letter, and leaves the screen as it was", async () => {
    const page = await open(report);
    const before = await page.innerText("body");
    for (const format of ["A4", "Letter"]) expect([3, 4], format).toContain(await printedPages(page, format));
    expect(await page.innerText("body")).toBe(before);
  });

  it("calls itself a prediction, and answers a reviewer's questions in turn", async () => {
    const text = await printedText(await open(report));
    const parts = [
      /^Prediction for study/,
      /1 placeholder: 2m to decide/,
      /What is not covered Other placements .* Corrupted.*Date Owner Approved by/,
      /The system city a 2 nodes, 8 cores/,
      /Service Objective .*RTO of web 2m \/ site 30m .*RPO of db no objective/,
      /RTO RPO of db .*centre b lost/,
      /Cores of work Cores left .*site city lost 2\.4 7 6/,
      /Under site city lost, web recovers in .* 2m to decide/,
      /people need at most .* missed at .* under site city lost/,
      /Interval of the backups db: 5m stated/,
      /Hash of the inputs [0-9a-f]{64} .*seatrial run scenario\.yaml .*--margins/,
    ];
    expect(text).toMatch(new RegExp(parts.map(({ source }) => source).join(".*")));
    expect(text.slice(0, text.indexOf(".") + 1)).toMatchSnapshot();
    expect(text.slice(0, text.indexOf("The system"))).toContain(MARKUP);
    expect(text.slice(0, text.indexOf("How to repeat"))).not.toMatch(/--[a-z]|\.yaml|the field/);
    expect(text).not.toMatch(/click|Show all|Replay|DORA|ISO|NIST/);
  });
});
