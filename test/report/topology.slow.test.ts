/** Uses the topology and the inspector of a report in a real browser. */
import { join } from "node:path";
import type { Page } from "playwright-core";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { Workspace } from "../app/cli/harness.ts";
import { accessibilityProblems, NO_BROWSER, scrollsSideways, useBrowser } from "./browser.ts";
import { scenarioText, workload } from "./playback/runs.ts";

const workspace = new Workspace();
const REPORT = join(workspace.folder, "out/report.html");

describe.skipIf(NO_BROWSER)("the topology of a report in which two of three zones lose their power", () => {
  const open = useBrowser();
  const title = (page: Page) => page.locator(".inspector h2").textContent();

  beforeAll(async () => {
    const failures = ["a", "b"].map(
      (zone) => `{ name: ${zone}, kind: power, scope: { zone: ${zone} }, at: 1m }`,
    );
    const objects = workload("Deployment", "huge", 2, "cpu: 9");
    workspace.write("scenario.yaml", scenarioText({ failures: failures.join(", "), objects }));
    const options = ["--replications", "1", "--out", "out"];
    const { code } = await workspace.inProcess("run", "scenario.yaml", ...options);
    expect(code).toBe(0);
  });
  afterAll(() => workspace.remove());

  it("shows the lost quorum, and inspects what the mouse and the keyboard select", async () => {
    const page = await open(REPORT, { hash: "#replay" });
    const map = page.locator(".screen .topology");
    expect(await map.textContent()).toContain("etcd quorum lost. 1 of 3 members connected, 2 needed");

    await map.getByRole("button", { name: "etcd member etcd-a-0: down" }).click();
    expect(await page.locator(".inspector").textContent()).toContain("Zone a lost its power at 1m.");
    await map.getByRole("button", { name: "2 Insufficient cpu" }).click();
    await page.locator(".inspector").getByRole("button", { name: "Deployment huge" }).click();
    expect(await title(page)).toBe("Deployment huge");

    const nodes = map.getByRole("listbox", { name: "Nodes of b" });
    await nodes.click({ position: { x: 30, y: 8 } });
    expect(await title(page)).toBe("Node b-w-0");
    await nodes.press("ArrowRight");
    expect(await title(page)).toBe("Node b-w-1");
    expect(await page.locator(".inspector .badge").textContent()).toBe("Down, still marked Ready");
    expect(await accessibilityProblems(page)).toEqual([]);
    await nodes.press("Escape");
    expect(await page.locator(".inspector").count()).toBe(0);
  });

  it("stacks the zones on a phone, and repaints the nodes for another colouring or theme", async () => {
    const page = await open(REPORT, { hash: "#replay", width: 390, height: 844 });
    const picture = (): Promise<string> =>
      page.evaluate("document.querySelectorAll('.screen canvas')[2].toDataURL()");
    const [first, second] = await Promise.all(
      ["a", "b"].map((zone) => page.locator(`.screen [aria-label="Nodes of ${zone}"]`).boundingBox()),
    );
    expect(second?.y).toBeGreaterThan((first?.y ?? Infinity) + (first?.height ?? 0));
    expect(await scrollsSideways(page)).toBe(false);
    const byHealth = await picture();
    await page.getByLabel("Colour by").selectOption({ label: "CPU requested" });
    await expect.poll(picture).not.toBe(byHealth);
    const light = await picture();
    await page.emulateMedia({ colorScheme: "dark" });
    await expect.poll(picture, { timeout: 30_000 }).not.toBe(light);
  });
});
