/** The one-screen view of a run, with the controls that only the web page has. */
import { useEffect, useMemo, useState } from "preact/hooks";
import type { RunReport } from "../../../report/data/run.js";
import type { Playback } from "../../../report/playback/playback.js";
import { indexOf, type Selection } from "../../../report/playback/selection.js";
import { RunScreen, type RunView } from "../../../report/ui/pages/run-screen.js";
import { Verdict } from "../../../report/ui/verdict/verdict.js";
import { AFTER, type Replay } from "../messages.js";
import { Actions } from "./actions.js";
import type { ViewProps } from "./app.js";
import { DropZone } from "./drop-zone.js";
import { FixPanel } from "./fix-panel.js";
import { changeSecondsOf } from "./navigation.js";
import { useNodeViews, WhyPending } from "./questions.js";
import type { ExperimentView } from "./session.js";
import { writeCursor } from "./use-address.js";
import { ChangeList, DifferenceSummary } from "./what-if.js";

type ReplayProps = ViewProps & {
  readonly view: ExperimentView;
  readonly report: RunReport;
  readonly replay: Replay;
};

/** Browsers limit how often a page may replace its address, so the time is written once it rests. */
const REST_MS = 250;

export function ReplayScreen(props: ReplayProps) {
  const { session, shown, view, report, replay, navigation } = props;
  const { address } = shown;
  const { folder, changeable } = view.result;
  const { playback } = replay.run;
  const { policy, replication } = playback;
  const [{ seconds, selection }, setView] = useCursor(props);
  const run = useMemo(
    () => ({ folder, choice: view.choice, policy, replication }),
    [folder, view.choice, policy, replication],
  );
  const data = useMemo(() => ({ ...report.screen, timeline: replay.timeline }), [report, replay]);
  const nodeViews = useNodeViews(
    session.inspectors.nodeViews,
    run,
    selection?.kind === "node" ? selection.name : undefined,
  );
  const { finding, canCompare = false } = view.origin.kind === "manifests" ? view.origin : {};
  const fix = finding && (
    <FixPanel finding={finding} canCompare={canCompare} isApplied={address.fix} navigation={navigation} />
  );
  const isHome = address.scenario === "" && address.files === "";
  const atSeconds = changeSecondsOf(seconds, playback.endSeconds);
  return (
    <RunScreen
      verdict={
        <>
          <Verdict {...report.verdict} />
          {address.changes.length > 0 && <ChangeList changes={address.changes} whatIf={replay.whatIf} />}
        </>
      }
      data={data}
      run={replay.run}
      view={{ seconds, selection }}
      onView={setView}
      aside={
        <>
          {isHome && <DropZone isCompact onFiles={props.onFiles} />}
          {replay.whatIf && <DifferenceSummary data={replay.whatIf.difference} />}
          {fix}
        </>
      }
      inspector={{
        actions: selection && changeable && (
          <Actions {...{ playback, selection, changeable, atSeconds }} onChange={navigation.change} />
        ),
        why: nodeViews.note ? (
          <p class="muted">{nodeViews.note}</p>
        ) : (
          <WhyPending engine={session.inspectors.explain} {...{ run, playback, seconds, selection }} />
        ),
        fix,
        views: nodeViews.lanes,
      }}
      timeline={{
        autoPlay: isHome && address.seconds === null,
        ...(replay.whatIf && { shown: { policy: AFTER, replication }, showsAllPolicies: true }),
      }}
    />
  );
}

/** Keeps the time and the selection, which start as in the address and are written back to it. */
function useCursor({ shown: { address }, replay: { run }, navigation, isPaused }: ReplayProps) {
  const [first] = useState(() => ({
    seconds: Math.min(address.seconds ?? run.openingSeconds, run.playback.endSeconds),
    selection: selectionOf(address.select, run.playback),
  }));
  const [view, setView] = useState(first);
  const seconds = Math.floor(view.seconds * 1000 + 0.5) / 1000;
  const select = view.selection === undefined ? "" : `${view.selection.kind}/${view.selection.name}`;
  navigation.cursor.current = { seconds, select };
  // The opening replay stops by itself at the end of the incident. That is no place to come back to after a reload.
  const isMoved = view !== first && (select !== "" || view.seconds !== run.timeline.focus?.to);
  useEffect(() => {
    if (!isMoved || isPaused) return;
    const timer = setTimeout(() => writeCursor({ seconds, select }), REST_MS);
    return () => clearTimeout(timer);
  }, [isMoved, isPaused, seconds, select]);
  const update = (next: RunView): void => {
    if (!isPaused) setView({ seconds: next.seconds ?? view.seconds, selection: next.selection });
  };
  return [view, update] as const;
}

/** Returns undefined if the run has no such element. */
function selectionOf(text: string, playback: Playback): Selection | undefined {
  const [kind = "", ...name] = text.split("/");
  const selection = { kind, name: name.join("/") } as Selection;
  return indexOf(playback, selection) < 0 ? undefined : selection;
}
