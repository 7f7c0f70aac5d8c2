/** Opens pages from disk in a real browser that is offline. The tests of one file share the browser and its tab. */
import { existsSync } from "node:fs";
import { delimiter, join } from "node:path";
import { pathToFileURL } from "node:url";
import axe from "axe-core";
import { type Browser, chromium, type Page } from "playwright-core";
import { afterAll, afterEach, expect } from "vitest";

/** The headless shell is preferred. It has no browser window to build, so it opens a page in a third of the time. */
const BROWSERS = ["chromium-headless-shell", "chromium", "chromium-browser", "google-chrome"];
const folders = (process.env.PATH ?? "").split(delimiter);
const browserFile = BROWSERS.flatMap((name) => folders.map((folder) => join(folder, name))).find((file) =>
  existsSync(file),
);

/** For `describe.skipIf`. */
export const NO_BROWSER = browserFile === undefined;
if (NO_BROWSER) console.warn("The pages are not opened: no Chromium on the PATH");

/** The pages use no WebGL, so a process that emulates a GPU would only cost time. */
const WITHOUT_GPU = ["--disable-gpu", "--disable-software-rasterizer", "--in-process-gpu"];

/** The timeout is generous because the machine may be busy. */
const TIMEOUT_MS = 120_000;

interface PageOptions {
  readonly width?: number;
  readonly height?: number;
  readonly colorScheme?: "light" | "dark";
  /** The fragment of the address, with its `#`. */
  readonly hash?: string;
}

/**
 * Call this once in a test file or a `describe` block. It returns a function that loads an HTML file anew, by default
 * at 1440 x 900, in place of the previous one. A test fails if a page throws, writes to the console or makes a network
 * request.
 */
export function useBrowser(): (file: string, options?: PageOptions) => Promise<Page> {
  let browser: Browser | undefined;
  let page: Page | undefined;
  const problems: string[] = [];
  afterEach(() => expect(problems.splice(0)).toEqual([]));
  afterAll(() => browser?.close());
  return async (file, { width = 1440, height = 900, colorScheme = "light", hash = "" } = {}) => {
    browser ??= await chromium.launch({ executablePath: browserFile ?? "", args: WITHOUT_GPU });
    page ??= await watchedPage(browser, problems);
    // An address that differs only in its fragment would keep the document.
    await page.goto("about:blank");
    await page.setViewportSize({ width, height });
    await page.emulateMedia({ media: null, colorScheme });
    await page.goto(pathToFileURL(file).href + hash);
    return page;
  };
}

async function watchedPage(browser: Browser, problems: string[]): Promise<Page> {
  const page = await browser.newPage({ offline: true });
  page.setDefaultTimeout(TIMEOUT_MS);
  page.on("pageerror", (error) => problems.push(String(error)));
  page.on("console", (message) => problems.push(message.text()));
  page.on("request", (request) => {
    if (!/^(?:file|blob|data):/.test(request.url())) problems.push(`request ${request.url()}`);
  });
  return page;
}

/** Returns the serious and critical accessibility violations that axe-core finds in the selected element. */
export async function accessibilityProblems(page: Page, selector = "html"): Promise<string[]> {
  if (await page.evaluate("window.axe === undefined")) await page.evaluate(axe.source);
  const { violations } = await page.evaluate<axe.AxeResults>(
    `axe.run(${JSON.stringify(selector)}, { resultTypes: ['violations'], selectors: false })`,
  );
  return violations
    .filter(({ impact }) => impact === "serious" || impact === "critical")
    .flatMap(({ id, nodes }) => nodes.slice(0, 3).map(({ html }) => `${id}: ${html.slice(0, 200)}`));
}

/**
 * Evaluates an expression in the page until it passes the assertion. Do not use `page.waitForFunction` with a string:
 * from its second attempt on it calls `eval` from a frame callback, which the Content-Security-Policy forbids.
 */
export function polled(page: Page, expression: string) {
  return expect.poll(() => page.evaluate(expression), { timeout: TIMEOUT_MS });
}

export function scrollsSideways(page: Page): Promise<boolean> {
  return page.evaluate("document.documentElement.scrollWidth > innerWidth");
}

/**
 * Returns what a reader could not see of the page's tables and charts at 1,280 pixels: those that are wider than their
 * container, and the values that are shortened. It first opens the sections, rows and tables that are closed.
 */
export async function cutTables(page: Page): Promise<string[]> {
  await page.setViewportSize({ width: 1280, height: 900 });
  return page.evaluate(`(async () => {
    const all = (selector) => [...document.querySelectorAll(selector)];
    const drawn = () => new Promise((resolve) => requestAnimationFrame(() => requestAnimationFrame(resolve)));
    await drawn();
    for (const one of all("details")) one.open = true;
    await drawn();
    for (const label of [/^Table$/, /^Show all/]) {
      for (const one of all("button:not([aria-pressed=true])")) if (label.test(one.textContent)) one.click();
      await drawn();
    }
    const nameOf = (one) => one.closest("section[aria-label]")?.ariaLabel ?? one.ariaLabel;
    const overflows = (one) => one !== null && (one.scrollWidth > one.clientWidth + 1 || overflows(one.parentElement));
    const tooWide = all("table, .chart > svg").filter((one) => overflows(one.parentElement));
    const spilling = all("td, th").filter((one) => one.scrollWidth > one.clientWidth + 1);
    const shortened = all(".chart text").filter((one) => /…/.test(one.textContent) && /\\d/.test(one.textContent));
    return [
      ...tooWide.map((one) => nameOf(one) + ": the " + one.localName + " is too wide"),
      ...[...spilling, ...shortened].map((one) => nameOf(one) + ": " + one.textContent),
    ];
  })()`);
}

export async function printedPages(page: Page, format = "A4"): Promise<number | undefined> {
  return (await page.pdf({ format })).toString("latin1").match(/\/Type \/Page\b/g)?.length;
}

/** Returns all that is visible on paper. */
export async function printedText(page: Page): Promise<string> {
  return (await onPaper(page, () => page.innerText("body"))).replace(/\s+/g, " ").trim();
}

/** Returns how many pixels below the top of the document an element ends on paper. */
export function printedBottom(page: Page, selector: string): Promise<number> {
  const bottom = `document.querySelector(${JSON.stringify(selector)}).getBoundingClientRect().bottom + scrollY`;
  return onPaper(page, () => page.evaluate<number>(bottom));
}

/** The page has the width of A4 within its margins. */
async function onPaper<Value>(page: Page, read: () => Promise<Value>): Promise<Value> {
  await page.setViewportSize({ width: 672, height: 900 });
  await page.emulateMedia({ media: "print" });
  await page.evaluate("dispatchEvent(new Event('beforeprint'))");
  await page.waitForSelector(".printed");
  expect(await page.evaluate("document.documentElement.scrollWidth")).toBe(672);
  const value = await read();
  await page.evaluate("dispatchEvent(new Event('afterprint'))");
  await page.emulateMedia({ media: null });
  return value;
}
