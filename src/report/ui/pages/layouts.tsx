/** The report that compares layouts: a matrix of layouts and failures, and the details of one of its cells. */
import "./layouts.css";
import { Fragment } from "preact";
import { useRef, useState } from "preact/hooks";
import type { HeatMapData } from "../../data/chart-types.js";
import type { LayoutsReport } from "../../data/layouts.js";
import { type CellIndex, HeatMap } from "../charts/heat-map.js";
import { Card, Columns, Page } from "../common/page.js";
import { Verdict } from "../verdict/verdict.js";
import { Sketch, showsClusters, sketchHeight, sketchLegend, sketchWidth } from "./layouts-sketch.js";
import { Notes, NotesCard, PrintButton } from "./notes.js";
import { BreakdownCard } from "./run-breakdown.js";

export function LayoutsPage({ data }: { readonly data: LayoutsReport }) {
  const { name, verdict, findings, layouts } = data;
  const [selected, setSelected] = useState(firstHarm(data));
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
      {blocksOf(data).map(({ columns, block }, index) => (
        <Fragment key={index}>
          <HeatMap
            data={block}
            selected={selected && { ...selected, column: columns.indexOf(selected.column) }}
            onSelect={({ row, column }) => select({ row, column: columns[column] ?? 0 })}
            {...(index === 0 && width > 0 && { picture })}
          />
          {selected && columns.includes(selected.column) && (
            <div class="layouts-details" ref={details} aria-live="polite">
              <Details data={data} {...selected} />
            </div>
          )}
        </Fragment>
      ))}
      <NotesCard title="Findings" notes={findings.map((text) => ({ text }))} />
    </Page>
  );
}

/** These many columns fit a window of 1,280 pixels, in the first block beside the pictures. */
const [FIRST_COLUMNS, FURTHER_COLUMNS] = [6, 8];

/** The first block has the failures that matter most. The latencies and the prices precede the other failures. */
function blocksOf({ matrix, layouts }: LayoutsReport): { columns: number[]; block: HeatMapData }[] {
  const all = [...matrix.columns.keys()];
  const figures = all.splice(layouts[0]?.failures.length ?? 0);
  all.splice(FIRST_COLUMNS, 0, ...figures);
  const groups = [all.splice(0, FIRST_COLUMNS)];
  while (all.length > 0) groups.push(all.splice(0, FURTHER_COLUMNS));
  return groups.map((columns, index) => {
    const rows = matrix.rows.map((row) => ({
      ...(index === 0 ? row : { name: row.name }),
      cells: columns.map((column) => row.cells[column] ?? null),
    }));
    const heading = index > 0 && { title: `${matrix.title}, continued`, note: "" };
    const titles = columns.map((column) => matrix.columns[column] ?? "");
    return { columns, block: { ...matrix, ...heading, columns: titles, rows } };
  });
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
