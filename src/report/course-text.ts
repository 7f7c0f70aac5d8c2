/** Puts the timeline of a disaster into rows, for the terminal and the pages. */
import { isStep } from "../base/step-kinds.ts";
import { secondsText } from "../base/units/duration-text.ts";
import { sumOf } from "../base/units/lists.ts";
import { countText, listText, nameText } from "../base/words.ts";
import type { RecoveryTimeline, TimelineStage, TimelineStep, WayBack } from "../outages/timeline-types.ts";
import type { FailureOutcome } from "../outages/types.ts";
import { STAGE_ENDS } from "./phrases/stages.ts";

export interface CourseTable {
  readonly title: string;
  readonly rows: readonly CourseRow[];
}

export interface CourseRow {
  /** `cluster` is a stage that needs no operator, and `aside` a step for which the recovery did not wait. */
  readonly kind: "wait" | "step" | "cluster" | "aside";
  /** The time since the failure. */
  readonly start: string;
  readonly length: string;
  readonly seconds: number;
  readonly text: string;
}

/** The times are in seconds after the failure. */
interface Entry extends Pick<CourseRow, "kind"> {
  readonly from: number;
  readonly to: number | null;
  readonly text: string;
  /** The entries that were merged into this one. */
  readonly parts?: Entry[];
  /** An entry with a remark is never merged. */
  readonly remark?: string | undefined;
  readonly isNotNeeded?: boolean;
  /** The length of a pause of writes that is shorter than the second to which the times are rounded. */
  readonly briefSeconds?: number;
  /** For an `aside`: how it relates to the RTO. */
  readonly relation?: string;
}

const UNTIL_FIRST_STEP = "until the first step begins";

/** Returns the failures under which a runbook performed a step. Those that it ended come first, the slowest in front. */
export function withCourses(failures: readonly FailureOutcome[]): FailureOutcome[] {
  const secondsOf = ({ timeline }: FailureOutcome): number => lengthOfStages(timeline?.stages ?? []);
  return failures
    .filter(
      ({ timeline }) => timeline !== undefined && (timeline.steps.length > 0 || timeline.wayBack !== null),
    )
    .sort((a, b) => Math.round(secondsOf(b) / 60) - Math.round(secondsOf(a) / 60));
}

/** Neighbouring rows are merged until there are at most `max`, as far as that is possible. */
export function recoveryCourse(outcome: FailureOutcome, max = Infinity): CourseTable | undefined {
  const { timeline } = outcome;
  if (timeline === undefined || timeline.steps.length === 0) return undefined;
  const { stages, steps } = timeline;
  const hasSeveral = new Set(steps.map(({ runbook }) => runbook)).size > 1;
  const waitedSeconds = stages.length > 0 ? 0 : (steps[0]?.fromSeconds ?? 0);
  const entries: Entry[] = [
    ...(waitedSeconds >= 1
      ? [{ kind: "wait", from: 0, to: waitedSeconds, text: UNTIL_FIRST_STEP } as const]
      : []),
    ...stages.map((stage) => stageEntry(stage, hasSeveral, steps)),
    ...steps.flatMap((step) => (stages.length > 0 ? asideEntries(step, stages) : stepEntry(step, "step"))),
  ];
  return { title: `Under ${outcome.failure}, ${titleClause(outcome, timeline)}`, rows: rowsOf(entries, max) };
}

/** `unfinished` ends the title if the run was too short. */
export function wayBackCourse(
  { timeline }: FailureOutcome,
  max = Infinity,
  unfinished = "needs a longer --horizon",
): CourseTable | undefined {
  if (!timeline?.wayBack) return undefined;
  const { repairedSeconds, steps } = timeline.wayBack;
  const firstSeconds = Math.max(repairedSeconds, steps[0]?.fromSeconds ?? 0);
  const entries: Entry[] = [
    { kind: "wait", from: repairedSeconds, to: firstSeconds, text: UNTIL_FIRST_STEP },
    ...steps.map((step) =>
      stepEntry({ ...step, fromSeconds: Math.max(step.fromSeconds, repairedSeconds) }, "step"),
    ),
  ];
  return { title: wayBackTitle(timeline.wayBack, unfinished), rows: rowsOf(entries, max) };
}

function wayBackTitle({ repairedSeconds, seconds, steps }: WayBack, unfinished: string): string {
  const repair = `the repair at ${timeText(repairedSeconds)}`;
  if (seconds !== null) return `The way back to normal operation takes ${timeText(seconds)} from ${repair}`;
  const isRefused = steps.some(({ refusal }) => refusal !== undefined);
  return `The way back from ${repair} ${isRefused ? "stopped halfway" : unfinished}`;
}

function titleClause({ rows }: FailureOutcome, { of, stages, steps }: RecoveryTimeline): string {
  const rto = rows.find((row) => row.of === of)?.rto;
  const names = [...new Set((stages.length > 0 ? stages : steps).flatMap(({ runbook }) => runbook ?? []))];
  const runbooks = `${names.length > 1 ? "runbooks" : "runbook"} ${listText(names.map((name) => `"${name}"`))}`;
  if (stages.length > 0)
    return `${nameText(of)} recovers in ${secondsText(lengthOfStages(stages))} by ${runbooks}`;
  if (rto?.course === "untilRepair")
    return `${runbooks} did not end the outage of ${nameText(of)}${rto.end === "repair" ? " before a repair" : ""}`;
  const isCause = steps.some(({ kind, fromSeconds }) => fromSeconds === 0 && isStep(kind, "interrupts"));
  if (rto?.end === "automatic" && rto.value > 0 && !isCause)
    return `${nameText(of)} recovered without the help of ${runbooks}`;
  return `${runbooks} performed these steps`;
}

function lengthOfStages(stages: readonly TimelineStage[]): number {
  return (stages.at(-1)?.toSeconds ?? 0) - (stages[0]?.fromSeconds ?? 0);
}

function stageEntry(
  { stage, runbook, step, fromSeconds: from, toSeconds: to }: TimelineStage,
  namesRunbook: boolean,
  steps: readonly TimelineStep[],
): Entry {
  if (step !== undefined) {
    const performed = steps.findLast(
      (candidate) =>
        candidate.runbook === runbook &&
        candidate.step === step &&
        (candidate.fromSeconds < to || candidate.fromSeconds === from),
    );
    return { kind: "step", from, to, text: step, isNotNeeded: performed?.isNotNeeded === true };
  }
  if (stage === "reacted") return { kind: "wait", from, to, text: "to decide" };
  const event =
    stage === "triggered" && namesRunbook ? `runbook "${runbook}" is triggered` : STAGE_ENDS[stage];
  return { kind: stage === "triggered" ? "wait" : "cluster", from, to, text: `until ${event}` };
}

/**
 * The recovery may have needed a step that ended while it waited for another runbook, and would have waited for it too
 * if it had been slower. A step that only waits says nothing.
 */
function asideEntries(step: TimelineStep, stages: readonly TimelineStage[]): Entry[] {
  const { kind, isStage, fromSeconds, toSeconds } = step;
  if (isStage || kind === "wait" || kind === "waitUntil") return [];
  const helpedSeconds = stages.findLast(({ stage }) => stage === "step")?.toSeconds ?? 0;
  const isParallel = fromSeconds < helpedSeconds && (toSeconds ?? Infinity) <= helpedSeconds;
  return [{ ...stepEntry(step, "aside"), relation: isParallel ? "in parallel" : "not in the RTO" }];
}

function stepEntry(
  { step, fromSeconds, toSeconds, isNotNeeded, refusal, pauseSeconds }: TimelineStep,
  kind: Entry["kind"],
): Entry {
  const isAllPause = (pauseSeconds ?? 0) > (toSeconds ?? Infinity) - fromSeconds - 1;
  const pause =
    pauseSeconds && `planned pause of writes${isAllPause ? "" : `: ${secondsText(pauseSeconds)}`}`;
  return {
    kind,
    from: fromSeconds,
    to: toSeconds,
    text: step,
    isNotNeeded: isNotNeeded === true,
    remark: refusal ? "refused" : pause || undefined,
    ...(pauseSeconds && pauseSeconds < 1 && isAllPause && { briefSeconds: pauseSeconds }),
  };
}

/** The ends are rounded, and not the lengths, so that the rows add up and a step of 2m stays 2m. */
function rowsOf(all: readonly Entry[], max: number): CourseRow[] {
  const isShort = all.every(({ to }) => to !== null && to < 10);
  const rounded = (seconds: number): number => (isShort ? seconds : Math.round(seconds));
  const entries = all
    .map((entry) => ({
      ...entry,
      from: rounded(entry.from),
      to: entry.to === null ? null : rounded(entry.to),
    }))
    .filter(({ kind, from, to }) => to !== from || kind === "step" || kind === "aside");
  return merged(entries, max).map((entry) => {
    const { kind, from, to, remark, relation, briefSeconds, parts = [entry] } = entry;
    const remarks = [remark, notNeededText(parts), relation].filter((note) => note !== undefined);
    const text = kind === "step" || kind === "aside" ? stepsText(parts, lengthOf(entry)) : waitText(parts);
    return {
      kind,
      start: secondsText(from),
      length: to === null ? "not ended" : secondsText(briefSeconds ?? to - from),
      seconds: (to ?? from) - from,
      text: `${text}${remarks.length === 0 ? "" : ` (${remarks.join("; ")})`}`,
    };
  });
}

function notNeededText(parts: readonly Entry[]): string | undefined {
  const count = parts.filter(({ isNotNeeded }) => isNotNeeded).length;
  if (count === 0) return undefined;
  return count === parts.length ? "not needed" : `${count} not needed`;
}

/** A longer text would take a second line in the terminal, so that merging would save none. */
const TEXT_LENGTH_MAX = 50;

/** A row of several steps names the longest, with its own time unless it takes all of the row's `seconds`. */
function stepsText(steps: readonly Entry[], seconds: number): string {
  const all = steps.map(({ text }) => text).join(" and ");
  if (steps.length === 1 || (steps.length === 2 && all.length <= TEXT_LENGTH_MAX)) return `to ${all}`;
  const longest = longestOf(steps);
  return lengthOf(longest) === seconds
    ? `to ${longest.text} (+ ${countText(steps.length - 1, "step")})`
    : `for ${steps.length} steps (${secondsText(lengthOf(longest))} to ${longest.text})`;
}

/** A row of several waits names the one that takes most of the time, or else the last that takes a tenth. */
function waitText(waits: readonly Entry[]): string {
  const [longest, seconds] = [longestOf(waits), sumOf(waits, lengthOf)];
  const lastLong = waits.findLast((one) => 10 * lengthOf(one) >= seconds);
  const named = 2 * lengthOf(longest) > seconds ? longest : (lastLong ?? longest);
  return named === waits.at(-1) ? named.text : `mostly ${named.text}`;
}

function longestOf(entries: readonly Entry[]): Entry {
  return entries.reduce((a, b) => (lengthOf(b) > lengthOf(a) ? b : a));
}

function lengthOf({ from, to }: Entry): number {
  return (to ?? from) - from;
}

/** Merges the shortest pair of like entries first, but two long steps only if no other pair is left. */
function merged(all: readonly Entry[], max: number): readonly Entry[] {
  const entries = [...all];
  const costAt = (index: number): number => mergeCost(entries[index], entries[index + 1]);
  // A runbook can have thousands of steps, so only the costs beside a merged pair are computed again.
  const costs = entries.map((_, index) => costAt(index));
  let lowest = Number.NEGATIVE_INFINITY;
  while (entries.length > max) {
    if (!costs.includes(lowest)) lowest = costs.reduce((a, b) => Math.min(a, b));
    const index = costs.indexOf(lowest);
    const [first, next] = entries.slice(index, index + 2);
    if (first === undefined || next === undefined || lowest === Number.POSITIVE_INFINITY) break;
    const parts = first.parts ?? [first];
    for (const part of next.parts ?? [next]) parts.push(part);
    entries.splice(index, 2, { ...first, to: Math.max(first.to ?? 0, next.to ?? 0), parts });
    costs.splice(index, 2, costAt(index));
    if (index > 0) costs[index - 1] = costAt(index - 1);
    lowest = Math.min(lowest, costAt(index - 1), costAt(index));
  }
  return entries;
}

/** It is longer than any run. */
const LONG_PAIR_SECONDS = 1e12;
const LONG_STEP_SECONDS = 60;

/** The length of the merged entry, or infinity if the two cannot be merged. */
function mergeCost(first: Entry | undefined, next: Entry | undefined): number {
  const never = Number.POSITIVE_INFINITY;
  if (first === undefined || next === undefined) return never;
  if (first.kind !== next.kind || first.kind === "wait" || first.remark || next.remark) return never;
  if (first.to === null || next.to === null || first.relation !== next.relation) return never;
  const areLong = first.kind === "step" && Math.min(lengthOf(first), lengthOf(next)) >= LONG_STEP_SECONDS;
  return Math.max(first.to, next.to) - first.from + (areLong ? LONG_PAIR_SECONDS : 0);
}

function timeText(seconds: number): string {
  return secondsText(Math.round(seconds));
}
