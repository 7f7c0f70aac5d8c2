/**
 * `npm run wording` rewrites all expected wording: the outputs of the answers, the snapshots in test/answers/wording, and
 * the output that the manual quotes. `npm run wording -- FILTER...` runs the test files whose paths contain a filter
 * instead, which also writes the first snapshots of a file.
 */
import { spawnSync } from "node:child_process";
import { readdirSync } from "node:fs";

const filesWithSnapshots = readdirSync("test/answers/wording", { recursive: true })
  .filter((path) => path.endsWith(".snap"))
  .map((path) => `test/${path.replaceAll("\\", "/").replace(/\.snap$/, "")}`);
const given = process.argv.slice(2);
const filters = given.length > 0 ? given : [...filesWithSnapshots, ".answers.ts", "test/docs/"];
const vitest = ["node_modules/vitest/vitest.mjs", "run", ...filters, "--update"];
process.exitCode = spawnSync(process.execPath, vitest, { stdio: "inherit" }).status ?? 1;
