/**
 * Opens the report of a run in a real browser. It must show the answer on one screen without network requests, fit
 * a phone, be accessible, and never execute text from the user's files.
 */
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { deployment, Workspace } from "../app/cli/harness.ts";
import { accessibilityProblems, cutTables, NO_BROWSER, scrollsSideways, useBrowser } from "./browser.ts";

/**
 * A text with HTML and scripts in it. The scenario uses it as its opening comment, which becomes the report's
 * question and must be shown as plain text.
 */
const HOSTILE =
  "</script><script>window.ran = 1</script><img src=x onerror='window.ran = 2'> & who is served?";

const SCENARIO = `# ${HOSTILE}
apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: page }
spec:
  seed: "page"
  replications: 2
  warmUp: 1m
  horizon: 9m
  topology: { sites: [{ name: m, centres: [{ name: a, racks: 2, nodePools: [{ name: w, count: 4, price: 0.5, allocatable: { cpu: "4", memory: 8Gi } }] }] }] }
  workload:
    manifests: [web.yaml]
    objects: [{ apiVersion: v1, kind: Service, metadata: { name: web }, spec: { selector: { app: web }, ports: [{ port: 80 }] } }]
    traffic: [{ service: default/web, from: { a: 10/s } }]
  failures: [{ name: plug, kind: power, scope: { node: a-w-1 }, at: 2m }]
  objectives: [{ metric: availability, of: service/default/web, atLeast: 0.9999 }]
`;

const workspace = new Workspace();
const REPORT = join(workspace.folder, "out/report.html");

beforeAll(async () => {
  workspace.write("scenario.yaml", SCENARIO);
  workspace.write("web.yaml", deployment(6, "500m"));
  const options = ["--replications", "3", "--seed", "a b", "--no-challenge", "--out", "out"];
  const { code, stderr } = await workspace.inProcess("run", "scenario.yaml", ...options);
  expect({ code, stderr: stderr.replace(/^So far.*\n/, "") }).toEqual({ code: 1, stderr: "" });
});
afterAll(() => workspace.remove());

describe("report.html", () => {
  it("contains the question, the verdict and the summary as static text", () => {
    const page = workspace.read("out/report.html");
    const body = page.slice(page.indexOf("<main>"), page.indexOf("</main>"));
    expect(body).toContain("&lt;/script&gt;&lt;script&gt;window.ran = 1");
    expect(body).not.toContain("<script");
    expect(body).toMatch(/<h1>FAIL: The success rate of web is .*\n.* requests to web failed/);
    expect(body).toContain("Node a-w-1 lost its power at 2m, permanently.");
    expect(body).toMatch(/Objective availability of web at least 99.99 %: missed \([\d.]+ % on average/);
    expect(body).toContain("Failure plug. Service: web; Requests failing: 33 %; RTO: 50s;");
    expect(page).toContain("default-src 'none'");
  });

  it("gives a command that replays the worst run", async () => {
    const [, command = "", replication] =
      /"Replay the worst run","command":"([^"]+ --replication (\d))"/.exec(
        workspace.read("out/report.html"),
      ) ?? [];
    await workspace.runPrinted(`${command} --no-challenge --workers 0 --out again`);
    const rowsOf = (folder: string): string[] =>
      workspace
        .read(`${folder}/replications.csv`)
        .split("\n")
        .filter((line) => line.startsWith(`default,${replication},`));
    expect(rowsOf("out").length).toBeGreaterThan(0);
    expect(rowsOf("again")).toEqual(rowsOf("out"));
  });
});

describe.skipIf(NO_BROWSER)("report.html in a browser", () => {
  const open = useBrowser();

  it("shows the parts of the first screen without scrolling, folds the rest, and shows the user's text as text", async () => {
    const page = await open(REPORT);
    const names = ["Verdict", "Services", "Deciding run", "Cause and next step"];
    expect(
      await page.evaluate("[...document.querySelectorAll('section')].map((one) => one.ariaLabel)"),
    ).toEqual(names);
    for (const name of names) {
      const box = await page.getByRole("region", { name, exact: true }).boundingBox();
      expect((box?.y ?? 900) + (box?.height ?? 1), name).toBeLessThanOrEqual(900);
    }
    expect(await page.evaluate("window.ran")).toBeUndefined();
    expect(await page.textContent(".verdict-question span")).toBe(HOSTILE);
    expect(await page.innerText(".result-table")).toMatch(/99.99 %.*missed/s);
    await page.getByRole("button", { name: "Replay" }).click();
    await page.click("#fold-details > summary");
    await page.waitForSelector(".run-facts");
    expect(await page.locator(".fold .card-head h2").allTextContents()).toMatchSnapshot();
    expect(await accessibilityProblems(page)).toEqual([]);
  });

  it("opens during the failure, inspects a clicked Service or centre, and follows the time", async () => {
    const page = await open(REPORT, { hash: "#replay" });
    const panel = page.getByRole("region", { name: "Inspector", exact: true });
    expect(await panel.textContent()).toContain("Slowest recovery: web");
    await panel.getByRole("button", { name: "web", exact: true }).click();
    expect(await panel.getByRole("button", { name: "Inspector" }).getAttribute("aria-pressed")).toBe("true");
    const during = await panel.textContent();
    expect(during).not.toContain("Slowest recovery");
    await page.getByRole("slider").press("End");
    await expect.poll(() => panel.textContent()).not.toBe(during);
    await panel.getByRole("button", { name: "Result" }).click();
    expect(await panel.textContent()).toContain("Slowest recovery: web");

    await page.click(".screen .topology-centre", { position: { x: 4, y: 60 } });
    expect(await page.getAttribute(".screen .topology-centre", "data-selected")).toBe("true");
  });

  it("fits a phone, and is accessible in dark mode", async () => {
    const page = await open(REPORT, { hash: "#replay", width: 390, height: 844, colorScheme: "dark" });
    expect(await scrollsSideways(page)).toBe(false);
    expect(await accessibilityProblems(page)).toEqual([]);
    expect(await cutTables(page)).toEqual([]);
    await page.emulateMedia({ media: "print" });
    expect(await page.evaluate("getComputedStyle(document.body).backgroundColor")).toBe("rgb(255, 255, 255)");
    expect(await page.getByRole("button", { name: "Print" }).count()).toBe(0);
  });
});
