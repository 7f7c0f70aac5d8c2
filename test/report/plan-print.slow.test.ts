/** The report of a plan goes to purchasing on paper. It must fit two pages, and hide nothing there. */
import { join } from "node:path";
import type { Page } from "playwright-core";
import { afterAll, describe, expect, it } from "vitest";
import { Workspace } from "../app/cli/harness.ts";
import { cutTables, NO_BROWSER, printedPages, useBrowser } from "./browser.ts";

const POOLS = `[
  { name: app, count: 2, price: 0.4, procurement: { purchasePrice: 9000 }, allocatable: { cpu: "8", memory: 32Gi } },
  { name: data, count: 1, price: 1.5, procurement: { commitment: { discount: 35% } }, allocatable: { cpu: "16", memory: 128Gi }, labels: { role: data }, taints: [{ key: data, effect: NoSchedule }] }]`;

function deployment(name: string, replicas: number, cpu: string, placement = ""): string {
  const spec = `{ ${placement} containers: [{ name: c, image: i, resources: { requests: { cpu: ${cpu}, memory: 1Gi } } }] }`;
  return `{ apiVersion: apps/v1, kind: Deployment, metadata: { name: ${name}, namespace: shop }, spec: { replicas: ${replicas}, selector: { matchLabels: { app: ${name} } }, template: { metadata: { labels: { app: ${name} } }, spec: ${spec} } } }`;
}

function scenario(objects: readonly string[]): string {
  const topology = `{ currency: EUR, regions: [{ name: r, zones: [${["a", "b"].map((zone) => `{ name: ${zone}, nodePools: ${POOLS} }`)}] }] }`;
  const spec = `{ horizon: 15m, topology: ${topology}, workload: { objects: [${objects}] } }`;
  return `{ apiVersion: seatrial.dev/v1alpha1, kind: Scenario, metadata: { name: paper }, spec: ${spec} }`;
}

describe.skipIf(NO_BROWSER)("the printed report of a plan", () => {
  const open = useBrowser();
  const workspace = new Workspace();
  afterAll(() => workspace.remove());

  /** Checks the number of pages, and returns the page in the state in which it is printed on A4. */
  async function printed(objects: readonly string[], flags: string): Promise<Page> {
    workspace.write("in.yaml", scenario(objects));
    const command = `plan in.yaml --survive anyZone --no-simulate --workers 0 --out out ${flags}`;
    const { code, stderr } = await workspace.inFolder(...command.split(" "));
    expect(code, stderr).toBe(0);
    const report = join(workspace.folder, "out/report.html");
    expect(await cutTables(await open(report))).toEqual([]);
    const page = await open(report, { width: 1920 });
    await page.waitForSelector(".chart svg");
    for (const format of ["A4", "Letter"])
      expect(await printedPages(page, format), format).toBeLessThanOrEqual(2);
    await page.setViewportSize({ width: 703, height: 1000 });
    await page.emulateMedia({ media: "print" });
    await page.evaluate("dispatchEvent(new Event('beforeprint'))");
    const tooWide =
      "[...document.querySelectorAll('.card, .chart')].filter((one) => one.scrollWidth > one.clientWidth + 1)";
    expect(await page.evaluate(`${tooWide}.map((one) => one.outerHTML.slice(0, 100))`)).toEqual([]);
    expect(await page.locator("details:not([open])").count()).toBe(0);
    return page;
  }

  const textOf = async (page: Page, title: string): Promise<string> =>
    (await page.getByRole("region", { name: title, exact: true }).innerText()).replace(/\s+/g, " ");

  it("fits two pages for 18 months, with the prices, the growth and the assumptions", async () => {
    const db = deployment("db", 1, "8", "nodeSelector: { role: data }, tolerations: [{ operator: Exists }],");
    const page = await printed(
      [deployment("web", 4, "4"), db],
      "--growth 10% --growth-of shop/db=0% --months 18 --start 2027-01 --lead-time 2mo --seed mine",
    );
    const inputs = await textOf(page, "Inputs");
    expect(inputs).toContain(
      "app 2 in a, 2 in b 8 CPU, 32Gi €0.4 an hour owned, €9,000 to buy, €142 a month to run; lifetime 60 months; lead time 2 months",
    );
    expect(inputs).toContain("rented; no lead time; 35 % less if committed for 12 months");
    expect(inputs).toContain("1.00 to 5.56 (10 % a month) and shop/db 1.00 (0 % a month)");
    expect(inputs).toMatch(/any zone.*Files: in\.yaml.*seed mine/);
    expect(await textOf(page, "Assumptions")).toContain("The load follows 10 % growth");
  });

  it("fits two pages for the use of 40 workloads, and says where the other rows are", async () => {
    const names = Array.from({ length: 40 }, (_, index) => `service${index}`);
    workspace.write("top.txt", names.map((name) => `shop ${name}-0 100m 100Mi\n`).join(""));
    const page = await printed(
      names.map((name) => deployment(name, 1, "250m")),
      "--usage top.txt",
    );
    expect(await textOf(page, "Requests and measured use")).toMatch(/\.\.\. total 40 6 .* has all 41 rows/);
  });
});
