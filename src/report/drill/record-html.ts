/** Renders the comparison of a drill as its record, to print and sign. All text from the user's files is escaped. */
import { durationText, secondsText } from "../../base/units/duration-text.ts";
import type { Micros } from "../../base/units/time.ts";
import { listText, nameText } from "../../base/words.ts";
import { instantText } from "../../drill/evidence/read.ts";
import { exceeds, type Total } from "../../drill/objectives.ts";
import type { Records } from "../../drill/records.ts";
import { isRestoreDrill } from "../../drill/restore-stages.ts";
import { localInstantOf } from "../../drill/sheet-times.ts";
import { isClusterStage } from "../../drill/stages.ts";
import type { DrillComparison } from "../../drill/types.ts";
import { escaped, pageHead } from "../report-html.ts";
import { STATUS_LABELS } from "../summary/prose.ts";
import type { Headline } from "../summary/types.ts";
import { expectedTotalUs, jointNotes, missText, STAGES_FILE, stageCells } from "./comparison.ts";
import { STYLE } from "./sheet-html.ts";

export const RECORD_PAGE = "record.html";

interface RecordFacts {
  readonly verdict: Headline;
  readonly records: Pick<Records, "began" | "beganUs" | "sheet" | "evidence">;
  /** That of the prediction's inputs. */
  readonly hash: string | undefined;
  readonly version: string;
}

const OWN_STYLE = `<style>
main { font-size: 9pt; padding-right: 1px }
td:nth-child(n) { white-space: normal; text-align: left }
td:empty { height: 2.3em }
.blank table { table-layout: fixed }
.blank { break-inside: avoid }
</style>
`;

/** What people add by hand: the title, the columns and the number of lines. */
const BLANKS = [
  ["Participants", ["Name", "Role"], 4],
  ["Checks of data and function, restored backups, and the way back", ["Check", "Result"], 3],
  ["Deficiencies and actions", ["Deficiency", "Action", "Owner and due date"], 4],
  ["Approval", ["Name and role", "Date", "Signature"], 1],
] as const;

export function recordHtml(
  comparison: DrillComparison,
  { verdict, records, hash, version }: RecordFacts,
): string {
  const { prediction, totals, rows, missing, misses, notes } = comparison;
  const { exercise, model, expectation } = prediction;
  const files = [records.sheet ?? [], records.evidence]
    .flat()
    .map(({ file }) => file.replace(/^.*[/\\]/, ""));
  const facts = [
    ["Date", dateText(records)],
    ["Scenario", model.name],
    ["Hash of the prediction's inputs", hash ?? "unknown, because an input came from a pipe"],
    ["Expected values", `Seatrial ${version}; runs: ${expectation.runs.length}; seed: ${model.seed}`],
    ["Measured values", listText(files)],
  ];
  // A cluster's events can show hundreds of stages.
  const stages = rows.filter(
    (row) =>
      missing.includes(row) || !isClusterStage(row.stage) || !["agrees", "not observed"].includes(row.result),
  );
  const remarks = [
    ...notes,
    ...jointNotes(stages),
    ...(stages.length < rows.length
      ? [`${STAGES_FILE} also has the stages inside Kubernetes that agree or were not observed.`]
      : []),
  ];
  const title = `Record of ${records.sheet ? "a drill" : "a drill or incident"}: ${exercise.name}`;
  const scope = isRestoreDrill(exercise)
    ? "This record covers one restore to a separate system. It says nothing about other failures, or about the time to move production to the restored data."
    : "This record covers one failure on one occasion. It says nothing about other failures, or about corrupted data.";
  const blanks = BLANKS.map(
    ([name, columns, count]) =>
      `<div class="blank"><h2>${name}</h2>\n${tableHtml(
        columns,
        Array.from({ length: count }, () => columns.map(() => "")),
      )}</div>\n`,
  );
  return `${pageHead(title, STYLE + OWN_STYLE)}<body>
<main>
<h1>${escaped(title)}</h1>
<p><b>${escaped([STATUS_LABELS[verdict.status], verdict.headline].filter(Boolean).join(": "))}</b> ${escaped(verdict.detail)}</p>
<p>${scope}</p>
${tableHtml([], facts)}<h2>Results</h2>
${tableHtml(
  ["Quantity", "Expected", "Measured", "Required", "Result"],
  totals.map((total) => totalCells(total, comparison)),
)}\
${paragraphs(misses.map((one) => `${missText(one)}.`))}<h2>Stages</h2>
${tableHtml(["Stage", "Expected", "Measured", "Comparison"], stages.map(stageCells))}${paragraphs(remarks)}${blanks.join("")}\
<p><small>${escaped([title, dateText(records), hash].filter(Boolean).join(" · "))}</small></p>
</main>
</body>
</html>
`;
}

/** It is empty, and so a line to fill in, unless the records have a date. */
function dateText({ began, beganUs }: RecordFacts["records"]): string {
  const us = beganUs ?? (began && localInstantOf(began));
  if (us === undefined) return "";
  return instantText(us)
    .replace("T", " ")
    .replace("Z", beganUs === undefined ? " local time" : " UTC");
}

function totalCells(total: Total, { prediction }: DrillComparison): string[] {
  const { stage, us, isLowerBound, coarseLine, objective } = total;
  const [quantity, endless] =
    stage.kind === "dataLoss"
      ? ["Lost writes (RPO)", "all data"]
      : [stage.kind === "writes" ? "Pause of writes" : "Recovery time (RTO)", "no recovery"];
  const text = (value: Micros): string => (value < Infinity ? durationText(value) : endless);
  const bound = us === Infinity ? "" : isLowerBound ? "at least " : coarseLine === undefined ? "" : "about ";
  const result = exceeds(total) ? "missed" : isLowerBound || coarseLine !== undefined ? "not decided" : "met";
  return [
    `${quantity} of ${nameText(stage.of)}`,
    text(expectedTotalUs(total, prediction)),
    isLowerBound && us === 0 ? "not measured" : bound + text(us),
    ...(objective?.atMost === undefined
      ? ["no objective", "–"]
      : [`at most ${secondsText(objective.atMost)}`, result]),
  ];
}

function tableHtml(header: readonly string[], rows: readonly (readonly string[])[]): string {
  const line = (tag: string, cells: readonly string[]): string =>
    `<tr>${cells.map((text) => `<${tag}>${escaped(text)}</${tag}>`).join("")}</tr>\n`;
  if (rows.length === 0) return "<p>None.</p>\n";
  return `<table>\n${header.length > 0 ? `<thead>${line("th", header)}</thead>` : ""}${rows.map((row) => line("td", row)).join("")}</table>\n`;
}

function paragraphs(texts: readonly string[]): string {
  return texts.map((text) => `<p>${escaped(text)}</p>\n`).join("");
}
