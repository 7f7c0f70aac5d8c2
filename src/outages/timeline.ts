/** Builds the {@link RecoveryTimeline} of a failure from its worst run. */
import { recoveryIn } from "../base/metrics/outage-ends.ts";
import { fittingFraction } from "../base/metrics/remaining-capacity.ts";
import {
  type FailureRow,
  type InjectedFailure,
  isOfStep,
  outageStartUs,
} from "../base/metrics/replication.ts";
import { idleSinceUs, interventionOf, type RunbookRun, type RunbookStep } from "../base/metrics/runbooks.ts";
import { qualifiedName } from "../base/metrics/subject.ts";
import { isStep } from "../base/step-kinds.ts";
import { type Micros, SECOND } from "../base/units/time.ts";
import { type OutageStage, stagesOf } from "./diagnosis/stages.ts";
import { type OutageRun, recoveryTimeOf, rowsOf, withFailuresFirst } from "./recovery-time.ts";
import type {
  CarriedLoad,
  RecoveryTimeline,
  TimelineStage,
  TimelineStep,
  WayBack,
} from "./timeline-types.ts";
import type { TrialFacts } from "./trial-facts.ts";
import type { FailureOutcome, RecoveryRow } from "./types.ts";

/** `shown` is the row whose recovery the results describe. They are empty if they do not apply. */
export function disasterResults(
  all: readonly OutageRun[],
  { of, rto }: Pick<RecoveryRow, "of" | "rto">,
  facts: TrialFacts,
): Pick<FailureOutcome, "timeline" | "carriedLoad"> {
  const runs = all.map(withFailuresFirst);
  const run = runs.find(({ replication }) => replication === rto?.replication) ?? runs[0];
  if (run === undefined) return {};
  const shown = { of, rto: rto?.step === undefined ? rto : recoveryTimeOf(run, of, facts) };
  const { row, failure } = failureBehind(run, shown);
  if (failure === undefined) return {};
  const stages = row && shown.rto?.course === "recovers" ? recoveryStages(run, row, shown.of) : [];
  const timeline = timelineOf(run, failure, stages, facts);
  // Pods pack differently in each run, so the slowest run need not be the one that carries the least.
  const others = runs.filter((other) => other !== run && other.facts.remainingCapacity?.length);
  const [carriedLoad] = [
    carriedLoadOf(run, shown),
    ...others.map((one) =>
      carriedLoadOf(one, { of: shown.of, rto: shown.rto && recoveryTimeOf(one, shown.of, facts) }),
    ),
  ]
    .filter((one) => one !== undefined)
    .sort((a, b) => finalFraction(a) - finalFraction(b));
  return {
    ...(timeline && { timeline: { of: shown.of, ...timeline } }),
    ...(carriedLoad && { carriedLoad }),
  };
}

/** The measure of the capacity that is left, which every command shows and judges. */
export function finalFraction({ fraction, later }: CarriedLoad): number {
  return later?.fraction ?? fraction;
}

function failureBehind(run: OutageRun, { of, rto }: Pick<RecoveryRow, "of" | "rto">) {
  const row = rowsOf(run, of).find((one) => recoveryIn(one, of).rtoUs / SECOND === rto?.value);
  return { row, failure: row ?? run.failures[0] ?? run.unfelt?.[0] };
}

/** Returns nothing unless a runbook helped. A Service can recover before the others of its workload. */
function recoveryStages(run: OutageRun, row: FailureRow, service: string): TimelineStage[] {
  const { rtoUs, outageAfterUs = 0, users = row.users ?? [] } = recoveryIn(row, service);
  const untilUs = outageAfterUs + rtoUs;
  const spans = users.filter(({ fromUs, toUs }) => fromUs >= outageAfterUs && toUs <= untilUs);
  const head = spans.slice(0, spans.findLastIndex(({ stage }) => stage === "step") + 1);
  const last = head.at(-1);
  if (last === undefined || head[0]?.fromUs !== outageAfterUs) return [];
  const period = { fromUs: row.atUs + last.toUs, untilUs: row.atUs + untilUs, ongoing: false };
  const causes = run.causes.filter(({ of }) => of === service);
  let atUs = last.toUs;
  const tail = stagesOf(run, causes, [period]).map(({ stage, durationUs }) => {
    atUs += durationUs;
    const isRestoring = WAITS_FOR_STORE.includes(stage) && isDamagedAt(run, row.atUs + atUs - durationUs);
    return { stage: isRestoring ? ("restored" as const) : stage, fromUs: atUs - durationUs, toUs: atUs };
  });
  return [...head, ...tail].map(({ fromUs, toUs, ...stage }) => ({
    ...stage,
    fromSeconds: fromUs / SECOND,
    toSeconds: toUs / SECOND,
  }));
}

/** No failover undoes a damage. After its restore, these stages wait for the replicas that must confirm writes. */
const WAITS_FOR_STORE: readonly OutageStage[] = ["failover", "writable", "primary", "quorum"];

function isDamagedAt({ conditions = [] }: OutageRun, us: Micros): boolean {
  return conditions.some(
    ({ condition, fromUs, untilUs }) =>
      condition === "dataDamaged" && fromUs <= us && us < (untilUs ?? Infinity),
  );
}

function timelineOf(
  run: OutageRun,
  failure: InjectedFailure,
  stages: readonly TimelineStage[],
  facts: TrialFacts,
): Omit<RecoveryTimeline, "of"> | undefined {
  const { atUs, endedUs } = failure;
  const { runbooks: planned = [] } = facts;
  const names = new Set([...planned, ...stages.flatMap(({ runbook }) => runbook ?? [])]);
  if (names.size === 0) return undefined;
  // What begins after a further failure belongs to that one.
  const overUs = Math.max(endedUs ?? Infinity, atUs + (stages.at(-1)?.toSeconds ?? 0) * SECOND);
  const nextUs = run.failures.find((one) => one.atUs > overUs && !isOfStep(one))?.atUs ?? Infinity;
  const runbooks = (run.runbooks ?? []).filter(
    ({ actor, triggeredUs, endUs }) =>
      names.has(actor) && (endUs ?? Infinity) >= atUs && triggeredUs < nextUs,
  );
  const steps = runbooks
    .flatMap((one) => stepsOf(run, one, atUs, stages))
    .sort((a, b) => a.fromSeconds - b.fromSeconds);
  const repairedSeconds = endedUs === null ? null : (endedUs - atUs) / SECOND;
  const wayBack = repairedSeconds === null ? null : wayBackOf(steps, repairedSeconds);
  const withoutSteps = (hasEnded: boolean): string[] =>
    runbooks.flatMap(({ actor, steps: own, endUs }) =>
      own.length === 0 && (endUs !== null) === hasEnded ? actor : [],
    );
  const unfinished = unfinishedRunbooks(failure, runbooks, run.facts.pendingRunbooks ?? [], facts);
  return {
    replication: run.replication,
    stages,
    steps: steps.filter((step) => !wayBack?.steps.includes(step)),
    repairedSeconds,
    wayBack,
    notTriggered: planned.filter((name) => !run.runbooks?.some(({ actor }) => actor === name)),
    calledOff: withoutSteps(true),
    undecided: withoutSteps(false),
    ...(unfinished.length > 0 && { unfinished }),
  };
}

/** A runbook acts even if the Services have recovered without it. Only a repair before its first step calls it off. */
function unfinishedRunbooks(
  { atUs, endedUs }: InjectedFailure,
  executions: readonly RunbookRun[],
  pending: readonly string[],
  { disruptiveRunbooks = [], horizonUs }: TrialFacts,
): string[] {
  const isLasting = endedUs === null;
  return disruptiveRunbooks.flatMap(({ name, lastStep, forUs }) => {
    const own = executions.filter(({ actor }) => actor === name);
    const mayTrigger = pending.includes(name) || (forUs !== undefined && atUs + forUs >= horizonUs);
    if (own.length === 0) return isLasting && mayTrigger ? name : [];
    const isAhead = (one: RunbookRun): boolean =>
      idleSinceUs(one) === undefined &&
      (isLasting || one.steps.length > 0) &&
      (one.steps[lastStep]?.endUs ?? null) === null;
    return own.some(isAhead) ? name : [];
  });
}

function stepsOf(
  run: OutageRun,
  { actor, steps }: RunbookRun,
  atUs: Micros,
  stages: readonly TimelineStage[],
): TimelineStep[] {
  return steps.flatMap((step) => {
    const { kind, text, startUs, endUs, isNotNeeded, refusal, reason } = step;
    if (endUs !== null && endUs < atUs) return [];
    const fromSeconds = Math.max(0, startUs - atUs) / SECOND;
    const toSeconds = endUs === null ? null : (endUs - atUs) / SECOND;
    const isStage = stages.some(
      (one) =>
        one.runbook === actor &&
        one.step === text &&
        one.toSeconds >= fromSeconds &&
        one.toSeconds <= (toSeconds ?? Infinity),
    );
    const pauseUs = kind === "switchover" ? pauseOf(run, step) : 0;
    return {
      runbook: actor,
      kind,
      step: text,
      fromSeconds,
      toSeconds,
      isStage,
      ...(isNotNeeded && { isNotNeeded }),
      ...(refusal && { refusal }),
      ...(reason && { reason }),
      ...(pauseUs > 0 && { pauseSeconds: pauseUs / SECOND }),
    };
  });
}

/** The conditions leave out a short period, and the causes one in which no request needed the store. */
function pauseOf({ conditions = [], causes }: OutageRun, step: RunbookStep): Micros {
  const change = interventionOf(step, conditions);
  if (change === undefined) return 0;
  const periods = [
    ...conditions.filter(({ condition, of }) => condition === "noPrimary" && of === change.of),
    ...causes.filter(({ kind, object }) => kind === "noPrimary" && object === change.of),
  ].filter(({ fromUs }) => fromUs >= change.fromUs && fromUs <= (change.untilUs ?? Infinity));
  const startUs = periods.reduce((first, { fromUs }) => Math.min(first, fromUs), Infinity);
  return periods.reduce((longest, { untilUs }) => Math.max(longest, (untilUs ?? startUs) - startUs), 0);
}

/** Without a returning step, those after a repair only continue the response to the failure. */
function wayBackOf(all: readonly TimelineStep[], repairedSeconds: number): WayBack | null {
  const steps = all.filter(
    ({ kind, fromSeconds, toSeconds, isStage }) =>
      !isStage && (kind === "waitUntil" ? (toSeconds ?? Infinity) : fromSeconds) >= repairedSeconds,
  );
  if (!steps.some(({ kind }) => isStep(kind, "returning"))) return null;
  const isComplete = steps.every(({ toSeconds, refusal }) => toSeconds !== null && refusal === undefined);
  const lastSeconds = steps.reduce((latest, { toSeconds }) => Math.max(latest, toSeconds ?? 0), 0);
  return {
    repairedSeconds,
    seconds: isComplete ? lastSeconds - repairedSeconds : null,
    steps,
  };
}

function carriedLoadOf(
  run: OutageRun,
  { of, rto }: Pick<RecoveryRow, "of" | "rto">,
): CarriedLoad | undefined {
  const { facts, series, causes } = run;
  const { row, failure } = failureBehind(run, { of, rto });
  if (failure === undefined) return undefined;
  const { atUs } = failure;
  const recovery = row && rto?.course === "recovers" ? recoveryIn(row, of) : undefined;
  const recoveredUs = recovery && outageStartUs({ atUs, ...recovery }) + recovery.rtoUs;
  // Of failures that begin together, the last has seen all lost nodes.
  const { fits = [], unlimited = [] } = facts.remainingCapacity?.findLast((loss) => loss.atUs === atUs) ?? {};
  const [then, last] = [fits.findLast(({ fromUs }) => fromUs <= (recoveredUs ?? Infinity)), fits.at(-1)];
  if (then === undefined || last === undefined) return undefined;
  const fit = fittingFraction(last.bottleneck) < fittingFraction(then.bottleneck) ? last : then;
  const { bottleneck, cores, withoutNodes, clusters } = fit;
  const [fraction, lastFraction] = [fittingFraction(bottleneck), fittingFraction(last.bottleneck)];
  const grown =
    fits.find((one) => one.fromUs >= fit.fromUs && fittingFraction(one.bottleneck) === lastFraction) ?? last;
  const isOverloaded = causes.some((one) => one.of === of && one.ongoing && one.effect === "overload");
  const served = series?.rows.at(-1)?.[series.columns.indexOf(`availability/${qualifiedName(of)}`)];
  return {
    fraction,
    bottleneck,
    ...(cores && { cores }),
    withoutNodes,
    ...(clusters && { clusters }),
    isAssumed:
      recoveredUs !== undefined &&
      fraction < 1 &&
      unlimited.some((workload) => bottleneck?.workloads.includes(workload)),
    ...(lastFraction > fraction && {
      later: {
        fraction: lastFraction,
        seconds: (grown.fromUs - atUs) / SECOND,
        ...(last.clusters && { clusters: last.clusters }),
      },
    }),
    ...(isOverloaded && served !== undefined && { served }),
  };
}
