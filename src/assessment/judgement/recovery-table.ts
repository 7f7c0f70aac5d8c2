/**
 * Builds the {@link RecoveryTable} of one policy from its runs and the verdicts on its objectives.
 *
 * This module divides the runs and the verdicts by failure, and puts the failures in order. outages/failure-effects.ts
 * measures each failure, and failure-results.ts judges it.
 */

import { present } from "../../base/assert.ts";
import { failureTurnsOf, injectedIn, runsByFailure } from "../../experiments/statistics/failure-runs.ts";
import type { OutageRun } from "../../outages/recovery-time.ts";
import type { TrialFacts } from "../../outages/trial-facts.ts";
import {
  type FailureOutcome,
  REQUIREMENTS,
  type RecoveryTable,
  type YearlyAvailability,
} from "../../outages/types.ts";
import { yearlyAvailability } from "../../outages/yearly.ts";
import type { Objective } from "../../scenario/objectives.ts";
import { openMisses } from "../challenge/risk-reasons.ts";
import type { PlacementFindings } from "../challenge/risks.ts";
import { failureFactsByName, failuresIn, isCovered } from "./coverage.ts";
import { judgeFailure } from "./failure-results.ts";
import { isTested, type ObjectiveMeasurement } from "./judge.ts";
import { calleeOutagesField, calleeOutagesIn, longCalleeOutages } from "./long-outages.ts";
import { worseOutcomeFirst } from "./recovery-order.ts";
import { requirementsOf } from "./requirements.ts";
import { quorumReasons } from "./run-reasons.ts";
import { searchOf } from "./searched-rows.ts";
import { lateFailures } from "./untested-failures.ts";

/** The runs and the verdicts can be those of several policies. */
export interface RecoverySources extends TrialFacts {
  readonly runs: readonly OutageRun[];
  readonly verdicts: readonly ObjectiveMeasurement[];
  /** The objectives whose verdicts are left out, because they only rank a layout. They still say which outage is long. */
  readonly advisoryObjectives?: readonly Objective[];
  readonly placements?: PlacementFindings | undefined;
}

/** Returns null if none of the policy's runs had a failure. */
export function recoveryTable(sources: RecoverySources, policy: string): RecoveryTable | null {
  const { separateFailures = [], selection } = sources;
  const runs = sources.runs.filter((run) => run.policy === policy);
  const yearly = yearlyAvailability(runs, separateFailures);
  const failures = judgeFailures(sources, policy, runs, yearly?.services[0]?.of);
  if (failures.length === 0) return null;

  const addedFailures = (sources.failures ?? []).flatMap(({ name, classified }) =>
    classified?.isAdded ? name : [],
  );
  // If only one turn has the file's failures, its name says what they are.
  const hasListedTurns = separateFailures.filter((name) => !addedFailures.includes(name)).length > 1;
  const sharedFailures = hasListedTurns
    ? injectedIn(runs).filter((name) => !separateFailures.includes(name))
    : [];
  // An interrupted experiment has not tried the whole selection.
  const hasAllFailures = failures.length >= failureTurnsOf(separateFailures).length;
  return {
    policy,
    failures: failures.map((outcome) => withRisks(outcome, sources, policy)).sort(worseCoveredFirst),
    ...(sharedFailures.length > 0 && { sharedFailures }),
    ...(addedFailures.length > 0 && { addedFailures }),
    ...(selection && hasAllFailures && { selection }),
    ...(yearly && { yearly: withOmittedClusterLoss(yearly, failures) }),
  };
}

/** Returns the table whose first failure is the worst. Among equals, it is the first. */
export function worstTable(tables: readonly RecoveryTable[]): RecoveryTable | undefined {
  const firstOf = ({ failures }: RecoveryTable): FailureOutcome =>
    present(failures[0], "a table has a failure");
  return tables.toSorted((a, b) => worseOutcomeFirst(firstOf(a), firstOf(b)))[0];
}

/** `policyRuns` are all runs of the policy. The outcomes are in the order of the scenario's failures. */
function judgeFailures(
  sources: RecoverySources,
  policy: string,
  policyRuns: readonly OutageRun[],
  yearlyService: string | undefined,
): FailureOutcome[] {
  const { separateFailures = [] } = sources;
  const policyVerdicts = sources.verdicts.filter(
    (verdict) => verdict.policy === policy && verdict.judged !== false && !verdict.untested,
  );
  const verdictsByFailure = Map.groupBy(policyVerdicts, ({ failure }) => failure);
  const generalBounds = boundsForAllFailures(policyVerdicts);
  const factsByFailure = failureFactsByName(sources);
  const objectives = sources.verdicts.map(({ objective }) => objective);
  const requirements = requirementsOf(objectives, sources);

  return runsByFailure(policyRuns, separateFailures).map(({ failure, runs }) => {
    // A verdict has no failure unless the failures take turns.
    const verdicts = [...(verdictsByFailure.get(failure) ?? []), ...(verdictsByFailure.get(undefined) ?? [])];
    const lateReasons = policyVerdicts.length > 0 ? lateFailures(runs, sources) : [];
    const inRuns = failuresIn(failure, runs, factsByFailure, separateFailures);
    const failureFacts = factsByFailure.get(failure);
    const outcome = judgeFailure({
      failure,
      runs,
      didOccur:
        separateFailures.length < 2 || failure === sources.emptyTurn || injectedIn(runs).includes(failure),
      facts: sources,
      failureFacts,
      verdicts: verdicts.filter(isTested),
      bounds: [
        ...(failureFacts?.classified?.isAdded ? [] : generalBounds),
        ...verdicts.filter(({ objective }) => objective.under),
      ],
      isCovered: isCovered(inRuns, requirements),
      sharedReasons: [...quorumReasons(runs, sources), ...lateReasons],
      search: searchOf(sources, policy, failure),
      yearlyService,
    });
    const calleeOutages = longCalleeOutages(
      { ...inRuns, calleeOutages: calleeOutagesIn(runs) },
      sources.advisoryObjectives ?? objectives,
    );
    return { ...outcome, ...calleeOutagesField(calleeOutages) };
  });
}

/**
 * An objective without `under` also applies to a failure that did not affect its subject, and so has no verdict. This
 * returns one verdict of any failure for each such metric and subject.
 */
function boundsForAllFailures(verdicts: readonly ObjectiveMeasurement[]): ObjectiveMeasurement[] {
  const groups = Map.groupBy(
    verdicts.filter((verdict) => isTested(verdict) && !verdict.objective.under),
    ({ of, objective }) => `${objective.metric} ${of}`,
  );
  return [...groups.values()].flatMap((group) => group.slice(0, 1));
}

/** Marks the rows that miss something on another placement. A risk that belongs to no row counts against all of them. */
function withRisks(
  outcome: FailureOutcome,
  { placements, verdicts, runs, separateFailures = [] }: RecoverySources,
  policy: string,
): FailureOutcome {
  const turn = separateFailures.length > 1 ? outcome.failure : undefined;
  const misses = (placements?.risks ?? [])
    .flatMap((risk) => (risk.policy === policy ? openMisses(risk, turn, verdicts) : []))
    // A miss without an objective is one of `spec.requirements`, which is no risk if the failure misses that anyway.
    .filter(({ objective }) => objective !== undefined || !outcome.missed.includes(REQUIREMENTS));
  if (misses.length === 0) return outcome;

  const rowsAtRisk = misses.flatMap(({ of: subject }) => {
    const subjectRows = outcome.rows.filter(
      (row) => row.of === subject || runs.some(({ backends }) => backends?.[row.of]?.includes(subject)),
    );
    return subjectRows.length > 0 ? subjectRows : outcome.rows;
  });
  return {
    ...outcome,
    atRisk: true,
    rows: outcome.rows.map((row) => (rowsAtRisk.includes(row) ? { ...row, atRisk: true } : row)),
  };
}

/** The summary explains the first failure, so those that nothing covers come last. */
function worseCoveredFirst(a: FailureOutcome, b: FailureOutcome): number {
  return Number(a.isUncovered === true) - Number(b.isUncovered === true) || worseOutcomeFirst(a, b);
}

function withOmittedClusterLoss(
  yearly: YearlyAvailability,
  failures: readonly FailureOutcome[],
): YearlyAvailability {
  const omitsClusterLoss = failures.some(
    (outcome) => outcome.class === "anyCluster" && yearly.notIncluded.includes(outcome.failure),
  );
  return omitsClusterLoss ? { ...yearly, omitsClusterLoss } : yearly;
}
