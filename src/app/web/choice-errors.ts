/** Validates the settings of a run, which come from a form or from the address. */
import { DURATION_LIMIT, isTooLong, parseDuration } from "../../base/units/time.ts";
import type { RunChoice } from "./messages.ts";

/** Returns a message for each invalid field. */
export function choiceErrors({
  horizon,
  runs,
  variant,
}: RunChoice): Partial<Record<keyof RunChoice, string>> {
  return {
    ...(horizon !== "" &&
      !parseDuration(horizon) && {
        horizon: `duration: expected ${isTooLong(horizon) ? DURATION_LIMIT : "a duration such as 30m"}, got "${horizon}"`,
      }),
    ...(!/^(?:[1-9]\d{0,4})?$/.test(runs) && {
      runs: `replications: expected a number from 1 to 99999, got "${runs}"`,
    }),
    ...(!/^\d*$/.test(variant) && { variant: `variant: expected a whole number, got "${variant}"` }),
  };
}
