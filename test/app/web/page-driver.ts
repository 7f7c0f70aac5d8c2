/** Operates seatrial.html as a user does. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { unzipSync } from "fflate";
import type { Page } from "playwright-core";
import { expect } from "vitest";
import { ROOT, type Workspace } from "../cli/harness.ts";

export const PAGE = join(ROOT, "dist/seatrial.html");
/** With files that have not been opened, the page starts no simulation. */
export const IDLE = "#files=none";

/** Drops a file or folder from disk through the browser's own drag and drop, as a user does with the mouse. It gives up unsaved work. */
export async function dropFile(page: Page, path: string): Promise<void> {
  await settled(page);
  const old = await page.locator(".view").first().elementHandle();
  await sendFile(page, path);
  const discard = button(page, "Discard it");
  while (await old.isVisible()) {
    if (await discard.isVisible()) await discard.click();
    else await page.waitForTimeout(20);
  }
  await settled(page);
}

/** Drops it at once, and waits for nothing. */
export async function sendFile(page: Page, path: string): Promise<void> {
  const session = await page.context().newCDPSession(page);
  const data = { items: [], files: [path], dragOperationsMask: 1 };
  for (const type of ["dragEnter", "dragOver", "drop"] as const)
    await session.send("Input.dispatchDragEvent", { type, x: 100, y: 200, data });
}

export function currentStep(page: Page): Promise<string> {
  return page.innerText(".step-bar [aria-current=step]");
}

export async function downloadTo(page: Page, path: string): Promise<void> {
  const [download] = await Promise.all([page.waitForEvent("download"), button(page, "Download").click()]);
  await download.saveAs(path);
}

export function button(page: Page, name: string) {
  return page.locator(`button:is([aria-label="${name}"], :text-is("${name}")):visible`);
}

/** Clicks a button, which a study may have under More. */
export async function click(page: Page, name: string): Promise<void> {
  if ((await button(page, name).count()) === 0) await openMore(page);
  await button(page, name).click();
}

export async function openMore(page: Page): Promise<void> {
  const closed = page.locator(".more > [aria-expanded=false]");
  if ((await closed.count()) > 0) await closed.click();
}

export function press(page: Page, name: string): Promise<void> {
  return navigating(page, () => click(page, name));
}

/** Does something that loads another view, and waits for that view. */
export async function navigating(page: Page, action: () => Promise<unknown>): Promise<void> {
  const old = await page.locator(".view").first().elementHandle();
  await action();
  await old?.waitForElementState("hidden");
  await settled(page);
}

export async function settled(page: Page): Promise<void> {
  await page.waitForSelector(".view[tabindex]:not([inert], :has(#step[aria-busy=true]))", {
    timeout: 300_000,
  });
}

/** Unpacks the archive that a button downloads into a folder of the workspace. */
export async function saveFiles(
  page: Page,
  name: string,
  workspace: Workspace,
  folder: string,
): Promise<void> {
  const [download] = await Promise.all([page.waitForEvent("download"), button(page, name).click()]);
  for (const [path, bytes] of Object.entries(unzipSync(readFileSync(await download.path()))))
    workspace.write(`${folder}/${path}`, bytes);
}

/** The parts of the `--json` output of `run`, `compare` and `check` that the tests read. */
interface Output {
  readonly answer?: { readonly verdict: { readonly status: string; readonly headline: string } };
  readonly findings?: readonly object[];
}

/** A study has the command and its digests in the last fold. */
export async function unfoldCommand(page: Page): Promise<void> {
  if (!(await page.locator("#reproduce").isVisible())) await page.click("#fold-details > summary");
  await page.waitForSelector("#reproduce");
}

export async function shownCommand(page: Page): Promise<string> {
  await unfoldCommand(page);
  return page.innerText("#reproduce pre");
}

/** Runs the command that the page prints in a folder of the workspace. Its results go to `out` in that folder. */
export async function runShownCommand(page: Page, workspace: Workspace, folder: string) {
  const command = await shownCommand(page);
  const { json, stderr } = await workspace.withJson([...command.split(" ").slice(1), "--out", "out"], folder);
  expect(json, stderr).toBeDefined();
  return { command, output: json as Output };
}
