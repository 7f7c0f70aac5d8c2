/** Takes a spreadsheet of services to a PASS in a real browser, without the editor. */
import { join } from "node:path";
import type { Page } from "playwright-core";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import {
  accessibilityProblems,
  NO_BROWSER,
  polled,
  scrollsSideways,
  useBrowser,
} from "../../report/browser.js";
import { Workspace } from "../cli/harness.js";
import {
  button,
  dropFile,
  IDLE,
  navigating,
  PAGE,
  press,
  runShownCommand,
  saveFiles,
} from "./page-driver.js";

const TICKETS = `name,replicas,cpu,memory,CPU utilisation,calls,profile,pool
shop,6,1,2Gi,35%,booking cache,,
gates,3,1,1Gi,35%,booking,,
booking,6,2,4Gi,35%,db seats,,
seats,2,2,2Gi,30%,,,
db,3,4,16Gi,20%,,patroni,data
cache,3,1,4Gi,10%,,redis-sentinel,data
`;

/** The only replica needs about 6m to move. */
const SMALL_STUDY = {
  hasRemoteSite: false,
  table: "name,replicas,cpu,memory\nshop,1,500m,1Gi\n",
  values: [],
  mistyped: { field: /any node.*: RTO$/, correction: "5", written: /atMost: 5m/ },
  verdict: /^FAIL\s.*shop/,
  fixes: /PASS/,
  changes: /proposed changes.*replicas 1 -> 2.*shop \(2\)/,
};
const LARGE_STUDY = {
  hasRemoteSite: true,
  table: TICKETS,
  values: [
    { field: /centre far: Nodes$/, text: "3" },
    { field: /db: Size$/, text: "2 TB" },
  ],
  mistyped: { field: /Time to decide$/, correction: "30", written: /after: 30m #/ },
  verdict: /^FAIL\s+shop .*city-lost/,
  fixes: /PASS.* [\d,]+ a month/,
  changes: /proposed changes.*centre far: 3 -> \d+ nodes.*shop \(6\)/,
};
/** `npm run nightly` sets SEATRIAL_SCENARIOS=all. */
const STUDY = process.env.SEATRIAL_SCENARIOS === "all" ? LARGE_STUDY : SMALL_STUDY;

describe.skipIf(NO_BROWSER)("a study on the web page", { timeout: 1_200_000 }, () => {
  const open = useBrowser();
  const workspace = new Workspace();
  afterAll(() => workspace.remove());
  let page: Page;
  beforeAll(async () => {
    page = await open(PAGE, { hash: IDLE });
  });

  it("goes from a table through the form and a FAIL to a PASS, which the command line repeats", async () => {
    workspace.write("services.csv", STUDY.table);
    await dropFile(page, join(workspace.folder, "services.csv"));
    if (!STUDY.hasRemoteSite) await keepOneSite(page, "a");
    await press(page, "Run the study");
    await fillByKeyboard(page);
    expect(await verdict(page)).toMatch(STUDY.verdict);
    expect(await page.innerText(".view")).not.toMatch(/unchanged placeholder|--try-fixes|in the folder/);

    await page.evaluate(STOP_AFTER_FIRST_RUN);
    await button(page, "Find fixes").click();
    await polled(page, "window.wasStopped").toBe(true);
    await button(page, "Find fixes").and(page.locator(":not([inert] *)")).waitFor();
    expect(await verdict(page)).toMatch(/^FAIL/);
    await expect.poll(() => page.workers().length, { timeout: 30_000 }).toBe(0);

    await press(page, "Find fixes");
    expect(await page.innerText(".next-steps")).toMatch(STUDY.fixes);
    await press(page, "Apply the fixes");
    const passed = await verdict(page);
    expect(passed).toMatch(/^PASS/);
    await page.evaluate("dispatchEvent(new Event('beforeprint'))");
    expect(await page.textContent(".printed")).toMatch(STUDY.changes);
    await page.evaluate("dispatchEvent(new Event('afterprint'))");

    await saveFiles(page, "Download the study", workspace, "saved");
    expect(workspace.read("saved/scenario.yaml")).toMatch(STUDY.mistyped.written);
    const { answer } = (await runShownCommand(page, workspace, "saved")).output;
    expect(passed.replace(/\s+/g, " ")).toBe(
      `${answer?.verdict.status.toUpperCase()} ${answer?.verdict.headline}`,
    );
  });

  it("shows the names of the table and the sites as text, and keeps them out of the command", async () => {
    workspace.write("named/t.csv", "name,replicas,cpu,memory,Local RTO\n<i>网站</i>,2,500m,1Gi,3m\n");
    await dropFile(page, join(workspace.folder, "named/t.csv"));
    await keepOneSite(page, "亦庄");
    await press(page, "Run the study");
    const text = await page.innerText(".view");
    expect(text).toContain("Deployment <i>网站</i>");
    expect(text).toContain("亦庄");
    expect(text).not.toMatch(/\b(?:dc|i-i)-[\da-f]{8}/);
    expect(await page.innerText("#reproduce pre")).toBe("seatrial run ./scenario.yaml");
  });

  it("runs another scenario of the study with the user's values", async () => {
    workspace.write("two/services.csv", "name,replicas,cpu,memory\nweb,4,500m,1Gi\n");
    await dropFile(page, join(workspace.folder, "two/services.csv"));
    await keepOneSite(page, "a, b");
    await press(page, "Run the study");
    await button(page, "Enter your own values").click();
    await page.getByRole("group", { name: "For any node" }).getByLabel("RTO", { exact: true }).fill("7");
    await press(page, "Apply and run");
    await navigating(page, () => page.getByLabel("Scenario").selectOption({ label: "slow-centre.yaml" }));
    expect(await page.innerText("#reproduce pre")).toBe("seatrial run ./slow-centre.yaml");
    expect(await page.innerText(".view")).toContain("within the objective of 7m");
  });

  it("asks for the sites of a table, runs the study that init writes, and finds its margins", async () => {
    workspace.write("table/services.csv", "Service;Replicas;CPU;Memory\r\nweb;2;500m;1Gi\r\n");
    await page.setViewportSize({ width: 390, height: 900 });
    await dropFile(page, join(workspace.folder, "table/services.csv"));
    await keepOneSite(page, "north, north");
    await button(page, "Run the study").click();
    expect(await page.innerText(".sites [role=alert]")).toContain('"north"');
    expect(await accessibilityProblems(page, ".sites")).toEqual([]);
    await page.getByLabel("Centres").fill("north");
    await press(page, "Run the study");
    expect(await page.innerText(".next-steps")).toMatch(/\d+ placeholders/);
    await saveFiles(page, "Save the files", workspace, "from-table");
    await workspace.withJson(["init", "services.csv", "--sites", "city=north"], "table");
    expect(workspace.read("from-table/scenario.yaml")).toBe(workspace.read("table/scenario.yaml"));

    await press(page, "Find margins");
    expect(await page.innerText(".next-steps + *")).toMatch(/NotReady|nodeMonitorGracePeriod/);
    expect(await page.innerText("#reproduce pre")).toBe("seatrial run ./scenario.yaml --margins");
    await button(page, "Enter your own values").click();
    expect(await scrollsSideways(page)).toBe(false);
  });
});

async function keepOneSite(page: Page, centres: string): Promise<void> {
  await button(page, "Remove").click();
  await page.getByLabel("Centres").fill(centres);
}

/** Goes through the form with Tab, types the values and an invalid one, and confirms the other placeholders. */
async function fillByKeyboard(page: Page): Promise<void> {
  const hostile = "<img src=x onerror='window.ran = 1'>";
  const typed = [...STUDY.values, { field: STUDY.mistyped.field, text: hostile }];
  const { keyboard } = page;
  await button(page, "Enter your own values").focus();
  await keyboard.press("Enter");
  await page.waitForSelector("form.values");
  for (let name = ""; name !== "Apply and run";) {
    await keyboard.press("Tab");
    name = await page.evaluate<string>(FOCUSED);
    if (name === "Confirm") await keyboard.press("Space");
    else await keyboard.type(typed.find(({ field }) => field.test(name))?.text ?? "");
  }
  await keyboard.press("Enter");
  await page.waitForSelector("[aria-invalid=true]:focus");
  expect(await page.evaluate(FOCUSED)).toMatch(STUDY.mistyped.field);
  expect(await page.innerText(".values-field:focus-within [role=alert]")).toContain(hostile);
  expect(await page.evaluate("window.ran ?? document.querySelector('dialog img')")).toBeNull();
  expect(await accessibilityProblems(page, "dialog")).toEqual([]);
  await keyboard.press("Control+A");
  await keyboard.type(STUDY.mistyped.correction);
  await navigating(page, () => keyboard.press("Enter"));
}

/** A small search could end before a click from outside arrives, so the page itself presses Stop. */
const STOP_AFTER_FIRST_RUN = `new MutationObserver((_, observer) => {
  if (!/fixes: \\d+ run/.test(document.querySelector(".progress")?.textContent ?? "")) return;
  observer.disconnect();
  [...document.querySelectorAll("button")].find(({ textContent }) => textContent === "Stop").click();
  window.wasStopped = true;
}).observe(document.body, { childList: true, characterData: true, subtree: true })`;

const FOCUSED = `(({ type, labels, textContent }) => type === "checkbox" ? "Confirm" : labels?.length
  ? labels[0].closest("fieldset").querySelector("legend").textContent + ": " + labels[0].textContent
  : textContent)(document.activeElement)`;

function verdict(page: Page): Promise<string> {
  return page.innerText(".view h1");
}
