/**
 * Shows which source folders whole runs spend their time in. Three scenarios run with their first policy
 * under V8's sampling profiler. Native work (reading files, compiling) is counted as `node`.
 *
 *   npm run bench -- where
 */

import { Session } from "node:inspector/promises";
import { fileURLToPath } from "node:url";
import { packageFile } from "../src/base/package-files.ts";
import { simulate } from "../src/cluster/simulate.ts";
import { fileSource } from "../src/kube/read/files.ts";
import { loadScenario } from "../src/scenario/compile/compile.ts";
import { cpuSeconds, formatNumber } from "./measure.ts";
import { measurements } from "./report.ts";

const RUNS = [
  "../scenarios/production-centre-lost/scenario.yaml",
  "../scenarios/gpu-packing/scenario.yaml",
  "thousand-nodes/scenario.yaml",
];
/** Folders with a smaller fraction of the time are not listed. */
const FRACTION_MIN = 0.02;

for (const run of RUNS) {
  const { compiled } = loadScenario(fileURLToPath(packageFile(`bench/${run}`)), fileSource());
  const [policy] = compiled?.policies ?? [];
  if (compiled === undefined || policy === undefined) throw new Error(`${run} does not compile`);
  const { model } = compiled;
  const session = new Session();
  session.connect();
  await session.post("Profiler.enable");
  await session.post("Profiler.start");
  let steps = 0;
  const seconds = cpuSeconds(() => {
    steps = simulate(model, policy, 0).steps;
  });
  const { profile } = await session.post("Profiler.stop");
  session.disconnect();
  const hits = new Map<string, number>();
  let all = 0;
  for (const { callFrame, hitCount = 0 } of profile.nodes) {
    const part =
      callFrame.functionName === "(garbage collector)" ? "garbage collector" : partOf(callFrame.url);
    hits.set(part, (hits.get(part) ?? 0) + hitCount);
    all += hitCount;
  }
  const fractions = [...hits]
    .map(([part, count]) => [part, count / all] as const)
    .sort((a, b) => b[1] - a[1]);
  const listed = fractions.filter(([, fraction]) => fraction >= FRACTION_MIN);
  const words = listed.map(([part, fraction]) => `${part} ${Math.round(100 * fraction)} %`);
  console.log(
    `${model.name}: ${formatNumber(seconds)} CPU s, ${formatNumber(steps)} events; ${words.join(", ")}`,
  );
  measurements.push({
    bench: "where",
    of: {
      scenario: model.name,
      ...Object.fromEntries(listed.map(([part, fraction]) => [part, Number(fraction.toFixed(3))])),
    },
    medianUs: { run: seconds * 1e6 },
    rounds: 1,
    counters: { events: steps },
    agrees: true,
  });
}

/** Returns the folder below src, such as `policies/fast` or `cluster/scheduler`. */
function partOf(url: string): string {
  const [, path] = url.split(packageFile("src/").href);
  return path === undefined ? "node" : path.split("/").slice(0, -1).join("/");
}
