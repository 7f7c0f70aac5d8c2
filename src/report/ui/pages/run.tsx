/** The report of `seatrial run`. */
import type { ComponentChildren } from "preact";
import { useContext, useState } from "preact/hooks";
import type { RecoveryLines } from "../../data/recovery.js";
import type { RunReport } from "../../data/run.js";
import { Button, Select } from "../common/controls.js";
import { IsEmbedded, Page } from "../common/page.js";
import { CourseCard } from "./course.js";
import { DetailsButton, PrintButton } from "./notes.js";
import { PrintedReport } from "./printed.js";
import { RunVerdict, scrollToMap } from "./recovery.js";
import { Fold, RunBrief } from "./run-brief.js";
import { RunScreen } from "./run-screen.js";
import { detailsUnder, RunSections } from "./run-sections.js";

interface RunPageProps {
  readonly data: RunReport;
  /** Further controls for the top bar. */
  readonly controls?: ComponentChildren;
}

export function RunPage({ data, controls }: RunPageProps) {
  const { name, brief, courses, screen, sections } = data;
  const isEmbedded = useContext(IsEmbedded);
  const [run, setRun] = useState(screen.runs[0]);
  const [showsMap, setShowsMap] = useState(location.hash === "#replay");
  const [showsDetails, setShowsDetails] = useState(false);
  const options = screen.runs.map((value) => ({ value, label: value.label }));
  const replay = (chosen: typeof run): void => {
    setRun(chosen);
    setShowsMap(true);
    if (brief) scrollToMap();
  };
  const replayOf = ({ failure }: RecoveryLines) => {
    const worst = screen.runs.find((one) => (one.failure ?? failure) === failure);
    return worst && (() => replay(worst));
  };
  const details = detailsUnder(sections, run?.failure);
  const course = courses.find(
    ({ failure }) => failure === run?.failure && failure !== brief?.course?.failure,
  );
  const map = (
    <RunScreen verdict={!brief && <RunVerdict {...data} />} data={screen} details={details} run={run} />
  );
  const rest = <RunSections data={sections} details={details} />;
  return (
    <Page
      name={name}
      controls={
        <>
          {controls}
          {options.length > 1 && (
            <Select label="Shown run" hideLabel value={run} options={options} onChange={replay} />
          )}
        </>
      }
      actions={
        <>
          {brief ? run && <Button onClick={() => replay(run)}>Map ↓</Button> : <DetailsButton />}
          <PrintButton />
        </>
      }
    >
      {!isEmbedded && <PrintedReport data={data} command={data.printed.command} />}
      {brief ? (
        <>
          <RunBrief data={data} brief={brief} replayOf={replayOf} />
          <Fold title={run ? "Map and replay" : "Timeline"} isOpen={showsMap} onToggle={setShowsMap}>
            {map}
            {course && <CourseCard {...course} />}
          </Fold>
          <Fold
            title="Details: findings, causes and warnings"
            isOpen={showsDetails}
            onToggle={setShowsDetails}
          >
            {rest}
          </Fold>
        </>
      ) : (
        <>
          {map}
          {rest}
        </>
      )}
    </Page>
  );
}
