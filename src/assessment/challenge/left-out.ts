/**
 * Decides when a command leaves out the challenge on purpose. Its answer then says MET instead of PASS (label.ts).
 *
 * For example, a witness exists to repeat one placement, so `seatrial run` does not search its other placements. With
 * `--each-failure` or `--survive`, the user asks a new question about that file, and it gets its challenge.
 */

import type { ExperimentInputOptions } from "../../experiments/input/options.ts";
import type { Scenario } from "../../scenario/schema/scenario.ts";
import { missingChallenge, type Reason } from "../judgement/reasons.ts";
import { isWitness } from "./witness-scenario.ts";

/** For `seatrial run` and `seatrial compare`. */
export function omissionOfScenario(
  scenario: Scenario,
  { challenge, replication, eachFailure, survive }: ExperimentInputOptions,
): Reason<"unchallenged"> | undefined {
  if (challenge === false) return missingChallenge({ cause: "declined" });
  if (replication !== undefined) return missingChallenge({ cause: "oneReplication" });
  const asksNewQuestion = eachFailure === true || survive !== undefined;
  return isWitness(scenario) && !asksNewQuestion ? missingChallenge({ cause: "witness" }) : undefined;
}

export function omissionOfPlan(options: {
  readonly simulate?: boolean | undefined;
  readonly challenge?: boolean | undefined;
}): Reason<"unchallenged"> | undefined {
  if (options.simulate === false) return missingChallenge({ cause: "unsimulated" });
  return options.challenge === false ? missingChallenge({ cause: "declined" }) : undefined;
}
