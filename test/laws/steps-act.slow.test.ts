/**
 * Law 16 for runbooks: a step acts, is refused, or is recorded as not needed. Each random combination is checked for it.
 * The inputs here have only runbooks and failures, so that many steps meet a state in which they have nothing to do.
 */
import { combinationOf, FEATURES } from "../cluster/fuzz/combinations/features.ts";
import { unfoundedOutcomes } from "../cluster/fuzz/combinations/step-effects.ts";
import { compiledOf } from "../cluster/scenarios.ts";
import { testLaw } from "./law.ts";

const FAILURES = ["powerLoss", "failure"];
const RUNBOOKS = [
  ["dataRunbook"],
  ["undo", "drain", "scale", "delete-pods", "shift-traffic", "out-of-service"],
  ["dataRunbook", "external", "externalRunbook"],
  ["restore", "fence-etcd", "force-new-cluster", "delete-node", "force-delete", "restart"],
];

testLaw("a step that has acted has changed something, and one that was not needed had its goal hold", {
  seeds: [36, 1, 2, 3, 4, 5, 6, 7, 20270142],
  decidedFractionMin: 0.5,
  check(seed) {
    const forced = RUNBOOKS[seed % RUNBOOKS.length] ?? [];
    const without = Object.keys(FEATURES).filter(
      (name) => !forced.includes(name) && !FAILURES.includes(name),
    );
    const { files } = combinationOf(seed, without, forced);
    return unfoundedOutcomes(compiledOf(files["scenario.yaml"] ?? "", files));
  },
});
