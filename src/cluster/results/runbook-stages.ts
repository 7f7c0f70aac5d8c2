/**
 * Records which outages a runbook ended, and puts its steps into their `users` breakdowns.
 *
 * The recovery waited for the last step that helped (runbook-credit.ts), and so for everything that precedes that step
 * in its runbook, or in another runbook for which it had to wait. These become the first stages. The time after the step
 * keeps the stages that the cluster went through by itself, whatever the runbook does meanwhile.
 */
import { type ConditionRow, isQuorumOutage } from "../../base/metrics/conditions.ts";
import type { UserSpan } from "../../base/metrics/recovery-breakdown.ts";
import type { FailureRow, Replication, ServiceRecovery } from "../../base/metrics/replication.ts";
import type { EndedOutage } from "../../base/metrics/runbooks.ts";
import { type Micros, SECOND } from "../../base/units/time.ts";
import type { Model } from "../model/model.ts";
import type { PairedRuns } from "../paired-runs.ts";
import type { SuccessHistory } from "../requests/success-history.ts";
import { type ComparedRun, comparedRun, type Period, quorumOutage, serviceOutage } from "./paired-periods.ts";
import { type Action, type Credit, RunbookCredit } from "./runbook-credit.ts";

interface Outage {
  /** The row that describes it. */
  readonly row: FailureRow | ServiceRecovery | ConditionRow;
  readonly period: Period;
  readonly subjects: readonly Omit<EndedOutage, "untilUs">[];
}

/** The end of a stage, from the start of the run. */
type StageEnd = Omit<UserSpan, "fromUs" | "toUs"> & { readonly atUs: Micros };

export function withRunbookStages(
  run: Replication,
  histories: ReadonlyMap<string, SuccessHistory>,
  model: Model,
  paired: PairedRuns,
): Replication {
  const actual = comparedRun(run, histories, model.horizonUs);
  const search = new RunbookCredit(model, actual, paired);
  const outages = endedOutages(run, model);
  const credits = new Map(outages.map(({ row, period }) => [row, search.of(period, "rtoUs" in row)]));
  const endedByRunbooks = outages.flatMap(({ row, period: { untilUs }, subjects }) =>
    credits.get(row) === undefined ? [] : subjects.map((subject) => ({ ...subject, untilUs })),
  );
  const periods = new Map(outages.map(({ row, period }) => [row, period]));
  const stagesOf = (failure: FailureRow, row: Outage["row"]): readonly UserSpan[] => {
    const [credit, period] = [credits.get(row), periods.get(row)];
    const ignoresRepair = credit && period && wasUpAtRepair(failure, period, actual);
    return spansOf(failure, credit, ignoresRepair);
  };
  const failures = run.failures.map((row) => {
    if (![row, ...(row.services ?? [])].some((one) => credits.get(one))) return row;
    const services = row.services?.map((one) => ({
      ...one,
      users: stagesOf({ ...row, rtoUs: one.rtoUs, outageAfterUs: one.outageAfterUs ?? 0 }, one),
    }));
    return { ...row, users: stagesOf(row, row), ...(services && { services }) };
  });
  return { ...run, failures, facts: { ...run.facts, endedByRunbooks } };
}

/** Without a repair, an outage that has ended counts as recovered, whether or not a runbook gets the credit. */
export function hasRepair({ failures, unfelt = [] }: Replication): boolean {
  return (
    [...failures, ...unfelt].some(({ endedUs }) => endedUs !== null) ||
    failures.some(({ users }) => users?.some(({ stage }) => stage === "repaired"))
  );
}

/** Returns the outages of workloads, Services and quorums, from the longest to the shortest. */
function endedOutages(
  { failures, conditions = [], backends = {} }: Replication,
  { metrics }: Model,
): Outage[] {
  const ofUsers = failures.flatMap((failure) =>
    [failure, ...(failure.services ?? [])].flatMap((row) => {
      if (row.censored || !row.rtoUs) return [];
      const services =
        "of" in row ? [row.of] : Object.keys(backends).filter((of) => backends[of]?.includes(row.workload));
      // A store outside the cluster needs no Service to have an outage.
      if (services.length === 0) services.push(failure.workload);
      const subjects = "services" in row ? [] : services.map((of) => ({ of }));
      return { row, period: serviceOutage(failure, row, services, metrics), subjects };
    }),
  );
  const ofQuorums = conditions.filter(isQuorumOutage).flatMap((row) => {
    const { of, cluster, untilUs } = row;
    const subjects = [{ of, ...(cluster !== undefined && { cluster }) }];
    return untilUs === null ? [] : { row, period: quorumOutage(row, untilUs), subjects };
  });
  const lengthOf = ({ period }: Outage): Micros => period.untilUs - period.fromUs;
  return [...ofUsers, ...ofQuorums].sort((a, b) => lengthOf(b) - lengthOf(a));
}

/**
 * Whether the requests succeeded again when the repair came, so that the rest of the outage is a relapse, as when
 * returning members get requests too early. Behind a degraded link, such a pause is no recovery.
 */
function wasUpAtRepair({ kind, endedUs }: FailureRow, period: Period, run: ComparedRun): boolean {
  if (kind === "slow" || endedUs === null || endedUs - SECOND <= period.fromUs) return false;
  return period.measure(run, endedUs).lengthUs === period.measure(run, endedUs - SECOND).lengthUs;
}

export function spansOf(
  row: FailureRow,
  credit: Credit | undefined,
  ignoresRepair = false,
): readonly UserSpan[] {
  const { atUs, endedUs, users = [] } = row;
  const last = credit?.actions.at(-1);
  if (credit === undefined || last === undefined) return users;
  // A Service can recover before its workload.
  const untilUs = (row.outageAfterUs ?? 0) + (row.rtoUs ?? 0);
  // The last stage always stays, so that the stages add up to the recovery time.
  const own = users
    .filter(
      ({ stage, toUs }) => toUs === untilUs || (toUs < untilUs && !(ignoresRepair && stage === "repaired")),
    )
    .map(({ stage, toUs }): StageEnd => ({ stage, atUs: atUs + toUs }));
  const repair = own.find((end) => end.stage === "repaired" && end.atUs === endedUs);
  // The outage outlasted all the help, and only the repair ended it.
  if (repair !== undefined && repair.atUs > last.doneUs) return users;
  const helped = runbookEnds(last, credit);
  const ends = [
    ...(repair !== undefined && hasWaitedFor(repair.atUs, last)
      ? [repair, ...helped.filter((end) => end.atUs > repair.atUs)]
      : helped),
    ...own.filter((end) => end.atUs > last.doneUs),
  ];
  const spans: UserSpan[] = [];
  let fromUs = row.outageAfterUs ?? 0;
  for (const { atUs: endUs, ...stage } of ends) {
    const toUs = endUs - atUs;
    // A step is listed even if it takes no time.
    if (toUs < fromUs || (toUs === fromUs && stage.stage !== "step")) continue;
    spans.push({ ...stage, fromUs, toUs });
    fromUs = toUs;
  }
  return spans;
}

function hasWaitedFor(repairUs: Micros, { runbook, doneUs }: Action): boolean {
  return (
    runbook.sinceUs >= repairUs ||
    runbook.steps.some(
      ({ kind, startUs, endUs }) =>
        kind === "waitUntil" && startUs <= repairUs && endUs !== null && endUs >= repairUs && endUs <= doneUs,
    )
  );
}

/** Returns the stages up to `last`. Another runbook precedes it if a step waited for it, or if it helped before. */
function runbookEnds(last: Action, credit: Credit): StageEnd[] {
  const { actions } = credit;
  const { actor: runbook, sinceUs, triggeredUs, steps: all } = last.runbook;
  const steps = all.slice(0, all.indexOf(last.step) + 1);
  const ends = steps.map(
    ({ text, endUs }): StageEnd => ({
      stage: "step",
      runbook,
      step: text,
      atUs: Math.min(endUs ?? last.doneUs, last.doneUs),
    }),
  );
  const others = actions.slice(0, actions.indexOf(last)).filter((one) => one.runbook !== last.runbook);
  for (const [index, step] of [...steps.entries()].reverse()) {
    const { kind, actedUs = Infinity, endUs } = step;
    if (kind === "wait" || endUs === null) continue;
    const awaited = others.findLast(
      (one) =>
        one.doneUs > actedUs && one.doneUs <= endUs && credit.needs(one, { runbook: last.runbook, step }),
    );
    if (awaited !== undefined) return [...runbookEnds(awaited, credit), ...ends.slice(index)];
  }
  const earlier = others.findLast((one) => one.doneUs <= sinceUs && credit.needs(one));
  return [
    ...(earlier === undefined ? [] : runbookEnds(earlier, credit)),
    { stage: "triggered", runbook, atUs: triggeredUs },
    { stage: "reacted", runbook, atUs: steps[0]?.startUs ?? triggeredUs },
    ...ends,
  ];
}
