/** Every service's RTO and RPO on paper: the table of the first screen, with all its rows. */
import { resultMark, resultWord, UNSEARCHED_NOTE } from "../../data/service-states.ts";
import type { ServiceCell, ServiceTable } from "../../data/service-table.ts";
import { Prose } from "../common/prose.tsx";
import { keyStates, objectivesText, rowTitle } from "../result/cell-looks.ts";
import { Table } from "./printed-parts.tsx";

interface ServicesProps extends ServiceTable {
  /** Only the first table explains its rows. */
  readonly isFirst: boolean;
  readonly notes: readonly string[];
}

export function Services({ columns, rows, isUnsearched, isFirst, notes }: ServicesProps) {
  const key = [
    ...keyStates(rows).map((state) => `${resultMark(state)} ${resultWord(state)}.`),
    ...(rows.some(({ cells }) => cells.some((cell) => cell?.state === "unjudged"))
      ? ["A value in italics is not judged."]
      : []),
    ...(isUnsearched ? [UNSEARCHED_NOTE] : []),
  ];
  const called =
    isFirst && rows.some(({ kind }) => kind === "called")
      ? [
          "An outage is the time until a service without users of its own, and all that it needs, works again.",
        ]
      : [];
  return (
    <div class="printed-services">
      <Table
        header={["Service", "Objective", ...columns]}
        rows={rows.map((row) => [
          `${rowTitle(row)}${row.kind === "cache" ? " (cache)" : ""}`,
          objectivesText(row),
          ...row.cells.map((cell) => (cell === null ? "–" : <Value {...cell} />)),
        ])}
      />
      <p class="printed-note">
        {["Each value is the worst of its kind.", ...key, ...called, ...notes].join(" ")}
      </p>
    </div>
  );
}

function Value({ text, state }: ServiceCell) {
  return (
    <span data-state={state}>
      <Prose text={`${text}\u00a0${resultMark(state)}`} />
    </span>
  );
}
