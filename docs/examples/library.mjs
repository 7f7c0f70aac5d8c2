// Runs a scenario with the library. Run it with: node docs/examples/library.mjs
import { fileURLToPath } from "node:url";
import {
  compile,
  definePolicy,
  evaluateObjectives,
  fileSource,
  formatProblem,
  freeFractionAfter,
  parseScenario,
  runExperiment,
  registryWith,
  simulate,
} from "seatrial";

// 1. Parse and validate a scenario file. Validation errors are returned, not thrown.
const file = fileURLToPath(new URL("../../scenarios/node-failure-defaults/scenario.yaml", import.meta.url));
const files = fileSource();
const parsed = parseScenario(file, files);
if (parsed.scenario === undefined) {
  for (const problem of parsed.problems.list()) console.error(formatProblem(problem));
  process.exit(2);
}

// 2. Compile the scenario into a model, the policies to compare and the objectives.
const { study, objectives, problems } = compile(parsed.scenario, files, {
  seed: "library-example",
  replications: 3,
});
if (study === undefined) {
  for (const problem of problems.list()) console.error(formatProblem(problem));
  process.exit(2);
}
console.log(`${study.model.name}: ${study.model.topology.nodes.length} nodes`);

// 3. Simulate one replication under one policy. The same arguments always give the same result.
const run = simulate(study.model, study.policies[0], 0, { events: true });
console.log(`digest ${run.digest}, ${run.steps} events, ${run.pods.length} pods`);
for (const failure of run.failures) {
  if (failure.rtoUs === null) continue;
  console.log(`${failure.failure}: ${failure.workload} recovered after ${failure.rtoUs / 1e6} s`);
}
console.log(`first transition: ${run.events[0]?.kind} of ${run.events[0]?.subject}`);

// 4. Define a custom policy, make it the only score of a profile, and register it.
const fullest = definePolicy({
  name: "Fullest",
  dependsOn: "node",
  score: (view, pod, node) => 100 - Math.floor(100 * freeFractionAfter(view, pod, node)),
});
const [base] = study.policies[0].profiles;
const profile = {
  ...base,
  plugins: [
    ...base.plugins.map((plugin) => ({ ...plugin, scoreWeight: 0 })),
    { name: fullest.name, scoreWeight: 1, filter: true, postFilter: true },
  ],
};
const policy = { name: fullest.name, profiles: [profile] };
const other = simulate(study.model, policy, 0, {}, registryWith([fullest]));
console.log(`${fullest.name}: digest ${other.digest}`);

// 5. Run all policies and replications on worker threads, then evaluate the objectives.
const result = await runExperiment(study, { workers: 2 });
for (const { policy, met, detail } of evaluateObjectives(objectives, result.study.policies, result.summary)) {
  console.log(`${met ? "met" : "missed"}, ${policy}: ${detail}`);
}
