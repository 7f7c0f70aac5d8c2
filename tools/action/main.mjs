/** The script of the GitHub Action in action.yml. It gets its inputs from the environment, and uses no shell. */
import { spawnSync } from "node:child_process";
import { randomUUID } from "node:crypto";
import { appendFileSync, existsSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { targetCommit } from "./target-commit.mjs";

const MAIN = fileURLToPath(new URL("../../dist/cli/main.js", import.meta.url));
const BAD_INPUT = 2;
const INTERNAL_ERROR = 3;

process.exitCode = main();

function main() {
  const invalid = ["fixes", "fetch", "strict", "cache", "summary", "upload-sarif"].filter(
    (name) => !/^(true|false)$/i.test(input(name)),
  );
  for (const name of invalid)
    console.error(`${name}: expected true or false, got ${JSON.stringify(input(name))}`);
  const out = input("out") || "results/check";
  const restored = new Set(cacheEntries());
  const code = invalid.length > 0 ? BAD_INPUT : check(out);
  setOutput("exit-code", String(code));
  // Only a cache with new entries is worth an upload.
  if (cacheEntries().some((name) => !restored.has(name))) setOutput("cache-id", randomUUID());
  // After an error, the folder may still hold the results of an earlier check.
  const hasResults = code < BAD_INPUT;
  if (hasResults) {
    setOutput("json", join(out, "findings.json"));
    setOutput("markdown", join(out, "summary.md"));
    setOutput("report", join(out, "report.html"));
    setOutput("sarif", withoutAccepted(join(out, "findings.sarif")));
  }
  if (isOn("summary")) {
    const failed = `## Seatrial check: ERROR\n\nThe check could not run (exit code ${code}). The log has the reason.\n`;
    appendFileSync(
      process.env.GITHUB_STEP_SUMMARY,
      hasResults ? readFileSync(join(out, "summary.md")) : failed,
    );
  }
  return code;
}

function check(out) {
  const paths = input("paths")
    .split("\n")
    .map((path) => path.trim())
    .filter((path) => path !== "");
  const base = baseOf(paths);
  const args = [
    ...["fail-on", "baseline", "config"].flatMap((name) =>
      input(name) === "" ? [] : [`--${name}=${input(name)}`],
    ),
    ...(base === undefined ? [] : [`--base=${base}`]),
    `--out=${out}`,
    ...(isOn("fetch") ? ["--fetch"] : []),
    ...(isOn("fixes") ? [] : ["--no-fixes"]),
    ...(isOn("cache") ? [] : ["--no-cache"]),
    ...(isOn("strict") ? ["--strict"] : []),
    "--",
    ...paths,
  ];
  // The output quotes the user's files, and the runner would obey a line that looks like a workflow command.
  const token = randomUUID();
  console.log(`::stop-commands::${token}`);
  const { status } = spawnSync(process.execPath, [MAIN, "check", ...args], { stdio: ["ignore", 1, 1] });
  console.log(`::${token}::`);
  return status ?? INTERNAL_ERROR;
}

function cacheEntries() {
  const folder = process.env.SEATRIAL_CACHE_DIR;
  return existsSync(folder) ? readdirSync(folder, { recursive: true }) : [];
}

function baseOf(paths) {
  const base = input("base") || "auto";
  if (base === "auto") return input("baseline") === "" ? targetCommit(paths) : undefined;
  return base === "none" ? undefined : base;
}

/** Code scanning ignores SARIF's suppressions, so it would show the accepted findings as open alerts. */
function withoutAccepted(file) {
  const log = JSON.parse(readFileSync(file, "utf8"));
  for (const run of log.runs)
    run.results = run.results.filter(({ suppressions }) => suppressions.length === 0);
  const copy = join(process.env.RUNNER_TEMP, `seatrial-${randomUUID()}.sarif`);
  writeFileSync(copy, JSON.stringify(log));
  return copy;
}

function input(name) {
  return (process.env[`SEATRIAL_INPUT_${name.toUpperCase().replaceAll("-", "_")}`] ?? "").trim();
}

function isOn(name) {
  return input(name).toLowerCase() === "true";
}

function setOutput(name, value) {
  const delimiter = randomUUID();
  appendFileSync(process.env.GITHUB_OUTPUT, `${name}<<${delimiter}\n${value}\n${delimiter}\n`);
}
