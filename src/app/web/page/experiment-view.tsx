/** The results of a scenario or a study: the replay of one run or else the report, and how to repeat them. */

import { useMemo } from "preact/hooks";
import type { ReportData } from "../../../report/data/report.ts";
import type { RunReport } from "../../../report/data/run.ts";
import { Difference } from "../../../report/ui/charts/difference.tsx";
import { MarginChart } from "../../../report/ui/charts/margins.tsx";
import { IsEmbedded } from "../../../report/ui/common/page.tsx";
import { ComparePage } from "../../../report/ui/pages/compare.tsx";
import { NotesCard } from "../../../report/ui/pages/notes.tsx";
import { ReportPage } from "../../../report/ui/pages/pages.tsx";
import { detailsUnder, RunSections } from "../../../report/ui/pages/run-sections.tsx";
import type { ViewProps } from "./app.tsx";
import { OverallResult, PrintedResult } from "./dossier.tsx";
import { FixList } from "./fix-list.tsx";
import { InteractiveScreen } from "./interactive-screen.tsx";
import { MarginSearch } from "./margin-search.tsx";
import { layoutsOnPage, withPageAdvice } from "./page-advice.ts";
import { ReplayScreen } from "./replay-screen.tsx";
import { Reproduce } from "./reproduce.tsx";
import { filesOf, type Origin, shownPlayback, trialOf, type ExperimentView as View } from "./session.ts";
import { StudyResult } from "./study-result.tsx";
import { ChangeList } from "./what-if.tsx";

type ExperimentProps = ViewProps & { readonly view: View };

export function ExperimentView(props: ExperimentProps) {
  const { report } = props.view.result;
  const isGenerated = props.view.generated !== undefined;
  const shown = useMemo(() => {
    if (report.kind === "layouts") return layoutsOnPage(report, isGenerated);
    return report.kind === "run" ? withPageAdvice(report, isGenerated) : report;
  }, [report, isGenerated]);
  const { replay } = props.view.result;
  return (
    <IsEmbedded.Provider value={true}>
      {shown.kind === "run" && <PrintedResult view={props.view} report={shown} />}
      <OverallResult view={props.view} />
      {shown.kind === "run" && shown.brief?.isJudged && replay !== undefined && !isAboutReplay(props) ? (
        <StudyResult
          {...props}
          report={shown}
          brief={shown.brief}
          replay={replay}
          reproduce={<Repeat {...props} />}
        />
      ) : (
        <>
          <OtherResult {...props} report={shown} />
          <Repeat {...props} />
        </>
      )}
    </IsEmbedded.Provider>
  );
}

/** An example, the trial of a finding and a change at a time of the run are there to be watched. */
function isAboutReplay({ view, shown }: ExperimentProps): boolean {
  const last = shown.address.changes.at(-1);
  const isWhatIf =
    last !== undefined && last.kind !== "patch" && last.kind !== "edit" && !view.result.isEachFailure;
  return view.origin.kind === "example" || trialOf(view) !== undefined || isWhatIf;
}

function OtherResult({ report, ...props }: ExperimentProps & { readonly report: ReportData }) {
  const { view, shown } = props;
  const { replay } = view.result;
  const { warnings } = view;
  const { changes } = shown.address;
  if (report.kind === "run" && replay !== undefined) {
    // The trial of a finding has its own fix.
    const searches = !trialOf(view) && <Searches {...props} report={report} />;
    const hasSearched = view.choice.search !== null;
    return (
      <>
        {hasSearched && searches}
        <ReplayScreen {...props} report={report} replay={replay} />
        {replay.whatIf && <Difference data={replay.whatIf.difference} />}
        {!hasSearched && searches}
        <RunSections
          data={{ ...report.sections, warnings }}
          details={detailsUnder(report.sections, replay.run.failure)}
        />
      </>
    );
  }
  if (report.kind === "compare" && shownPlayback(view) !== undefined)
    return (
      <ComparePage
        data={report}
        renderScreen={({ run, ...screen }) => run && <InteractiveScreen page={props} run={run} {...screen} />}
      />
    );
  return (
    <>
      {changes.length > 0 && <ChangeList changes={changes} />}
      <ReportPage data={withQuestion(report, view.origin)} />
      {(report.kind === "etcd" || report.kind === "layouts") && (
        <NotesCard title="Warnings about the input" notes={warnings.map((text) => ({ text }))} />
      )}
    </>
  );
}

function Searches({ report, ...props }: ExperimentProps & { readonly report: RunReport }) {
  const margins = report.brief?.margins;
  return (
    <>
      <FixList {...props} />
      {margins ? (
        <MarginChart data={margins} />
      ) : (
        props.view.result.searches.includes("margins") && <MarginSearch navigation={props.navigation} />
      )}
    </>
  );
}

function Repeat({ view, navigation }: ExperimentProps) {
  const { report, folder, command, digests } = view.result;
  return (
    <Reproduce
      name={report.name}
      command={command}
      files={filesOf(view)}
      mainPath={folder.path}
      onSave={navigation.markSaved}
    >
      {digests.length > 0 && (
        <p class="muted">
          Digest of the first run, as in manifest.json:
          {digests.map(({ policy, digest }, index) => (
            <span key={policy}>
              {index === 0 ? "" : ","} {policy} <code data-policy={policy}>{digest}</code>
            </span>
          ))}
        </p>
      )}
    </Reproduce>
  );
}

/** A folder of layouts has no question of its own, so an example shows the one on its card. */
function withQuestion(report: ReportData, origin: Origin): ReportData {
  return report.kind === "layouts" && origin.kind === "example"
    ? { ...report, verdict: { ...report.verdict, question: origin.example.question } }
    : report;
}
