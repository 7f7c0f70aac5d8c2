/**
 * All benches, one after the other: npm run bench [-- engine decisions rules scheduler large outage workers where raft idle flagship audit way page] [--json FILE]
 * `--rounds N` is for `workers`, whose contenders are nearer to each other than a few rounds can tell.
 *
 * Each prints figures of this machine and ratios to a baseline measured in the same run, so that a ratio means
 * something where the machine does not. The benches run as compiled modules from `build`.
 */
import { writeFileSync } from "node:fs";
import { cpus, loadavg } from "node:os";
import { parseArgs } from "node:util";

const ALL = [
  "engine",
  "decisions",
  "rules",
  "scheduler",
  "large",
  "outage",
  "workers",
  "where",
  "raft",
  "idle",
  "flagship",
  "audit",
  "way",
  "page",
];
/** Words that a bench looks for itself. */
const OWN_WORDS = ["small", "study"];
const { values, positionals } = parseArgs({
  options: { json: { type: "string" }, rounds: { type: "string" } },
  allowPositionals: true,
});
const wanted = positionals.filter((name) => !OWN_WORDS.includes(name));
const unknown = wanted.filter((name) => !ALL.includes(name));
if (unknown.length > 0) {
  console.error(`no bench is named ${unknown.join(", ")}; there are ${ALL.join(", ")}`);
  process.exit(2);
}
if (values.rounds !== undefined && !(Number.isInteger(Number(values.rounds)) && Number(values.rounds) >= 5)) {
  console.error(`--rounds: expected a whole number of at least 5, got "${values.rounds}"`);
  process.exit(2);
}
for (const name of wanted.length > 0 ? wanted : ALL) {
  console.log(`\n# ${name}`);
  await import(`../build/bench/${name}.js`);
}
if (values.json !== undefined) {
  const { measurements } = await import("../build/bench/report.js");
  const machine = { node: process.version, cpus: cpus().length, load: loadavg()[0] };
  writeFileSync(values.json, `${JSON.stringify({ machine, measurements }, null, 2)}\n`);
}
