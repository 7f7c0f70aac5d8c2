/** Decides which runs of a scenario an objective applies to. */
import {
  type ClassifiedFailure,
  type FailureSelector,
  selects,
} from "../../base/failures/failure-selectors.ts";
import type { Replication } from "../../base/metrics/replication.ts";
import { cachesOf } from "../../cluster/model/data.ts";
import type { Model } from "../../cluster/model/model.ts";
import { classifyInScenario } from "../../scenario/failure-classes.ts";
import { emptyTurnOf, injectedIn, separateFailuresOf } from "../statistics/failure-runs.ts";

/** What objectives need to know about a scenario, as plain data. */
export interface ObjectiveContext {
  /** The names of the failures that take turns. */
  readonly separateFailures: readonly string[];
  /** The failures that occurred. */
  readonly failures: readonly ClassifiedFailure[];
  /** The turn whose runs have only the failures that take no turns, if there is one. */
  readonly emptyTurn?: string;
  /** The data stores that may lose writes. */
  readonly caches: readonly string[];
}

export const NO_CONTEXT: ObjectiveContext = { separateFailures: [], failures: [], caches: [] };

/** Without `runs`, every failure of the model counts as having occurred. */
export function objectiveContext(
  model: Model,
  runs?: readonly Pick<Replication, "failures" | "unfelt">[],
): ObjectiveContext {
  const injected = runs && new Set(injectedIn(runs));
  const occurred = model.failures.filter(
    ({ name, isEmptyTurn }) => !isEmptyTurn && (injected?.has(name) ?? true),
  );
  return {
    ...emptyTurnOf(model),
    separateFailures: separateFailuresOf(model),
    failures: occurred.map((failure) => classifyInScenario(failure, model)),
    caches: cachesOf(model),
  };
}

/** Keeps only the failures with these names. */
export function narrowedTo(context: ObjectiveContext, names: readonly string[]): ObjectiveContext {
  const kept = new Set(names);
  return { ...context, failures: context.failures.filter(({ name }) => kept.has(name)) };
}

/** Returns the names of the failures that occurred, and to which an objective applies. */
export function coveredFailures(under: readonly FailureSelector[], { failures }: ObjectiveContext): string[] {
  return failures
    .filter((failure) => under.some((selector) => selects(selector, failure)))
    .map(({ name }) => name);
}

/** Runs that had a failure to which an objective applies. */
interface CoveredRuns {
  /** The failure whose turn it was. It is undefined if the failures do not take turns. */
  readonly failure: string | undefined;
  /** The failures of these runs to which the objective does not apply, and which may have decided the result. */
  readonly others: readonly string[];
}

/**
 * Returns the runs to evaluate. A failure that is part of every run counts as
 * a condition under which the failure whose turn it is must meet its objectives.
 */
export function coveredRuns(
  under: readonly FailureSelector[],
  { separateFailures, failures, emptyTurn }: ObjectiveContext,
): CoveredRuns[] {
  const isCovered = (failure: ClassifiedFailure): boolean =>
    under.some((selector) => selects(selector, failure));
  const turns = failures.filter(({ name }) => separateFailures.includes(name));
  const shared = failures.filter(({ name }) => !separateFailures.includes(name));
  const takeTurns = separateFailures.length > 1;
  const allTurns = emptyTurn === undefined ? turns : [undefined, ...turns];
  return (takeTurns ? allTurns : [turns[0]]).flatMap((turn): CoveredRuns[] => {
    const failure = takeTurns ? (turn?.name ?? emptyTurn) : undefined;
    if (turn !== undefined && isCovered(turn)) return [{ failure, others: [] }];
    if (turn?.isAdded) return [];
    const others = [...(turn ? [turn] : []), ...shared].flatMap((one) => (isCovered(one) ? [] : one.name));
    return shared.some(isCovered) ? [{ failure, others }] : [];
  });
}
