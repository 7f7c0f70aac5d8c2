/** Opens workbooks and tables in a code page in a real browser. */

import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { readXlsx } from "hucre/xlsx";
import type { Page } from "playwright-core";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { GBK_TABLE, workbookParts, zipped } from "../../kube/hand-made-workbooks.ts";
import { accessibilityProblems, NO_BROWSER, useBrowser } from "../../report/browser.ts";
import { workloadOf, writeScenario } from "../../small-scenario.ts";
import { Workspace } from "../cli/harness.ts";
import { button, click, IDLE, navigating, PAGE, press, runShownCommand, saveFiles } from "./page-driver.ts";

describe.skipIf(NO_BROWSER)("a spreadsheet on the web page", { timeout: 120_000 }, () => {
  const open = useBrowser();
  const workspace = new Workspace();
  afterAll(() => workspace.remove());
  let page: Page;
  beforeAll(async () => {
    page = await open(PAGE, { hash: IDLE });
  });

  async function choose(name: string, bytes: Uint8Array): Promise<void> {
    const path = join(workspace.folder, name);
    writeFileSync(path, bytes);
    await chooseFiles([path]);
  }

  async function chooseFiles(paths: string[]): Promise<void> {
    await click(page, "Open your files");
    await page.locator("dialog input[type=file]").last().setInputFiles(paths);
    await page.locator("dialog[aria-label='Open your files']").waitFor({ state: "detached" });
  }

  async function openedText(): Promise<string> {
    await click(page, "Edit files");
    const text = await page.inputValue("dialog textarea");
    await button(page, "Close").click();
    return text;
  }

  const sheet = (name: string) => ({
    name,
    rows: [
      ["name", "replicas", "cpu", "memory"],
      [name, "2", "1", "1Gi"],
    ],
  });

  it("is previewed in the encoding that the user chooses", async () => {
    await choose("gbk.csv", GBK_TABLE);
    expect(await page.innerText("dialog [role=alert]")).toContain("Line 1");
    expect(await page.isDisabled("dialog button:has-text('Read it like this')")).toBe(true);
    expect(await accessibilityProblems(page)).toEqual([]);
    await page.selectOption("dialog select", { label: "Cyrillic (windows-1251)" });
    expect(await page.innerText("dialog pre")).not.toContain("副本数");
    await page.selectOption("dialog select", { label: "Chinese, Simplified (gbk)" });
    expect(await page.innerText("dialog pre")).toContain("副本数");
    await press(page, "Read it like this");
    expect(await openedText()).toContain("副本数");
  });

  it("is opened at once if one sheet has the services", async () => {
    const sheets = [{ name: "Notes", rows: [["none"]] }, sheet("web")];
    await navigating(page, () => choose("one.xlsx", zipped(workbookParts(sheets))));
    expect(await openedText()).toContain("web,2,1,1Gi");
  });

  it("lets the user choose among several sheets", async () => {
    await choose("two.xlsx", zipped(workbookParts([sheet("east"), sheet("west")])));
    await page.selectOption("dialog select", { label: "west" });
    await press(page, "Read it like this");
    expect(await openedText()).toContain("west,2,1,1Gi");
  });

  it("is saved as a workbook, with which the scenario still runs", async () => {
    const rows = [
      ["type", "price"],
      ["m6i.xlarge", "0.192"],
    ];
    const centres = [{ name: "a", nodePools: [{ name: "app", count: 1, instanceType: "m6i.xlarge" }] }];
    const topology = { prices: "prices.xlsx", sites: [{ name: "metro", centres }] };
    const scenario = writeScenario(workspace, {}, [workloadOf("web", 1)], { topology });
    const prices = join(workspace.folder, "prices.xlsx");
    const withAccounts = rows.map((cells, index) => [...cells, index === 0 ? "Account" : "s3cret"]);
    writeFileSync(prices, zipped(workbookParts([{ name: "Prices", rows: withAccounts }])));
    await chooseFiles([scenario, prices]);
    await press(page, "Discard it");
    await saveFiles(page, "Download", workspace, "saved");
    const { sheets } = await readXlsx(readFileSync(join(workspace.folder, "saved/prices.xlsx")));
    expect(sheets[0]?.rows.slice(0, 2).map((cells) => cells.slice(0, 2))).toEqual(rows);
    expect(sheets[0]?.rows.flat()).not.toContain("s3cret");
    await runShownCommand(page, workspace, "saved");
  });

  it("says what to do about another format", async () => {
    await choose("t.ods", zipped({ "content.xml": "" }));
    expect(await page.innerText("dialog [role=alert]")).toContain(".xlsx");
    expect(await button(page, "Read it like this").isDisabled()).toBe(true);
  });
});
