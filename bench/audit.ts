/**
 * Measures the CPU cost of the audit that checks isolation rules during a run. Each policy of the
 * `production-centre-lost` scenario runs alternately with and without the audit.
 */
import { fileURLToPath } from "node:url";
import { packageFile } from "../src/base/package-files.ts";
import { simulate } from "../src/cluster/simulate.ts";
import { fileSource } from "../src/kube/read/files.ts";
import { loadScenario } from "../src/scenario/compile/compile.ts";
import { cpuSeconds } from "./measure.ts";
import { interleaved, measurements } from "./report.ts";

const ROUNDS = 8;
const file = fileURLToPath(packageFile("scenarios/production-centre-lost/scenario.yaml"));
const { compiled } = loadScenario(file, fileSource());
if (compiled === undefined) throw new Error("the main scenario does not compile");
for (const policy of compiled.policies) {
  const digests = new Set<string>();
  let steps = 0;
  const microseconds = (audit: boolean) => (): number => {
    const seconds = cpuSeconds(() => {
      const run = simulate(compiled.model, policy, 0, { audit });
      digests.add(run.digest);
      steps = run.steps;
    });
    return (seconds * 1e6) / steps;
  };
  const medianUs = await interleaved(ROUNDS, { audited: microseconds(true), unaudited: microseconds(false) });
  const agrees = digests.size === 1;
  const of = { scenario: compiled.model.name, policy: policy.name };
  measurements.push({ bench: "audit", of, medianUs, rounds: ROUNDS, counters: { steps }, agrees });
  const ratio = (medianUs.audited ?? 0) / (medianUs.unaudited ?? 1);
  console.log(`${policy.name.padEnd(14)} ${ratio.toFixed(2)} times the CPU time of a run without the audit`);
}
