/** Decides which required isolation rules a run has broken. */

import type { Replication } from "../../base/metrics/replication.ts";
import { qualifiedName } from "../../base/metrics/subject.ts";

/** Returns the subjects of the rules. A violation that only means that a second loss is not tolerated breaks no rule. */
export function brokenRulesIn(run: Pick<Replication, "metrics" | "isolation">): string[] {
  return run.metrics
    .filter(({ metric, of, value }) => metric === "violation" && value > 0 && !keptMinimum(run, of))
    .map(({ of }) => of);
}

/** Whether a rule's violations in a run, if any, only mean that a second loss is not tolerated. */
export function keptMinimum(run: Pick<Replication, "isolation"> | undefined, of: string): boolean {
  return ruleRows(run, of)?.every(({ violatedUs, facts }) => violatedUs === 0 || facts?.keptMinimum) ?? false;
}

/** A rule has a row for each of its workloads, in each period between failures. */
export function ruleRows(run: Pick<Replication, "isolation"> | undefined, of: string) {
  return run?.isolation?.rules.filter(
    ({ rule, source }) => source === "scenario" && rule === qualifiedName(of),
  );
}
