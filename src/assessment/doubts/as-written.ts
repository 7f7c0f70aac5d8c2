/**
 * Challenges the scenario as it is written, and records what it misses and relies on under each failure. The worse readings
 * are compared with that: a doubt is blamed only for a miss that the scenario does not have anyway.
 */

import { turnsOf } from "../../cluster/horizon/failure-turns.ts";
import type { FailureModel } from "../../cluster/model/failures.ts";
import { concurrently } from "../../experiments/runner/concurrency.ts";
import { isOnEveryRun, missesIn } from "../challenge/misses.ts";
import { type Challenge, decidingMisses, type SubjectMiss } from "../challenge/risks.ts";
import type { Reliance } from "../judgement/reliances.ts";
import type { VersionResults } from "../version-results.ts";
import type { ScenarioReading } from "./scenario-reading.ts";

/** What the scenario as written has shown under one failure, in its own runs and on the placements of the challenge. */
export interface WrittenBaseline {
  readonly failure: FailureModel;
  readonly misses: readonly SubjectMiss[];
  readonly reliances: readonly Reliance[];
  /** Whether a subject was down even before the failure, in one of the own runs. */
  readonly wasDown: boolean;
}

export interface ChallengeAsWritten {
  readonly challenge: Challenge;
  /** One for each failure that is challenged. */
  readonly baselines: readonly WrittenBaseline[];
  /** Whether these runs already give a FAIL, whatever the scenario's further runs show. */
  readonly hasFailed: boolean;
}

/** Stands in for the failure of a scenario whose only outages are those of its runbooks' steps. */
const NO_FAILURE: FailureModel = {
  name: "",
  kind: "power",
  targets: [],
  occurrence: { kind: "at", timesUs: [] },
};

/** Throws `ChallengeStopped` if it is interrupted. */
export async function challengeAsWritten(written: ScenarioReading): Promise<ChallengeAsWritten> {
  const challenge = await written.challengeOnPlacements(false);
  const missesOfRisks = challenge.risks.flatMap(({ misses }) => misses);
  const byFailure = await concurrently(challengedFailures(written), written.options, async (failure) => {
    const ownResults = await written.ownResults(failure);
    const ownMisses = ownResults.flatMap((results) => missesIn(results, failure.name));
    const baseline: WrittenBaseline = {
      failure,
      misses: [...ownMisses, ...missesOfRisks.filter((miss) => isNamedBy(failure, miss.failure))],
      reliances: [
        ...ownResults.flatMap((results) => written.reliancesIn(results)),
        // A run on another placement can rely on a simplification that no own run needs, as when it waits for a new node.
        ...written.trials
          .filter((trial) => isNamedBy(failure, trial.failure.name))
          .flatMap(({ results }) => written.reliancesIn(results)),
      ],
      wasDown: ownResults.some(wasDownBeforeFailure),
    };
    return { baseline, ownMisses };
  });
  // A single run decides only an objective that every run must meet.
  const failsInOwnRun = byFailure.some(({ ownMisses }) =>
    ownMisses.some(({ objective }) => isOnEveryRun(objective)),
  );
  const failsInChosenRun =
    challenge.chosenRuns.length > 0 && challenge.risks.flatMap(decidingMisses).length > 0;
  return {
    challenge,
    baselines: byFailure.map(({ baseline }) => baseline),
    hasFailed: failsInOwnRun || failsInChosenRun,
  };
}

/** Whether a miss or a trial under the failure `name` belongs to `failure`. Those of steps all belong to `NO_FAILURE`. */
export function isNamedBy(failure: FailureModel, name: string | undefined): boolean {
  return failure === NO_FAILURE || failure.name === name;
}

export function wasDownBeforeFailure({ table }: VersionResults): boolean {
  return table.failures.some(({ wasDown }) => wasDown);
}

export function challengedFailures({ version, options }: ScenarioReading): FailureModel[] {
  const { model } = version.compiled;
  if (model.failures.length === 0) return [NO_FAILURE];
  return turnsOf(model).filter((failure) => options.isWanted?.(failure) ?? true);
}
