/** The report of a run on paper: one document for a reviewer who has neither the files nor the program. */
import "./printed.css";
import { useLayoutEffect } from "preact/hooks";
import { displayed } from "../../../base/display-names.ts";
import type { RunReport } from "../../data/run.ts";
import { type Alternative, judgedParts } from "../../print/dossier.ts";
import { summaryParts } from "../../print/first-page.ts";
import { useIsPrinting } from "../common/use-printing.ts";
import { Identity, Inputs, Margins } from "./printed-basis.tsx";
import { Layouts } from "./printed-layouts.tsx";
import { Drawing, Section } from "./printed-parts.tsx";
import { Results } from "./printed-results.tsx";
import { FirstPage } from "./printed-summary.tsx";

interface PrintedProps {
  readonly data: RunReport;
  /** Repeats the results in the scenario's folder. */
  readonly command: string;
  /** All that the study has, including those without a result. */
  readonly alternatives?: readonly Alternative[];
}

/** It exists only while the browser prints, and then hides the rest of the page, wherever it is placed. */
export function PrintedReport(props: PrintedProps) {
  return useIsPrinting() ? <PrintedDocument {...props} /> : null;
}

/** A scenario without objectives and failures is about its charts, so only a heading is put above them. */
export function PrintedDocument({ data, command, alternatives = [] }: PrintedProps) {
  const { name, brief, printed } = data;
  useNameInMargin(displayed(name));
  const heading = (
    <header>
      <h1>Prediction for {name}</h1>
      <p>
        This is a prediction by simulation, and not the record of a test. It holds only as far as its inputs
        describe the real system.
      </p>
    </header>
  );
  const identity = <Identity data={data} command={command} alternatives={alternatives} />;
  if (brief === null)
    return (
      <div class="printed">
        {heading}
        {identity}
      </div>
    );
  const parts = judgedParts(data, alternatives);
  const others = parts.slice(1);
  const summary = summaryParts(data, alternatives);
  return (
    <article class="printed printed-alone">
      {heading}
      <FirstPage base={data} alternatives={alternatives} summary={summary} />
      <Section title="The system">
        <Drawing {...printed.system} />
      </Section>
      {parts.map((part) => (
        <Results
          key={part.title}
          {...part}
          base={data}
          isAlone={others.length === 0}
          isOnFirstPage={summary.some(({ title, isInFull }) => title === part.title && isInFull)}
        />
      ))}
      {printed.hasMargins && <Margins margins={brief.margins} />}
      <Layouts base={data} alternatives={alternatives} />
      <Inputs base={data} others={others} />
      <Section title="How to repeat this prediction">{identity}</Section>
    </article>
  );
}

/** The margin of a page can show only a CSS string. Every character is escaped, so that the name stays text. */
function useNameInMargin(name: string): void {
  useLayoutEffect(() => {
    const escaped = Array.from(name, (character) => `\\${character.codePointAt(0)?.toString(16)} `).join("");
    document.documentElement.style.setProperty("--printed-name", `"${escaped}"`);
  }, [name]);
}
