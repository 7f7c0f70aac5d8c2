/** The report of `seatrial run`. */
import type { ComponentChildren } from "preact";
import { useContext, useState } from "preact/hooks";
import type { RunReport } from "../../data/run.ts";
import type { Brief } from "../../data/run-brief.ts";
import { Select } from "../common/controls.tsx";
import { IsEmbedded, Page } from "../common/page.tsx";
import { ResultScreen } from "../result/result-screen.tsx";
import { FixCard } from "./fix-items.tsx";
import { DetailsButton, PrintButton } from "./notes.tsx";
import { PrintedReport } from "./printed.tsx";
import { AdviceCard, RunVerdict } from "./recovery.tsx";
import { RunScreen } from "./run-screen.tsx";
import { detailsUnder, RunSections } from "./run-sections.tsx";

interface RunPageProps {
  readonly data: RunReport;
  /** Further controls for the top bar. */
  readonly controls?: ComponentChildren;
}

export function RunPage(props: RunPageProps) {
  const { brief } = props.data;
  return brief ? <ResultPage {...props} brief={brief} /> : <ReplayPage {...props} />;
}

function ResultPage({ data, brief, controls }: RunPageProps & { readonly brief: Brief }) {
  const { name, advice, fixes, screen, sections } = data;
  // The list has all but the command that applies the patch.
  const explanation = data.explanation.filter((part) => !fixes || !part.isSolution || part.needsFolder);
  return (
    <Page name={name} controls={controls} actions={<PrintButton />}>
      <Printed data={data} />
      <ResultScreen
        data={{ ...data, explanation }}
        brief={brief}
        replay={location.hash === "#replay" ? {} : undefined}
        renderReplay={(run) => (
          <RunScreen
            key={run?.playback.replication}
            verdict={null}
            data={screen}
            details={detailsUnder(sections, run?.failure)}
            run={run}
          />
        )}
      >
        {fixes ? <FixCard data={fixes} /> : advice.isTried && <AdviceCard {...advice} />}
      </ResultScreen>
    </Page>
  );
}

/** A scenario without objectives and failures is about its map and its charts. */
function ReplayPage({ data, controls }: RunPageProps) {
  const { name, screen, sections } = data;
  const [run, setRun] = useState(screen.runs[0]);
  const options = screen.runs.map((value) => ({ value, label: value.label }));
  const details = detailsUnder(sections, run?.failure);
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
      <Printed data={data} />
      <RunScreen verdict={<RunVerdict {...data} />} data={screen} details={details} run={run} />
      <RunSections data={sections} details={details} />
    </Page>
  );
}

/** The web page prints a document of its own. */
function Printed({ data }: Pick<RunPageProps, "data">) {
  return useContext(IsEmbedded) ? null : <PrintedReport data={data} command={data.printed.command} />;
}
