/** Describes the answer of `seatrial plan --layouts`, with a row for today's design and for the best of each layout. */

import { isRefuted } from "../../assessment/plan/refutation.ts";
import { amountText } from "../../base/metrics/metric-text.ts";
import { untilRepairText } from "../../base/metrics/run-values.ts";
import { sumOf } from "../../base/units/lists.ts";
import { capitalised } from "../../base/words.ts";
import type { DesignPlan } from "../../capacity/designs/plan-designs.ts";
import type { RatedDesign } from "../../capacity/designs/search.ts";
import { PLAN_FILES } from "../../capacity/plan-folder.ts";
import { addedLatencyText, slowestService } from "../added-latency.ts";
import { resultWord } from "../data/service-states.ts";
import type { DesignAnswer } from "../designs/answer.ts";
import { failedDesignTexts } from "../designs/failures.ts";
import {
  type FailureColumn,
  failureColumns,
  recoveryIn,
  resultText,
  shownDesigns,
  writeLatencyOf,
} from "../designs/figures.ts";
import { designName, moneyText, monthly } from "../designs/words.ts";
import { inventoryLineText } from "../inventory-text.ts";
import { NONE } from "../terminal/estimates.ts";
import { type OfferedColumn, withinFirstScreen } from "./column-budget.ts";
import { failedCandidateNotes } from "./failed-candidates.ts";
import { REQUEST_LATENCY_NOTE } from "./layouts.ts";
import { type ComparisonReader, doubtNotesOf, rankedNotes, riskNotesOf } from "./notes.ts";
import type { ComparisonCell, ComparisonTable, ComparisonView } from "./types.ts";

/** The ranks of the successive notes of each paragraph. */
const RANKS = {
  remarks: [0, 0, 0, 1, 1, 2, 2],
  notes: [0, 0.5, 1, 1, 2, 2, 3, 3],
  reasons: [0, 1.1, 2, 4, 4, 7, 7, 7, 7],
  commands: [1.2, 2.5, 4.5, 7, 7, 7, 7, 7, 7],
};
const SIZING_NOTE = "The plan has sized each design but today's.";
/** The usual widths of the cells, such as `until repair`. */
const WIDTHS = { nodes: 5, figure: 7, recovery: 12, result: 9 };

export function designsComparison(
  plan: DesignPlan,
  { verdict, judgement, remarks, notes, method, assumptions, inventory, inventoryLines }: DesignAnswer,
  reader: ComparisonReader = {},
): ComparisonView {
  return {
    question: "",
    verdict,
    caveats: [],
    simulated: [
      ...inventoryLines.map((line) => ({ text: inventoryLineText(line), rank: 0 })),
      { text: method, rank: 1 },
    ],
    inventory,
    table: tableOf(plan),
    reasons: [
      [
        ...remarks.map((note, index) => ({ ...note, rank: RANKS.remarks[index] })),
        ...rankedNotes(notes, RANKS.notes),
      ],
      [
        ...doubtNotesOf({ judgement }, reader),
        ...riskNotesOf(plan.placements?.risks ?? [], "", { ...reader, hasOnePolicy: true }),
      ],
      failedCandidateNotes(
        failedDesignTexts(plan, reader.folder === undefined),
        (index) => ({ text: RANKS.reasons[index], command: RANKS.commands[index] }),
        reader.folder === undefined ? "See it fail, in the folder of this report:" : undefined,
      ),
    ],
    assumptions,
  };
}

/** Returns nothing if the answer is as fast as today's design. */
function latencySentences({ best, designs: [today] }: DesignPlan): string[] {
  const [chosen, before] = [best, today].map((rated) => slowestService(rated?.trials ?? [])?.ms);
  if (chosen === undefined || before === undefined || addedLatencyText(chosen) === addedLatencyText(before))
    return [];
  return [
    `The request latency of the answer is ${addedLatencyText(chosen)}, against ${addedLatencyText(before)} today.`,
  ];
}

function tableOf(plan: DesignPlan): ComparisonTable {
  const { best } = plan;
  const designs = shownDesigns(plan)
    .map(({ assessment }) => assessment)
    .sort((a, b) => Number(b === best) - Number(a === best));
  const columnOf = (id: string, title: string, textOf: (rated: RatedDesign) => string | undefined) => ({
    id,
    title,
    cells: designs.map((rated) => ({ text: textOf(rated) ?? NONE })),
  });
  const nodes = columnOf(
    "nodes",
    "Nodes",
    (rated) => rated.nodes && String(sumOf(Object.values(rated.nodes.standing), (count) => count)),
  );
  const price = columnOf("price", "Price a month", (rated) => rated.nodes && moneyText(monthly(rated), plan));
  const recoveries = failureColumns(plan).map((failures) =>
    columnOf(`failure:${failures.title}`, capitalised(failures.title), (rated) =>
      timeText(rated, failures, plan),
    ),
  );
  const latencies = [
    {
      ...columnOf("requestLatency", "Request latency", ({ trials }) =>
        addedLatencyText(slowestService(trials)?.ms),
      ),
      notes: [REQUEST_LATENCY_NOTE],
    },
    columnOf("writeLatency", "Write latency", (rated) => addedLatencyText(writeLatencyOf(rated))),
  ].filter(({ cells }) => cells.some(({ text }) => text !== NONE));
  const cells = designs.map((rated) => resultCell(rated, plan));
  const offered: OfferedColumn[] = [
    { column: nodes, priority: 0, width: WIDTHS.nodes },
    { column: price, priority: 0, width: WIDTHS.figure },
    ...recoveries.map((column) => ({ column, priority: 0, width: WIDTHS.recovery })),
    ...latencies.map((column) => ({ column, priority: 1, width: WIDTHS.figure })),
    {
      column: { id: "objectives", title: "Result", isResult: true, cells },
      priority: 0,
      width: WIDTHS.result,
    },
  ];
  const namesWidth = Math.max(...designs.map(({ design }) => designName(design, plan).length));
  const columns = withinFirstScreen(offered, namesWidth);
  const hidesLatency = columns.some(({ id, isDetail }) => id === "requestLatency" && isDetail);
  return {
    noun: ["design", "designs"],
    // The more expensive designs that fail can be left out if space is short.
    rows: designs.map((rated) => ({
      name: designName(rated.design, plan),
      isChosen: rated === best && !isRefuted(plan),
      isKept:
        rated.design.layout === "today" ||
        rated.result === "passes" ||
        (rated.nodes !== undefined && rated.price <= (best?.price ?? Infinity)),
    })),
    columns,
    notes: [
      "Times are the longest recovery (RTO) in any run.",
      ...(hidesLatency ? latencySentences(plan) : []),
      // The same layout in a file of `init --sites` keeps today's nodes, and so can have another price.
      ...(designs.some(({ design }) => design.layout !== "today") ? [SIZING_NOTE] : []),
    ],
    file: PLAN_FILES.designs,
  };
}

/** The search stops trying a design that has failed, so a failure that was left out could take longer. */
function timeText(rated: RatedDesign, failures: FailureColumn, plan: DesignPlan): string | undefined {
  const seconds = recoveryIn(rated, failures, plan);
  if (seconds === undefined) return undefined;
  if (seconds === Infinity) return untilRepairText();
  const isPartial = rated.untried.some((failure) => failures.has({ failure }));
  return `${isPartial ? "at least " : ""}${amountText(seconds, "s")}`;
}

function resultCell(rated: RatedDesign, plan: DesignPlan): ComparisonCell {
  if (rated === plan.best && plan.placements?.risks.length)
    return isRefuted(plan) ? { text: "needs fix", isMiss: true } : { text: resultWord("atRisk") };
  return { text: resultText(rated), isMiss: rated.result !== "passes" };
}
