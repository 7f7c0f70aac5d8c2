/**
 * Measures the CPU time of the web page for the ticket shop's study: its result, the search for fixes, and the result with
 * the fixes. The page of `--against` runs at the same time, in a browser of its own. Needs Chromium.
 */
import { existsSync } from "node:fs";
import { join, resolve } from "node:path";
import { pathToFileURL } from "node:url";
import { chromium } from "playwright-core";
import { CHROMIUM, cpuClockOf } from "./browser.ts";
import { otherCheckout } from "./command.ts";
import { SHARED_JOBS } from "./long-jobs.ts";
import { formatNumber } from "./measure.ts";

const FILES = ["scenario.yaml", "services.yaml"].map((name) => join(SHARED_JOBS, "tickets", name));
const STEPS = ["Open the files", "Find fixes", "Apply the fixes"] as const;
const TIMEOUT_MS = 900_000;

interface StepCost {
  readonly cpuSeconds: number;
  readonly startedWorkers: number;
}

if (CHROMIUM === undefined) console.log("no Chromium on the PATH: nothing is measured");
else if (!FILES.every(existsSync)) console.log(`${SHARED_JOBS} is missing: nothing is measured`);
else await compare(CHROMIUM);

async function compare(executablePath: string): Promise<void> {
  const checkouts = [".", otherCheckout() ?? []].flat();
  const costs = await Promise.all(checkouts.map((checkout) => measure(executablePath, checkout)));
  for (const [index, step] of STEPS.entries()) {
    const texts = costs
      .flatMap((ofCheckout) => ofCheckout[index] ?? [])
      .map((cost) => `${formatNumber(cost.cpuSeconds)} s of CPU, ${cost.startedWorkers} new workers`);
    console.log(`${step.padEnd(20)} ${texts.join("; in the other checkout ")}`);
  }
}

async function measure(executablePath: string, checkout: string): Promise<StepCost[]> {
  const browser = await chromium.launch({ executablePath });
  const [page, cpuSeconds] = [await browser.newPage(), await cpuClockOf(browser)];
  page.setDefaultTimeout(TIMEOUT_MS);
  let workers = 0;
  page.on("worker", () => workers++);
  await page.goto(`${pathToFileURL(resolve(checkout, "dist/seatrial.html")).href}#files=none`);
  const costs: StepCost[] = [];
  for (const step of STEPS) {
    const shown = await page.waitForSelector(".view");
    const [secondsBefore, workersBefore] = [await cpuSeconds(), workers];
    if (step === "Open the files") await page.setInputFiles("input[type=file] >> nth=0", FILES);
    else await page.getByRole("button", { name: step, exact: true }).click();
    await shown.waitForElementState("hidden");
    await page.waitForSelector("#reproduce:not([inert] *)");
    costs.push({ cpuSeconds: (await cpuSeconds()) - secondsBefore, startedWorkers: workers - workersBefore });
  }
  await browser.close();
  return costs;
}
