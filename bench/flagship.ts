/**
 * Runs the `production-centre-lost` scenario once per policy, and prints events per second and the speed
 * relative to real time.
 */
import { fileURLToPath } from "node:url";
import { packageFile } from "../src/base/package-files.ts";
import { simulate } from "../src/cluster/simulate.ts";
import { fileSource } from "../src/kube/read/files.ts";
import { loadScenario } from "../src/scenario/compile/compile.ts";
import { cpuSeconds, formatNumber } from "./measure.ts";

const file = fileURLToPath(packageFile("scenarios/production-centre-lost/scenario.yaml"));
const { compiled } = loadScenario(file, fileSource());
if (compiled === undefined) throw new Error("the main scenario does not compile");
const { model, policies } = compiled;
for (const policy of policies) {
  let steps = 0;
  const seconds = cpuSeconds(() => {
    steps = simulate(model, policy, 0, {}).steps;
  });
  console.log(
    `${policy.name.padEnd(14)} ${seconds.toFixed(2)} CPU s for ${formatNumber(steps)} events, ` +
      `${formatNumber(steps / seconds)} a second, ${formatNumber(model.horizonUs / 1e6 / seconds)} times as fast as real time`,
  );
}
