/** The report of `seatrial plan`. On paper, it is laid out to fit two pages. */
import "./layouts.css";
import "./plan.css";
import { shortenedRows } from "../../../base/text-table.ts";
import { capitalised } from "../../../base/words.ts";
import type { PlanReport } from "../../data/plan.ts";
import type { Note } from "../../data/report.ts";
import { ChartGrid } from "../charts/chart-grid.tsx";
import { FixedChartWidth } from "../charts/frame.tsx";
import { Button } from "../common/controls.tsx";
import { Card, Page } from "../common/page.tsx";
import { useIsPrinting } from "../common/use-printing.ts";
import { Comparison } from "../comparison/comparison.tsx";
import { Verdict } from "../verdict/verdict.tsx";
import { Sketch, showsClusters, sketchHeight, sketchLegend, sketchWidth } from "./layouts-sketch.tsx";
import { Notes, NotesCard, PrintButton, RisksCard } from "./notes.tsx";

/** Half of an A4 page at the zoom of plan.css, without the padding of a card. */
const PRINTED_CHART_WIDTH = 468;
/** The lines that two pages have for notes and tables. A table takes some more for its card and header. */
const [PRINTED_LINES, TABLE_FRAME_LINES, TABLE_ROWS_MIN] = [64, 3, 8];

export function PlanPage({ data }: { readonly data: PlanReport }) {
  const { name, verdict, checks, risks, charts, blocks, inputs, drawings = [], replay, comparison } = data;
  const isPrinting = useIsPrinting();
  const limit = rowLimit([...checks, ...risks, ...blocks.flatMap(({ notes }) => notes), ...inputs]);
  const card = ({ title, notes }: PlanReport["blocks"][number]) => (
    <NotesCard
      key={title}
      title={title}
      notes={isPrinting ? notes.flatMap((note) => shortened(note, limit)) : notes}
    />
  );
  const withTables = blocks.filter(({ notes }) => notes.some(({ table }) => table));
  // On paper, the assumptions are listed in full, and would push the charts down if they stayed in the verdict.
  const assumptions = isPrinting
    ? verdict.assumptions.map((text) => ({ text: `${capitalised(text)}.` }))
    : [];
  const shownVerdict = isPrinting ? { ...verdict, assumptions: [] } : verdict;
  const checkNotes = checks.length > 0 && <Notes notes={checks} />;
  return (
    <Page
      name={name}
      actions={
        <>
          {replay && <Button onClick={() => location.assign(replay.file)}>{replay.label}</Button>}
          <PrintButton />
        </>
      }
    >
      <div class="plan">
        {comparison ? (
          <Comparison verdict={shownVerdict} comparison={comparison}>
            {checkNotes}
          </Comparison>
        ) : (
          <Verdict {...shownVerdict}>{checkNotes}</Verdict>
        )}
        <RisksCard risks={risks} />
        <div class="plan-main">
          <FixedChartWidth.Provider value={isPrinting ? PRINTED_CHART_WIDTH : undefined}>
            <ChartGrid charts={isPrinting ? charts.toSpliced(1, data.otherPoolCharts ?? 0) : charts} />
          </FixedChartWidth.Provider>
          <div class="plan-tables">{withTables.map(card)}</div>
        </div>
        {drawings.length > 0 && <Drawings drawings={drawings} />}
        <ChartGrid charts={[]}>{blocks.filter((block) => !withTables.includes(block)).map(card)}</ChartGrid>
        {card({ title: "Assumptions", notes: assumptions })}
        {card({ title: "Inputs", notes: inputs })}
      </div>
    </Page>
  );
}

function Drawings({ drawings }: Required<Pick<PlanReport, "drawings">>) {
  const sketches = drawings.map(({ sketch }) => sketch);
  const hasClusters = showsClusters(sketches);
  return (
    <Card title="The designs" note={sketchLegend(sketches)}>
      <div class="plan-drawings">
        {drawings.map(({ name, caption, sketch }) => (
          <figure key={name}>
            <svg width={sketchWidth(sketch)} height={sketchHeight(hasClusters)} role="img" aria-label={name}>
              <Sketch sketch={sketch} hasClusters={hasClusters} />
            </svg>
            <figcaption>
              <strong>{name}</strong> {caption}
            </figcaption>
          </figure>
        ))}
      </div>
    </Card>
  );
}

/** The most rows that each table may have. */
function rowLimit(notes: readonly Note[]): number {
  const total = (limit: number): number =>
    notes.reduce(
      (sum, { table }) => sum + (table ? TABLE_FRAME_LINES + shortenedRows(table, limit).length : 1),
      0,
    );
  let limit = PRINTED_LINES;
  while (limit > TABLE_ROWS_MIN && total(limit) > PRINTED_LINES) limit--;
  return limit;
}

function shortened(note: Note, limit: number): Note[] {
  const { table } = note;
  const rows = table && shortenedRows(table, limit);
  if (table === undefined || rows === undefined || rows.length >= table.rows.length) return [note];
  const text = `This table is shortened. report.html has all ${table.rows.length} rows.`;
  return [{ ...note, table: { ...table, rows } }, { text }];
}
