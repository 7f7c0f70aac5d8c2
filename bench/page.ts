/**
 * Measures the frame rate of the web page while it plays back the loss of one centre in a cluster of 5,000
 * nodes and 50,000 pods. The baseline is the page with no scenario loaded. It also measures the CPU time until
 * the first screen appears. Needs Chromium.
 */
import { type Browser, chromium } from "playwright-core";
import { packageFile } from "../src/base/package-files.ts";
import { CHROMIUM, cpuClockOf } from "./browser.ts";
import { formatNumber } from "./measure.ts";

const NODES_IN_CENTRE = [1_700, 1_700, 1_600];
const DEPLOYMENTS = 50;
const REPLICAS = 1_000;
/**
 * How long the frame rate is measured. At one simulated minute per second, this covers the outage and the
 * evictions that follow it.
 */
const SECONDS = 5;

const deployments = Array.from({ length: DEPLOYMENTS }, (_, index) => {
  const labels = { app: `app-${index}` };
  const resources = { requests: { cpu: "100m", memory: "128Mi" } };
  const spec = { containers: [{ name: "main", image: "app", resources }] };
  const template = { metadata: { labels }, spec };
  return {
    apiVersion: "apps/v1",
    kind: "Deployment",
    metadata: { name: labels.app },
    spec: { replicas: REPLICAS, selector: { matchLabels: labels }, template },
  };
});
const scheduler = {
  apiVersion: "kubescheduler.config.k8s.io/v1",
  kind: "KubeSchedulerConfiguration",
  clientConnection: { qps: 10_000, burst: 10_000 },
};
const scenario = {
  apiVersion: "seatrial.dev/v1alpha1",
  kind: "Scenario",
  metadata: { name: "large" },
  spec: {
    replications: 1,
    horizon: "11m",
    topology: {
      sites: [
        {
          name: "site",
          centres: NODES_IN_CENTRE.map((count, index) => ({
            name: `centre-${index}`,
            racks: 40,
            nodePools: [{ name: "web", count, allocatable: { cpu: "8", memory: "32Gi" } }],
          })),
        },
      ],
    },
    controlPlane: {
      controllerManager: { kubeAPIQPS: 10_000, kubeAPIBurst: 10_000 },
      apiServer: { defaultUnreachableTolerationSeconds: 30 },
      scheduler: { configuration: "scheduler.yaml" },
    },
    workload: { objects: deployments },
    failures: [{ name: "lost", kind: "power", scope: { centre: "centre-0" }, at: "6m" }],
  },
};

if (CHROMIUM === undefined) console.log("no Chromium on the PATH: nothing is measured");
else await measure(CHROMIUM);

async function measure(executablePath: string): Promise<void> {
  const browser = await chromium.launch({ executablePath });
  console.log(`the first screen appears after ${formatNumber(await openingSeconds(browser))} s of CPU time`);
  const page = await browser.newPage({ viewport: { width: 1280, height: 900 } });
  // With files that have not been opened, the page starts no simulation.
  await page.goto(`${packageFile("dist/seatrial.html").href}#files=none`);
  /** Returns the frames per second and the duration of the longest frame in ms. */
  const frames = (): Promise<[number, number]> =>
    page.evaluate(`new Promise((resolve) => {
      const times = [];
      const tick = (ms) => {
        times.push(ms);
        if (ms - times[0] < ${SECONDS * 1000}) return requestAnimationFrame(tick);
        const gaps = times.slice(1).map((one, index) => one - times[index]);
        resolve([gaps.length / ((ms - times[0]) / 1000), Math.max(...gaps)]);
      };
      requestAnimationFrame(tick);
    })`);
  const [empty] = await frames();
  const file = (name: string, data: Readonly<Record<string, unknown>>) => ({
    name,
    mimeType: "text/yaml",
    buffer: Buffer.from(asYaml(data)),
  });
  await page.setInputFiles("input[type=file] >> nth=0", [
    file("scenario.yaml", scenario),
    file("scheduler.yaml", scheduler),
  ]);
  await page.waitForSelector("code[data-policy], .failure:not(:has-text('Open your files'))", {
    timeout: 900_000,
  });
  const errors = await page.locator(".failure").allTextContents();
  if (errors.length > 0) throw new Error(errors.join("\n"));
  await page.getByLabel("Speed").selectOption({ label: "60×" });
  await page.getByRole("button", { name: "Play", exact: true }).click();
  const [framesPerSecond, longest] = await frames();
  console.log(
    `${formatNumber(framesPerSecond)} frames a second, the longest took ${formatNumber(longest)} ms; an empty page has ${formatNumber(empty)}`,
  );
  if (process.env.SEATRIAL_SCREENSHOT !== undefined)
    await page.screenshot({ path: process.env.SEATRIAL_SCREENSHOT, fullPage: true });
  await browser.close();
}

/** Returns the CPU time that all of the browser's processes take to show the first screen in an empty tab. */
async function openingSeconds(browser: Browser): Promise<number> {
  const page = await browser.newPage({ viewport: { width: 1440, height: 900 } });
  const cpuSeconds = await cpuClockOf(browser);
  const before = await cpuSeconds();
  await page.goto(packageFile("dist/seatrial.html").href);
  await page.waitForSelector(".screen-timeline svg", { timeout: 900_000 });
  const after = await cpuSeconds();
  await page.close();
  return after - before;
}

/**
 * Writes one top-level field per line, as in a hand-written scenario. The values are JSON, which is valid
 * YAML.
 */
function asYaml(data: Readonly<Record<string, unknown>>): string {
  return Object.entries(data)
    .map(([key, value]) => `${key}: ${JSON.stringify(value)}\n`)
    .join("");
}
