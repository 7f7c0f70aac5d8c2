/** Writes V8's code caches beside the scripts in `dist`. The build is complete without them. */
import { spawnSync } from "node:child_process";
import { fileURLToPath } from "node:url";
import { SCRATCH } from "./staging.mjs";

/** The example takes a few seconds, unless a change under development keeps it from ending. */
const TIMEOUT_MS = 120_000;

export function writeCodeCaches(dist) {
  // The example needs a process of its own, which has the command's V8 flags and whose output is discarded.
  const script = fileURLToPath(new URL("run-example.mjs", import.meta.url));
  const { status, error, stderr } = spawnSync(process.execPath, [script, dist, SCRATCH], {
    stdio: ["ignore", "ignore", "pipe"],
    timeout: TIMEOUT_MS,
    killSignal: "SIGKILL",
  });
  if (status !== 0)
    console.error(`warning: no code cache was written, so commands start more slowly\n${error ?? stderr}`);
}
