/** The report that compares layouts: a matrix of layouts and failures, and the details of one of its cells. */
import "./layouts.css";
import { useMemo, useRef, useState } from "preact/hooks";
import type { HeatMapData } from "../../data/chart-types.js";
import type { LayoutsReport } from "../../data/layouts.js";
import { type CellIndex, HeatMap } from "../charts/heat-map.js";
import { Card, Columns, Page } from "../common/page.js";
import { Verdict } from "../verdict/verdict.js";
import { Sketch, showsClusters, sketchHeight, sketchLegend, sketchWidth } from "./layouts-sketch.js";
import { Notes, NotesCard, PrintButton, RisksCard } from "./notes.js";
import { BreakdownCard } from "./run-breakdown.js";

export function LayoutsPage({ data }: { readonly data: LayoutsReport }) {
  const { name, verdict, findings, layouts } = data;
  const [selected, setSelected] = useState(firstHarm(data));
  const { order, matrix } = useMemo(() => reordered(data), [data]);
  const details = useRef<HTMLDivElement>(null);
  const select = (cell: CellIndex): void => {
    setSelected(cell);
    requestAnimationFrame(() => details.current?.firstElementChild?.scrollIntoView({ block: "nearest" }));
  };
  const sketches = layouts.flatMap(({ sketch }) => sketch ?? []);
  const width = Math.max(0, ...sketches.map(sketchWidth));
  const hasClusters = showsClusters(sketches);
  const picture = {
    title: sketchLegend(sketches),
    width,
    height: sketchHeight(hasClusters),
    draw: (row: number) =>
      layouts[row]?.sketch && <Sketch sketch={layouts[row].sketch} hasClusters={hasClusters} />,
  };
  return (
    <Page name={name} actions={<PrintButton />}>
      <Verdict {...verdict} />
      <HeatMap
        data={matrix}
        selected={selected && { ...selected, column: order.indexOf(selected.column) }}
        onSelect={({ row, column }) => select({ row, column: order[column] ?? 0 })}
        contentsOf={(columns) => {
          const total = layouts[0]?.failures.length ?? 0;
          const shown = columns.filter((column) => (order[column] ?? 0) < total).length;
          return shown < total ? `${shown} of ${total} failures` : undefined;
        }}
        picture={width > 0 ? picture : undefined}
        details={
          selected && (
            <div class="layouts-details" ref={details} aria-live="polite">
              <Details data={data} {...selected} />
            </div>
          )
        }
      />
      <RisksCard risks={data.risks} />
      <NotesCard title="Findings" notes={findings.map((text) => ({ text }))} />
    </Page>
  );
}

/** About as many as fit beside the pictures in a window of 1,280 pixels. */
const FIRST_COLUMNS = 6;

/** The deciding figures and the failures that matter most come first. The other figures precede the other failures. */
function reordered({ matrix, layouts, decidingColumns }: LayoutsReport): {
  order: number[];
  matrix: HeatMapData;
} {
  const failures = [...matrix.columns.keys()].filter((column) => !decidingColumns.includes(column));
  const figures = failures.splice(layouts[0]?.failures.length ?? 0);
  const order = [...decidingColumns, ...failures];
  order.splice(FIRST_COLUMNS, 0, ...figures);
  const columns = order.map((column) => matrix.columns[column] ?? "");
  const rows = matrix.rows.map((row) => ({
    ...row,
    cells: order.map((column) => row.cells[column] ?? null),
  }));
  return { order, matrix: { ...matrix, columns, rows } };
}

/** The page opens on the first failure that the best layout does not survive. */
function firstHarm({ matrix: { rows } }: LayoutsReport): CellIndex | undefined {
  const column =
    rows[0]?.cells.findIndex((cell) => cell?.health === "down" || cell?.health === "degraded") ?? -1;
  return column < 0 ? undefined : { row: 0, column };
}

function Details({ data: { matrix, layouts }, row, column }: CellIndex & { readonly data: LayoutsReport }) {
  const failure = layouts[row]?.failures[column];
  if (failure == null) return null;
  return (
    <>
      <Card title={`${matrix.rows[row]?.name}: ${matrix.columns[column]}`} note={layouts[row]?.question}>
        <Notes notes={failure.sentences.map((text) => ({ text }))} />
      </Card>
      <Columns>
        {failure.breakdowns.map((breakdown) => (
          <BreakdownCard key={breakdown.kind} {...breakdown} />
        ))}
      </Columns>
    </>
  );
}
