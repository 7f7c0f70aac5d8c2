/** The study beside other layouts, on paper. All comparisons share one table, in which the study has one row. */
import { resultWord } from "../../data/service-states.ts";
import type { Alternative, PrintedRun } from "../../print/dossier.ts";
import type { LayoutRow } from "../../print/layouts.ts";
import { Prose } from "../common/prose.tsx";
import { Section } from "./printed-parts.tsx";

interface LayoutsProps {
  readonly base: PrintedRun;
  readonly alternatives: readonly Alternative[];
}

const RESULTS: Readonly<Record<PrintedRun["verdict"]["status"], string>> = {
  pass: resultWord("met"),
  warn: resultWord("atRisk"),
  fail: resultWord("missed"),
  none: "not judged",
};

export function Layouts({ base, alternatives }: LayoutsProps) {
  const comparisons = alternatives.flatMap(({ title, outcome }) =>
    outcome.kind === "layouts" ? { title, ...outcome.layouts } : [],
  );
  const [first] = comparisons;
  if (first === undefined) return null;
  const study: LayoutRow = {
    name: "This study",
    design: first.study.design,
    cells: { ...first.study.cells, ...base.printed.layoutCells },
    result: RESULTS[base.verdict.status],
  };
  const all = [study, ...comparisons.flatMap(({ rows }) => rows)];
  const columns = [...new Set(all.flatMap(({ cells }) => Object.keys(cells)))];
  return (
    <Section title="Layouts">
      <div class="printed-together printed-layouts">
        <p>This compares the study with other designs, for information. It is no verdict on the system.</p>
        <table class="printed-table">
          <thead>
            <tr>
              {["Layout", ...columns, "Objectives"].map((title) => (
                <th key={title}>{title}</th>
              ))}
            </tr>
          </thead>
          <tbody>
            <Row {...study} columns={columns} />
          </tbody>
          {comparisons.map(({ title, rows }) => (
            <tbody key={title}>
              <tr>
                <th colSpan={columns.length + 2}>{title}</th>
              </tr>
              {rows.map((row) => (
                <Row key={row.name} {...row} columns={columns} />
              ))}
            </tbody>
          ))}
        </table>
        <p class="printed-note">
          A time is the longest RTO under the failures of that kind that an objective covers, "manual" means
          that people must act, and ! marks a missed objective. Each layout has its own runs, so a difference
          of some seconds means nothing. The prices leave out links, storage and licences.{" "}
          {[...new Set(comparisons.flatMap(({ notes }) => notes))].join(" ")}
        </p>
      </div>
    </Section>
  );
}

function Row({ name, design, cells, result, columns }: LayoutRow & { readonly columns: readonly string[] }) {
  return (
    <tr>
      <td>
        {name}
        <div class="printed-note">{design}</div>
      </td>
      {columns.map((column) => (
        <td key={column}>
          <Prose text={cells[column] ?? "–"} />
        </td>
      ))}
      <td>{result}</td>
    </tr>
  );
}
