/** The report of `seatrial plan`. On paper, it is laid out to fit two pages. */
import "./plan.css";
import { shortenedRows } from "../../../base/text-table.js";
import { capitalised } from "../../../base/words.js";
import type { PlanReport } from "../../data/plan.js";
import type { Note } from "../../data/report.js";
import { ChartGrid } from "../charts/chart-grid.js";
import { FixedChartWidth } from "../charts/frame.js";
import { Page } from "../common/page.js";
import { useIsPrinting } from "../common/use-printing.js";
import { Verdict } from "../verdict/verdict.js";
import { Notes, NotesCard, PrintButton } from "./notes.js";

/** Half of an A4 page at the zoom of plan.css, without the padding of a card. */
const PRINTED_CHART_WIDTH = 468;
const PRINTED_ROWS_MAX = 20;

export function PlanPage({ data }: { readonly data: PlanReport }) {
  const { name, verdict, checks, charts, blocks, inputs } = data;
  const isPrinting = useIsPrinting();
  const card = ({ title, notes }: PlanReport["blocks"][number]) => (
    <NotesCard key={title} title={title} notes={isPrinting ? notes.flatMap(shortened) : notes} />
  );
  const withTables = blocks.filter(({ notes }) => notes.some(({ table }) => table));
  // On paper, the assumptions are listed in full, and would push the charts down if they stayed in the verdict.
  const assumptions = isPrinting
    ? verdict.assumptions.map((text) => ({ text: `${capitalised(text)}.` }))
    : [];
  return (
    <Page name={name} actions={<PrintButton />}>
      <div class="plan">
        <Verdict {...verdict} {...(isPrinting && { assumptions: [] })}>
          {checks.length > 0 && <Notes notes={checks} />}
        </Verdict>
        <div class="plan-main">
          <FixedChartWidth.Provider value={isPrinting ? PRINTED_CHART_WIDTH : undefined}>
            <ChartGrid charts={charts} />
          </FixedChartWidth.Provider>
          <div class="plan-tables">{withTables.map(card)}</div>
        </div>
        <ChartGrid charts={[]}>
          {blocks.filter((block) => !withTables.includes(block)).map(card)}
          {card({ title: "Assumptions", notes: assumptions })}
        </ChartGrid>
        {card({ title: "Inputs", notes: inputs })}
      </div>
    </Page>
  );
}

function shortened(note: Note): Note[] {
  const { table } = note;
  const rows = table && shortenedRows(table, PRINTED_ROWS_MAX);
  if (table === undefined || rows === undefined || rows.length >= table.rows.length) return [note];
  const text = `This table is shortened. report.html has all ${table.rows.length} rows.`;
  return [{ ...note, table: { ...table, rows } }, { text }];
}
