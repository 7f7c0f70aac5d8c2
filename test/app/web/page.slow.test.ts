/**
 * Opens seatrial.html from disk in a real browser that is offline, and checks that it gives the same results
 * as the command line.
 */
import { existsSync, readFileSync } from "node:fs";
import { delimiter, join } from "node:path";
import { type Browser, type BrowserContext, chromium, type Page } from "playwright-core";
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from "vitest";
import { fileSource } from "../../../src/kube/read/files.js";
import { versionLine } from "../../../src/report/terminal/version.js";
import { loadScenario } from "../../../src/scenario/compile/compile.js";
import { shippedScenarios, shortHorizonUs } from "../../../tools/digests/cases.mjs";
import { deployment, ROOT, Workspace } from "../cli/harness.js";

const browserFile = (process.env.PATH ?? "")
  .split(delimiter)
  .flatMap((folder) => ["chromium", "chromium-browser", "google-chrome"].map((name) => join(folder, name)))
  .find((file) => existsSync(file));
if (browserFile === undefined) console.warn("seatrial.html is not opened: no Chromium on the PATH");

/**
 * Only one scenario is run by default. `npm run nightly` sets SEATRIAL_SCENARIOS=all to run all shipped
 * scenarios.
 */
const SCENARIOS = process.env.SEATRIAL_SCENARIOS === "all" ? shippedScenarios(ROOT) : ["late-service"];
/** The timeout is generous because the machine may be busy. */
const TIMEOUT_MS = 150_000;
const PAGE = `file://${join(ROOT, "dist/seatrial.html")}`;

const expected = JSON.parse(readFileSync(join(ROOT, "test/digests.json"), "utf8")) as Record<
  string,
  { digest: string }
>;

describe.skipIf(browserFile === undefined)("seatrial.html", { timeout: TIMEOUT_MS }, () => {
  const workspace = new Workspace();
  let browser: Browser;
  let context: BrowserContext;
  let page: Page;
  let problems: string[];

  beforeAll(async () => {
    browser = await chromium.launch({ executablePath: browserFile ?? "" });
  });
  afterAll(async () => {
    await browser.close();
    workspace.remove();
  });
  beforeEach(async () => {
    context = await browser.newContext({ offline: true, viewport: { width: 390, height: 800 } });
    page = await context.newPage();
    page.setDefaultTimeout(TIMEOUT_MS);
    problems = [];
    page.on("pageerror", (error) => problems.push(String(error)));
    page.on("console", (message) => problems.push(message.text()));
    page.on("request", (request) => {
      if (!/^(?:file|blob):/.test(request.url())) problems.push(`request ${request.url()}`);
    });
  });
  afterEach(async () => {
    expect(problems).toEqual([]);
    await context.close();
  });

  /**
   * Waits until the page has finished simulating, and returns the digest (a hash of the run) that it shows
   * for each policy.
   */
  async function digests(): Promise<Record<string, string>> {
    await page.waitForSelector("code[data-policy], .errors", { timeout: 300_000 });
    expect(await page.locator(".errors").allTextContents()).toEqual([]);
    return page.evaluate(
      "Object.fromEntries([...document.querySelectorAll('code[data-policy]')].map((one) => [one.dataset.policy, one.textContent]))",
    );
  }

  /** Drops files or folders from disk through the browser's own drag and drop, as a user does with the mouse. */
  async function drop(...files: string[]): Promise<void> {
    const session = await context.newCDPSession(page);
    const data = { items: [], files, dragOperationsMask: 1 };
    for (const type of ["dragEnter", "dragOver", "drop"] as const)
      await session.send("Input.dispatchDragEvent", { type, x: 100, y: 200, data });
  }

  it.each(SCENARIOS)("runs %s with the same digests as the command line", async (scenario) => {
    const { study } = loadScenario(`${ROOT}scenarios/${scenario}/scenario.yaml`, fileSource());
    const seconds = study === undefined ? 0 : shortHorizonUs(study.model) / 1e6;
    await page.goto(`${PAGE}#scenario=${scenario}&until=${seconds}s&runs=1&policy=*`);
    const policies = Object.entries(expected).filter(([run]) => run.startsWith(`${scenario}/`));
    expect(await digests()).toEqual(
      Object.fromEntries(policies.map(([run, { digest }]) => [run.slice(scenario.length + 1), digest])),
    );
  }, 600_000);

  it("creates a scenario from manifests, and saves a manual change as a file that the command line reproduces", async () => {
    await page.goto(`${PAGE}#runs=1`);
    workspace.write("shop/web.yaml", deployment(3));
    workspace.write("shop/network/service.yaml", SERVICE);
    workspace.write("shop/.git/config.yaml", "not: [yaml");
    await drop(join(workspace.folder, "shop"));
    const before = await digests();
    await page.selectOption("select[aria-label='Failure target']", "centre/zone-b");
    await page.click("text=Turn its power off");
    await page.waitForSelector("text=With your change");
    expect(await page.innerText("main")).toMatch(/zone-b lost its power/);
    expect(await page.textContent("option[value='centre/zone-b']")).toBe("zone zone-b");
    expect(await page.textContent(".divergence")).toMatch(/^Both runs are identical until \d+m(?: \d+s)?\. /);
    const after = await digests();
    expect(after).not.toEqual(before);
    const [download] = await Promise.all([
      page.waitForEvent("download"),
      page.click("text=Save with all files"),
    ]);
    for (const [path, text] of unzipped(readFileSync(await download.path())))
      workspace.write(`saved/${path}`, text);
    expect(workspace.list("saved")).toEqual(["scenario.yaml", "shop"]);
    const run = ["run", "saved/scenario.yaml", "--replication", "0", "--workers", "0", "--out", "out"];
    const { code, stderr } = await workspace.inProcess(...run);
    expect({ code, stderr }).toMatchObject({ stderr: "" });
    const { cells } = JSON.parse(workspace.read("out/manifest.json")) as { cells: { digest: string }[] };
    expect(cells[0]?.digest).toBe(after.default);
  });

  it("explains Pending pods and shows each component's view of a node, as the command line does", async () => {
    await page.goto(`${PAGE}#runs=1`);
    const text =
      FULL + deployment(9).replace(/^/gm, "        ").replace("        apiVersion", "      - apiVersion");
    workspace.write("full.yaml", text);
    await drop(join(workspace.folder, "full.yaml"));
    await digests();
    await page.selectOption("select[aria-label='Failure target']", "node/b-web-0");
    await page.waitForSelector(".views .observer >> text=node controller");
    await page.locator("input[type=range]").focus();
    await page.keyboard.press("PageDown");
    await page.click("text=Why?");
    const shownText = await page.textContent("pre:visible");
    const command = (await page.textContent("text=seatrial explain")) ?? "";
    const args = command.slice(command.indexOf("explain")).split(" ");
    const { code, stdout } = await workspace.inProcess(...args, "--quiet");
    expect({ code, stdout }).toEqual({ code: 0, stdout: `${shownText}\n${versionLine("1.34")}\n` });
    expect(shownText).toMatch(/^default\/web-\S+: pending/);
    const observers = await page.locator(".views .observer").allTextContents();
    const seen = await workspace.inProcess("views", "full.yaml", "b-web-0");
    for (const one of observers.slice(1)) expect(seen.stdout.split("\n")[0]).toContain(one);
    expect(observers.length).toBe(6);
  });

  it("reports errors with their lines, escapes markup, and rejects input that is nested too deeply", async () => {
    await page.goto(PAGE);
    const hostile = "<img src=x onerror='window.ran = 1'>";
    const text = deployment(3).replace("replicas: 3", `replicas: "${hostile}"`);
    const shownText = async (name: string, content: string): Promise<string> => {
      await page.setInputFiles("input[type=file] >> nth=0", [inputFile(name, content)]);
      await page.waitForSelector(".errors");
      return (await page.textContent(".errors")) ?? "";
    };
    const line = text.split("\n").findIndex((one) => one.includes(hostile)) + 1;
    const first = await shownText("web.yaml", text);
    expect(first).toContain(`web.yaml:${line}:`);
    expect(first).toContain(hostile);
    expect(await page.evaluate("window.ran")).toBeUndefined();
    await page.reload();
    expect(await shownText("deep.yaml", `a: ${"[".repeat(10_000)}`)).toMatch(/nested/);
  });
});

/** A cluster with capacity for eight pods of 1 CPU. */
const FULL = `apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: full }
spec:
  horizon: 6m
  topology:
    sites:
      - name: here
        centres:
          - { name: a, nodePools: [{ name: web, count: 2, allocatable: { cpu: "2", memory: 8Gi } }] }
          - { name: b, nodePools: [{ name: web, count: 2, allocatable: { cpu: "2", memory: 8Gi } }] }
  workload:
    objects:
`;

const SERVICE =
  "kind: Service\napiVersion: v1\nmetadata: { name: web }\nspec: { selector: { app: web }, ports: [{ port: 80 }] }\n";

function inputFile(name: string, text: string) {
  return { name, mimeType: "text/plain", buffer: Buffer.from(text) };
}

/** Reads an uncompressed ZIP archive by its local file headers. */
function unzipped(zip: Buffer): [path: string, text: string][] {
  const files: [string, string][] = [];
  for (let at = 0; zip.readUInt32LE(at) === 0x04034b50; ) {
    const [size, name] = [zip.readUInt32LE(at + 18), zip.readUInt16LE(at + 26)];
    const start = at + 30 + name;
    files.push([zip.toString("utf8", at + 30, start), zip.toString("utf8", start, start + size)]);
    at = start + size;
  }
  return files;
}
