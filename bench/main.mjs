/**
 * Runs the named benchmarks, or all of them: npm run bench [-- NAME...] [--json FILE] [--rounds N] [--against DIR]
 *
 * Most benchmarks print both absolute values and ratios to a baseline measured in the same run. The ratios
 * are comparable between machines. `--rounds` applies only to the `workers` benchmark, which needs many
 * rounds to resolve a small difference. `--against` names a built checkout of another version, which `check`, `jobs`,
 * `page-fixes` and `studies` measure too.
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
  "request-path",
  "clusters",
  "queues",
  "check",
  "studies",
  "jobs",
  "cores",
  "plan",
  "page",
  "page-fixes",
];
/** Arguments that individual benches read themselves. */
const BENCH_ARGUMENTS = ["small", "snapshot", "study", "comparison", "tickets", "insurer", "months"];
const { values, positionals } = parseArgs({
  options: { json: { type: "string" }, rounds: { type: "string" }, against: { type: "string" } },
  allowPositionals: true,
});
const wanted = positionals.filter((name) => !BENCH_ARGUMENTS.includes(name));
const unknown = wanted.filter((name) => !ALL.includes(name));
if (unknown.length > 0) {
  console.error(`unknown bench ${unknown.join(", ")}; expected one of ${ALL.join(", ")}`);
  process.exit(2);
}
if (values.rounds !== undefined && !(Number.isInteger(Number(values.rounds)) && Number(values.rounds) >= 5)) {
  console.error(`--rounds: expected a whole number of at least 5, got "${values.rounds}"`);
  process.exit(2);
}
for (const name of wanted.length > 0 ? wanted : ALL) {
  console.log(`\n# ${name}`);
  await import(`./${name}.ts`);
}
if (values.json !== undefined) {
  const { measurements } = await import("../bench/report.ts");
  const machine = { node: process.version, cpus: cpus().length, load: loadavg()[0] };
  writeFileSync(values.json, `${JSON.stringify({ machine, measurements }, null, 2)}\n`);
}
