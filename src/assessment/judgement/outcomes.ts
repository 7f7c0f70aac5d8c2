/** Divides the runs of a policy into one outcome for each failure, and judges them together. */

import { assert } from "../../base/assert.js";
import { withoutStepRows } from "../../base/metrics/replication.js";
import { groupedBy } from "../../base/units/lists.js";
import { failureOfRun, injectedIn } from "../../experiments/statistics/failure-runs.js";
import { dataLosses } from "../../outages/data-losses.js";
import { type MeasuredFailure, worstCourse } from "../../outages/types.js";
import { challengedReasons } from "../challenge/risk-reasons.js";
import { failureFactsByName, failuresIn } from "./coverage.js";
import { harmsIn } from "./harms.js";
import {
  combined,
  isTested,
  type Judgement,
  judge,
  type ObjectiveMeasurement,
  type PolicyOutcome,
} from "./judge.js";
import { type Reason, ranked } from "./reasons.js";
import { type RecoverySources, recoveryTable } from "./recovery-table.js";
import { untriedRequirements } from "./required-recovery.js";
import type { Requirements } from "./requirements.js";
import { lossesWithoutFailure, reasonsInRuns, rowReasons, UNANIMOUS_KINDS } from "./run-reasons.js";

export function judgeRuns(sources: RecoverySources, policy: string, requirements: Requirements): Judgement {
  const verdicts = sources.verdicts.filter((one) => one.policy === policy);
  return judgeOutcomes(outcomesOf(sources, policy), verdicts, requirements);
}

/** The outcomes are in the order of `failures`. There is one without a name if nothing failed, and none without a run. */
export function outcomesOf(
  sources: RecoverySources,
  policy: string,
  failures: readonly MeasuredFailure[] = recoveryTable(sources, policy)?.failures ?? [],
): PolicyOutcome[] {
  const { separateFailures = [] } = sources;
  const all = sources.runs.filter((run) => run.policy === policy);
  if (all.length === 0) return [];
  const verdicts = sources.verdicts.filter((one) => one.policy === policy);
  if (failures.length === 0 || (separateFailures.length < 2 && injectedIn(all).length === 0)) {
    // A step of a runbook can cause an outage without any failure.
    const [ofSteps] = failures;
    const doubts = ranked([
      ...(ofSteps?.rows.flatMap(rowReasons) ?? []),
      ...challengedReasons(
        reasonsInRuns(all, undefined, sources),
        sources.placements,
        policy,
        undefined,
        verdicts,
      ),
      ...lossesWithoutFailure(dataLosses(all), sources),
    ]);
    const harms = harmsIn(all.map(withoutStepRows), undefined, sources);
    return withVerdicts(
      [{ verdicts: [], ...(ofSteps && { course: ofSteps.course }), doubts, harms }],
      verdicts,
    );
  }
  const turns = groupedBy(all, ({ replication }) => failureOfRun(replication, separateFailures));
  const facts = failureFactsByName(sources);
  const outcomes = failures.map((measured): PolicyOutcome => {
    const runs = turns.get(measured.failure) ?? all;
    return {
      ...failuresIn(measured.failure, runs, facts, separateFailures),
      verdicts: [],
      course: measured.course,
      capacityCourse: measured.capacity.course,
      // The row of a failure that missed its turn says so itself.
      doubts: ranked(
        challengedReasons(
          reasonsInRuns(runs, measured, sources).filter(({ kind }) => kind !== "noFailure"),
          sources.placements,
          policy,
          separateFailures.length > 1 ? measured.failure : undefined,
          verdicts,
        ),
      ),
      harms: harmsIn(runs, measured, sources),
    };
  });
  return withVerdicts(outcomes, verdicts);
}

/** Joins the outcomes of single runs into those that {@link outcomesOf} finds in all of these runs. */
export function mergedOutcomes(outcomes: readonly PolicyOutcome[]): PolicyOutcome[] {
  const groups = groupedBy(outcomes, ({ failure, hasOwnRuns }) => (hasOwnRuns ? failure : undefined));
  return Array.from(groups.values(), (same): PolicyOutcome => {
    const injected = same.filter(({ doubts }) => !doubts?.some(({ kind }) => kind === "noFailure"));
    const holds = ({ kind, of }: Reason): boolean =>
      !UNANIMOUS_KINDS.includes(kind) ||
      (kind === "noFailure" ? same : injected).every(({ doubts }) =>
        doubts?.some((one) => one.kind === kind && one.of === of),
      );
    const occurred = new Map(same.flatMap((one) => one.occurred ?? []).map((one) => [one.name, one]));
    return {
      ...same.find(({ failure }) => failure !== undefined),
      occurred: [...occurred.values()],
      verdicts: [],
      course: worstCourse(same.flatMap(({ course }) => course ?? [])),
      capacityCourse: worstCourse(same.flatMap(({ capacityCourse }) => capacityCourse ?? [])),
      doubts: ranked(same.flatMap(({ doubts }) => doubts ?? [])).filter(holds),
      harms: same.flatMap(({ harms }) => harms ?? []),
    };
  });
}

/** `verdicts` are all of one policy. They replace those that the outcomes have. */
export function judgeOutcomes(
  outcomes: readonly PolicyOutcome[],
  verdicts: readonly ObjectiveMeasurement[],
  requirements: Requirements,
): Judgement {
  const parts = withVerdicts(outcomes, verdicts);
  const placed = new Set(parts.flatMap((part) => part.verdicts));
  // A required recovery has no verdict, so without this the lack of any run would count as a lack of harm.
  const noRun: Reason[] =
    outcomes.length === 0 && requirements.recovery ? [{ kind: "noRun", of: "cluster" }] : [];
  const rest = {
    verdicts: verdicts.filter((one) => !placed.has(one)),
    doubts: [...noRun, ...unmeasured(verdicts), ...untriedRequirements(outcomes, requirements)],
  };
  const judgement = combined([...parts, rest].map((part) => judge(part, requirements)));
  assert(judgement.result !== "met" || verdicts.every(({ met }) => met), "a pass meets every objective");
  return judgement;
}

/** An objective is tested if it was for any of its subjects, under any of its failures. */
function unmeasured(verdicts: readonly ObjectiveMeasurement[]): Reason[] {
  return [...groupedBy(verdicts, ({ objective }) => objective)].flatMap(([{ metric, of }, own]): Reason[] =>
    own.some((one) => isTested(one) || one.untested) ? [] : [{ kind: "unmeasured", of, metric }],
  );
}

function withVerdicts(
  outcomes: readonly PolicyOutcome[],
  verdicts: readonly ObjectiveMeasurement[],
): PolicyOutcome[] {
  const tried = verdicts.filter(({ untested }) => untested === undefined);
  const byFailure = groupedBy(tried, ({ failure }) => failure);
  return outcomes.map((outcome) => ({
    ...outcome,
    verdicts: outcome.hasOwnRuns ? (byFailure.get(outcome.failure) ?? []) : tried,
  }));
}
