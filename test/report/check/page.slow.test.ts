import { join } from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import { writeCheckFolder } from "../../../src/app/experiments/check-folder.ts";
import { reviewCheck } from "../../../src/check/review.ts";
import { Workspace } from "../../app/cli/harness.ts";
import { accessibilityProblems, cutTables, NO_BROWSER, scrollsSideways, useBrowser } from "../browser.ts";
import { FIX, finding, result } from "./results.ts";

describe.skipIf(NO_BROWSER)("the report of a check", () => {
  const workspace = new Workspace();
  const open = useBrowser();
  afterAll(() => workspace.remove());

  it("shows the fix of the worst finding, and any other finding on request", async () => {
    const others = Array.from({ length: 9 }, (_, index) =>
      finding(`app-${index}`, { severity: "warning", why: `<b>${index}</b>` }),
    );
    writeCheckFolder(workspace.folder, reviewCheck(result([finding("cart", { fix: FIX }), ...others])), []);
    const page = await open(join(workspace.folder, "report.html"));
    const detail = page.locator(".check-findings .check-detail");
    expect(await detail.getByRole("row", { name: "Completely down" }).innerText()).toMatch(/6m 27s\s+0s/);
    expect(await detail.locator("pre").allInnerTexts()).toEqual([
      FIX.patch.trimEnd(),
      finding("cart").replay,
    ]);
    expect(await accessibilityProblems(page)).toEqual([]);

    await page.getByRole("row", { name: "shop/app-3" }).getByRole("button").click();
    await detail.getByText("<b>3</b>").waitFor();
    await page.getByRole("searchbox").fill("warning app-7");
    await expect.poll(() => page.locator(".check-list li").count()).toBe(1);
    await page.locator(".check-list li button").click();
    await detail.getByText("<b>7</b>").waitFor();

    await page.setViewportSize({ width: 390, height: 800 });
    expect(await scrollsSideways(page)).toBe(false);
    expect(await cutTables(page)).toEqual([]);
  });
});
