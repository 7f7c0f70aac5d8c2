/** Does in a real browser what could lose the work on a study. The tests continue each other. */
import { readdirSync } from "node:fs";
import { join } from "node:path";
import type { Page } from "playwright-core";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { accessibilityProblems, NO_BROWSER, useBrowser } from "../../report/browser.ts";
import { Workspace } from "../cli/harness.ts";
import {
  button,
  click,
  currentStep,
  downloadTo,
  dropFile,
  IDLE,
  navigating,
  PAGE,
  press,
  saveFiles,
  sendFile,
} from "./page-driver.ts";

const HEADER = "name,replicas,cpu,memory,profile\n";

describe.skipIf(NO_BROWSER)("the work on a study", { timeout: 600_000 }, () => {
  const open = useBrowser();
  const workspace = new Workspace();
  afterAll(() => workspace.remove());
  const archive = join(workspace.folder, "study.zip");
  let page: Page;
  beforeAll(async () => {
    page = await open(PAGE, { hash: IDLE });
  });

  const cell = (column: string) => page.locator(`td[data-column=${column}] input`).first();
  const field = (name: string) => page.locator(`#step [name="${name}"]`);
  const written = (name: string, text: string) => join(workspace.folder, workspace.write(name, text));
  const verdict = () => page.innerText(".view h1");
  const back = () => navigating(page, () => page.goBack());
  const forward = () => navigating(page, () => page.goForward());

  async function reopen(path: string): Promise<void> {
    page = await open(PAGE, { hash: IDLE });
    await dropFile(page, path);
  }

  /** Declines the reload if the page asks. */
  async function asksBeforeReload(): Promise<boolean> {
    const asked = page.waitForEvent("dialog").then((dialog) => dialog.dismiss().then(() => true));
    await page.evaluate("setTimeout(() => location.reload())");
    return asked;
  }

  it("is not replaced by a reload, a new study or other files before the user agrees", async () => {
    await press(page, "Start a study");
    await cell("name").click();
    await cell("name").fill("shop");
    await cell("replicas").fill("many");
    expect(await asksBeforeReload()).toBe(true);
    await click(page, "Start a study");
    expect(await accessibilityProblems(page, "dialog")).toEqual([]);
    await button(page, "Keep working on it").click();
    await sendFile(page, written("other.yaml", "kind: Namespace\n"));
    await button(page, "Keep working on it").click();
    expect(await cell("name").inputValue()).toBe("shop");
    expect(await page.evaluate("localStorage.length + sessionStorage.length")).toBe(0);
  });

  it("is downloaded from the first step with its errors, and opens there again from its folder", async () => {
    await saveFiles(page, "Download", workspace, "begun");
    await reopen(join(workspace.folder, "begun"));
    expect([await currentStep(page), await cell("replicas").inputValue()]).toEqual(["Services", "many"]);
  });

  it("is downloaded without unused columns and files, whether the study is written or not", async () => {
    const table = written("secret.csv", "name,replicas,cpu,memory,login\nweb,2,1,1Gi,hunter2\n");
    await dropFile(page, table);
    await saveFiles(page, "Download", workspace, "unwritten");
    await press(page, "Continue");
    await button(page, "Remove").click();
    await field("centres").fill("north");
    await press(page, "Continue");
    await saveFiles(page, "Download", workspace, "written");
    for (const folder of ["unwritten", "written"])
      expect(workspace.read(`${folder}/secret.csv`)).toBe("name,replicas,cpu,memory\nweb,2,1,1Gi\n");
    workspace.write("written/passwords.yaml", "login: hunter2\n");
    await reopen(join(workspace.folder, "written"));
    await press(page, "Sites");
    await saveFiles(page, "Download", workspace, "again");
    expect(readdirSync(join(workspace.folder, "again/written"))).toEqual(
      readdirSync(join(workspace.folder, "written")).filter((name) => name !== "passwords.yaml"),
    );
    await reopen(join(workspace.folder, "unwritten"));
    expect(await page.innerText(".step-notice li")).toContain("login");
    await reopen(join(workspace.folder, "begun"));
  });

  it("keeps the values when the user goes back twice and changes a row", async () => {
    for (const [column, text] of Object.entries({ replicas: "1", cpu: "500m", memory: "1Gi" }))
      await cell(column).fill(text);
    await press(page, "Continue");
    await button(page, "Remove").click();
    await field("centres").fill("north");
    await press(page, "Continue");
    await field("displayName").fill("Web shop");
    await field("currency").fill("EUR");
    await back();
    await back();
    await cell("cpu").fill("250m");
    for (const name of ["Continue", "Continue"]) await press(page, name);
    expect(await field("displayName").inputValue()).toBe("Web shop");
  });

  it("is downloaded from a step under its name", async () => {
    const [download] = await Promise.all([page.waitForEvent("download"), button(page, "Download").click()]);
    expect(download.suggestedFilename()).toBe("Web-shop.zip");
  });

  it("is undone edit by edit, also after the study was generated again", async () => {
    await press(page, "Undo");
    expect([await currentStep(page), await cell("cpu").inputValue()]).toEqual(["Services", "500m"]);
    await press(page, "Undo");
    expect([await field("displayName").inputValue(), await field("currency").inputValue()]).toEqual([
      "Web shop",
      "",
    ]);
  });

  it("leads from an error that Forward passes to the step that has it", async () => {
    await press(page, "Sites");
    await press(page, "Values");
    await back();
    await field("centres").fill("");
    await forward();
    await press(page, "Correct the sites");
    await field("centres").fill("north");
  });

  it("gets the rows of an updated table, and keeps its sites and values", async () => {
    await dropFile(page, written("june.csv", `${HEADER}shop,1,200m,1Gi,stateless\n`));
    expect(await cell("cpu").inputValue()).toBe("200m");
    expect(await page.innerText(".step-notice li")).toMatch(/^shop.*500m.*200m/);
    await button(page, "Dismiss").click();
    await press(page, "Sites");
    expect(await field("centres").inputValue()).toBe("north");
    await press(page, "Result");
    expect(await page.title()).toContain("Web shop");
  });

  it("ignores text that is pasted on the result", async () => {
    const address = page.url();
    await page.evaluate(PASTE);
    await press(page, "Find fixes");
    expect(page.url()).toContain(address);
  });

  it("has its fixes taken back after it was reopened", async () => {
    await saveFiles(page, "Download", workspace, "before");
    await press(page, "Apply 1 change");
    expect(await verdict()).toMatch(/^PASS/);
    await downloadTo(page, archive);
    await reopen(archive);
    await press(page, "Take the fixes back");
    expect(await verdict()).toMatch(/^FAIL/);
    await saveFiles(page, "Download", workspace, "unfixed");
    for (const file of ["scenario.yaml", "services.yaml"])
      expect(workspace.read(`unfixed/${file}`)).toBe(workspace.read(`before/${file}`));
    await press(page, "Undo");
    expect(await verdict()).toMatch(/^PASS/);
  });

  it("takes the value that is typed over a fix, also if the table had it already", async () => {
    await press(page, "Services");
    await cell("replicas").fill("");
    await cell("replicas").fill("1");
    await press(page, "Result");
    expect(await verdict()).toMatch(/^FAIL/);
  });
});

const PASTE = `{
  const clipboardData = new DataTransfer();
  clipboardData.setData("text/plain", "Dear all, here it is");
  document.body.dispatchEvent(new ClipboardEvent("paste", { clipboardData, bubbles: true }));
}`;
