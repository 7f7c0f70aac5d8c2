/** The short report of a scenario with objectives or failures. */
import "./run-brief.css";
import type { ComponentChildren, ComponentProps } from "preact";
import type { RunReport } from "../../data/run.js";
import type { Brief } from "../../data/run-brief.js";
import { MarginChart } from "../charts/margins.js";
import { Badge, STATUS_HEALTH } from "../common/badge.js";
import { Card } from "../common/page.js";
import { Prose } from "../common/prose.js";
import { DataTable } from "../common/table.js";
import { Assumptions, Verdict } from "../verdict/verdict.js";
import { CourseCard } from "./course.js";
import { RisksCard } from "./notes.js";
import { AdviceCard, ExplanationParts, RecoveryCard } from "./recovery.js";

interface BriefProps extends Pick<ComponentProps<typeof RecoveryCard>, "replayOf"> {
  readonly data: RunReport;
  readonly brief: Brief;
}

export function RunBrief({ data, brief, replayOf }: BriefProps) {
  const { verdict, recovery, advice, sections } = data;
  const { objectives, course, inputs } = brief;
  // Together, the two tables have the large numbers.
  const numbers = recovery && objectives.length > 0 ? [] : verdict.numbers;
  return (
    <div class="brief">
      <Verdict {...verdict} numbers={numbers} assumptions={[]} />
      {objectives.length > 0 && (
        <section class="card brief-objectives" aria-label="Objectives">
          <DataTable
            label="Objectives"
            rows={objectives}
            limit={12}
            columns={[
              {
                title: "Objective",
                cell: ({ label }) => (
                  <b>
                    <Prose text={label} />
                  </b>
                ),
              },
              { title: "Reached", cell: ({ reached }) => <Prose text={reached} /> },
              {
                title: "Result",
                cell: ({ status, result, spare }) => (
                  <>
                    <Badge health={STATUS_HEALTH[status]}>{result}</Badge>
                    {spare && <span class="muted"> {spare}</span>}
                  </>
                ),
              },
            ]}
          />
        </section>
      )}
      {brief.margins && <MarginChart data={brief.margins} />}
      {recovery && <RecoveryCard data={recovery} replayOf={replayOf} />}
      {data.explanation.length > 0 && (
        <section class="card brief-explanation" aria-label="Cause and next step">
          <ExplanationParts explanation={data.explanation} />
        </section>
      )}
      <RisksCard risks={data.risks} />
      {course && <CourseCard {...course} />}
      <AdviceCard {...advice} />
      <Card
        title="Inputs that decided it"
        note={sections.provenance.facts.map((fact) => fact.join(": ")).join(" · ")}
      >
        {inputs.length > 0 && (
          <DataTable
            label="Inputs"
            rows={inputs}
            columns={[
              { title: "Input", cell: ({ text }) => text },
              { title: "Source", cell: ({ source }) => source },
              { title: "Where to change it", cell: ({ place }) => <code>{place}</code> },
            ]}
          />
        )}
        {verdict.assumptions.length > 0 && <Assumptions assumptions={verdict.assumptions} />}
      </Card>
    </div>
  );
}

interface FoldProps {
  readonly title: string;
  readonly isOpen: boolean;
  readonly onToggle: (isOpen: boolean) => void;
  readonly children: ComponentChildren;
}

/** Its content exists only while it is open, because the map and the charts measure the space that they get. */
export function Fold({ title, isOpen, onToggle, children }: FoldProps) {
  return (
    <details class="fold" open={isOpen} onToggle={({ currentTarget }) => onToggle(currentTarget.open)}>
      <summary class="card no-print">{title}</summary>
      {isOpen && <div class="page">{children}</div>}
    </details>
  );
}
