/** The report of a Study. */
import { Fragment } from "preact";
import type { StudyReport } from "../../data/study.ts";
import { ChartGrid } from "../charts/chart-grid.tsx";
import { Page } from "../common/page.tsx";
import { Comparison } from "../comparison/comparison.tsx";
import { NotesCard, PrintButton, SectionTitle } from "./notes.tsx";

export function StudyPage({
  data: { name, verdict, comparison, sections, warnings, method, command },
}: {
  readonly data: StudyReport;
}) {
  return (
    <Page name={name} actions={<PrintButton />}>
      <Comparison verdict={verdict} comparison={comparison} />
      {sections.map(({ title, charts }, index) => (
        <Fragment key={index}>
          {title && <SectionTitle>{title}</SectionTitle>}
          <ChartGrid charts={charts} />
        </Fragment>
      ))}
      <NotesCard title="Warnings and what is not modelled" notes={warnings.map((text) => ({ text }))} />
      <NotesCard
        title="Method"
        notes={[...method.map((text) => ({ text })), { text: "Repeat the study in its folder:", command }]}
      />
    </Page>
  );
}
