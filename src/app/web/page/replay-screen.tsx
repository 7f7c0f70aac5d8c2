/** The first screen of a scenario under one policy, with the effect of a change or the fix of a finding. */
import { useMemo } from "preact/hooks";
import { listText } from "../../../base/words.ts";
import type { RecoveryLines } from "../../../report/data/recovery.ts";
import type { VerdictData } from "../../../report/data/report.ts";
import type { RunReport } from "../../../report/data/run.ts";
import type { ShownRun } from "../../../report/data/run-screen.ts";
import { Opening, RecoveryCard } from "../../../report/ui/pages/recovery.tsx";
import { detailsUnder } from "../../../report/ui/pages/run-sections.tsx";
import { type Change, targetText } from "../changes.ts";
import { AFTER, type Replay } from "../messages.ts";
import type { ViewProps } from "./app.tsx";
import { DropZone } from "./drop-zone.tsx";
import { FixPanel } from "./fix-panel.tsx";
import { InteractiveScreen } from "./interactive-screen.tsx";
import { type ExperimentView, trialOf } from "./session.ts";
import { DifferenceSummary } from "./what-if.tsx";

type ReplayProps = ViewProps & {
  readonly view: ExperimentView;
  readonly report: RunReport;
  readonly replay: Replay;
};

export function ReplayScreen({ report, replay, ...page }: ReplayProps) {
  const { shown, view, navigation } = page;
  const { address } = shown;
  const { run, whatIf } = replay;
  const data = useMemo(() => ({ ...report.screen, timeline: replay.timeline }), [report, replay]);
  const trial = trialOf(view);
  const fix = trial && <FixPanel trial={trial} isApplied={address.fix} navigation={navigation} />;
  const isHome = address.scenario === "" && address.files === "";
  const { recovery, explanation, courses, advice, sections } = report;
  const replayOf = ({ failure }: RecoveryLines) => {
    const worst = report.screen.runs.find((one) => one.failure === failure)?.playback;
    const { replication } = worst ?? replay.runs.find((one) => one.failure === failure) ?? run.playback;
    if (failure === run.failure) return () => {};
    return () => navigation.go({ run: replication, seconds: null, zoom: null });
  };
  const verdict = verdictOnPage(view, report, address.changes);
  const { isEachFailure } = view.result;
  // After a change, and for the trial of a finding, the first screen belongs to the replay, unless each failure ran.
  const isTableFirst = (whatIf === undefined || isEachFailure) && trial === undefined;
  const results = {
    recovery,
    explanation,
    risks: report.risks,
    course: courses.find(({ failure }) => failure === run.failure) ?? courses[0],
  };
  return (
    <>
      <InteractiveScreen
        page={page}
        verdict={
          <Opening {...{ verdict, advice, replayOf }} recovery={null} {...(isTableFirst && results)} />
        }
        details={detailsUnder(sections, run.failure)}
        data={data}
        run={run}
        aside={
          <>
            {!trial && !whatIf && <ReplayHint view={view} run={run} />}
            {isHome && <DropZone isCompact onFiles={page.onFiles} />}
            {whatIf && <DifferenceSummary data={whatIf.difference} />}
            {fix}
          </>
        }
        inspector={{ fix }}
        timeline={{
          autoPlay: isHome && address.seconds === null,
          ...(whatIf && {
            shown: { policy: AFTER, replication: run.playback.replication },
            showsAllPolicies: true,
          }),
        }}
      />
      {recovery && !isTableFirst && <RecoveryCard data={recovery} replayOf={replayOf} />}
    </>
  );
}

export function ReplayHint({ view, run }: { readonly view: ExperimentView; readonly run: ShownRun }) {
  const { changeable, isEachFailure } = view.result;
  if (changeable === undefined) return null;
  return (
    <p class="replay-hint no-print">
      {isEachFailure
        ? 'To inject a failure yourself, choose "Failures of the file".'
        : `Click a ${run.playback.clusters ? "cluster, " : ""}zone, node or link to make it fail.`}
    </p>
  );
}

export function verdictOnPage(
  view: ExperimentView,
  { verdict }: RunReport,
  changes: readonly Change[],
): VerdictData {
  const { changeable, policies } = view.result;
  const { assumptions } = trialOf(view)?.check.checked.report.verdict ?? verdict;
  // The summary names the failure that did the most harm, which need not be one that the user added.
  const added = changes.flatMap((change) => (change.kind === "fail" ? targetText(change) : []));
  const isReplacement = changes.some((change) => change.kind === "fail" && change.skipsLaterFailures);
  const opening = `With your failure of ${listText(added, 2)}${isReplacement ? ", and without the later failures" : ""}`;
  return {
    ...verdict,
    ...(added.length > 0 && { headline: `${opening}: ${verdict.headline}` }),
    assumptions,
    // A report refers to the command line here.
    ...(verdict.scope !== undefined &&
      changeable !== undefined && {
        scope: `Policy ${policies[0]} only. Choose "All" to compare the policies.`,
      }),
  };
}
