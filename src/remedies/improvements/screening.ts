/**
 * Screens a change: simulates it under the failures that it addresses or that miss an objective, and under the others
 * only if it helps there.
 *
 * Screening can only discard a change. One that is recommended has always been simulated under every failure.
 */
import { failureOfRun, separateFailuresOf } from "../../experiments/statistics/failure-runs.js";
import { yearlyAvailability } from "../../outages/yearly.js";
import { comparedAs, effectsBetween, type VersionResults } from "./effects.js";
import { type Need, needsOf } from "./needs.js";
import type { Effect } from "./types.js";

/** Names of failures, as `comparedAs` returns them. */
export type FailureNames = ReadonlySet<string>;

/**
 * Returns the failures under which remedies can improve on `base`: those that they address, those that `base` has made
 * worse, and those that miss an objective. It is undefined if these failures cannot decide whether the remedies help,
 * or if no run would be saved.
 */
export function failuresToScreen(
  base: VersionResults,
  added: readonly Need[],
  harms: readonly Effect[] = [],
): FailureNames | undefined {
  // The verdict on such an objective rests on all runs together.
  if (base.verdicts.some(({ met, failure }) => !met && failure === undefined)) return undefined;
  // A remedy can have been chosen for other files, whose failures had other causes.
  const own = needsOf(base).filter(({ remedy }) => added.some((need) => need.remedy === remedy));
  const failures = new Set([
    ...[...added, ...own].flatMap((need) => [...need.failures]),
    ...harms.flatMap(({ failure }) => failure ?? []),
    // A remedy can also help where another cause was diagnosed, and the search reports what no change fixes.
    ...base.verdicts.flatMap(({ met, failure }) =>
      met || failure === undefined ? [] : comparedAs(failure, base),
    ),
  ]);
  const isAddressed = runsUnder(failures, base);
  const count = base.runs.filter(({ replication }) => isAddressed(replication)).length;
  return count > 0 && count < base.runs.length ? failures : undefined;
}

/** Returns whether a replication simulates one of the failures. All do if the failures do not take turns. */
export function runsUnder(
  failures: FailureNames,
  trial: Pick<VersionResults, "model" | "isEachFailure">,
): (replication: number) => boolean {
  const separate = separateFailuresOf(trial.model);
  return (replication) => {
    const failure = failureOfRun(replication, separate);
    return failure === undefined || failures.has(comparedAs(failure, trial));
  };
}

/**
 * Compares `screened`, which has only the runs of `failures`, with `base`, which has all. For the downtime per year,
 * the other failures count as unchanged.
 */
export function screenedEffects(
  base: VersionResults,
  screened: VersionResults,
  failures: FailureNames,
): ReturnType<typeof effectsBetween> {
  const isAddressed = runsUnder(failures, base);
  const others = base.runs.filter(({ replication }) => !isAddressed(replication));
  const narrowed = (trial: VersionResults): VersionResults => {
    const isKept = ({ failure }: { readonly failure?: string | undefined }): boolean =>
      failure !== undefined && failures.has(comparedAs(failure, trial));
    const isOwn = runsUnder(failures, trial);
    const runs = trial.runs.filter(({ replication }) => isOwn(replication));
    const yearly = yearlyAvailability([...runs, ...others]);
    const { policy, failures: outcomes } = trial.table;
    const table = { policy, failures: outcomes.filter(isKept), ...(yearly && { yearly }) };
    return { ...trial, runs, verdicts: trial.verdicts.filter(isKept), table };
  };
  return effectsBetween(narrowed(base), narrowed(screened));
}
