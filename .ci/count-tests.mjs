/** Prints the passed, failed and skipped tests and the failed suites of a vitest JSON report. Skipped tests are named on stderr. */
import { readFileSync } from "node:fs";

const report = JSON.parse(readFileSync(process.argv[2], "utf8"));
const skipped = report.testResults
  .flatMap((file) => file.assertionResults)
  .filter(({ status }) => status !== "passed" && status !== "failed");
for (const { fullName } of skipped) console.error(`ci: skipped test: ${fullName}`);
console.log(
  `${report.numPassedTests} ${report.numFailedTests} ${skipped.length} ${report.numFailedTestSuites}`,
);
