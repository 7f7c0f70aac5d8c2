/** What the benchmarks of the web page share. */
import { existsSync } from "node:fs";
import { delimiter, join } from "node:path";
import type { Browser } from "playwright-core";

const FOLDERS = (process.env.PATH ?? "").split(delimiter);

export const CHROMIUM = ["chromium", "chromium-headless-shell"]
  .flatMap((name) => FOLDERS.map((folder) => join(folder, name)))
  .find((file) => existsSync(file));

/** Returns a function that reads the CPU time of all the browser's processes, in seconds. */
export async function cpuClockOf(browser: Browser): Promise<() => Promise<number>> {
  const session = await browser.newBrowserCDPSession();
  return async () =>
    (await session.send("SystemInfo.getProcessInfo")).processInfo.reduce((sum, one) => sum + one.cpuTime, 0);
}
