/**
 * Divides the runs of a policy into one outcome for each failure, and judges the outcomes together.
 *
 * Failures that take turns are alternatives, so each must meet the objectives by itself. An outcome holds all that judge.ts
 * needs of a failure's runs, and is much smaller than they are. A study therefore stores one outcome for each run, and merges
 * those into the outcomes that it would have found in all runs together.
 *
 * For example, one run recovers in 9 seconds, a second in 300 seconds with lost writes, and in a third the failure finds
 * no target. Their merged outcome has the reason `dataLoss`, for which one run is enough. It lacks `didNotOccur`, because the
 * other two runs did test the failure.
 */

import { assert } from "../../base/assert.ts";
import { NORMAL_OPERATION } from "../../base/failures/occurrence-names.ts";
import { withoutStepRows } from "../../base/metrics/replication.ts";
import { failureOfRun, injectedIn } from "../../experiments/statistics/failure-runs.ts";
import { dataLosses } from "../../outages/data-losses.ts";
import { type MeasuredFailure, worstCourse } from "../../outages/types.ts";
import { challengedReasons } from "../challenge/risk-reasons.ts";
import { failureFactsByName, failuresIn } from "./coverage.ts";
import { harmsIn } from "./harms.ts";
import {
  combined,
  isTested,
  type Judgement,
  judge,
  type ObjectiveMeasurement,
  type PolicyOutcome,
} from "./judge.ts";
import {
  calleeOutagesField,
  calleeOutagesIn,
  type EndedServiceOutage,
  endedOutagesIn,
  longestOfEach,
} from "./long-outages.ts";
import { type PartHarm, partHarmsIn, worstPartHarms } from "./lost-parts.ts";
import { type Reason, type ReasonKind, ranked } from "./reasons.ts";
import { type RecoverySources, recoveryTable } from "./recovery-table.ts";
import { untriedRequirements } from "./required-recovery.ts";
import type { Requirements } from "./requirements.ts";
import { lossesWithoutFailure, reasonsInRuns, rowReasons } from "./run-reasons.ts";

/** `verdicts` are all verdicts of one policy. They replace those that the outcomes have. */
export function judgeOutcomes(
  outcomes: readonly PolicyOutcome[],
  verdicts: readonly ObjectiveMeasurement[],
  requirements: Requirements,
): Judgement {
  const parts = withVerdicts(outcomes, verdicts);
  const assigned = new Set(parts.flatMap((part) => part.verdicts));
  // A required recovery has no verdict, so without this the lack of any run would count as a lack of harm.
  const noRun: Reason[] =
    outcomes.length === 0 && requirements.recovery ? [{ kind: "noRun", of: "cluster" }] : [];
  // What belongs to no failure is judged as one more outcome.
  const remainder: PolicyOutcome = {
    verdicts: verdicts.filter((verdict) => !assigned.has(verdict)),
    reasons: [...noRun, ...unmeasuredObjectives(verdicts), ...untriedRequirements(outcomes, requirements)],
  };
  const judgement = combined([...parts, remainder].map((part) => judge(part, requirements)));
  assert(judgement.result !== "met" || verdicts.every(({ met }) => met), "a pass meets every objective");
  return judgement;
}

/**
 * The outcomes are in the order of `failures`, which a caller passes if it has the recovery table already. There is one
 * outcome without a failure if nothing failed, and none if the policy has no run.
 */
export function outcomesOf(
  sources: RecoverySources,
  policy: string,
  failures: readonly MeasuredFailure[] = recoveryTable(sources, policy)?.failures ?? [],
): PolicyOutcome[] {
  const runs = sources.runs.filter((run) => run.policy === policy);
  if (runs.length === 0) return [];
  const verdicts = sources.verdicts.filter((verdict) => verdict.policy === policy);
  const ofPolicy = { ...sources, runs, verdicts };
  const takeTurns = (sources.separateFailures?.length ?? 0) > 1;
  const hasFailure = failures.length > 0 && (takeTurns || injectedIn(runs).length > 0);
  const outcomes = [
    ...outcomeOfNormalOperation(ofPolicy, policy),
    ...(hasFailure ? outcomesOfFailures(ofPolicy, policy, failures) : []),
  ];
  return withVerdicts(
    outcomes.length > 0 ? outcomes : [outcomeWithoutFailure(ofPolicy, policy, failures[0])],
    verdicts,
  );
}

/** Judges the runs without a failure that take turns with added failures, as if they were the only ones. */
function outcomeOfNormalOperation(sources: RecoverySources, policy: string): PolicyOutcome[] {
  const runs = sources.runs.filter(
    ({ replication }) => failureOfRun(replication, sources.separateFailures ?? []) === NORMAL_OPERATION,
  );
  if (runs.length === 0) return [];
  const alone = { ...sources, runs, failures: [], separateFailures: [] };
  const [ofSteps] = recoveryTable(alone, policy)?.failures ?? [];
  const outcome = outcomeWithoutFailure(alone, policy, ofSteps, NORMAL_OPERATION);
  return [{ ...outcome, failure: NORMAL_OPERATION, hasOwnRuns: true }];
}

/** Joins the outcomes of single runs into those that {@link outcomesOf} finds in all of these runs, without verdicts. */
export function mergedOutcomes(outcomes: readonly PolicyOutcome[]): PolicyOutcome[] {
  const groups = Map.groupBy(outcomes, ({ failure, hasOwnRuns }) => (hasOwnRuns ? failure : undefined));
  return Array.from(groups.values(), (group): PolicyOutcome => {
    const occurred = group.flatMap((outcome) => outcome.occurred ?? []);
    const reasons = ranked(group.flatMap(reasonsOf));
    return {
      ...group.find(({ failure }) => failure !== undefined),
      occurred: [...new Map(occurred.map((failure) => [failure.name, failure])).values()],
      verdicts: [],
      course: worstCourse(group.flatMap(({ course }) => course ?? [])),
      capacityCourse: worstCourse(group.flatMap(({ capacityCourse }) => capacityCourse ?? [])),
      reasons: reasons.filter((reason) => holdsForGroup(reason, group)),
      harms: group.flatMap(({ harms }) => harms ?? []),
      ...unlessEmpty(
        longestOfEach(group.flatMap(({ endedOutages = [] }) => endedOutages)),
        worstPartHarms(group.flatMap(({ partHarms = [] }) => partHarms)),
      ),
      ...calleeOutagesField(group.flatMap(({ calleeOutages = [] }) => calleeOutages)),
    };
  });
}

/** These say that something was not tested. One run that has tested it is enough to refute them. */
const UNANIMOUS_KINDS: readonly ReasonKind[] = ["noFailure", "didNotOccur", "lateFailure", "untestedStore"];

/** At least one outcome of the group has the reason. */
function holdsForGroup({ kind, of }: Reason, group: readonly PolicyOutcome[]): boolean {
  if (!UNANIMOUS_KINDS.includes(kind)) return true;
  // A run without any failure has tested nothing, so it refutes none of the other kinds.
  const hadFailure = (outcome: PolicyOutcome): boolean =>
    !reasonsOf(outcome).some((reason) => reason.kind === "noFailure");
  const deciding = kind === "noFailure" ? group : group.filter(hadFailure);
  return deciding.every((outcome) =>
    reasonsOf(outcome).some((reason) => reason.kind === kind && reason.of === of),
  );
}

function reasonsOf({ reasons = [] }: PolicyOutcome): readonly Reason[] {
  return reasons;
}

/** `sources` have only the runs and verdicts of `policy`. */
function outcomesOfFailures(
  sources: RecoverySources,
  policy: string,
  failures: readonly MeasuredFailure[],
): PolicyOutcome[] {
  const { separateFailures = [], placements, verdicts } = sources;
  const runsByTurn = Map.groupBy(sources.runs, ({ replication }) =>
    failureOfRun(replication, separateFailures),
  );
  const factsByFailure = failureFactsByName(sources);
  return failures.map((measured): PolicyOutcome => {
    const runs = runsByTurn.get(measured.failure) ?? sources.runs;
    const turn = separateFailures.length > 1 ? measured.failure : undefined;
    // A failure that did not occur in its turn has the reason `didNotOccur`, which names it.
    const runReasons = reasonsInRuns(runs, measured, sources).filter(({ kind }) => kind !== "noFailure");
    return {
      ...failuresIn(measured.failure, runs, factsByFailure, separateFailures),
      verdicts: [],
      course: measured.course,
      capacityCourse: measured.capacity.course,
      reasons: ranked(challengedReasons(runReasons, placements, policy, turn, verdicts)),
      harms: harmsIn(runs, measured, sources),
      ...unlessEmpty(endedOutagesIn(runs), partHarmsIn(runs, turn, factsByFailure, sources.caches)),
      ...calleeOutagesField(calleeOutagesIn(runs)),
    };
  });
}

/** Empty lists are left out, because a study stores an outcome for each run, and most have neither. */
function unlessEmpty(
  endedOutages: readonly EndedServiceOutage[],
  partHarms: readonly PartHarm[],
): Pick<PolicyOutcome, "endedOutages" | "partHarms"> {
  return { ...(endedOutages.length > 0 && { endedOutages }), ...(partHarms.length > 0 && { partHarms }) };
}

/** `sources` have only the runs and verdicts of `policy`. `ofSteps` is set if a step of a runbook has caused an outage. */
function outcomeWithoutFailure(
  sources: RecoverySources,
  policy: string,
  ofSteps: MeasuredFailure | undefined,
  turn?: string,
): PolicyOutcome {
  const { runs, placements, verdicts } = sources;
  const reasons = ranked([
    ...(ofSteps?.rows.flatMap(rowReasons) ?? []),
    ...challengedReasons(reasonsInRuns(runs, undefined, sources), placements, policy, turn, verdicts),
    ...lossesWithoutFailure(dataLosses(runs), sources),
  ]);
  return {
    verdicts: [],
    ...(ofSteps && { course: ofSteps.course }),
    reasons,
    harms: harmsIn(runs.map(withoutStepRows), undefined, sources),
  };
}

/** Gives each outcome the verdicts of its failure. A verdict for a failure that never occurred belongs to none. */
function withVerdicts(
  outcomes: readonly PolicyOutcome[],
  verdicts: readonly ObjectiveMeasurement[],
): PolicyOutcome[] {
  const tried = verdicts.filter(({ untested }) => untested === undefined);
  const byFailure = Map.groupBy(tried, ({ failure }) => failure);
  return outcomes.map((outcome) => ({
    ...outcome,
    verdicts: outcome.hasOwnRuns ? (byFailure.get(outcome.failure) ?? []) : tried,
  }));
}

/**
 * An objective is measured if it was tested for any of its subjects, under any of its failures. One whose failure never
 * occurred has the reason `noSuchFailure` instead.
 */
function unmeasuredObjectives(verdicts: readonly ObjectiveMeasurement[]): Reason[] {
  const byObjective = Map.groupBy(verdicts, ({ objective }) => objective);
  return [...byObjective]
    .filter(([, ofObjective]) => !ofObjective.some((verdict) => isTested(verdict) || verdict.untested))
    .map(([{ metric, of }]) => ({ kind: "unmeasured", of, metric }));
}
