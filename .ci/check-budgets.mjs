/**
 * `check-budgets.mjs TIMES` names the test files that exceed their budgets, and then exits with 1. TIMES has the lines
 * that test/record-time.ts wrote for all quick and slow tests. A budget is a percentage of their total CPU time, which
 * depends little on the speed of the machine or on its other load.
 */
import { readFileSync } from "node:fs";

const QUICK_PERCENT = 2;
const SLOW_PERCENT = 5;
const OWN_PERCENT = {
  "test/docs/commands.slow.test.ts": 14,
  "test/app/web/page.slow.test.ts": 10,
  "test/check/repository/fixes/at-source.slow.test.ts": 7,
};

const times = [...readFileSync(process.argv[2], "utf8").matchAll(/^([\d.]+)\t.*\t(.+)$/gm)];
const totalSeconds = times.reduce((sum, [, seconds]) => sum + Number(seconds), 0);
const errors = times.flatMap(([, seconds, file]) => {
  const percent = OWN_PERCENT[file] ?? (file.endsWith(".slow.test.ts") ? SLOW_PERCENT : QUICK_PERCENT);
  const budgetSeconds = (totalSeconds * percent) / 100;
  if (Number(seconds) <= budgetSeconds) return [];
  return `${file} took ${seconds} CPU seconds; its budget is ${budgetSeconds.toFixed(2)} (${percent} % of all tests)`;
});
if (times.length === 0) errors.push("no test file recorded its time");
for (const error of errors) console.log(`ci: failed: ${error}`);
if (errors.length > 0) process.exitCode = 1;
