/** The report of a run on paper: one document for a reviewer who has neither the files nor the program. */
import "./printed.css";
import type { ComponentChildren } from "preact";
import type { RecoveryCell, RecoveryData } from "../../data/recovery.js";
import type { RunReport } from "../../data/run.js";
import type { SystemDrawing } from "../../print/system.js";
import { Prose } from "../common/prose.js";
import { useIsPrinting } from "../common/use-printing.js";
import { Verdict } from "../verdict/verdict.js";
import { CourseCard } from "./course.js";
import { ExplanationParts } from "./recovery.js";

interface PrintedProps {
  readonly data: RunReport;
  /** Repeats the results in the scenario's folder. */
  readonly command: string;
  /** The fixes that were applied only to the web page's copy of the files. */
  readonly fixes?: readonly string[];
}

const WARNINGS_MAX = 8;

/**
 * It exists only while the browser prints, and then hides the rest of the page, wherever it is placed. A scenario without
 * objectives and failures is about its charts, so only a heading is put above them.
 */
export function PrintedReport({ data, command, fixes = [] }: PrintedProps) {
  if (!useIsPrinting()) return null;
  const { name, verdict, brief, recovery, printed, sections } = data;
  const heading = (
    <header>
      <h1>Prediction for {name}</h1>
      <p>
        This is a prediction by simulation, and not the record of a test. It holds only as far as its inputs
        describe the real system.
      </p>
      {fixes.length > 0 && (
        <p>
          <b>The inputs include these proposed changes, which the real system may not have yet:</b>{" "}
          {fixes.join("; ")}.
        </p>
      )}
    </header>
  );
  if (brief === null)
    return (
      <div class="printed">
        {heading}
        <Identity data={data} command={command} />
      </div>
    );
  const { objectives, load, courses, inputs, assumptions } = printed;
  const { warnings } = sections;
  const stated = data.explanation.map(({ text }) => text.toLowerCase()).join();
  const explanation = [
    ...data.explanation.filter(({ needsFolder }) => !needsFolder),
    ...data.risks.flatMap(({ text, health }) =>
      health && !stated.includes(text.toLowerCase()) ? { label: "Risk", text } : [],
    ),
  ];
  return (
    <article class="printed printed-alone">
      {heading}
      <Verdict
        {...verdict}
        detail={printed.detail}
        numbers={recovery ? [] : verdict.numbers}
        assumptions={[]}
      />
      <Table
        header={["Objective", "Predicted", "Result"]}
        rows={objectives.map(({ label, reached, result, spare }) => [
          label,
          reached,
          spare ? `${result}, ${spare}` : result,
        ])}
      />
      <ExplanationParts explanation={explanation} />
      <Section title="The system">
        <Drawing {...printed.system} />
      </Section>
      <Section title="What is not covered">
        <List
          items={[
            ...printed.untried,
            ...warnings.slice(0, WARNINGS_MAX).map((text) => `Warning about the input: ${text}`),
            ...(warnings.length > WARNINGS_MAX
              ? [`The command prints ${warnings.length - WARNINGS_MAX} more warnings.`]
              : []),
          ]}
        />
      </Section>
      <Section title="How to repeat this prediction">
        <Identity data={data} command={command} />
      </Section>
      <Section title="The failures that were simulated">
        {recovery ? <Failures {...recovery} /> : <p>{printed.incident}</p>}
        <Texts texts={printed.remarks} />
      </Section>
      {load.length > 0 && (
        <Section title="Do the survivors carry the load?">
          <Table
            header={["Failure", "Cores of work", "Cores left", "Cores requested", "Answer"]}
            rows={load}
          />
          <p>
            The work is the CPU that the workloads which lose pods use at normal traffic, without the members
            of replicated stores. The cores left are those that they can use on the remaining nodes. If they
            use separate pools, the row has the tightest.
          </p>
        </Section>
      )}
      {courses.length > 0 && (
        <Section title="The recovery, minute by minute from the failure">
          {courses.map((course) => (
            <CourseCard key={course.failure} {...course} />
          ))}
        </Section>
      )}
      {(printed.hasMargins || (recovery && objectives.length > 0)) && <Margins data={data} />}
      <Section title="The inputs">
        <p>
          <b>Stated:</b> written in the scenario's files. <b>Measured:</b> taken from a drill or a snapshot of
          the cluster. <b>Assumed:</b> a default, a guess or an unchanged placeholder. A time that varies is
          given by its mean.
        </p>
        <Table header={["Input", "Value", "Source"]} rows={inputs} />
        {assumptions.length > 0 && (
          <div class="printed-assumptions">
            <h3>Also assumed</h3>
            <List items={assumptions} />
          </div>
        )}
      </Section>
    </article>
  );
}

function Failures({ scope, columns, shown, hidden, notes, yearly }: RecoveryData) {
  const textOf = ({ text, note }: RecoveryCell): string => (note ? `${text} (${note})` : text);
  const rows = shown.map(({ label, cells }) => [label, ...cells.map(textOf)]);
  return (
    <>
      <Table header={[scope ? `Failure (${scope})` : "Failure", ...columns]} rows={rows} />
      <Texts texts={[[hidden, ...notes].join(" "), yearly]} />
    </>
  );
}

function Margins({ data: { brief, printed } }: Pick<PrintedProps, "data">) {
  const groups = brief?.margins?.groups ?? [];
  return (
    <Section title="How wrong the inputs may be">
      <p>
        {printed.hasMargins
          ? "Each input was made worse, one at a time, until an objective was missed. Timers have other phases in other runs, which can move a limit by some seconds. An objective that is missed already has no margin. A star marks a default or a guess."
          : "The values at which the verdict turns were not searched for. Adding --margins to the command above finds them."}
      </p>
      {groups.map(({ label, margins }) => (
        <div key={label} class="printed-margins">
          <h3>{label}</h3>
          <Table
            header={["It holds while", "Now", "Where it turns"]}
            rows={margins.map(({ condition, now, missed }) => [condition, now.replace("now ", ""), missed])}
          />
        </div>
      ))}
    </Section>
  );
}

/** Each centre takes two columns of a grid, so that a link can run from the middle of one to the middle of another. */
function Drawing({ sites, links, caption }: SystemDrawing) {
  return (
    <figure>
      <div class="printed-system">
        {sites.map(({ name, centres }) => (
          <div key={name} class="printed-site" style={{ gridColumn: `span ${2 * centres.length}` }}>
            <b>{name}</b>
            {centres.map((centre) => (
              <div key={centre.name}>
                <b>{centre.name}</b>
                <Texts texts={centre.lines} />
              </div>
            ))}
          </div>
        ))}
        {links.map(({ from, to, text }, index) => (
          <div
            key={index}
            class="printed-link"
            style={{
              gridArea: `2 / ${2 * from + 2} / ${index + 3} / ${2 * to + 2}`,
              marginInline: `${16 - 8 * (to - from)}px`,
            }}
          >
            {text}
          </div>
        ))}
      </div>
      <figcaption>{caption}</figcaption>
    </figure>
  );
}

function Identity({ data: { printed, sections }, command }: PrintedProps) {
  const { facts, files } = sections.provenance;
  const rows = [
    ["Version", `Seatrial ${document.body.dataset.version}`],
    ["Hash of the inputs", printed.hash ?? "unknown, because an input came from a pipe"],
    [
      "Input files",
      files.length > 12
        ? `${files.length} files, listed in manifest.json`
        : files.map(({ file }) => file).join(", "),
    ],
    ["Command", command],
    [
      "Simulation",
      facts.map(([label, value]) => `${label === "Measured" ? "Length" : label}:\u00a0${value}`).join(" · "),
    ],
  ];
  return (
    <dl class="printed-identity">
      {rows.flatMap(([label, value]) => [<dt key={label}>{label}</dt>, <dd key={value}>{value}</dd>])}
    </dl>
  );
}

function Section({ title, children }: { readonly title: string; readonly children: ComponentChildren }) {
  return (
    <section>
      <h2>{title}</h2>
      {children}
    </section>
  );
}

function Table({
  header,
  rows,
}: {
  readonly header: readonly string[];
  readonly rows: readonly (readonly string[])[];
}) {
  if (rows.length === 0) return null;
  return (
    <table class="printed-table">
      <thead>
        <tr>
          {header.map((title) => (
            <th key={title}>{title}</th>
          ))}
        </tr>
      </thead>
      <tbody>
        {rows.map((row, index) => (
          <tr key={index}>
            {row.map((text, column) => (
              <td key={column}>
                <Prose text={text} />
              </td>
            ))}
          </tr>
        ))}
      </tbody>
    </table>
  );
}

function Texts({ texts }: { readonly texts: readonly string[] }) {
  return texts.filter(Boolean).map((text) => (
    <p key={text}>
      <Prose text={text} />
    </p>
  ));
}

function List({ items }: { readonly items: readonly string[] }) {
  return (
    <ul>
      {items.map((text) => (
        <li key={text}>{text}</li>
      ))}
    </ul>
  );
}
