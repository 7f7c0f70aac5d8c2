/** The report on an etcd study: which variant is best, and what happens in the worst run of each. */
import { useState } from "preact/hooks";
import type { EtcdReport, TableValue } from "../../data/etcd.ts";
import { ChartGrid } from "../charts/chart-grid.tsx";
import { HeatMap } from "../charts/heat-map.tsx";
import { Select } from "../common/controls.tsx";
import { Card, Page } from "../common/page.tsx";
import { type Column, DataTable } from "../common/table.tsx";
import { CandidateCsv, CandidateTable, Comparison } from "../comparison/comparison.tsx";
import { Timeline } from "../timeline/timeline.tsx";
import { NotesCard, PrintButton } from "./notes.tsx";

export function EtcdPage({ data }: { readonly data: EtcdReport }) {
  const { verdict, comparison, allVariants, rankings, matrix, variants, objectives } = data;
  const [chosen, setChosen] = useState(data.firstVariant);
  const variant = variants[chosen];
  const row = matrix?.variants.findIndex((indices) => indices.includes(chosen)) ?? -1;
  // At most two charts precede the timeline. A single variant has nothing to rank.
  const chartsAbove = variants.length === 1 ? 0 : matrix ? 1 : 2;
  const choice = variants.length > 1 && (
    <Select
      label="Variant"
      value={chosen}
      options={variants.map(({ name }, value) => ({ value, label: name }))}
      onChange={setChosen}
    />
  );
  return (
    <Page name={data.name} actions={<PrintButton />}>
      <Comparison verdict={verdict} comparison={comparison} />
      <ChartGrid charts={rankings.slice(0, chartsAbove)}>
        {matrix && (
          <HeatMap
            data={matrix.chart}
            selected={{ row, column: matrix.variants[row]?.indexOf(chosen) ?? -1 }}
            onSelect={(cell) => setChosen(matrix.variants[cell.row]?.[cell.column] ?? chosen)}
          />
        )}
      </ChartGrid>
      {variant && (
        <Card
          title={variants.length > 1 ? `Elections: ${variant.name}` : "Elections"}
          note={variant.note}
          actions={choice}
        >
          {variant.timeline && <Timeline key={chosen} data={variant.timeline} />}
        </Card>
      )}
      <ChartGrid charts={rankings.slice(chartsAbove)} />
      <ChartGrid charts={objectives} />
      {variant && variant.clients.length > 0 && (
        <Card
          title={variants.length > 1 ? `Clients: ${variant.name}` : "Clients"}
          note="Mean of the runs."
          actions={choice}
        >
          <DataTable label="Clients" rows={variant.clients} columns={columnsOf(data.clientColumns)} />
        </Card>
      )}
      {allVariants && (
        <Card title="All variants" actions={<CandidateCsv table={allVariants} />}>
          <CandidateTable table={allVariants} />
        </Card>
      )}
      <NotesCard title="Method" notes={data.method} />
    </Page>
  );
}

interface NamedValues {
  readonly name: string;
  readonly values: readonly TableValue[];
}

function columnsOf(titles: readonly string[]): Column<NamedValues>[] {
  const valueColumns = titles.map((title, index) => ({
    title,
    numeric: true,
    cell: ({ values: { [index]: value } }: NamedValues) => (
      <>
        {value?.text}
        {value?.note && (
          <p class="muted">
            <small>{value.note}</small>
          </p>
        )}
      </>
    ),
  }));
  return [{ title: "Client", cell: ({ name }) => name }, ...valueColumns];
}
