/** Takes a spreadsheet of services to a PASS in a real browser, without the editor. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { strFromU8, unzipSync } from "fflate";
import type { Page } from "playwright-core";
import { afterAll, describe, expect, it } from "vitest";
import { accessibilityProblems, NO_BROWSER, scrollsSideways, useBrowser } from "../../report/browser.js";
import { Workspace } from "../cli/harness.js";
import { button, dropFile, IDLE, navigating, PAGE, press } from "./page-driver.js";

const TICKETS = `name,replicas,cpu,memory,CPU utilisation,calls,profile,pool
shop,6,1,2Gi,35%,booking cache,,
gates,3,1,1Gi,35%,booking,,
booking,6,2,4Gi,35%,db seats,,
seats,2,2,2Gi,30%,,,
db,3,4,16Gi,20%,,patroni,data
cache,3,1,4Gi,10%,,redis-sentinel,data
`;

describe.skipIf(NO_BROWSER)("a study on the web page", { timeout: 1_200_000 }, () => {
  const open = useBrowser();
  const workspace = new Workspace();
  afterAll(() => workspace.remove());

  it("goes from a table through the form and a FAIL to a PASS, which the command line repeats", async () => {
    workspace.write("services.csv", TICKETS);
    const page = await open(PAGE, { hash: IDLE });
    page.setDefaultTimeout(600_000);
    await dropFile(page, join(workspace.folder, "services.csv"));
    await press(page, "Run the study");
    await fillByKeyboard(page);
    expect(await verdict(page)).toMatch(/^FAIL\s+shop does not recover under city-lost/);
    expect(await page.innerText(".view")).not.toMatch(/unchanged placeholder|--try-fixes|in the folder/);

    await button(page, "Find fixes").click();
    await page.locator(".progress", { hasText: /Searching for fixes: \d+ runs? finished/ }).waitFor();
    await press(page, "Stop");
    expect(await verdict(page)).toMatch(/^FAIL/);
    await expect.poll(() => page.workers().length, { timeout: 30_000 }).toBe(0);

    await press(page, "Find fixes");
    expect(await page.innerText(".next-steps")).toMatch(/gives? a PASS, for [\d,]+ a month more/);
    await press(page, "Apply the fixes");
    const passed = await verdict(page);
    expect(passed).toMatch(/^PASS/);
    await page.evaluate("dispatchEvent(new Event('beforeprint'))");
    expect(await page.textContent(".printed")).toMatch(
      /proposed changes.*centre far: 3 -> \d+ nodes.*shop \(6\)/,
    );
    await page.evaluate("dispatchEvent(new Event('afterprint'))");

    const [download] = await Promise.all([
      page.waitForEvent("download"),
      button(page, "Download the study").click(),
    ]);
    for (const [path, bytes] of Object.entries(unzipSync(readFileSync(await download.path()))))
      workspace.write(`saved/${path}`, strFromU8(bytes));
    expect(workspace.read("saved/scenario.yaml")).toMatch(/after: 30m #/);
    const { stdout } = await workspace.runPrinted(
      `${await page.innerText("#reproduce pre")} --json`,
      "saved",
    );
    const { status, headline } = JSON.parse(stdout).answer.verdict;
    expect(passed.replace(/\s+/g, " ")).toBe(`${status.toUpperCase()} ${headline}`);
  });

  it("runs another scenario of the study with the user's values", async () => {
    workspace.write("two/services.csv", "name,replicas,cpu,memory\nweb,4,500m,1Gi\n");
    const page = await open(PAGE, { hash: IDLE });
    await dropFile(page, join(workspace.folder, "two/services.csv"));
    await page.getByLabel("Centres").first().fill("a");
    await press(page, "Run the study");
    await button(page, "Enter your own values").click();
    await page.getByRole("group", { name: "For any node" }).getByLabel("RTO", { exact: true }).fill("7");
    await press(page, "Apply and run");
    await navigating(page, () => page.getByLabel("Scenario").selectOption({ label: "slow-centre.yaml" }));
    expect(await page.innerText("#reproduce pre")).toBe("seatrial run ./slow-centre.yaml");
    expect(await page.innerText(".view")).toContain("at most 7m");
  });

  it("finds the margins of a small study", async () => {
    workspace.write("small/services.csv", "name,replicas,cpu,memory\nweb,4,500m,1Gi\n");
    const page = await open(PAGE, { hash: IDLE, width: 390 });
    await dropFile(page, join(workspace.folder, "small/services.csv"));
    await button(page, "Remove").click();
    await page.getByLabel("Centres").fill("north");
    await press(page, "Run the study");
    await press(page, "Find margins");
    expect(await page.innerText(".next-steps + *")).toMatch(/NotReady|nodeMonitorGracePeriod/);
    expect(await page.innerText("#reproduce pre")).toBe("seatrial run ./scenario.yaml --margins");
    await button(page, "Enter your own values").click();
    expect(await scrollsSideways(page)).toBe(false);
  });
});

/** Goes through the form with Tab, types three values of which one is invalid, and confirms the other placeholders. */
async function fillByKeyboard(page: Page): Promise<void> {
  const hostile = "<img src=x onerror='window.ran = 1'>";
  const typed: Record<string, string> = {
    'Pool "nodes" in centre far: Nodes': "3",
    "Store db: Size": "2 TB",
    "Runbooks: Time to decide": hostile,
  };
  const { keyboard } = page;
  await button(page, "Enter your own values").focus();
  await keyboard.press("Enter");
  await page.waitForSelector("form.values");
  for (let name = ""; name !== "Apply and run"; ) {
    await keyboard.press("Tab");
    name = await page.evaluate<string>(FOCUSED);
    if (name === "Confirm") await keyboard.press("Space");
    else await keyboard.type(typed[name] ?? "");
  }
  await keyboard.press("Enter");
  await page.waitForSelector("[aria-invalid=true]:focus");
  expect(await page.evaluate(FOCUSED)).toBe("Runbooks: Time to decide");
  expect(await page.innerText(".values-field:focus-within [role=alert]")).toContain(hostile);
  expect(await page.evaluate("window.ran ?? document.querySelector('dialog img')")).toBeNull();
  expect(await accessibilityProblems(page, "dialog")).toEqual([]);
  await keyboard.press("Control+A");
  await keyboard.type("30");
  await navigating(page, () => keyboard.press("Enter"));
}

const FOCUSED = `(({ type, labels, textContent }) => type === "checkbox" ? "Confirm" : labels?.length
  ? labels[0].closest("fieldset").querySelector("legend").textContent + ": " + labels[0].textContent
  : textContent)(document.activeElement)`;

function verdict(page: Page): Promise<string> {
  return page.innerText(".view h1");
}
