/** The first page of the printed report, which is all that a manager needs to approve it. */
import { countText } from "../../../base/words.ts";
import {
  type Alternative,
  dataCaveats,
  judgedParts,
  notCovered,
  type PrintedRun,
} from "../../print/dossier.ts";
import type { SummaryPart } from "../../print/first-page.ts";
import { Prose } from "../common/prose.tsx";
import { OverallVerdictCard } from "./overall-verdict.tsx";
import { List, Section, StatusBadge, Texts } from "./printed-parts.tsx";
import { Cause } from "./printed-results.tsx";

interface FirstPageProps {
  readonly base: PrintedRun;
  readonly alternatives: readonly Alternative[];
  readonly summary: readonly SummaryPart[];
}

export function FirstPage({ base, alternatives, summary }: FirstPageProps) {
  const parts = judgedParts(base, alternatives);
  const { proposals } = base.printed;
  return (
    <div class="printed-first">
      <OverallVerdictCard base={base} alternatives={alternatives} />
      {parts.length === 1 && <Cause run={base} />}
      <SummaryTable parts={summary} />
      <List items={dataCaveats(base, alternatives)} />
      {proposals.length > 0 && (
        <Section title="Proposed changes">
          <p>The real system may not have these changes yet. The prediction holds only with them.</p>
          <List items={proposals} />
        </Section>
      )}
      <Basis base={base} others={parts.slice(1).map(({ run }) => run)} />
      <Section title="What is not covered">
        <List items={notCovered(base, alternatives)} />
      </Section>
      <dl class="printed-approval">
        {["Date", "Owner", "Approved by"].map((title) => (
          <div key={title}>
            <dt>{title}</dt>
            <dd />
          </div>
        ))}
      </dl>
    </div>
  );
}

/** A study without further scenarios needs no heading for its only part. */
function SummaryTable({ parts }: { readonly parts: readonly SummaryPart[] }) {
  const hasObjectives = parts.some(({ rows }) => rows.length > 0);
  if (parts.length === 1 && !hasObjectives) return null;
  return (
    <table class="printed-table printed-summary">
      {hasObjectives && (
        <thead>
          <tr>
            {["Objective", "Predicted", "Result"].map((title) => (
              <th key={title}>{title}</th>
            ))}
          </tr>
        </thead>
      )}
      {parts.map(({ title, verdict, finding, rows, omitted }) => (
        <tbody key={title}>
          {parts.length > 1 && (
            <tr class="printed-part">
              <td colSpan={2}>
                <b>{title}.</b> <Prose text={finding} /> {omitted}
              </td>
              <td>{typeof verdict === "string" ? <b>{verdict}</b> : <StatusBadge {...verdict} />}</td>
            </tr>
          )}
          {rows.map((cells, index) => (
            <tr key={index}>
              {cells.map((text, column) => (
                <td key={column}>
                  <Prose text={text} />
                </td>
              ))}
            </tr>
          ))}
          {omitted && parts.length === 1 && (
            <tr>
              <td colSpan={3}>{omitted}</td>
            </tr>
          )}
        </tbody>
      ))}
    </table>
  );
}

function Basis({ base, others }: { readonly base: PrintedRun; readonly others: readonly PrintedRun[] }) {
  const deciding = [...new Set([base, ...others].flatMap(({ printed }) => printed.deciding))];
  const assumed = deciding.length > 0 ? " The result also rests on these assumptions:" : "";
  return (
    <Section title="What the result rests on">
      <Texts texts={[placeholdersText(base, others) + assumed]} />
      <List items={deciding} />
    </Section>
  );
}

/** The study's count is that of the screen, so the further scenarios have their own. */
function placeholdersText(base: PrintedRun, others: readonly PrintedRun[]): string {
  const { all } = base.printed.placeholders;
  const further = new Set(
    others.flatMap(({ printed }) => printed.placeholders.all).filter((text) => !all.includes(text)),
  );
  if (all.length + further.size === 0) return "No input is a placeholder.";
  const more = further.size > 0 ? `, and the further scenarios that were judged add ${further.size}` : "";
  return `The study has ${countText(all.length, "placeholder")}${more}. A placeholder is a value that nobody has confirmed for the real system. "The inputs" lists them.`;
}
