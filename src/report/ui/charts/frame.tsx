/** The card around every chart: its title, the tooltip, the table of its numbers and the downloads. */
import "./charts.css";
import { type ComponentChildren, createContext } from "preact";
import { useContext, useLayoutEffect, useMemo, useState } from "preact/hooks";
import type { ChartTable } from "../../data/chart-tables.ts";
import type { Chart } from "../../data/chart-types.ts";
import { type CsvCell, csvText } from "../../data/csv.ts";
import { Button, Tooltip } from "../common/controls.tsx";
import { download } from "../common/download.ts";
import { Card } from "../common/page.tsx";
import { DataTable } from "../common/table.tsx";
import { useSize } from "../common/use-size.ts";
import { svgFileText } from "./svg-file.ts";

interface ChartFrameProps {
  readonly chart: Chart;
  /** A chart whose numbers are too many for the page has none. */
  readonly table?: ChartTable;
  /** Shown above the drawing. */
  readonly controls?: ComponentChildren;
  /** Is told the width for which the chart is drawn. */
  readonly onWidth?: (width: number) => void;
  /** Draws one `svg` element for the available width in pixels. */
  readonly children: (width: number) => ComponentChildren;
}

const WIDTH_MIN = 280;

/** Replaces the measured width. A browser does not report the sizes of a printed page in time to draw for them. */
export const FixedChartWidth = createContext<number | undefined>(undefined);

interface Hover {
  readonly x: number;
  readonly y: number;
  readonly lines: readonly string[];
}

export function ChartFrame({ chart: { title, note }, table, controls, onWidth, children }: ChartFrameProps) {
  const [ref, size] = useSize();
  const width = useContext(FixedChartWidth) ?? size.width;
  useLayoutEffect(() => onWidth?.(width), [width, onWidth]);
  const [hover, setHover] = useState<Hover>();
  const [showsTable, setShowsTable] = useState(false);
  const follow = ({ target, clientX: x, clientY: y }: PointerEvent): void => {
    const tip =
      target instanceof Element ? target.closest("[data-tip]")?.getAttribute("data-tip") : undefined;
    setHover(tip ? { x, y, lines: tip.split("\n") } : undefined);
  };
  const saveSvg = (): void => {
    const svg = ref.current?.querySelector("svg");
    if (svg) download(fileName(title, "svg"), svgFileText(svg, title), "image/svg+xml");
  };
  const actions = (
    <>
      {table && (
        <Button aria-pressed={showsTable} onClick={() => setShowsTable(!showsTable)}>
          Table
        </Button>
      )}
      <Button onClick={saveSvg}>SVG</Button>
      {table && <CsvButton title={title} table={table} />}
    </>
  );
  return (
    <Card title={title} note={note} actions={actions} class="chart-card">
      {controls}
      <div
        class="chart"
        ref={ref}
        // biome-ignore lint/a11y/noNoninteractiveTabindex: a chart that scrolls must be reachable by keyboard
        tabIndex={0}
        onPointerMove={follow}
        onPointerDown={follow}
        onPointerLeave={() => setHover(undefined)}
      >
        <Drawing width={width} draw={children} />
      </div>
      {hover && (
        <Tooltip x={hover.x} y={hover.y}>
          <b>{hover.lines[0]}</b>
          {hover.lines.slice(1).map((line) => (
            <p key={line}>{line}</p>
          ))}
        </Tooltip>
      )}
      {showsTable && table && <Numbers title={title} table={table} />}
    </Card>
  );
}

/** Keeps the chart from being laid out again on every move of the pointer. */
function Drawing({ width, draw }: { readonly width: number; readonly draw: ChartFrameProps["children"] }) {
  return useMemo(() => <>{width > 0 && draw(Math.max(WIDTH_MIN, width))}</>, [width, draw]);
}

export function CsvButton({ title, table }: { readonly title: string; readonly table: ChartTable }) {
  return <Button onClick={() => download(fileName(title, "csv"), csvText(table), "text/csv")}>CSV</Button>;
}

/** The attribute that gives an element of a chart its tooltip. The first line is the heading. */
export function tip(lines: readonly string[]): { "data-tip": string } {
  return { "data-tip": lines.filter((line) => line !== "").join("\n") };
}

function Numbers({
  title,
  table: [header = [], ...rows],
}: {
  readonly title: string;
  readonly table: ChartTable;
}) {
  const columns = header.map((name, index) => ({
    title: String(name),
    numeric: rows.some((row) => typeof row[index] === "number"),
    cell: ({ [index]: cell }: readonly CsvCell[]) =>
      String(typeof cell === "number" ? Number(cell.toPrecision(6)) : (cell ?? "")),
  }));
  return <DataTable label={title} columns={columns} rows={rows} />;
}

function fileName(title: string, extension: string): string {
  return `${(title.toLowerCase().match(/[\p{L}\p{N}]+/gu) ?? ["chart"]).join("-")}.${extension}`;
}
