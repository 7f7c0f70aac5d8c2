/** report.html in a real browser: it draws, asks for nothing, fits a phone, works by keyboard, and runs nobody's text. */
import { existsSync } from "node:fs";
import { delimiter, join } from "node:path";
import { type Browser, chromium } from "playwright-core";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { deployment, Workshop } from "../app/cli/harness.js";

/** What an author might write, and what must stay text. */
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
  policies: [default, BestFit]
  topology: { sites: [{ name: m, centres: [{ name: a, racks: 2, nodePools: [{ name: w, count: 4, price: 0.5, allocatable: { cpu: "4", memory: 8Gi } }] }] }] }
  workload:
    manifests: [web.yaml]
    objects: [{ apiVersion: v1, kind: Service, metadata: { name: web }, spec: { selector: { app: web }, ports: [{ port: 80 }] } }]
    traffic: [{ service: default/web, from: { a: 10/s } }]
  failures: [{ name: plug, kind: power, scope: { node: a-w-1 }, at: 2m }]
  objectives: [{ metric: availability, of: service/default/web, atLeast: 0.9999 }]
`;

const browserFile = (process.env.PATH ?? "")
  .split(delimiter)
  .flatMap((folder) => ["chromium", "chromium-browser", "google-chrome"].map((name) => join(folder, name)))
  .find((file) => existsSync(file));
if (browserFile === undefined) console.warn("report.html is not opened: no Chromium on the PATH");

const workshop = new Workshop();
let browser: Browser | undefined;

beforeAll(async () => {
  workshop.write("scenario.yaml", SCENARIO);
  workshop.write("web.yaml", deployment(6, "500m"));
  const { code, stderr } = await workshop.inProcess(
    "compare",
    "scenario.yaml",
    "--workers",
    "0",
    "--out",
    "out",
  );
  expect({ code, stderr }).toEqual({ code: 1, stderr: "" });
});
afterAll(async () => {
  await browser?.close();
  workshop.remove();
});

describe("report.html", () => {
  it("has the question, the answer and the objectives as text, without the script", () => {
    const page = workshop.read("out/report.html");
    const body = page.slice(page.indexOf("<main>"), page.indexOf("</main>"));
    expect(body).toContain("&lt;/script&gt;&lt;script&gt;window.ran = 1");
    expect(body).not.toContain("<script");
    expect(body).toContain("<p>Node a-w-1 lost its power at 2m, permanently.</p>");
    expect(body).toMatch(/MISSED: availability of web is [\d.]+ %, expected at least 99\.99 %/);
    expect(page).toContain("default-src 'none'");
    for (const title of ["Success rate, web", "Nodes, a/w", "Node cost"]) {
      expect(page).toContain(`"title":"${title}"`);
    }
  });

  it.skipIf(browserFile === undefined)(
    "draws its pictures on a phone and a desktop, light and dark, and asks for nothing",
    async () => {
      browser = await chromium.launch({ executablePath: browserFile ?? "" });
      for (const [width, colorScheme] of [
        [390, "dark"],
        [1280, "light"],
      ] as const) {
        const page = await browser.newPage({ viewport: { width, height: 800 }, colorScheme });
        const wrong: string[] = [];
        page.on("pageerror", (error) => wrong.push(String(error)));
        page.on("console", (message) => wrong.push(message.text()));
        page.on("request", (request) => {
          if (!request.url().startsWith("file:")) wrong.push(`request ${request.url()}`);
        });
        await page.goto(`file://${join(workshop.folder, "out/report.html")}`);
        await page.waitForSelector("#series svg");
        expect(wrong).toEqual([]);
        expect(await page.evaluate("window.ran")).toBeUndefined();
        expect(await page.textContent("h1")).toBe(HOSTILE);
        const drawn = await page.evaluate(
          "['series', 'ledgers', 'comparison'].map((id) => document.querySelectorAll('#' + id + ' svg').length)",
        );
        // One service and the paid nodes; users and replicas; figures that differ from 0, cost among them.
        expect(drawn, `${width} px`).toEqual([2, 2, 6]);
        expect(await page.evaluate("document.documentElement.scrollWidth"), `${width} px`).toBe(width);
        await page.close();
      }
    },
  );

  it.skipIf(browserFile === undefined)("moves through the run by keyboard", async () => {
    const page = await (browser as Browser).newPage();
    await page.goto(`file://${join(workshop.folder, "out/report.html")}`);
    const pods = "document.querySelectorAll('.place.affected .pod').length";
    await page.focus("#placement button:has-text('Before')");
    await page.keyboard.press("Enter");
    expect(await page.evaluate(pods)).toBe(0);
    const before = await page.textContent("#placement output");
    await page.focus("#placement input");
    await page.keyboard.press("ArrowRight");
    expect(await page.textContent("#placement output")).not.toBe(before);
    expect(await page.evaluate(pods)).toBeGreaterThan(0);
    await page.close();
  });
});
