/** The result of the user's own scenario: the screen of report.html, with the fixes and the controls that only the page has. */
import type { ComponentChildren } from "preact";
import { useMemo } from "preact/hooks";
import type { RunReport } from "../../../report/data/run.ts";
import type { Brief } from "../../../report/data/run-brief.ts";
import type { ShownRun } from "../../../report/data/run-screen.ts";
import type { ServiceCell } from "../../../report/data/service-table.ts";
import { Difference } from "../../../report/ui/charts/difference.tsx";
import { detailsUnder } from "../../../report/ui/pages/run-sections.tsx";
import { ResultScreen } from "../../../report/ui/result/result-screen.tsx";
import type { Replay } from "../messages.ts";
import type { ViewProps } from "./app.tsx";
import { FixList } from "./fix-list.tsx";
import { InteractiveScreen } from "./interactive-screen.tsx";
import { MarginSearch } from "./margin-search.tsx";
import { pageText } from "./page-advice.ts";
import { ReplayHint, verdictOnPage } from "./replay-screen.tsx";
import type { ExperimentView } from "./session.ts";
import { ChangeList } from "./what-if.tsx";

type StudyResultProps = ViewProps & {
  readonly view: ExperimentView;
  readonly report: RunReport;
  readonly brief: Brief;
  readonly replay: Replay;
  /** How to repeat the result. */
  readonly reproduce: ComponentChildren;
};

const NO_CURSOR = { seconds: null, zoom: null, select: "" } as const;

export function StudyResult({ report, brief, replay, reproduce, ...page }: StudyResultProps) {
  const { shown, view, navigation } = page;
  const { address } = shown;
  const { screen, sections } = report;
  const data = useMemo(
    () => ({
      ...report,
      verdict: verdictOnPage(view, report, address.changes),
      sections: {
        ...sections,
        warnings: [
          ...new Set([
            ...view.warnings.map((text) => pageText(text, view.generated !== undefined)),
            ...sections.warnings,
          ]),
        ],
      },
    }),
    [report, view, address],
  );
  // Until the replay is unfolded, the cursor would still be that of the previous view.
  useMemo(() => {
    navigation.cursor.current = NO_CURSOR;
  }, []);

  const recorded = (number: number | null) =>
    screen.runs.find(({ playback }) => playback.replication === number);
  const named = address.run === null ? undefined : (recorded(address.run) ?? replay.run);
  const hasCursor = address.seconds !== null || address.zoom !== null || address.select !== "";
  // A change keeps the run that was shown before it, which is no request for the replay.
  const asksForReplay = hasCursor || (named !== undefined && replay.whatIf === undefined);
  const first =
    named?.playback.replication ?? openingCell(report)?.replication ?? screen.runs[0]?.playback.replication;

  const renderReplay = (run: ShownRun | undefined) => {
    if (run === undefined) return null;
    const { replication } = run.playback;
    return (
      <InteractiveScreen
        key={replication}
        page={
          replication === first
            ? page
            : { ...page, shown: { ...shown, address: { ...address, ...NO_CURSOR } } }
        }
        isFolded
        verdict={null}
        data={run === replay.run ? { ...screen, timeline: replay.timeline } : screen}
        details={detailsUnder(sections, run.failure)}
        run={run}
        aside={!run.isTrial && <ReplayHint view={view} run={run} />}
      />
    );
  };
  const loaderOf = ({ replication }: ServiceCell) =>
    replay.runs.some((one) => one.replication === replication)
      ? () => navigation.go({ ...NO_CURSOR, run: replication })
      : undefined;
  return (
    <ResultScreen
      {...{ data, brief, renderReplay, loaderOf }}
      replay={asksForReplay ? { run: named } : undefined}
      marginSearch={view.result.searches.includes("margins") && <MarginSearch navigation={navigation} />}
      more={replay.whatIf && <Difference data={replay.whatIf.difference} />}
      reproduce={reproduce}
      revealsMargins={view.choice.search === "margins"}
    >
      <FixList {...page} />
      {address.changes.length > 0 && <ChangeList changes={address.changes} />}
    </ResultScreen>
  );
}

function openingCell({ serviceTable: table }: RunReport): ServiceCell | undefined {
  return (table?.opening && table.rows[table.opening.row]?.cells[table.opening.column]) ?? undefined;
}
