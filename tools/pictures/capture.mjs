/** Runs the built command in a temporary folder, and saves parts of its pages as pictures in docs/images. */
import { spawnSync } from "node:child_process";
import { existsSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, join } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";
import { chromium } from "playwright-core";

export const ROOT = fileURLToPath(new URL("../..", import.meta.url));

const VIEWPORT = { width: 1440, height: 900 };
const MARGIN_PIXELS = 10;

/** Calls `work` with a page of Chromium. */
export async function withPage(work) {
  const browser = await chromium.launch({ executablePath: findChromium() });
  try {
    await work(await browser.newPage({ viewport: VIEWPORT, colorScheme: "light" }));
  } finally {
    await browser.close();
  }
}

/** Runs the command, and opens its report. */
export async function openReport(page, args) {
  const folder = mkdtempSync(join(tmpdir(), "seatrial-pictures-"));
  try {
    const command = [join(ROOT, "dist/cli/main.js"), ...args, "--out", "results"];
    const { status, stderr } = spawnSync(process.execPath, command, { cwd: folder, encoding: "utf8" });
    // Exit code 1 only means that an objective was missed.
    if (status !== 0 && status !== 1) throw new Error(`seatrial ${args.join(" ")} failed:\n${stderr}`);
    await page.goto(pathToFileURL(join(folder, "results/report.html")).href);
  } finally {
    rmSync(folder, { recursive: true });
  }
}

/** Saves the page from its top to the end of an element. */
export async function saveDownTo(page, file, selector) {
  const { y, height } = await page.locator(selector).boundingBox();
  const clip = { x: 0, y: 0, width: VIEWPORT.width, height: Math.ceil(y + height) + MARGIN_PIXELS };
  await page.screenshot({ path: join(ROOT, "docs/images", file), fullPage: true, clip });
  console.log(`docs/images/${file}`);
}

/** Saves one element of the page. */
export async function saveElement(locator, file) {
  await locator.screenshot({ path: join(ROOT, "docs/images", file) });
  console.log(`docs/images/${file}`);
}

function findChromium() {
  const names = ["chromium-headless-shell", "chromium", "chromium-browser", "google-chrome"];
  const found = (process.env.PATH ?? "")
    .split(delimiter)
    .flatMap((folder) => names.map((name) => join(folder, name)))
    .find((file) => existsSync(file));
  if (found === undefined) throw new Error("Chromium is not on the PATH");
  return found;
}
