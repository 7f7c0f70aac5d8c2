/** The report that compares layouts: the comparison, a matrix of layouts and failures, and the details of one of its cells. */
import "./layouts.css";
import { useRef, useState } from "preact/hooks";
import type { LayoutsReport } from "../../data/layouts.ts";
import { type CellIndex, HeatMap } from "../charts/heat-map.tsx";
import { Card, Columns, Page } from "../common/page.tsx";
import { Comparison } from "../comparison/comparison.tsx";
import { Sketch, showsClusters, sketchHeight, sketchLegend, sketchWidth } from "./layouts-sketch.tsx";
import { Notes, PrintButton } from "./notes.tsx";
import { BreakdownCard } from "./run-breakdown.tsx";

export function LayoutsPage({ data }: { readonly data: LayoutsReport }) {
  const { name, verdict, comparison, matrix, layouts } = data;
  const [selected, setSelected] = useState(firstHarm(data));
  const details = useRef<HTMLDivElement>(null);
  const select = (cell: CellIndex): void => {
    setSelected(cell);
    requestAnimationFrame(() => details.current?.firstElementChild?.scrollIntoView({ block: "nearest" }));
  };
  const sketches = layouts.map(({ sketch }) => sketch);
  const width = Math.max(0, ...sketches.map(sketchWidth));
  const hasClusters = showsClusters(sketches);
  const picture = {
    title: sketchLegend(sketches),
    width,
    height: sketchHeight(hasClusters),
    draw: (row: number) => layouts[row] && <Sketch sketch={layouts[row].sketch} hasClusters={hasClusters} />,
  };
  return (
    <Page name={name} actions={<PrintButton />}>
      <Comparison verdict={verdict} comparison={comparison} />
      <HeatMap
        data={matrix}
        selected={selected}
        onSelect={select}
        contentsOf={({ length }) =>
          length < matrix.columns.length ? `${length} of ${matrix.columns.length} failures` : undefined
        }
        picture={width > 0 ? picture : undefined}
        details={
          selected && (
            <div class="layouts-details" ref={details} aria-live="polite">
              <Details data={data} {...selected} />
            </div>
          )
        }
      />
    </Page>
  );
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
