/**
 * Measures the CPU cost of modelling the whole path of a request from the client to a pod. The
 * `production-centre-lost` scenario runs alternately unchanged and with the full path configured
 * (request-path/study.yaml).
 */
import { fileURLToPath } from "node:url";
import { packageFile } from "../src/base/package-files.ts";
import { simulate } from "../src/cluster/simulate.ts";
import { fileSource } from "../src/kube/read/files.ts";
import { Problems } from "../src/kube/read/problems.ts";
import { compile } from "../src/scenario/compile/compile.ts";
import { parseStudy, variantScenario } from "../src/scenario/study.ts";
import { cpuSeconds } from "./measure.ts";
import { interleaved, measurements } from "./report.ts";

const ROUNDS = 9;
/**
 * The number of runs per variant in each round. With a single run, one variant would always pay for
 * collecting the other's garbage.
 */
const REPLICATIONS = 4;
const problems = new Problems();
const from = fileSource();
const study = parseStudy(fileURLToPath(packageFile("bench/request-path/study.yaml")), from, problems);
const digests = new Set<string>();
const counters: Record<string, number> = {};
/** For each variant, a function that returns the CPU time of a run in µs. */
const contenders: Record<string, () => number> = {};
for (const variant of study?.variants ?? []) {
  const scenario = study && variantScenario(study, variant, problems);
  const compiled = scenario && compile(scenario, from).compiled;
  const [policy] = compiled?.policies ?? [];

  const [name] = variant.texts;
  if (compiled === undefined || policy === undefined || name === undefined) {
    throw new Error("request-path/study.yaml does not compile");
  }
  contenders[name] = () => {
    const seconds = cpuSeconds(() => {
      for (let replication = 0; replication < REPLICATIONS; replication++) {
        const run = simulate(compiled.model, policy, replication);
        digests.add(run.digest);
        counters[name] = run.steps;
      }
    });
    return (seconds * 1e6) / REPLICATIONS;
  };
}
const medianUs = await interleaved(ROUNDS, contenders);
const agrees = digests.size === REPLICATIONS * Object.keys(contenders).length;
const of = { scenario: study?.base.scenario.metadata.name ?? "" };
measurements.push({ bench: "way", of, medianUs, rounds: ROUNDS, counters, agrees });
const ratio = (medianUs.whole ?? 0) / (medianUs["as-it-stands"] ?? 1);
console.log(`the full request path takes ${ratio.toFixed(2)} times the CPU time of the unchanged scenario`);
