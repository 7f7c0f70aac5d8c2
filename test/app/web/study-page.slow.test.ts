/** Goes back and forth through the steps of a study in a real browser. The tests continue each other. */
import { join } from "node:path";
import type { Page } from "playwright-core";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import {
  accessibilityProblems,
  NO_BROWSER,
  polled,
  scrollsSideways,
  useBrowser,
} from "../../report/browser.ts";
import { Workspace } from "../cli/harness.ts";
import {
  button,
  click,
  currentStep,
  downloadTo,
  dropFile,
  IDLE,
  navigating,
  openMore,
  PAGE,
  press,
  runShownCommand,
  saveFiles,
  shownCommand,
} from "./page-driver.ts";

/** The only replica needs about 6m to move. */
const TABLE = "name,replicas,cpu,memory,profile\nshop,1,500m,1Gi,stateless\n";

describe.skipIf(NO_BROWSER)("the steps of a study on the web page", { timeout: 600_000 }, () => {
  const open = useBrowser();
  const workspace = new Workspace();
  afterAll(() => workspace.remove());
  let page: Page;
  beforeAll(async () => {
    page = await open(PAGE, { hash: IDLE });
    await page.evaluate(COUNT_RUNS);
  });

  const step = () => currentStep(page);
  const verdict = () => page.innerText(".view h1");
  const runCount = () => page.evaluate<number>("window.runCount");
  const centres = () => page.locator("#step [name=centres]");

  async function edit(path: string, change: (text: string) => string): Promise<void> {
    await click(page, "Edit files");
    await page.selectOption("dialog select", { label: path });
    await page.fill("dialog textarea", change(await page.inputValue("dialog textarea")));
    await press(page, "Apply and run");
  }

  it("simulates nothing before the result, which is that of the study that init writes", async () => {
    await press(page, "Start a study");
    expect(await step()).toBe("Services");
    workspace.write("table/services.csv", TABLE);
    await dropFile(page, join(workspace.folder, "table/services.csv"));
    expect(await button(page, "Result").isDisabled()).toBe(true);
    await press(page, "Sites");
    expect(await page.evaluate(REMOVE_SITE_AND_CHOOSE_CENTRES)).toBe("centres");
    await centres().fill("north");
    await press(page, "Services");
    await press(page, "Continue");
    expect(await centres().inputValue()).toBe("north");
    await press(page, "Values");
    expect([await step(), await runCount()]).toEqual(["Values", 0]);

    await press(page, "Result");
    expect(await verdict()).toMatch(/^FAIL\s.*shop/);
    expect(await page.locator(".top-bar :is(button, select, a):visible").count()).toBe(7);
    expect(await page.locator(".gallery").count()).toBe(0);
    await saveFiles(page, "Download", workspace, "first");
    await workspace.withJson(["init", "services.csv", "--sites", "city=north"], "table");
    for (const path of ["scenario.yaml", "services.csv"])
      expect(workspace.read(`first/${path}`)).toBe(workspace.read(`table/${path}`));

    for (const name of ["Services", "Continue", "Continue", "Result"]) await press(page, name);
    expect(await runCount()).toBe(1);
  });

  it("has a menu that works by keyboard, also on a narrow screen", async () => {
    await page.setViewportSize({ width: 390, height: 900 });
    await button(page, "More").press("Enter");
    await page.keyboard.press("Tab");
    expect(await page.locator(".more-items :focus").count()).toBe(1);
    expect(await accessibilityProblems(page, ".top-bar")).toEqual([]);
    expect(await scrollsSideways(page)).toBe(false);
    await page.keyboard.press("Escape");
    expect(await page.innerText(".more > [aria-expanded=false]:focus")).toBe("More");
    await page.setViewportSize({ width: 1440, height: 900 });
  });

  it("keeps the result from which a stopped search began", async () => {
    await page.evaluate(STOP_SEARCH);
    await button(page, "Find fixes").click();
    await polled(page, "window.wasStopped").toBe(true);
    await button(page, "Find fixes").and(page.locator(":not([inert] *)")).waitFor();
    expect(await verdict()).toMatch(/^FAIL/);
  });

  it("keeps the edits when the user goes back with the browser and changes the sites", async () => {
    for (const name of ["Sites", "Result"]) await press(page, name);
    await edit("services.yaml", (text) => text.replace("replicas: 1", "replicas: 2"));
    await edit("scenario.yaml", (text) => text.replace("atMost: 4m", "atMost: 7m"));
    while ((await step()) !== "Sites") await navigating(page, () => page.goBack());
    await centres().fill("<i>亦庄</i>");
    await press(page, "Result");
    expect(await page.innerText(".view")).toContain("<i>亦庄</i>");
    await press(page, "Services");
    expect(await page.innerText(".step-notice li")).toMatch(/^shop, replicas: 2 /);
  });

  it("opens its download at the result, with the verdict of the command line and with all steps", async () => {
    await press(page, "Result");
    const shown = await verdict();
    await saveFiles(page, "Download", workspace, "saved");
    expect(workspace.read("saved/scenario.yaml")).toContain("atMost: 7m");
    const { answer } = (await runShownCommand(page, workspace, "saved")).output;
    expect(shown.replace(/\s+/g, " ")).toBe(`PASS ${answer?.verdict.headline}`);

    await downloadTo(page, join(workspace.folder, "study.zip"));
    await press(page, "Start a study");
    await dropFile(page, join(workspace.folder, "study.zip"));
    expect(await verdict()).toBe(shown);
    await press(page, "Sites");
    expect(await centres().inputValue()).toBe("<i>亦庄</i>");
  });

  it("runs another scenario of the study with the user's values", async () => {
    await centres().fill("a, b");
    await press(page, "Values");
    await navigating(page, () => page.goto(`${page.url().replace("&step=values", "")}&runs=1`));
    await openMore(page);
    await navigating(page, () => page.getByLabel("Scenario").selectOption({ label: "slow-centre.yaml" }));
    expect(await shownCommand(page)).toMatch(/^seatrial run \.\/slow-centre\.yaml/);
    await saveFiles(page, "Download", workspace, "two");
    expect(workspace.read("two/scenario.yaml")).toContain("atMost: 7m");
  });
});

const COUNT_RUNS = `window.runCount = 0;
const post = Worker.prototype.postMessage;
Worker.prototype.postMessage = function (message) {
  if (message.kind === "run") window.runCount++;
  post.call(this, message);
}; undefined`;

/** Chooses a field before the next paint, as a quick user can. It returns the field that has the focus some frames later. */
const REMOVE_SITE_AND_CHOOSE_CENTRES = `(async () => {
  const form = document.querySelector("#step");
  [...form.querySelectorAll("button")].find(({ textContent }) => textContent === "Remove").click();
  while (form.querySelectorAll("[name=centres]").length > 1) await new Promise((resolve) => setTimeout(resolve));
  form.querySelector("[name=centres]").focus();
  await new Promise((resolve) => setTimeout(resolve, 200));
  return document.activeElement.name;
})()`;

/** A small search could end before a click from outside arrives, so the page itself presses Stop. */
const STOP_SEARCH = `new MutationObserver((_, observer) => {
  if (!/fixes/i.test(document.querySelector(".progress")?.textContent ?? "")) return;
  observer.disconnect();
  [...document.querySelectorAll("button")].find(({ textContent }) => textContent === "Stop").click();
  window.wasStopped = true;
}).observe(document.body, { childList: true, characterData: true, subtree: true })`;
