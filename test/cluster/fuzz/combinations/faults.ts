/** Runs one combination, and checks the properties of its result. */
import { present } from "../../../../src/base/assert.ts";
import { simulate } from "../../../../src/cluster/simulate.ts";
import { compiledOf } from "../../scenarios.ts";
import { miscountedWrites } from "./acknowledged-writes.ts";
import type { Combination } from "./features.ts";
import { PROPERTIES } from "./properties.ts";
import { unfoundedOutcomes } from "./step-effects.ts";

const CHECKS_INVARIANTS = process.env.SEATRIAL_CHECK === "1";

/** Returns the first broken property or the error that ended the run. */
export function faultOf({ files }: Combination, checkInvariants = CHECKS_INVARIANTS): string | undefined {
  try {
    const compiled = compiledOf(files["scenario.yaml"] ?? "", files);
    const { model, policies } = compiled;
    const policy = present(policies[0], "a scenario has a policy");
    const run = simulate(model, policy, 0, { checkInvariants, events: true });
    for (const [name, property] of Object.entries(PROPERTIES)) {
      const [counterexample] = property(
        run,
        model,
        (changed) => simulate(changed, policy, 0),
        compiled.evidence,
      );
      if (counterexample !== undefined) return `${name}: ${JSON.stringify(counterexample).slice(0, 200)}`;
    }
    const [unfounded] = unfoundedOutcomes(compiled).violations;
    if (unfounded) return `every step acts, is refused or is not needed: ${JSON.stringify(unfounded)}`;
    const [miscounted] = miscountedWrites(compiled);
    return miscounted && `every acknowledged write is kept or counted: ${JSON.stringify(miscounted)}`;
  } catch (error) {
    return String(error);
  }
}
