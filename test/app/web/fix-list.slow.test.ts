/** Leaves a fix out in a real browser, and applies the others. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import { accessibilityProblems, NO_BROWSER, useBrowser } from "../../report/browser.ts";
import { ROOT, Workspace } from "../cli/harness.ts";
import { button, dropFile, IDLE, PAGE, press } from "./page-driver.ts";

/** A PASS needs a second replica, and a node for it. */
const INPUT = join(ROOT, "test/answers/run/fix-needs-a-node");

describe.skipIf(NO_BROWSER)("the list of fixes", { timeout: 300_000 }, () => {
  const open = useBrowser();
  const workspace = new Workspace();
  afterAll(() => workspace.remove());

  it("promises a PASS and a price only for the choice that was assessed, and applies just that choice", async () => {
    for (const file of ["scenario.yaml", "app.yaml"])
      workspace.write(`shop/${file}`, readFileSync(join(INPUT, file)));
    const page = await open(PAGE, { hash: IDLE });
    const title = () => page.innerText(".fixes [role=status]");
    await dropFile(page, join(workspace.folder, "shop"));
    await press(page, "Find fixes");
    expect(await title()).toMatch(/PASS\s.*730/s);
    await page.locator(".fixes summary").first().click();
    expect(await page.locator(".fixes ins").first().textContent()).toMatch(/^\+ +replicas: 2/);
    expect(await accessibilityProblems(page, ".fixes")).toEqual([]);

    await page.getByRole("checkbox", { name: "2 nodes" }).press("Space");
    await button(page, "Assess again").waitFor();
    expect(await page.innerText(".view")).not.toMatch(/gives? a PASS/);
    expect(await title()).not.toContain("730");
    await button(page, "Assess again").press("Enter");
    await button(page, "Apply 1 change").waitFor({ timeout: 120_000 });
    expect(await title()).toContain("FAIL");

    await press(page, "Apply 1 change");
    expect(await page.innerText(".view h1")).toMatch(/^FAIL/);
    expect(await page.locator(".fixes-applied li").allInnerTexts()).toEqual([
      expect.stringMatching(/^web: replicas 1 → 2.*\?$/),
    ]);
    await press(page, "Take the fixes back");
    expect(await page.locator(".fixes-applied").count()).toBe(0);
  });
});
