/** Tells an error in the user's policy file from one of ours. */
import { PolicyRunError } from "../../base/policy-run-error.ts";
import type { PolicyModel } from "../../cluster/model/model.ts";
import { policyFileIfThrownIn } from "../../experiments/runner/experiment.ts";
import { parseErrorText } from "../../experiments/runner/worker-messages.ts";
import { FailedTrial } from "./errors.ts";

/**
 * A policy can throw in a situation that the scenario does not have, and the scenario's own results then still stand. This
 * returns the message of such an error, and throws any other again.
 */
export function policyErrorOf(error: unknown, { file }: PolicyModel): string {
  if (error instanceof PolicyRunError) return error.message;
  if (error instanceof FailedTrial && policyFileIfThrownIn(file, error.text).policyFile !== undefined)
    return parseErrorText(error.text).summary;
  throw error;
}
