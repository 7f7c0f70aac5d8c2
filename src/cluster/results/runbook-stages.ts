/**
 * Puts the runbooks that ended an outage into its `users` breakdown.
 *
 * The recovery waited for the last step that helped (runbook-credit.ts), and so for everything that precedes that step
 * in its runbook, or in another runbook for which it had to wait. These become the first stages. The time after the step
 * keeps the stages that the cluster went through by itself, whatever the runbook does meanwhile.
 */
import type { UserSpan } from "../../base/metrics/recovery-breakdown.js";
import { type FailureRow, outageStartUs, type Replication } from "../../base/metrics/replication.js";
import type { RunbookRun, RunbookStep } from "../../base/metrics/runbooks.js";
import type { Micros } from "../../base/units/time.js";
import { hasAwaited, hasHelped, type OutageEvidence } from "./runbook-credit.js";

type Run = Pick<Replication, "failures" | "runbooks" | "causes" | "conditions" | "pods" | "backends">;

/** A step that acted during the outage. */
interface Action {
  readonly runbook: RunbookRun;
  readonly step: RunbookStep;
  readonly doneUs: Micros;
  readonly isHelp: boolean;
}

/** The end of a stage, from the start of the run. */
type StageEnd = Omit<UserSpan, "fromUs" | "toUs"> & { readonly atUs: Micros };

/** `neededBy` returns a workload and all those that it calls. */
export function withRunbookStages(
  run: Run,
  neededBy: (workload: string) => ReadonlySet<string>,
): FailureRow[] {
  return run.failures.map((row) => {
    const fromUs = outageStartUs(row);
    const untilUs = fromUs + (row.rtoUs ?? 0);
    const steps = (run.runbooks ?? []).flatMap((runbook) =>
      runbook.steps
        .filter(
          ({ actedUs = -1, endUs }) => actedUs >= 0 && actedUs <= untilUs && (endUs ?? untilUs) >= fromUs,
        )
        .map((step) => ({ runbook, step, doneUs: Math.min(step.endUs ?? untilUs, untilUs) })),
    );
    if (untilUs === fromUs || steps.length === 0) return row;
    const evidence = evidenceOf(run, row, neededBy(row.workload));
    const actions = steps
      .map((one) => ({ ...one, isHelp: hasHelped(one.step, evidence) }))
      .sort((a, b) => a.doneUs - b.doneUs);
    return { ...row, users: spansOf(row, actions) };
  });
}

function evidenceOf(run: Run, row: FailureRow, called: ReadonlySet<string>): OutageEvidence {
  const fromUs = outageStartUs(row);
  const untilUs = fromUs + (row.rtoUs ?? 0);
  const causes = (run.causes ?? []).filter(
    (cause) =>
      run.backends?.[cause.of]?.includes(row.workload) && cause.fromUs < untilUs && cause.untilUs > fromUs,
  );
  // The causes also name what requests need without calling it, such as an ingress controller.
  const needed = new Set([...called, ...causes.map(({ object }) => object)]);
  return {
    stages: (row.users ?? []).map(({ stage }) => stage),
    causes,
    conditions: (run.conditions ?? []).filter(({ of }) => of === "etcd" || needed.has(of)),
    pods: run.pods.filter(
      ({ workload, readyUs }) =>
        needed.has(workload) && readyUs !== null && readyUs > fromUs && readyUs <= untilUs,
    ),
  };
}

/** `actions` are in the order in which they were done. */
function spansOf(row: FailureRow, actions: readonly Action[]): readonly UserSpan[] {
  const { atUs, endedUs, users = [] } = row;
  const last = actions.findLast(({ isHelp }) => isHelp);
  if (last === undefined) return users;
  const own = users.map(({ stage, toUs }): StageEnd => ({ stage, atUs: atUs + toUs }));
  const repair = own.find((end) => end.stage === "repaired" && end.atUs === endedUs);
  // The outage outlasted all the help, and only the repair ended it.
  if (repair !== undefined && repair.atUs > last.doneUs) return users;
  const helped = runbookEnds(last, actions);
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
function runbookEnds(last: Action, actions: readonly Action[]): StageEnd[] {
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
    const awaited = others.findLast((one) => hasAwaited(step, one.step));
    if (awaited !== undefined) return [...runbookEnds(awaited, actions), ...ends.slice(index)];
  }
  const earlier = others.findLast(({ isHelp, doneUs }) => isHelp && doneUs <= sinceUs);
  return [
    ...(earlier === undefined ? [] : runbookEnds(earlier, actions)),
    { stage: "triggered", runbook, atUs: triggeredUs },
    { stage: "reacted", runbook, atUs: steps[0]?.startUs ?? triggeredUs },
    ...ends,
  ];
}
