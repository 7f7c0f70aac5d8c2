/**
 * Where the time of whole runs goes, by room of the source: three scenarios under their first policy, sampled by V8's own
 * profiler. Native work (reading files, compiling) is counted as `node`.
 *
 *   npm run bench -- where
 */
import { Session } from "node:inspector/promises";
import { fileURLToPath } from "node:url";
import { packageFile } from "../src/base/package-files.js";
import { simulate } from "../src/cluster/simulate.js";
import { fileSource } from "../src/kube/read/files.js";
import { loadScenario } from "../src/scenario/compile/compile.js";
import { cpuSeconds, figure } from "./measure.js";
import { measurements } from "./report.js";

const RUNS = [
  "../scenarios/production-centre-lost/scenario.yaml",
  "../scenarios/gpu-packing/scenario.yaml",
  "thousand-nodes/scenario.yaml",
];
/** Parts that take less are summed up. */
const SHARE_MIN = 0.02;

for (const run of RUNS) {
  const { study } = loadScenario(fileURLToPath(packageFile(`bench/${run}`)), fileSource());
  const [policy] = study?.policies ?? [];
  if (study === undefined || policy === undefined) throw new Error(`${run} compiles`);
  const { model } = study;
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
  const shares = [...hits].map(([part, count]) => [part, count / all] as const).sort((a, b) => b[1] - a[1]);
  const told = shares.filter(([, share]) => share >= SHARE_MIN);
  const words = told.map(([part, share]) => `${part} ${Math.round(100 * share)} %`);
  console.log(`${model.name}: ${figure(seconds)} CPU s, ${figure(steps)} events; ${words.join(", ")}`);
  measurements.push({
    bench: "where",
    of: {
      scenario: model.name,
      ...Object.fromEntries(told.map(([part, share]) => [part, Number(share.toFixed(3))])),
    },
    medianUs: { run: seconds * 1e6 },
    rounds: 1,
    counters: { events: steps },
    agrees: true,
  });
}

/** `policies/grouped`, `cluster/scheduler`: the folder under src. */
function partOf(url: string): string {
  const [, path] = url.split("/build/src/");
  return path === undefined ? "node" : path.split("/").slice(0, -1).join("/");
}
