import { existsSync, readFileSync } from "node:fs";

const STAT = "/proc/self/stat";
const TICKS_PER_SECOND = 100;

/** Includes worker threads and, on Linux, the child processes that have ended. */
export function cpuSeconds(): number {
  const { user, system } = process.cpuUsage();
  // cutime and cstime in proc(5). The program's name comes before them, and may contain spaces.
  const ticks = existsSync(STAT)
    ? readFileSync(STAT, "utf8")
        .replace(/^.*\) /, "")
        .split(" ")
        .slice(13, 15)
    : [];
  return ticks.reduce((sum, count) => sum + Number(count) / TICKS_PER_SECOND, (user + system) / 1e6);
}
