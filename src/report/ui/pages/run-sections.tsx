/** The details below the first screen of a run report. */
import "./run-sections.css";
import { useContext } from "preact/hooks";
import { percentText } from "../../../base/metrics/metric-text.js";
import { countText } from "../../../base/words.js";
import type { Provenance, RunSectionsData } from "../../data/run.js";
import type { Cause } from "../../data/run-causes.js";
import type { Cell, ResultTable } from "../../data/run-tables.js";
import { Badge } from "../common/badge.js";
import { CodeBlock } from "../common/code.js";
import { Details } from "../common/controls.js";
import { Card, Columns, IsEmbedded } from "../common/page.js";
import { Prose } from "../common/prose.js";
import { DataTable } from "../common/table.js";
import { BreakdownCard } from "./run-breakdown.js";

export function RunSections({ data }: { readonly data: RunSectionsData }) {
  const { policy, causes, breakdowns, findings, tables, warnings, provenance } = data;
  const cards = (place: ResultTable["place"]) =>
    tables
      .filter((table) => table.place === place)
      .map((table) => <TableCard key={table.title} {...table} />);
  return (
    <>
      {policy && <h2 class="run-policy">Details of policy {policy}</h2>}
      <Columns>{cards("outcome")}</Columns>
      <Columns>
        {causes.length > 0 && <CausesCard causes={causes} />}
        <ListCard title="Findings" items={findings} />
      </Columns>
      <Columns>
        {breakdowns.map((breakdown) => (
          <BreakdownCard key={breakdown.kind} {...breakdown} />
        ))}
      </Columns>
      <div class="run-capacity">{cards("capacity")}</div>
      <ListCard title="Warnings and what is not modelled" items={warnings} />
      <ProvenanceCard {...provenance} />
    </>
  );
}

function TableCard({ title, note, columns, rows }: ResultTable) {
  return (
    <Card title={title} note={note}>
      <DataTable
        label={title}
        limit={12}
        rows={rows}
        columns={columns.map((column, index) => ({
          ...column,
          cell: (row: readonly Cell[]) => <TableCell cell={row[index] ?? ""} />,
        }))}
      />
    </Card>
  );
}

function TableCell({ cell }: { readonly cell: Cell }) {
  if (typeof cell === "string") return <>{cell}</>;
  return (
    <>
      {cell.health ? <Badge health={cell.health}>{cell.text}</Badge> : cell.text}
      {cell.note && <small class="run-cell-note">{cell.note}</small>}
    </>
  );
}

function CausesCard({ causes }: { readonly causes: readonly Cause[] }) {
  return (
    <Card title="Why requests failed" note="Each cause has its fraction of the failed requests of all runs.">
      <ol class="run-causes">
        {causes.map(({ fraction, text, setting, remedy }) => (
          <li key={text}>
            <b class="run-cause-fraction" style={{ "--fraction": fraction }}>
              {percentText(fraction)}
            </b>
            <div>
              <p>
                <Prose text={text} />
              </p>
              {setting && <p class="muted">Setting: {setting}</p>}
              {remedy && (
                <p class="run-remedy">
                  <b>Fix:</b> {remedy}
                </p>
              )}
            </div>
          </li>
        ))}
      </ol>
    </Card>
  );
}

function ListCard({ title, items }: { readonly title: string; readonly items: readonly string[] }) {
  if (items.length === 0) return null;
  return (
    <Card title={title}>
      <ul class="run-list">
        {items.map((item) => (
          <li key={item}>
            <Prose text={item} />
          </li>
        ))}
      </ul>
    </Card>
  );
}

function ProvenanceCard({ facts, commands, files }: Provenance) {
  if (useContext(IsEmbedded)) return null;
  return (
    <Card title="Reproduce these results" note="Run the commands in the scenario's folder.">
      <dl class="run-facts">
        {facts.map(([label, value]) => (
          <div key={label}>
            <dt>{label}</dt>
            <dd>{value}</dd>
          </div>
        ))}
      </dl>
      {commands.map(({ label, command }) => (
        <div key={label}>
          <h3 class="run-command">{label}</h3>
          <CodeBlock text={command} />
        </div>
      ))}
      {files.length > 0 && (
        <Details summary={countText(files.length, "input file")}>
          <DataTable
            label="Input files"
            rows={files}
            columns={[
              { title: "File", cell: ({ file }) => file },
              { title: "SHA-256", cell: ({ sha256 }) => <code>{sha256 ?? "–"}</code> },
            ]}
          />
        </Details>
      )}
    </Card>
  );
}
