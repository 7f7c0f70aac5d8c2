/** Puts the timeline of a disaster into rows, for the terminal and the pages. */
import { present } from "../base/assert.js";
import { secondsText } from "../base/units/duration-text.js";
import { countText, listText, nameText } from "../base/words.js";
import { OUTAGE_STAGES } from "../outages/diagnosis/stages.js";
import type { RecoveryTimeline, TimelineStage, TimelineStep, WayBack } from "../outages/timeline-types.js";
import type { FailureOutcome } from "../outages/types.js";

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
  /** Set if the row stands for several steps that each take long. */
  readonly hidesLongStep?: true;
}

const LONG_STEP_SECONDS = 60;

/** The times are in seconds after the failure. */
interface Entry extends Pick<CourseRow, "kind"> {
  readonly from: number;
  readonly to: number | null;
  readonly text: string;
  /** The entries that were merged into this one. */
  readonly parts?: readonly Entry[];
  /** An entry with a remark is never merged. */
  readonly remark?: string | undefined;
  /** The length of a pause of writes that is shorter than the second to which the times are rounded. */
  readonly briefSeconds?: number;
  /** For an `aside`: how it relates to the RTO. */
  readonly relation?: string;
}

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
  const entries = [
    ...stages.map((stage) => stageEntry(stage, hasSeveral)),
    ...steps.flatMap((step) => (stages.length > 0 ? asideEntries(step, stages) : stepEntry(step, "step"))),
  ];
  return { title: `Under ${outcome.failure}, ${titleClause(outcome, timeline)}`, rows: rowsOf(entries, max) };
}

export function wayBackCourse({ timeline }: FailureOutcome, max = Infinity): CourseTable | undefined {
  if (!timeline?.wayBack) return undefined;
  const { repairedSeconds, steps } = timeline.wayBack;
  const firstSeconds = Math.max(repairedSeconds, steps[0]?.fromSeconds ?? 0);
  const entries: Entry[] = [
    { kind: "wait", from: repairedSeconds, to: firstSeconds, text: "until the first step begins" },
    ...steps.map((step) =>
      stepEntry({ ...step, fromSeconds: Math.max(step.fromSeconds, repairedSeconds) }, "step"),
    ),
  ];
  return { title: wayBackTitle(timeline.wayBack), rows: rowsOf(entries, max) };
}

function wayBackTitle({ repairedSeconds, seconds, steps }: WayBack): string {
  const repair = `the repair at ${timeText(repairedSeconds)}`;
  if (seconds !== null) return `The way back to normal operation takes ${timeText(seconds)} from ${repair}`;
  const isRefused = steps.some(({ refusal }) => refusal !== undefined);
  return `The way back from ${repair} ${isRefused ? "stopped halfway" : "needs a longer --horizon"}`;
}

function titleClause({ rows }: FailureOutcome, { of, stages, steps }: RecoveryTimeline): string {
  const rto = rows.find((row) => row.of === of)?.rto;
  const names = [...new Set((stages.length > 0 ? stages : steps).flatMap(({ runbook }) => runbook ?? []))];
  const runbooks = `${names.length > 1 ? "runbooks" : "runbook"} ${listText(names.map((name) => `"${name}"`))}`;
  if (stages.length > 0)
    return `${nameText(of)} recovers in ${secondsText(lengthOfStages(stages))} by ${runbooks}`;
  if (rto?.course === "untilRepair") return `${runbooks} did not end the outage of ${nameText(of)}`;
  if (rto?.end === "automatic" && rto.value > 0)
    return `${nameText(of)} recovered without the help of ${runbooks}`;
  return `${runbooks} performed these steps`;
}

function lengthOfStages(stages: readonly TimelineStage[]): number {
  return (stages.at(-1)?.toSeconds ?? 0) - (stages[0]?.fromSeconds ?? 0);
}

function stageEntry(
  { stage, runbook, step, fromSeconds: from, toSeconds: to }: TimelineStage,
  namesRunbook: boolean,
): Entry {
  if (step !== undefined) return { kind: "step", from, to, text: step };
  if (stage === "reacted") return { kind: "wait", from, to, text: "to decide" };
  const event =
    stage === "triggered" && namesRunbook ? `runbook "${runbook}" is triggered` : OUTAGE_STAGES[stage];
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
  { step, fromSeconds, toSeconds, refusal, pauseSeconds }: TimelineStep,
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
    const remarks = [remark, relation].filter((one) => one !== undefined);
    const text = kind === "step" || kind === "aside" ? stepsText(parts, lengthOf(entry)) : parts.at(-1)?.text;
    const longSteps = kind === "step" ? parts.filter((one) => lengthOf(one) >= LONG_STEP_SECONDS) : [];
    return {
      kind,
      start: secondsText(from),
      length: to === null ? "not ended" : secondsText(briefSeconds ?? to - from),
      seconds: (to ?? from) - from,
      text: `${text}${remarks.length === 0 ? "" : ` (${remarks.join("; ")})`}`,
      ...(longSteps.length > 1 && { hidesLongStep: true }),
    };
  });
}

/** A longer text would take a second line in the terminal, so that merging would save none. */
const TEXT_LENGTH_MAX = 50;

/** A row of several steps names the longest, with its own time unless it takes all of the row's `seconds`. */
function stepsText(steps: readonly Entry[], seconds: number): string {
  const all = steps.map(({ text }) => text).join(" and ");
  if (steps.length === 1 || (steps.length === 2 && all.length <= TEXT_LENGTH_MAX)) return `to ${all}`;
  const longest = steps.reduce((a, b) => (lengthOf(b) > lengthOf(a) ? b : a));
  return lengthOf(longest) === seconds
    ? `to ${longest.text} (+ ${countText(steps.length - 1, "step")})`
    : `for ${steps.length} steps (${secondsText(lengthOf(longest))} to ${longest.text})`;
}

function lengthOf({ from, to }: Entry): number {
  return (to ?? from) - from;
}

/** Merges the shortest pair of like entries first, but two long steps only if no other pair is left. */
function merged(entries: readonly Entry[], max: number): readonly Entry[] {
  if (entries.length <= max) return entries;
  const pairs = entries.slice(1).flatMap((next, index) => {
    const first = present(entries[index], "an entry precedes each but the first");
    if (first.kind !== next.kind || first.kind === "wait" || first.remark || next.remark) return [];
    if (first.to === null || next.to === null || first.relation !== next.relation) return [];
    const entry = {
      ...first,
      to: Math.max(first.to, next.to),
      parts: [first, next].flatMap((one) => one.parts ?? one),
    };
    const areLong = first.kind === "step" && Math.min(lengthOf(first), lengthOf(next)) >= LONG_STEP_SECONDS;
    return { index, entry, areLong };
  });
  const [best] = pairs.sort(
    (a, b) => Number(a.areLong) - Number(b.areLong) || lengthOf(a.entry) - lengthOf(b.entry),
  );
  return best === undefined ? entries : merged(entries.toSpliced(best.index, 2, best.entry), max);
}

function timeText(seconds: number): string {
  return secondsText(Math.round(seconds));
}
