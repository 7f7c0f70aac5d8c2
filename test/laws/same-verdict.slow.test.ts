/** Law 9. The generated objectives are far from any recovery time, so only a placement can decide them. */

import { isAtRisk } from "../../src/assessment/exit-code.ts";
import { fails } from "../../src/assessment/label.ts";
import { centreLosses, companyOf, plainMisses } from "../assessment/challenge/companies.ts";
import { resultOf } from "../assessment/challenge/support.ts";
import { testLaw } from "./law.ts";

const SEEDS = 60;

testLaw("the seed, the names and the order of the manifests do not change a verdict", {
  seeds: [2],
  decidedFractionMin: 0.25,
  async check(seed) {
    const verdicts: string[] = [];
    const specs = [1, 2, 3].map((disguise) => companyOf(seed, disguise).spec);
    for (const [index, spec] of specs.entries()) {
      // The last has the losses that the objectives cover as failures of its own.
      const { answer } = await (index < 2
        ? resultOf(spec, { eachFailure: true, replications: 1 })
        : resultOf({ ...spec, replications: 3, failures: centreLosses("3m") }));
      const { judgement } = answer;
      verdicts.push(fails(judgement) ? "missed" : isAtRisk(judgement) ? "at risk" : "met");
    }
    const violations = [];
    // The law allows a placement with a probability below 5 % to be overlooked.
    for (const spec of new Set(verdicts).size > 1 ? specs : []) {
      const misses = await plainMisses(spec, SEEDS, !verdicts.includes("missed"));
      if ([...misses.values()].some((count) => count > 0.05 * SEEDS))
        violations.push({ verdicts, misses: [...misses] });
    }
    return { isDecided: verdicts.some((one) => one !== "met"), violations };
  },
});
