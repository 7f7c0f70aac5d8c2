/** A matrix of results. A cell is coloured by its health or by the size of its value, and always has its text. */
import type { ComponentChildren } from "preact";
import { countText } from "../../../base/words.js";
import { heatMapTable } from "../../data/chart-tables.js";
import { NO_VALUE } from "../../data/chart-text.js";
import type { HeatCell, HeatMapData } from "../../data/chart-types.js";
import { ChartFrame, tip } from "./frame.js";
import { HealthDot, legendOf, stateEntries } from "./marks.js";
import { fittedText, textWidth, widestText, wrappedText } from "./text.js";

export interface CellIndex {
  readonly row: number;
  readonly column: number;
}

interface HeatMapProps {
  readonly data: HeatMapData;
  readonly selected?: CellIndex | undefined;
  /** If it is given, the coloured cells are buttons. */
  readonly onSelect?: (cell: CellIndex) => void;
  /** A picture between each row's name and its cells, if there is space for it. */
  readonly picture?: {
    readonly title: string;
    readonly width: number;
    readonly height: number;
    readonly draw: (row: number) => ComponentChildren;
  };
}

const CELL_WIDTH_MIN = 92;
/** A cell is widened up to this, so that its text is not cut. */
const WIDENED_CELL_MAX = 124;
const ICON_WIDTH = 22;
const NAME_WIDTH_MAX = 260;
const HEADER_LINE = 15;
const NOTE_LINE = 14;
/** A note that needs more lines is cut in its middle, which could turn 34.8ms into 4.8ms. */
const NOTE_LINES_MAX = 4;
const GAP = 4;

export function HeatMap(props: HeatMapProps) {
  return (
    <ChartFrame chart={props.data} table={heatMapTable(props.data)}>
      {(width) => <Drawing {...props} available={width} />}
    </ChartFrame>
  );
}

function Drawing({
  data,
  selected,
  onSelect,
  picture: offered,
  available,
}: HeatMapProps & { readonly available: number }) {
  const { rowTitle, columns, rows, states } = data;
  const cells = rows.flatMap((row) => row.cells);
  const nameWidth =
    Math.min(
      NAME_WIDTH_MAX,
      0.4 * available,
      widestText([rowTitle, ...rows.flatMap(({ name, note = "" }) => [name, note])], 13, 600),
    ) + 14;
  // On a phone, the picture would push all results out of view.
  const picture =
    offered && nameWidth + offered.width + 2 * CELL_WIDTH_MIN <= available ? offered : undefined;
  const left = nameWidth + (picture ? picture.width + 10 : 0);
  const textsWidth =
    widestText(
      cells.map((cell) => cell?.text ?? ""),
      13,
      600,
    ) +
    ICON_WIDTH +
    2 * GAP +
    4;
  const cellWidth = Math.max(
    CELL_WIDTH_MIN,
    Math.min(textsWidth, WIDENED_CELL_MAX),
    (available - left) / columns.length,
  );
  const width = Math.floor(left + columns.length * cellWidth);
  const noteLinesMax = Math.max(...cells.map((cell) => noteLines(cell?.note, cellWidth - GAP).length));
  const rowHeight = Math.max(
    noteLinesMax === 0 ? 26 : 30 + NOTE_LINE * noteLinesMax,
    (picture?.height ?? 0) + GAP,
  );
  const headers = columns.map((column) => wrappedText(column, cellWidth - 8, 3, 12, 600));
  const top = HEADER_LINE * Math.max(...headers.map(({ length }) => length)) + 8;
  const bottom = top + rows.length * rowHeight;
  const legend = legendOf(
    stateEntries(
      states,
      cells.map((cell) => cell?.health),
    ),
    available,
  );
  const hiddenColumns = Math.round((width - available) / cellWidth);
  const hintHeight = hiddenColumns > 0 ? HEADER_LINE + 6 : 0;
  return (
    <svg
      width={width}
      height={bottom + hintHeight + legend.height + 6}
      role={onSelect ? "group" : "img"}
      aria-label={`${data.title}. The table has the values.`}
    >
      <g class="chart-header" transform={`translate(0 ${top - 14})`}>
        <text x={2}>{fittedText(rowTitle, nameWidth - 10, 12, 600)}</text>
        <text x={nameWidth}>{picture?.title}</text>
        {headers.flatMap((lines, column) =>
          lines.map((line, index) => (
            <text
              key={`${column} ${line}`}
              class="chart-middle"
              x={left + (column + 0.5) * cellWidth - GAP / 2}
              y={(index + 1 - lines.length) * HEADER_LINE}
            >
              {line}
            </text>
          )),
        )}
      </g>
      {rows.map(({ name, note, detail = "", cells: own }, row) => (
        <g key={name} transform={`translate(0 ${top + row * rowHeight})`}>
          <text
            class="chart-strong"
            x={2}
            y={(rowHeight - GAP) / 2 - (note ? 8 : 0)}
            {...tip([name, detail])}
          >
            {fittedText(name, nameWidth - 14, 13, 600)}
          </text>
          {note && (
            <text class="chart-small" x={2} y={(rowHeight - GAP) / 2 + 8}>
              {fittedText(note, nameWidth - 10, 12)}
            </text>
          )}
          {picture && (
            <g transform={`translate(${nameWidth} ${(rowHeight - GAP - picture.height) / 2})`}>
              {picture.draw(row)}
            </g>
          )}
          {own.map((cell, column) => (
            <g key={columns[column]} transform={`translate(${left + column * cellWidth} 0)`}>
              <Cell
                cell={cell ?? { text: NO_VALUE }}
                name={`${name}, ${columns[column]}`}
                state={(cell?.health && states?.[cell.health]) ?? ""}
                width={cellWidth - GAP}
                height={rowHeight - GAP}
                isSelected={selected?.row === row && selected.column === column}
                onSelect={
                  (cell?.health ?? cell?.level) === undefined
                    ? undefined
                    : onSelect && (() => onSelect({ row, column }))
                }
              />
            </g>
          ))}
        </g>
      ))}
      {hiddenColumns > 0 && (
        <text class="chart-small no-print" x={2} y={bottom + HEADER_LINE / 2 + 2}>
          {`Scroll sideways for ${countText(hiddenColumns, "more column")} →`}
        </text>
      )}
      <g transform={`translate(0 ${bottom + hintHeight + 6})`}>{legend.items}</g>
    </svg>
  );
}

interface CellProps {
  readonly cell: HeatCell;
  readonly name: string;
  readonly state: string;
  readonly width: number;
  readonly height: number;
  readonly isSelected: boolean;
  readonly onSelect: (() => void) | undefined;
}

function Cell({
  cell: { text, note = "", health, level, details = [] },
  name,
  state,
  width,
  height,
  isSelected,
  onSelect,
}: CellProps) {
  const iconWidth = health ? ICON_WIDTH : 0;
  const shown = fittedText(text, width - iconWidth - 6, 13, 600);
  const start = (width - iconWidth - textWidth(shown, 13, 600)) / 2;
  const notes = noteLines(note, width);
  const y = (height - NOTE_LINE * notes.length) / 2;
  const button = onSelect && {
    role: "button" as const,
    tabindex: 0,
    "aria-label": `${name}: ${[text, note, state].filter((part) => part !== "").join(", ")}`,
    "aria-pressed": isSelected,
    onClick: onSelect,
    onKeyDown: (event: KeyboardEvent) => {
      if (event.key !== "Enter" && event.key !== " ") return;
      event.preventDefault();
      onSelect();
    },
  };
  return (
    <g
      class="chart-cell"
      data-health={health}
      data-shaded={level !== undefined}
      {...button}
      {...tip([name, state, text, note, ...details])}
    >
      <rect
        width={width}
        height={height}
        rx={5}
        fill-opacity={level === undefined ? 1 : 0.06 + 0.44 * level}
      />
      {health && <HealthDot health={health} x={start + 8} y={y} />}
      <text class="chart-strong" x={start + iconWidth} y={y}>
        {/* The space separates the two lines in the text that assistive software reads. */}
        {`${shown} `}
      </text>
      {notes.map((line, index) => (
        <text
          key={line}
          class="chart-cell-note chart-middle"
          x={width / 2}
          y={y + 2 + (index + 1) * NOTE_LINE}
        >
          {line}
        </text>
      ))}
    </g>
  );
}

function noteLines(note: string | undefined, cellWidth: number): string[] {
  const [first = "", ...others] = (note ?? "").split("; ");
  return [first, others.join("; ")].flatMap((line) =>
    line === "" ? [] : wrappedText(line, cellWidth - 4, NOTE_LINES_MAX, 11.5),
  );
}
