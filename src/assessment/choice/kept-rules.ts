/**
 * Compares the variants of a study, or layouts, by their required isolation rules.
 *
 * A candidate that breaks a rule is ruled out if another candidate keeps that rule, whether or not there are objectives. A
 * rule that all of them break decides nothing, and a candidate that does not have a rule has not kept it.
 *
 * For example, a rule keeps two tenants on different nodes. The variant that does not enforce it uses fewer nodes, but the
 * other one is chosen. If each of two variants breaks a rule that the other keeps, neither is recommended.
 */

import type { Replication } from "../../base/metrics/replication.ts";
import type { Criterion } from "../../experiments/statistics/choice.ts";

/** Both lists have subjects, such as `isolation/tenants-apart`. */
export interface RuleRecord {
  readonly broken: readonly string[];
  readonly kept: readonly string[];
}

/** Only a required rule has the metric `violation`. */
export function ruleRecordOf(
  runs: readonly Pick<Replication, "metrics">[],
  broken: readonly string[],
): RuleRecord {
  const required = runs.flatMap(({ metrics }) => metrics.filter(({ metric }) => metric === "violation"));
  const kept = required.map(({ of }) => of).filter((rule) => !broken.includes(rule));
  return { broken: [...new Set(broken)], kept: [...new Set(kept)] };
}

/** Returns the rules that the candidate breaks, although one of `all` keeps them. */
export function avoidablyBroken({ broken }: RuleRecord, all: readonly RuleRecord[]): string[] {
  return broken.filter((rule) => all.some(({ kept }) => kept.includes(rule)));
}

export function keepingRules<Candidate>(
  candidates: readonly Candidate[],
  recordOf: (candidate: Candidate) => RuleRecord,
): Criterion<Candidate, "isolation"> {
  const all = candidates.map(recordOf);
  return { merit: "isolation", cost: (candidate) => avoidablyBroken(recordOf(candidate), all).length };
}
