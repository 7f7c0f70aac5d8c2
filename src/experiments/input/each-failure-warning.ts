/** Warns about what `--each-failure` changes in a scenario's own failures and horizon. */

import type { Problem } from "../../base/problem.ts";
import { durationText } from "../../base/units/duration-text.ts";
import type { Micros } from "../../base/units/time.ts";
import { listText } from "../../base/words.ts";

export interface EachFailureChanges {
  /** The names of the failures with fixed times that no standard failure repeats. */
  readonly replaced: readonly string[];
  /** Whether the provider fails in one of the file's failures, but in no standard one. */
  readonly dropsProviderOutage: boolean;
  /** The names of the random failures that cannot count towards the yearly availability. */
  readonly withoutRepairTime: readonly string[];
  /** Set if the runs end at another time than the file says. */
  readonly horizon?: {
    readonly endUs: Micros;
    readonly statedUs: Micros;
    readonly waitsForRunbooks: boolean;
  };
}

/** Returns one warning, or none if nothing has changed. */
export function eachFailureWarnings(file: string, changes: EachFailureChanges): Problem[] {
  const { replaced, dropsProviderOutage, withoutRepairTime, horizon } = changes;
  const clauses = [
    replaced.length > 0 && `replaces the file's ${listText(replaced)}`,
    dropsProviderOutage && "lets the provider fail with a lost centre only if spec.providerOutage is set",
    withoutRepairTime.length > 0 &&
      `cannot use the rates of ${listText(withoutRepairTime)} without timeToRepair`,
    horizon !== undefined &&
      `ends the runs at ${durationText(horizon.endUs)}${horizon.waitsForRunbooks ? ", or after their runbooks," : ""} instead of ${durationText(horizon.statedUs)} (--horizon)`,
  ].filter((clause) => clause !== false);
  if (clauses.length === 0) return [];
  return [
    {
      file,
      path: "",
      message: `--each-failure ${clauses.join(", and ")}`,
      severity: "warning",
      warning: "overridden",
    },
  ];
}
