/** The verdict, the recovery table and the advice. {@link Opening} places them above the map of the web page. */
import "./recovery.css";
import { useContext, useState } from "preact/hooks";
import type { Advice } from "../../data/advice.ts";
import type { RecoveryCell, RecoveryData, RecoveryLines } from "../../data/recovery.ts";
import type { Note, VerdictData } from "../../data/report.ts";
import type { RunReport } from "../../data/run.ts";
import type { Course } from "../../data/run-courses.ts";
import { Badge, HealthIcon } from "../common/badge.tsx";
import { Card, IsEmbedded } from "../common/page.tsx";
import { Prose } from "../common/prose.tsx";
import { Verdict } from "../verdict/verdict.tsx";
import { CourseCard } from "./course.tsx";
import { RisksCard } from "./notes.tsx";

interface TableProps {
  /** Returns the function that replays a row's failure, or undefined if the page has no such run. */
  readonly replayOf?: ((row: RecoveryLines) => (() => void) | undefined) | undefined;
}

interface OpeningProps extends TableProps {
  readonly verdict: VerdictData;
  readonly explanation?: RunReport["explanation"];
  readonly recovery: RecoveryData | null;
  readonly course?: Course | undefined;
  readonly risks?: readonly Note[];
  readonly advice?: Advice;
}

export function Opening({
  verdict,
  explanation = [],
  recovery,
  course,
  risks = [],
  advice,
  replayOf,
}: OpeningProps) {
  // The table of one failure leaves room for the map, whose side panel then has the advice.
  const [first, second = first, third] = recovery?.failures ?? [];
  const isCompact = first?.failure === second?.failure && third === undefined && advice?.isTried !== true;
  return (
    <div class={recovery ? "opening" : undefined} data-compact={isCompact}>
      <RunVerdict verdict={verdict} explanation={explanation} />
      {recovery && (
        <>
          <RecoveryCard data={recovery} replayOf={recovery.failures.length > 1 ? replayOf : undefined} />
          <RisksCard risks={risks} />
          {course && <CourseCard {...course} />}
          {advice && <AdviceCard {...advice} />}
          {verdict.assumptions.length > 0 && (
            <p class="card opening-assumptions">
              <b>Assumed:</b> {verdict.assumptions.join("; ")}.
            </p>
          )}
        </>
      )}
    </div>
  );
}

/** For a page without tables below the verdict. */
export function RunVerdict({ verdict, explanation }: Pick<RunReport, "verdict" | "explanation">) {
  return (
    <Verdict {...verdict}>
      <ExplanationParts explanation={explanation} />
    </Verdict>
  );
}

export function ExplanationParts({ explanation }: Pick<RunReport, "explanation">) {
  const isEmbedded = useContext(IsEmbedded);
  return explanation
    .filter(({ needsFolder }) => !(isEmbedded && needsFolder))
    .map(({ label, text }) => (
      <p key={label + text} class="verdict-detail">
        <b>{label}:</b> <Prose text={text} />
      </p>
    ));
}

export function RecoveryCard({ data, replayOf }: TableProps & { readonly data: RecoveryData }) {
  const { columns, failures, shown, hidden, scope, yearly, remarks, notes } = data;
  const [showsAll, setShowsAll] = useState(false);
  const toggle = (shown.length < failures.length || failures.some(({ services }) => services.length > 0)) && (
    <button type="button" class="recovery-link no-print" onClick={() => setShowsAll(!showsAll)}>
      {showsAll ? "Show fewer rows" : "Show all rows"}
    </button>
  );
  return (
    <section class="card recovery" aria-label="Recovery">
      <table aria-label="RTO and RPO of each failure">
        <thead>
          <tr>
            <th scope="col">
              Failure{scope && ` (${scope})`} {toggle}
            </th>
            {columns.map((title) => (
              <th key={title} scope="col">
                {title}
              </th>
            ))}
          </tr>
        </thead>
        {(showsAll ? failures : shown).map((row) => (
          <tbody key={`${row.policy} ${row.failure}`}>
            {[row.cells, ...(showsAll ? row.services : [])].map((cells, line) => (
              <tr key={line}>
                {line === 0 ? <FailureName name={row.label} onReplay={replayOf?.(row)} /> : <td />}
                {cells.map((cell, index) => (
                  <td key={index} data-title={columns[index]}>
                    <Value {...cell} isResult={index === cells.length - 1} />
                  </td>
                ))}
              </tr>
            ))}
          </tbody>
        ))}
      </table>
      <p class="recovery-notes muted">
        {!showsAll && <b>{hidden} </b>}
        {notes.join(" ")}
      </p>
      {remarks.map((text) => (
        <p key={text} class="recovery-notes">
          <Prose text={text} />
        </p>
      ))}
      {yearly && (
        <p class="recovery-year">
          <Prose text={yearly} />
        </p>
      )}
    </section>
  );
}

/** Waits for the next frame, because the map may have to be unfolded first. */
export function scrollToMap(): void {
  requestAnimationFrame(() => document.querySelector(".screen-topology")?.scrollIntoView());
}

function FailureName({
  name,
  onReplay,
}: {
  readonly name: string;
  readonly onReplay: (() => void) | undefined;
}) {
  const replay = (): void => {
    onReplay?.();
    scrollToMap();
  };
  return (
    <th scope="row">
      {onReplay ? (
        <button type="button" class="recovery-link" title="Replay this failure on the map" onClick={replay}>
          {name}
        </button>
      ) : (
        name
      )}
    </th>
  );
}

function Value({ text, note, health, isResult }: RecoveryCell & { readonly isResult: boolean }) {
  if (isResult && health) return <Badge health={health}>{text}</Badge>;
  return (
    <>
      <span data-health={health}>
        {health && <HealthIcon health={health} />} <Prose text={text} />
      </span>{" "}
      {note && <small class="muted">{note}</small>}
    </>
  );
}

export function AdviceCard({ note, items, isTried }: Advice) {
  if (!isTried && items.length === 0) return null;
  return (
    <Card title="What to change" note={note} class="advice">
      <ol>
        {items.map(({ change, detail, worse }) => (
          <li key={change}>
            <b>{change}</b>
            <p>
              {detail} {worse && <span data-health="degraded">Worse: {worse}.</span>}
            </p>
          </li>
        ))}
      </ol>
    </Card>
  );
}
