/**
 * `check-budgets.mjs TIMES REFERENCE` names the tests that exceed their budgets, and then exits with 1. TIMES has the
 * lines that test/record-time.ts wrote, and REFERENCE those of reference-job.mjs in the same run. A budget is a multiple
 * of that job's CPU time, so it depends little on the speed of the machine, and not on the other tests. The speed of a
 * shared machine changes by a third from one minute to the next, so each file is compared with the samples of its own time.
 *
 * A budget is a limit, at 1.2 times the measured cost. Raise a total only by the measured cost of tests that an issue
 * demands. The limit of one file comes from the most expensive file of its kind. For a quick file, that is the first one of a
 * process, which also compiles the simulator.
 */
import { readFileSync } from "node:fs";

const BUDGETS = {
  answers: { total: 1_440, file: 480 },
  quick: { total: 1_860, file: 45 },
  slow: { total: 17_730, file: 370 },
};
const OWN_BUDGETS = {
  "test/docs/commands.slow.test.ts": 1_300,
  "test/laws/same-judgement.slow.test.ts": 860,
  "test/laws/fixes-do-no-harm.slow.test.ts": 470,
};

/** The job runs every ten seconds, and a single sample is off by about 15 %, so even a short file needs several. */
const MARGIN_SECONDS = 40;

const [timesText, referenceText] = process.argv.slice(2).map((file) => readFileSync(file, "utf8"));
const samples = [...referenceText.matchAll(/^([\d.]+)\t([\d.]+)$/gm)].map(([, seconds, end]) => ({
  seconds: Number(seconds),
  end: Number(end),
}));
const files = [...timesText.matchAll(/^([\d.]+)\t([\d.]+)\t([\d.]+)\t(.+)$/gm)].map(
  ([, seconds, wallSeconds, end, path]) => ({
    path,
    seconds: Number(seconds),
    cost: Number(seconds) / referenceSecondsBetween(Number(end) - Number(wallSeconds), Number(end)),
  }),
);

const unmeasured = files.find(({ cost }) => !Number.isFinite(cost));
if (unmeasured === undefined) for (const [kind, budget] of Object.entries(BUDGETS)) checkKind(kind, budget);
else fail(`the reference job recorded no time while ${unmeasured.path} ran`);

/** Returns NaN if there is no sample. */
function referenceSecondsBetween(from, to) {
  const near = samples.filter(({ end }) => end >= from - MARGIN_SECONDS && end <= to + MARGIN_SECONDS);
  return sum(near.map(({ seconds }) => seconds)) / near.length;
}

function checkKind(kind, budget) {
  const own = files.filter(({ path }) => kindOf(path) === kind);
  if (own.length === 0) fail(`no file of the project ${kind} recorded its time`);
  const total = sum(own.map(({ cost }) => cost));
  const seconds = Math.round(sum(own.map((file) => file.seconds)));
  const text = `${costText(`the project ${kind}`, total, budget.total)} (it took ${seconds} CPU seconds)`;
  if (total > budget.total) fail(text);
  else console.log(`ci: ${text}`);
  for (const { path, cost } of own) {
    const limit = OWN_BUDGETS[path] ?? budget.file;
    if (cost > limit) fail(costText(path, cost, limit));
  }
}

function kindOf(path) {
  if (path.endsWith(".answers.ts")) return "answers";
  return path.endsWith(".slow.test.ts") ? "slow" : "quick";
}

function costText(name, cost, budget) {
  return `${name} took as long as ${Math.round(cost)} reference jobs; its budget is ${budget}`;
}

function fail(text) {
  console.log(`ci: failed: ${text}`);
  process.exitCode = 1;
}

function sum(values) {
  return values.reduce((total, value) => total + value, 0);
}
