/**
 * `count-tests.mjs REPORT FAILURES` prints the numbers of passed, failed and skipped tests and of failed suites
 * in a vitest JSON report. It names the skipped tests on stderr, and appends the names of the failed ones to FAILURES.
 */
import { appendFileSync, readFileSync } from "node:fs";
import { relative } from "node:path";

const [reportFile, failuresFile] = process.argv.slice(2);
const report = JSON.parse(readFileSync(reportFile, "utf8"));
const skipped = report.testResults
  .flatMap((file) => file.assertionResults)
  .filter(({ status }) => status !== "passed" && status !== "failed");
for (const { fullName } of skipped) console.error(`ci: skipped test: ${fullName}`);
for (const file of report.testResults.filter(({ status }) => status === "failed")) {
  const tests = file.assertionResults.filter(({ status }) => status === "failed");
  // A file fails without a failed test if it cannot be loaded, or if one of its hooks throws.
  const names = tests.length > 0 ? tests.map(({ fullName }) => fullName) : [file.message.split("\n")[0]];
  for (const name of names)
    appendFileSync(failuresFile, `ci: failed: ${relative(".", file.name)}: ${name}\n`);
}
console.log(
  `${report.numPassedTests} ${report.numFailedTests} ${skipped.length} ${report.numFailedTestSuites}`,
);
