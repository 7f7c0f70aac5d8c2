/** Renders a drill's sheet as a page to print. It needs no script, and all text from the user's files is escaped. */
import { escaped, pageHead } from "../report-html.ts";
import { command } from "./commands.ts";
import { SHEET_FILE, type Sheet, type SheetRow } from "./sheet.ts";

export const SHEET_PAGE = "drill.html";

export const STYLE = `<style>
@page { margin: 14mm }
body { font: 10pt/1.35 system-ui, sans-serif; max-width: 62rem; margin: 1.5rem auto; padding: 0 1rem }
h1 { font-size: 1.6em; margin: 0 }
h2 { font-size: 1.1em; margin: 1em 0 .2em; break-after: avoid }
p, ul, ol { margin: .2em 0 }
code { font-size: .92em; background: #8882; overflow-wrap: anywhere }
small { display: block }
table { border-collapse: collapse; width: 100%; margin-top: .5em }
th, td { border: 1px solid #888; padding: .3em .45em; text-align: left; vertical-align: top }
tr { break-inside: avoid }
tbody th { background: #8882; break-after: avoid }
td:nth-child(2) { overflow-wrap: anywhere }
td:nth-child(n+3) { white-space: nowrap; text-align: right }
tr.final td { border-top: 3px solid #c00 }
a { overflow-wrap: anywhere }
td:last-child { min-width: 7em }
@media print { body { margin: 0; padding: 0 } }
</style>
`;

const COLUMNS = ["Row", "Stage, and what to do or watch", "Since", "Expected", "Ends at", "Measured"];
const FILLING_IN =
  'Write the clock time at which each stage ended, with its seconds ("23:58:10"), or how long it took since the row that it names ("2m 10s"). Write "failed" if it failed, and nothing if you did not observe it.';

/** `comparison` is the command that compares the filled-in sheet. */
export function sheetHtml(sheet: Sheet, comparison: string, version: string): string {
  const { scenario, failure, runs, rank, verdict, target, cause, undoSteps, harm, prepare, abort, rows } =
    sheet;
  const compare = `Copy the times into ${SHEET_FILE}, and run <code>${escaped(comparison)}</code>.`;
  const afterwards = sheet.isSeparate
    ? [compare]
    : [
        marked(
          `Events expire after an hour by default, so save them at once: ${command("saveEvents")} and ${command("saveObjects")}.`,
        ),
        compare,
        "To compare every pod, add the two saved files with --cluster-events and --after, and the beginning with --began.",
      ];
  const source =
    runs === 1
      ? "one run"
      : `the slowest of ${runs} runs${rank === 0 ? "" : `, leaving out ${rank} that miss an objective which the others meet`}`;
  const bodies = Array.from(
    Map.groupBy(rows, ({ section }) => section),
    ([section, own]) => {
      const title =
        section === "Kubernetes" ? "Kubernetes (optional; the cluster's events have these times)" : section;
      return `<tbody>\n<tr><th colspan="${COLUMNS.length}">${title}</th></tr>\n${own.map((one) => rowHtml(one, one.row === sheet.noReturn?.row)).join("")}</tbody>\n`;
    },
  );
  return `${pageHead(`Drill: ${failure}`, STYLE)}<body>
<main>
<h1>Drill: ${escaped(failure)}</h1>
<p>The model of ${escaped(scenario)} says: ${escaped(verdict.headline)}</p>
${listHtml("Expected harm", harm.map(marked))}${listHtml("Before you begin", prepare.map(marked))}\
${listHtml(sheet.isSeparate ? "How to begin" : "How to cause it", [`Target: ${target}.`, cause].map(marked))}${listHtml("When to abort", abort.map(marked))}\
${listHtml("How to undo it", undoSteps.map(marked), "ol")}<h2>Stages</h2>
<p>${escaped(FILLING_IN)}</p>
<table>
<thead><tr>${COLUMNS.map((name) => `<th>${name}</th>`).join("")}</tr></thead>
${bodies.join("")}</table>
${listHtml("Afterwards", afterwards)}<p><small>Made by Seatrial ${escaped(version)}. The expected times are those of ${source}.</small></p>
</main>
</body>
</html>
`;
}

function rowHtml({ row, stage, how, since, expected, range, endsAt }: SheetRow, isFinal: boolean): string {
  const what = `<b>${escaped(stage)}</b>${row === 1 ? "" : `<small>${marked(how)}</small>`}`;
  const cells = [row, what, since, `${expected}${range && `<small>${range}</small>`}`, endsAt, ""];
  return `<tr${isFinal ? ' class="final"' : ""}>${cells.map((cell) => `<td>${cell}</td>`).join("")}</tr>\n`;
}

/** `items` are HTML. */
function listHtml(title: string, items: readonly string[], tag: "ul" | "ol" = "ul"): string {
  return `<h2>${title}</h2>\n<${tag}>\n${items.map((item) => `<li>${item}</li>\n`).join("")}</${tag}>\n`;
}

/** Escapes the text, and marks its commands and links. */
function marked(text: string): string {
  return escaped(text)
    .replaceAll(/`([^`]+)`/g, "<code>$1</code>")
    .replaceAll(/(?<=[Ss]ee )https:\/\/[\w./#-]+/g, '<a href="$&">$&</a>');
}
