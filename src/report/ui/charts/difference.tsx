/** Shows two variants as before, after and difference. */
import "./difference.css";
import { differenceTable } from "../../data/chart-tables.ts";
import { differenceText, meanText, NO_VALUE, spreadNote } from "../../data/chart-text.ts";
import type { DifferenceData, DifferenceRow, Estimate } from "../../data/chart-types.ts";
import { Badge } from "../common/badge.tsx";
import { Card } from "../common/page.tsx";
import { type Column, DataTable } from "../common/table.tsx";
import { CsvButton } from "./frame.tsx";
import { OUTCOME_HEALTH } from "./marks.tsx";

interface DifferenceProps {
  readonly data: DifferenceData;
  /** The number of rows that are shown until the reader asks for all. The changed metrics come first. */
  readonly limit?: number;
}

export function Difference({ data, limit = 12 }: DifferenceProps) {
  const columns: Column<DifferenceRow>[] = [
    { title: "Metric", cell: ({ label }) => label },
    { title: data.before, numeric: true, cell: (row) => <Side row={row} estimate={row.before} /> },
    { title: data.after, numeric: true, cell: (row) => <Side row={row} estimate={row.after} /> },
    { title: "Difference", numeric: true, cell: (row) => <Change row={row} /> },
  ];
  const controls = <CsvButton title={data.title} table={differenceTable(data)} />;
  return (
    <Card title={data.title} note={data.note} actions={controls} class="chart-card difference">
      <DataTable label={data.title} columns={columns} rows={data.rows} limit={limit} />
    </Card>
  );
}

function Side({ row, estimate }: { readonly row: DifferenceRow; readonly estimate: Estimate }) {
  return (
    <>
      <p class="difference-value">{meanText(estimate, row)}</p>
      <p class="difference-note">{spreadNote(estimate, row)}</p>
    </>
  );
}

function Change({ row }: { readonly row: DifferenceRow }) {
  const { difference, outcome, outcomeText } = row;
  const health = OUTCOME_HEALTH[outcome];
  return (
    <>
      <p class="difference-value" data-health={health}>
        {difference && outcome !== "same" ? differenceText(difference, row) : NO_VALUE}
      </p>
      {health === "unknown" ? (
        <p class="difference-note">{outcomeText}</p>
      ) : (
        <Badge health={health}>{outcomeText}</Badge>
      )}
    </>
  );
}
