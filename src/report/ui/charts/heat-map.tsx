/** A matrix of results. A cell is coloured by its health or by the size of its value, and always has its text. */
import { type ComponentChildren, Fragment } from "preact";
import { useMemo, useState } from "preact/hooks";
import { countText } from "../../../base/words.ts";
import { heatMapTable } from "../../data/chart-tables.ts";
import { NO_VALUE } from "../../data/chart-text.ts";
import type { HeatCell, HeatMapData } from "../../data/chart-types.ts";
import { blocksOf, isPhone } from "../common/column-blocks.ts";
import { ChartFrame, tip } from "./frame.tsx";
import { HealthDot, legendOf, stateEntries } from "./marks.tsx";
import { fittedText, textWidth, widestText, wordsOf, wrappedText } from "./text.ts";

export interface CellIndex {
  readonly row: number;
  readonly column: number;
}

interface HeatMapProps {
  readonly data: HeatMapData;
  readonly selected?: CellIndex | undefined;
  /** If it is given, the coloured cells are buttons. */
  readonly onSelect?: ((cell: CellIndex) => void) | undefined;
  /** Follows the card that has the selected cell. */
  readonly details?: ComponentChildren;
  /** Says which part of the whole these columns are, if a count of columns would say too little. */
  readonly contentsOf?: (columns: readonly number[]) => string | undefined;
  /** A picture between each row's name and its cells, if there is space for it. */
  readonly picture?:
    | {
        readonly title: string;
        readonly width: number;
        readonly height: number;
        readonly draw: (row: number) => ComponentChildren;
      }
    | undefined;
}

const CELL_WIDTH_MIN = 92;
/** A longer word in a header or a note is shortened, so that one name cannot take the space of all columns. */
const WORD_WIDTH_MAX = 200;
const ICON_WIDTH = 22;
const NAME_WIDTH_MAX = 260;
const HEADER_LINE = 15;
const NOTE_LINE = 14;
const GAP = 4;
/** On a phone, the blocks are those of a desktop's window, and scroll sideways. */
const DESKTOP_WIDTH = 1200;

/** The columns that do not fit continue in further cards. The first card has the table of all values. */
export function HeatMap({ details, contentsOf, ...props }: HeatMapProps) {
  const { data, selected, onSelect } = props;
  const [width, setWidth] = useState(0);
  const starts = useMemo(
    () => blockStarts(props, width === 0 || isPhone() ? DESKTOP_WIDTH : width),
    [data, width],
  );
  return (
    <div class="chart-blocks">
      {blocksOf([...data.columns.keys()], starts).map((columns, index) => {
        const [first = 0] = columns;
        const block = blockOf(props, first, columns.length);
        const contents = contentsOf?.(columns) ?? `${columns.length} of ${data.columns.length} columns`;
        const note = `This card has ${contents}; the others continue below. ${data.note}`;
        return (
          <Fragment key={index}>
            <ChartFrame
              chart={index === 0 && starts.length > 0 ? { ...block.data, note } : block.data}
              {...(index === 0 && { table: heatMapTable(data), onWidth: setWidth })}
            >
              {(available) => (
                <Drawing
                  {...block}
                  available={available}
                  selected={selected && { ...selected, column: selected.column - first }}
                  onSelect={onSelect && ((cell) => onSelect({ ...cell, column: cell.column + first }))}
                />
              )}
            </ChartFrame>
            {selected && columns.includes(selected.column) && details}
          </Fragment>
        );
      })}
    </div>
  );
}

type Block = Pick<HeatMapProps, "data" | "picture">;

/** Only the first block has the notes and the pictures of the rows. */
function blockOf({ data, picture }: Block, first: number, count: number): Block {
  const columns = data.columns.slice(first, first + count);
  const rows = data.rows.map((row) => ({
    ...(first === 0 ? row : { name: row.name }),
    cells: row.cells.slice(first, first + count),
  }));
  return first === 0
    ? { data: { ...data, columns, rows }, picture }
    : { data: { ...data, title: `${data.title}, continued`, note: "", columns, rows } };
}

/** Gives each block as many columns as fit. */
function blockStarts(whole: Block, available: number): number[] {
  const starts: number[] = [];
  for (let column = 1; column < whole.data.columns.length; column++) {
    const first = starts.at(-1) ?? 0;
    const count = column + 1 - first;
    const { left, cellWidthMin } = widthsOf(blockOf(whole, first, count), available);
    if (left + count * cellWidthMin > available) starts.push(column);
  }
  return starts;
}

/** `left` is where the cells begin. A cell is at least as wide as its value, so that no number is cut. */
function widthsOf({ data: { rowTitle, columns, rows }, picture: offered }: Block, available: number) {
  const names = [rowTitle, ...rows.flatMap(({ name, note = "" }) => [name, note])];
  const nameWidth = Math.min(NAME_WIDTH_MAX, 0.4 * available, widestText(names, 13, 600)) + 14;
  const cells = rows.flatMap((row) => row.cells.filter((cell) => cell !== null));
  const words = [...columns, ...cells.map(({ note = "" }) => note)].flatMap(wordsOf);
  const cellWidthMin = Math.max(
    CELL_WIDTH_MIN,
    Math.min(WORD_WIDTH_MAX, widestText(words, 12, 600) + 2 * GAP),
    ...cells.map(({ text, health }) => widestText([text], 13, 600) + (health ? ICON_WIDTH : 0) + 3 * GAP),
  );
  // On a phone, the picture would push all results out of view.
  const picture = offered && nameWidth + offered.width + 2 * cellWidthMin <= available ? offered : undefined;
  return { nameWidth, picture, left: nameWidth + (picture ? picture.width + 10 : 0), cellWidthMin };
}

function Drawing({ selected, onSelect, available, ...block }: HeatMapProps & { readonly available: number }) {
  const { data } = block;
  const { rowTitle, columns, rows, states } = data;
  const cells = rows.flatMap((row) => row.cells);
  const { nameWidth, picture, left, cellWidthMin } = widthsOf(block, available);
  const cellWidth = Math.max(cellWidthMin, (available - left) / columns.length);
  const width = Math.floor(left + columns.length * cellWidth);
  const noteLinesMax = Math.max(...cells.map((cell) => noteLines(cell?.note, cellWidth - GAP).length));
  const rowHeight = Math.max(
    noteLinesMax === 0 ? 26 : 30 + NOTE_LINE * noteLinesMax,
    (picture?.height ?? 0) + GAP,
    ...rows.map((row) => HEADER_LINE * nameLines(row, nameWidth).length + 2 * GAP),
  );
  const headers = columns.map((column) => wrappedText(column, cellWidth - 8, 12, 600));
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
          {nameLines({ name, note }, nameWidth).map(({ text, style }, index, { length }) => (
            <text
              key={index}
              class={style}
              x={2}
              y={(rowHeight - GAP) / 2 + (index - (length - 1) / 2) * HEADER_LINE}
              {...tip([name, detail])}
            >
              {text}
            </text>
          ))}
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
  const start = (width - iconWidth - textWidth(text, 13, 600)) / 2;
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
        {`${text} `}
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
    line === "" ? [] : wrappedText(line, cellWidth - 4, 11.5),
  );
}

function nameLines(
  { name, note }: { readonly name: string; readonly note?: string | undefined },
  nameWidth: number,
) {
  return [
    ...wrappedText(name, nameWidth - 14, 13, 600).map((text) => ({ text, style: "chart-strong" })),
    ...(note ? wrappedText(note, nameWidth - 10, 12) : []).map((text) => ({ text, style: "chart-small" })),
  ];
}
