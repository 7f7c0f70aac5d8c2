/** The terminal output of `seatrial plan`. */
import type { Evaluation } from "../../analysis/capacity/bisection.js";
import type { MultiPoolReport } from "../../analysis/capacity/multi-pool.js";
import type { SinglePoolPlan } from "../../analysis/capacity/single-pool.js";
import { counted } from "../../base/text-table.js";
import type { ScenarioModel } from "../../cluster/model/model.js";
import type { PlanRange } from "../../scenario/compile/compile.js";
import type { Note } from "../data/report.js";
import { moneyOf } from "../plan/money.js";
import { multiPoolAnswer } from "../plan/multi-pool.js";
import { questionBlocks } from "../plan/questions.js";
import { singlePoolAnswer } from "../plan/single-pool.js";
import type { Terms } from "../plan/words.js";
import { headedBlocks, wrapped } from "./wrap.js";

const WIDTH = 80;

export function multiPoolText(report: MultiPoolReport, terms: Terms): string {
  const { sentences, pools, context, certainty, proofs } = multiPoolAnswer(report, terms);
  const { assumptions } = report;
  return blocksText([
    notesOf(pools === undefined ? sentences : [sentences.join(" ")]),
    [{ text: "", table: pools }],
    notesOf(context),
    notesOf(certainty),
    proofs,
    ...questionBlocks(report, moneyOf(report), terms).map(({ notes }) => notes),
    notesOf(assumptions.length === 0 ? [] : [`Assumed: ${assumptions.join("; ")}.`]),
  ]);
}

/** `hint` is a sentence that follows the result. */
export function singlePoolText(plan: SinglePoolPlan, hint: string | undefined): string {
  const { headline, counts, limits, doubts, commands } = singlePoolAnswer(plan);
  return blocksText([
    notesOf([headline]),
    counts,
    limits,
    doubts,
    commands,
    notesOf(hint === undefined ? [] : [hint]),
  ]);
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

function blocksText(blocks: readonly (readonly Note[])[]): string {
  return blocks
    .map((notes) => notes.flatMap(noteLines).join("\n"))
    .filter((text) => text !== "")
    .join("\n\n");
}

/** Continuation lines keep the indentation of the first. A command stays on one line, so that it can be copied. */
function noteLines({ text, table, command }: Note): string[] {
  const indent = /^ */.exec(text)?.[0] ?? "";
  return [
    ...wrapped(text, WIDTH - indent.length).map((line) => indent + line),
    ...(table === undefined ? [] : headedBlocks(table, WIDTH)),
    ...(command === undefined ? [] : [`  ${command}`]),
  ];
}
