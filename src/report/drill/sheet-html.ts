/** Renders a drill's sheet as a page to print. It needs no script, and all text from the user's files is escaped. */
import { groupedBy } from "../../base/units/lists.js";
import { countText } from "../../base/words.js";
import { escaped, pageHead } from "../report-html.js";
import { SHEET_FILE, type Sheet, type SheetRow } from "./sheet.js";

export const SHEET_PAGE = "drill.html";

const STYLE = `<style>
@page { margin: 14mm }
body { font: 10pt/1.35 system-ui, sans-serif; max-width: 62rem; margin: 1.5rem auto; padding: 0 1rem }
h1 { font-size: 1.6em; margin: 0 }
h2 { font-size: 1.1em; margin: 1em 0 .2em; break-after: avoid }
p, ul { margin: .2em 0 }
code { font-size: .92em; background: #8882; overflow-wrap: anywhere }
small { display: block }
table { border-collapse: collapse; width: 100%; margin-top: .5em }
th, td { border: 1px solid #888; padding: .3em .45em; text-align: left; vertical-align: top }
tr { break-inside: avoid }
tbody th { background: #8882; break-after: avoid }
td:nth-child(2) { overflow-wrap: anywhere }
td:nth-child(n+3) { white-space: nowrap; text-align: right }
td:last-child { min-width: 7em }
@media print { body { margin: 0; padding: 0 } }
</style>
`;

const COLUMNS = ["Row", "Stage, and what to do or watch", "Since", "Expected", "Ends at", "Measured"];
const BEFORE = [
  "Agree on the expected harm with its owners. Back up etcd and the stores, and keep a console that does not depend on the target.",
  "From outside the cluster, start a request a second to each Service, and a numbered test write a second to each store.",
  "Replace the words in capitals in the commands, and check the nodes' names. Seatrial itself never changes a cluster.",
];
const FILLING_IN =
  "Write the clock time at which each stage ended (`23:58:10`), or how long it took since the row that it names (`2m 10s`). Write `failed` if it failed, and nothing if you did not observe it.";

/** `command` compares the filled-in sheet. */
export function sheetHtml(sheet: Sheet, command: string, version: string): string {
  const { scenario, failure, runs, verdict, target, cause, undo, harm, abort, rows } = sheet;
  const afterwards = [
    "Events expire after an hour by default, so save them at once: `kubectl get events -A -o json > events.json` and `kubectl get nodes,pods -A -o yaml > after.yaml`.",
    `Copy the times into ${SHEET_FILE}, and run \`${command}\`.`,
    "Add `--cluster-events events.json --after after.yaml --began TIME` to compare every pod.",
  ];
  const bodies = Array.from(
    groupedBy(rows, ({ section }) => section),
    ([section, own]) => {
      const title =
        section === "Kubernetes" ? "Kubernetes (optional; the cluster's events have these times)" : section;
      return `<tbody>\n<tr><th colspan="${COLUMNS.length}">${title}</th></tr>\n${own.map(rowHtml).join("")}</tbody>\n`;
    },
  );
  return `${pageHead(`Drill: ${failure}`, STYLE)}<body>
<main>
<h1>Drill: ${escaped(failure)}</h1>
<p>The model of ${escaped(scenario)} says: ${escaped(verdict.headline)}</p>
${listHtml("Expected harm", harm)}${listHtml("Before you begin", BEFORE)}${listHtml("How to cause it", [`Target: ${target}.`, cause])}\
${listHtml("When to abort", abort)}${listHtml("How to undo it", [undo])}<h2>Stages</h2>
<p>${withCode(FILLING_IN)}</p>
<table>
<thead><tr>${COLUMNS.map((name) => `<th>${name}</th>`).join("")}</tr></thead>
${bodies.join("")}</table>
${listHtml("Afterwards", afterwards)}<p><small>Made by Seatrial ${escaped(version)}. The expected times are the medians of ${countText(runs, "run")}.</small></p>
</main>
</body>
</html>
`;
}

function rowHtml({ row, stage, how, since, expected, range, endsAt }: SheetRow): string {
  const what = `<b>${escaped(stage)}</b>${row === 1 ? "" : `<small>${withCode(how)}</small>`}`;
  const cells = [row, what, since, `${expected}${range && `<small>${range}</small>`}`, endsAt, ""];
  return `<tr>${cells.map((cell) => `<td>${cell}</td>`).join("")}</tr>\n`;
}

function listHtml(title: string, items: readonly string[]): string {
  return `<h2>${title}</h2>\n<ul>\n${items.map((item) => `<li>${withCode(item)}</li>\n`).join("")}</ul>\n`;
}

function withCode(text: string): string {
  return escaped(text).replaceAll(/`([^`]+)`/g, "<code>$1</code>");
}
