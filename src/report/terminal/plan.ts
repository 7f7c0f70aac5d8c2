/** The terminal output of `seatrial plan`. */

import { withProgram } from "../../base/command-line.js";
import { counted, tableLines } from "../../base/text-table.js";
import type { Evaluation } from "../../capacity/bisection.js";
import type { MonthlyPlan } from "../../capacity/months/plan-months.js";
import type { MultiPoolPlan, MultiPoolReport } from "../../capacity/multi-pool.js";
import type { SinglePoolPlan } from "../../capacity/single-pool.js";
import type { ScenarioModel } from "../../cluster/model/model.js";
import type { PlanRange } from "../../scenario/compile/compile.js";
import type { Note } from "../data/report.js";
import { assumptionsOf } from "../plan/growth.js";
import { moneyOf } from "../plan/money.js";
import { monthsAnswer } from "../plan/months.js";
import { multiPoolAnswer } from "../plan/multi-pool.js";
import { plannedNotes } from "../plan/planned.js";
import { questionBlocks } from "../plan/questions.js";
import { singlePoolAnswer } from "../plan/single-pool.js";
import type { Terms } from "../plan/words.js";
import { headedBlocks, wrapped } from "./wrap.js";

const WIDTH = 80;

export function multiPoolText(plan: MultiPoolPlan, program?: string): string {
  const { report, terms } = plan;
  const assumptions = assumptionsOf(report);
  return blocksText(
    [
      ...(report.byMonth === undefined
        ? todayBlocks(report, terms)
        : monthsBlocks(report, report.byMonth, terms)),
      ...questionBlocks(report, moneyOf(report), terms).map(({ notes }) => notes),
      plannedNotes(plan),
      notesOf(assumptions.length === 0 ? [] : [`Assumed: ${assumptions.join("; ")}.`]),
    ],
    program,
  );
}

function todayBlocks(report: MultiPoolReport, terms: Terms): (readonly Note[])[] {
  const { sentences, pools, context, certainty, proofs } = multiPoolAnswer(report, terms);
  return [
    notesOf(pools === undefined ? sentences : [sentences.join(" ")]),
    [{ text: "", table: pools }],
    notesOf(context),
    notesOf(certainty),
    proofs,
  ];
}

/** Of a longer table of changes, the first rows and the last month are shown. */
const CHANGES_MAX = 8;

function monthsBlocks(report: MultiPoolReport, plan: MonthlyPlan, terms: Terms): (readonly Note[])[] {
  const { sentences, changes, notes } = monthsAnswer(report, plan, terms);
  const { header, rows } = changes;
  const last = Math.max(
    rows.findLastIndex(([from]) => from !== ""),
    CHANGES_MAX,
  );
  const end = Math.max(1, CHANGES_MAX - 1 - (rows.length - last));
  const shown = last >= rows.length ? rows : [...rows.slice(0, end), ["..."], ...rows.slice(last)];
  const full = { ...changes, rows: shown, gap: 2 };
  const narrow = {
    ...full,
    header: header.slice(0, -1),
    rows: shown.map((row) => row.slice(0, header.length - 1)),
    endsWithText: false,
  };
  const table = tableLines(full).every(({ length }) => length <= WIDTH) ? full : narrow;
  return [notesOf([sentences.join(" ")]), [{ text: "", table }], notes];
}

/** `hint` is a sentence that follows the result. */
export function singlePoolText(plan: SinglePoolPlan, hint: string | undefined, program?: string): string {
  const { headline, counts, limits, doubts, commands } = singlePoolAnswer(plan);
  return blocksText(
    [
      notesOf([headline]),
      counts,
      limits,
      doubts,
      commands,
      plannedNotes(plan),
      notesOf(hint === undefined ? [] : [hint]),
    ],
    program,
  );
}

export function searchHeading(
  { pool, min, max }: PlanRange,
  { model, policies, replications }: ScenarioModel,
): string {
  return `${model.name}: searching for the fewest nodes in ${pool}, from ${min} to ${max}, policy ${policies[0]?.name}, ${counted(replications, "replication")}`;
}

export function evaluationLine({ count, met }: Evaluation): string {
  return `  ${counted(count, "node")}: ${met ? "met" : "missed"}`;
}

function notesOf(texts: readonly string[]): Note[] {
  return texts.map((text) => ({ text }));
}

function blocksText(blocks: readonly (readonly Note[])[], program: string | undefined): string {
  return blocks
    .map((notes) => notes.flatMap((note) => noteLines(note, program)).join("\n"))
    .filter((text) => text !== "")
    .join("\n\n");
}

/** Continuation lines keep the indentation of the first. A command stays on one line, so that it can be copied. */
function noteLines({ text, table, command }: Note, program: string | undefined): string[] {
  const indent = /^ */.exec(text)?.[0] ?? "";
  return [
    ...wrapped(text, WIDTH - indent.length).map((line) => indent + line),
    ...(table === undefined ? [] : headedBlocks(table, WIDTH)),
    ...(command === undefined ? [] : [`  ${withProgram(command, program)}`]),
  ];
}
