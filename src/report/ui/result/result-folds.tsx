/** All that a result has besides its first screen. */
import type { ComponentChildren } from "preact";
import { useContext } from "preact/hooks";
import { countText } from "../../../base/words.ts";
import type { RecoveryLines } from "../../data/recovery.ts";
import type { RunReport } from "../../data/run.ts";
import type { Brief } from "../../data/run-brief.ts";
import type { Course } from "../../data/run-courses.ts";
import type { ShownRun } from "../../data/run-screen.ts";
import { MarginChart } from "../charts/margins.tsx";
import { Select } from "../common/controls.tsx";
import { Fold } from "../common/fold.tsx";
import { Card } from "../common/page.tsx";
import { DataTable } from "../common/table.tsx";
import { CourseCard } from "../pages/course.tsx";
import { NotesCard, RisksCard } from "../pages/notes.tsx";
import { AdviceCard, RecoveryCard } from "../pages/recovery.tsx";
import { detailsUnder, RunSections } from "../pages/run-sections.tsx";
import { AssumptionsControl } from "../verdict/verdict.tsx";
import { ObjectiveTable } from "./objective-table.tsx";
import { courseLabel } from "./shown-course.ts";

export type FoldName = "replay" | "stages" | "assumptions" | "margins" | "runs" | "details";

/** What the report and the web page each put into the folds. */
export interface FoldContents {
  /** Returns the map, the inspector and the timeline of a run. `run` is undefined if none was recorded. */
  readonly renderReplay: (run: ShownRun | undefined) => ComponentChildren;
  /** Offers to find the margins. */
  readonly marginSearch?: ComponentChildren;
  /** Further details. */
  readonly more?: ComponentChildren;
  /** How to repeat the result, if that is not the report's own command. */
  readonly reproduce?: ComponentChildren;
}

interface ResultFoldsProps extends FoldContents {
  readonly data: RunReport;
  readonly brief: Brief;
  /** The run in the replay. */
  readonly run: ShownRun | undefined;
  /** The failure of the selected cell. */
  readonly failure: string | undefined;
  /** The recovery whose stages are shown. */
  readonly course: Course | null;
  readonly onReplay: (run: ShownRun) => void;
  readonly open: readonly FoldName[];
  readonly onToggle: (name: FoldName, isOpen: boolean) => void;
}

export function ResultFolds(props: ResultFoldsProps) {
  const { data, brief, run, failure, course, onReplay, marginSearch } = props;
  const { verdict, recovery, advice, screen, sections } = data;
  const fold = (name: FoldName) => ({
    id: `fold-${name}`,
    isOpen: props.open.includes(name),
    onToggle: (isOpen: boolean) => props.onToggle(name, isOpen),
  });
  const replayOf = (row: RecoveryLines) => {
    const worst = screen.runs.find((one) => (one.failure ?? row.failure) === row.failure);
    return worst && (() => onReplay(worst));
  };
  const { warnings } = sections;
  return (
    <div class="result-folds">
      <Fold {...fold("replay")} title="Timeline" note={run && "The replay and the inspector"}>
        <RunChoice runs={screen.runs} run={run} onChange={onReplay} />
        {props.renderReplay(run)}
      </Fold>
      {course && (
        <Fold {...fold("stages")} title="Stages of the recovery" note={courseLabel(course)}>
          <CourseCard {...course} />
        </Fold>
      )}
      {verdict.assumptions.length + brief.inputs.length + warnings.length > 0 && (
        <Fold {...fold("assumptions")} title="Assumptions" note={assumptionCounts(data)}>
          <NotesCard title="Warnings and what is not modelled" notes={warnings.map((text) => ({ text }))} />
          <Inputs inputs={brief.inputs} assumptions={verdict.assumptions} />
        </Fold>
      )}
      {(brief.margins || marginSearch) && (
        <Fold {...fold("margins")} title="Margins" note="How much worse the inputs may be">
          {brief.margins ? <MarginChart data={brief.margins} /> : marginSearch}
        </Fold>
      )}
      <Fold {...fold("runs")} title="All runs" note="The results by objective and by failure">
        {brief.objectives.length > 0 && (
          <section class="card" aria-label="Objectives">
            <ObjectiveTable label="Objectives" objectives={brief.objectives} limit={12} />
          </section>
        )}
        {recovery && <RecoveryCard data={recovery} replayOf={replayOf} />}
        <RisksCard risks={data.risks} />
      </Fold>
      <Fold
        {...fold("details")}
        title="Details"
        note="Findings, causes, and how to repeat this"
        footer={props.reproduce}
      >
        {!advice.isTried && <AdviceCard {...advice} />}
        <RunSections
          data={{ ...sections, warnings: [] }}
          details={detailsUnder(sections, run?.failure ?? failure)}
        />
        {props.more}
      </Fold>
    </div>
  );
}

function assumptionCounts({ verdict: { assumptions }, sections: { warnings } }: RunReport): string {
  return [
    ...(assumptions.length > 0 ? [countText(assumptions.length, "assumption")] : []),
    ...(warnings.length > 0 ? [countText(warnings.length, "warning")] : []),
  ].join(", ");
}

interface RunChoiceProps {
  readonly runs: readonly ShownRun[];
  readonly run: ShownRun | undefined;
  readonly onChange: (run: ShownRun) => void;
}

function RunChoice({ runs, run, onChange }: RunChoiceProps) {
  if (run === undefined) return null;
  const listed = runs.find(({ playback }) => playback.replication === run.playback.replication);
  const options = [...runs, ...(listed ? [] : [run])].map((value) => ({ value, label: value.label }));
  if (options.length < 2) return null;
  return (
    <div class="result-run no-print">
      <Select label="Shown run" value={listed ?? run} options={options} onChange={onChange} />
    </div>
  );
}

function Inputs({
  inputs,
  assumptions,
}: Pick<Brief, "inputs"> & { readonly assumptions: readonly string[] }) {
  const control = useContext(AssumptionsControl);
  return (
    <>
      {inputs.length > 0 && (
        <Card title="Inputs that decided it">
          <DataTable
            label="Inputs"
            rows={inputs}
            columns={[
              { title: "Input", cell: ({ text }) => text },
              { title: "Source", cell: ({ source }) => source },
              { title: "Where to change it", cell: ({ place }) => <code>{place}</code> },
            ]}
          />
        </Card>
      )}
      {assumptions.length > 0 && (
        <Card title="All assumptions" actions={control}>
          <ul class="result-assumptions">
            {assumptions.map((text) => (
              <li key={text}>{text}</li>
            ))}
          </ul>
        </Card>
      )}
    </>
  );
}
