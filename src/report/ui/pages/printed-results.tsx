/** The results of each part of the printed report. */
import type { RecoveryCell, RecoveryData } from "../../data/recovery.ts";
import type { Course } from "../../data/run-courses.ts";
import type { JudgedPart, PrintedRun } from "../../print/dossier.ts";
import { resultText } from "../../print/first-page.ts";
import { Prose } from "../common/prose.tsx";
import { CourseCard } from "./course.tsx";
import { StatusBadge, Table, Texts } from "./printed-parts.tsx";
import { Services } from "./printed-services.tsx";

interface ResultsProps extends JudgedPart {
  /** The study. Its alternatives do not repeat what it has shown. */
  readonly base: PrintedRun;
  /** Set if no other part was judged. The first page then has its reasons and its cause. */
  readonly isAlone: boolean;
  /** Set if the first page has all its objectives in full. */
  readonly isOnFirstPage: boolean;
}

const TERMS =
  "The RTO is the time until requests succeed again, and the RPO is the period whose writes are lost.";

export function Results({ title, question, run, base, isAlone, isOnFirstPage }: ResultsProps) {
  const { verdict, printed, recovery, serviceTable } = run;
  const isBase = run === base;
  const load = isBase ? printed.load : [];
  const courses = isBase ? printed.courses : newCourses(printed.courses, base.printed.courses);
  const remarks = printed.remarks.filter((text) => isBase || !base.printed.remarks.includes(text));
  return (
    <section>
      <div class="printed-together">
        <h2 class="printed-title">
          {title} {!isAlone && <StatusBadge {...verdict} />}
        </h2>
        <Texts
          texts={[
            [
              question,
              isBase ? TERMS : "",
              isBase || printed.clock !== base.printed.clock ? printed.clock : "",
            ].join(" "),
          ]}
        />
        {!isOnFirstPage && <Objectives objectives={printed.objectives} />}
        {!isAlone && (
          <>
            <Texts texts={[printed.reasons.join(" ")]} />
            <Cause run={run} />
          </>
        )}
        {serviceTable && (
          <Services {...serviceTable} isFirst={isBase} notes={isBase ? printed.columnNotes : []} />
        )}
      </div>
      {recovery === null ? <p>{printed.incident}</p> : isBase && <Failures {...recovery} />}
      <Texts texts={[remarks.join(" ")]} />
      {load.length > 0 && (
        <div class="printed-together">
          <h3>Do the survivors carry the load?</h3>
          <Table
            header={["Failure", "Cores of work", "Cores left", "Cores requested", "Answer"]}
            rows={load}
          />
          <p class="printed-note">
            The work is the CPU that the workloads which lose pods use at normal traffic, without the members
            of replicated stores. The cores left are those that they can use on the remaining nodes. If they
            use separate pools, the row has the tightest.
          </p>
        </div>
      )}
      {courses.map((course) => (
        <CourseCard key={course.failure} {...course} />
      ))}
    </section>
  );
}

export function Cause({ run: { printed } }: Pick<ResultsProps, "run">) {
  if (printed.cause.length === 0) return null;
  return (
    <p>
      <b>Cause:</b> <Prose text={printed.cause.join(" ")} />
    </p>
  );
}

function Objectives({ objectives }: Pick<PrintedRun["printed"], "objectives">) {
  return (
    <Table
      header={["Objective", "Predicted", "Result"]}
      rows={objectives.map((objective) => [objective.label, objective.reached, resultText(objective)])}
    />
  );
}

/** The way back begins with the disaster that the study has shown already. */
function newCourses(courses: readonly Course[], shown: readonly Course[]): Course[] {
  return courses.map((course) => {
    const isShown = shown.some(({ failure }) => failure === course.failure) && course.tables.length > 1;
    return isShown ? { ...course, tables: course.tables.slice(1) } : course;
  });
}

/** Up to this number, each failure has a row under the name that the rest of the report uses. */
const FAILURES_MAX = 12;

function Failures({ scope, columns, failures, ...grouped }: RecoveryData) {
  const { shown, hidden } = failures.length > FAILURES_MAX ? grouped : { shown: failures, hidden: "" };
  const textOf = ({ text, note }: RecoveryCell): string => (note ? `${text} (${note})` : text);
  const rows = shown.map(({ label, cells }) => [label, ...cells.map(textOf)]);
  const hasGroups = shown.some(({ label, failure }) => label !== failure);
  return (
    <div class="printed-together">
      <h3>The failures that were simulated{scope && ` (${scope})`}</h3>
      <Table header={["Failure", ...columns]} rows={rows} />
      <p class="printed-note">
        {hidden} {hasGroups && "A row with a count has the worst values of its failures."}
      </p>
    </div>
  );
}
