/**
 * `npm run wording [-- FILTER...]` rewrites all expected wording: the outputs of the answers, the snapshots in
 * test/answers/wording, and the output that the manual quotes. A filter selects the test files whose paths contain it.
 */
import { spawnSync } from "node:child_process";
import { readdirSync, readFileSync } from "node:fs";

const RECORDS_WORDING =
  /\b(?:toMatchSnapshot|toThrowErrorMatchingSnapshot|testAnswers|expectPageToMatchCommands)\(/;

const filters = process.argv.slice(2);
const files = readdirSync("test", { recursive: true })
  .map((path) => `test/${path.replaceAll("\\", "/")}`)
  .filter((path) => /\.(?:test|answers)\.ts$/.test(path))
  .filter((path) => filters.length === 0 || filters.some((filter) => path.includes(filter)))
  .filter((path) => RECORDS_WORDING.test(readFileSync(path, "utf8")));
if (files.length === 0) {
  console.error(`wording: no test file that records wording matches ${filters.join(", ")}`);
  process.exit(2);
}
const vitest = ["node_modules/vitest/vitest.mjs", "run", "--mode", "compiled", ...files, "--update"];
process.exitCode = spawnSync(process.execPath, vitest, { stdio: "inherit" }).status ?? 1;
