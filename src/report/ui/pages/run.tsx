/** The report of `seatrial run`. */
import type { ComponentChildren } from "preact";
import { useState } from "preact/hooks";
import type { RecoveryLines } from "../../data/recovery.js";
import type { RunReport } from "../../data/run.js";
import { Select } from "../common/controls.js";
import { Page } from "../common/page.js";
import { DetailsButton, PrintButton } from "./notes.js";
import { Opening } from "./recovery.js";
import { RunScreen } from "./run-screen.js";
import { detailsUnder, RunSections } from "./run-sections.js";

interface RunPageProps {
  readonly data: RunReport;
  /** Further controls for the top bar. */
  readonly controls?: ComponentChildren;
}

export function RunPage({
  data: { name, verdict, deciding, caveats, recovery, courses, advice, screen, sections },
  controls,
}: RunPageProps) {
  const [run, setRun] = useState(screen.runs[0]);
  const options = screen.runs.map((value) => ({ value, label: value.label }));
  const replayOf = ({ failure }: RecoveryLines) => {
    const worst = screen.runs.find((one) => one.failure === failure);
    return worst && (() => setRun(worst));
  };
  const details = detailsUnder(sections, run?.failure);
  const course =
    courses.find(({ failure }) => failure === run?.failure && run !== screen.runs[0]) ?? courses[0];
  return (
    <Page
      name={name}
      controls={
        <>
          {controls}
          {options.length > 1 && (
            <Select label="Shown run" hideLabel value={run} options={options} onChange={setRun} />
          )}
        </>
      }
      actions={
        <>
          <DetailsButton />
          <PrintButton />
        </>
      }
    >
      <RunScreen
        verdict={<Opening {...{ verdict, deciding, caveats, recovery, course, advice, replayOf }} />}
        data={screen}
        details={details}
        run={run}
      />
      <RunSections data={sections} details={details} />
    </Page>
  );
}
