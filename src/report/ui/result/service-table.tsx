/** The table of services against kinds of failure. Each cell is a button, and the arrow keys move between them. */
import "./service-table.css";
import { useState } from "preact/hooks";
import { countText } from "../../../base/words.ts";
import { firstRows } from "../../data/first-rows.ts";
import { resultHealth, resultMark, resultWord, UNSEARCHED_NOTE } from "../../data/service-states.ts";
import type { CellPosition, ServiceTable, ServiceTableRow } from "../../data/service-table.ts";
import { Prose } from "../common/prose.tsx";
import { keyStates, objectivesText, resultText, rowTitle } from "./cell-looks.ts";

interface ServiceGridProps {
  readonly table: ServiceTable;
  readonly selected: CellPosition | null;
  readonly onSelect: (position: CellPosition) => void;
}

/** More rows would push the cause off the first screen. */
const ROWS_SHOWN = 10;

const KIND_TEXTS: Readonly<Record<ServiceTableRow["kind"], string>> = {
  service: "RTO",
  called: "outage",
  store: "RPO",
  cache: "RPO, cache",
};

export function ServiceGrid({ table, selected, onSelect }: ServiceGridProps) {
  const { columns, rows, opening } = table;
  const [showsAll, setShowsAll] = useState(false);
  const first = new Set(firstRows(rows, opening?.row, ROWS_SHOWN));
  const shown = [...rows.entries()].filter(([row]) => showsAll || first.has(row));
  const hidden = rows.filter((_, row) => !first.has(row));
  const [topRow, top] = shown.find(([, { cells }]) => cells.some((cell) => cell !== null)) ?? [];
  const tabStop =
    selected && (showsAll || first.has(selected.row))
      ? selected
      : { row: topRow, column: top?.cells.findIndex((cell) => cell !== null) };
  return (
    <>
      <div class="services-scroll">
        <table class="services" aria-label="RTO and RPO by kind of failure" onKeyDown={moveFocus}>
          <thead>
            <tr>
              <th scope="col">Service</th>
              <th scope="col">Objective</th>
              {columns.map((title) => (
                <th key={title} scope="col">
                  {title}
                </th>
              ))}
            </tr>
          </thead>
          <tbody>
            {shown.map(([row, one]) => (
              <tr key={`${one.metric} ${one.of}`}>
                <th scope="row">
                  {one.name} <small class="muted">{KIND_TEXTS[one.kind]}</small>
                </th>
                <td class="services-objective muted">
                  <Prose text={objectivesText(one)} />
                </td>
                {one.cells.map((cell, column) => (
                  <td key={columns[column]}>
                    {cell === null ? (
                      <span class="services-empty muted" title="The runs have no value for this">
                        –
                      </span>
                    ) : (
                      <button
                        type="button"
                        data-state={cell.state}
                        data-health={resultHealth(cell.state)}
                        aria-label={`${rowTitle(one)}, ${columns[column]}: ${cell.text}, ${resultText(cell)}`}
                        aria-pressed={selected?.row === row && selected.column === column}
                        tabIndex={tabStop.row === row && tabStop.column === column ? 0 : -1}
                        onClick={() => onSelect({ row, column })}
                      >
                        <span>
                          <Prose text={cell.text} />
                        </span>
                        <i aria-hidden="true">{resultMark(cell.state)}</i>
                      </button>
                    )}
                  </td>
                ))}
              </tr>
            ))}
          </tbody>
        </table>
      </div>
      {hidden.length > 0 && (
        <button
          type="button"
          class="result-link"
          aria-expanded={showsAll}
          onClick={() => setShowsAll(!showsAll)}
        >
          {showsAll ? "Show fewer rows" : moreText(hidden)}
        </button>
      )}
      <Key {...table} />
    </>
  );
}

function moreText(hidden: readonly ServiceTableRow[]): string {
  const missed = hidden.filter(({ cells }) => cells.some((cell) => cell?.state === "missed")).length;
  return `Show all rows (${countText(hidden.length, "more row")}${missed > 0 ? `, ${missed} with a miss` : ""})`;
}

function Key({ rows, limit, isUnsearched }: ServiceTable) {
  return (
    <p class="services-key muted">
      <span>
        The worst of all runs. {limit} {isUnsearched && UNSEARCHED_NOTE} Select a value to see its run.
      </span>
      {keyStates(rows).map((state) => (
        <span key={state} data-state={state} data-health={resultHealth(state)}>
          <i aria-hidden="true">{resultMark(state)}</i> {resultWord(state)}
        </span>
      ))}
      {rows.some(({ cells }) => cells.some((cell) => cell?.state === "unjudged")) && (
        <span>grey: not judged</span>
      )}
    </p>
  );
}

const STEPS: Readonly<Record<string, readonly [rows: number, columns: number]>> = {
  ArrowUp: [-1, 0],
  ArrowDown: [1, 0],
  ArrowLeft: [0, -1],
  ArrowRight: [0, 1],
};

/** Selects the next cell with a value in the direction of the key. */
function moveFocus(event: KeyboardEvent): void {
  const step = STEPS[event.key];
  const from = (event.target as Element).closest("td");
  const { rows } = event.currentTarget as HTMLTableElement;
  if (step === undefined || from === null || event.altKey) return;
  event.preventDefault();
  let [row, column] = [from.closest("tr")?.rowIndex ?? 0, from.cellIndex];
  for (;;) {
    [row, column] = [row + step[0], column + step[1]];
    const cell = rows[row]?.cells[column];
    if (cell === undefined) return;
    const button = cell.querySelector("button");
    if (button === null) continue;
    button.focus();
    button.click();
    return;
  }
}
