/** The one-screen view of a run, which follows the address and lets the user make the selected element fail. */

import { useEffect, useMemo, useState } from "preact/hooks";
import { parseSubject, qualifiedName } from "../../../base/metrics/subject.ts";
import type { ShownRun } from "../../../report/data/run-screen.ts";
import { selectionIn } from "../../../report/playback/clusters.ts";
import type { Playback } from "../../../report/playback/playback.ts";
import { indexOf, type Selection, selectionKey } from "../../../report/playback/selection.ts";
import { RunScreen, type RunScreenProps, type RunView } from "../../../report/ui/pages/run-screen.tsx";
import { type Change, timeOf } from "../changes.ts";
import { Actions } from "./actions.tsx";
import { inMilliseconds } from "./address.ts";
import type { ViewProps } from "./app.tsx";
import { changeSecondsOf } from "./navigation.ts";
import { useNodeViews, WhyPending } from "./questions.tsx";
import type { ExperimentView } from "./session.ts";
import { writeCursor } from "./use-address.ts";
import { ChangeList } from "./what-if.tsx";

interface InteractiveProps extends RunScreenProps {
  readonly page: ViewProps & { readonly view: ExperimentView };
  readonly run: ShownRun;
  /** Set in a fold of the result, which lists the changes itself, and shows other runs than that of the address. */
  readonly isFolded?: boolean;
}

/** Browsers limit how often a page may replace its address, so the time is written once it rests. */
const REST_MS = 250;

export function InteractiveScreen({ page, isFolded = false, ...screen }: InteractiveProps) {
  const { session, shown, view, navigation } = page;
  const { changes } = shown.address;
  const { folder, changeable, replay, isEachFailure } = view.result;
  const { playback } = screen.run;
  const { policy, replication } = playback;
  const { seconds, selection, zoom, setView, setZoom } = useCursor(page, screen.run, isFolded);
  const run = useMemo(
    () => ({ folder, choice: view.choice, policy, replication }),
    [folder, view.choice, policy, replication],
  );
  // A question simulates the run again by its number, which a trial of the challenge does not allow.
  const isOwnRun = screen.run.isTrial !== true;
  const nodeViews = useNodeViews(
    session.inspectors.nodeViews,
    run,
    isOwnRun && selection?.kind === "node" && playback.clusters === undefined ? selection.name : undefined,
  );
  const atSeconds = changeSecondsOf(seconds, playback.endSeconds);
  const changeList = !isFolded && changes.length > 0 && (
    <ChangeList changes={changes} whatIf={replay?.whatIf} run={playback} />
  );
  // The user wants to see this run continue differently, whichever the address names.
  const onChange = (change: Change): void =>
    isFolded
      ? navigation.go({
          changes: [...changes, change],
          search: null,
          run: replication,
          continuesRun: true,
          seconds: timeOf(change),
          zoom: null,
          select: "",
        })
      : navigation.change(change);
  return (
    <RunScreen
      {...screen}
      verdict={
        <>
          {/* The table of each failure would push the changes off the first screen. */}
          {isEachFailure && changeList}
          {screen.verdict}
          {!isEachFailure && changeList}
        </>
      }
      view={{ seconds, selection }}
      onView={setView}
      inspector={{
        ...screen.inspector,
        actions: isOwnRun && selection && changeable && !isEachFailure && (
          <Actions {...{ playback, selection, changeable, atSeconds, onChange }} />
        ),
        why: nodeViews.note ? (
          <p class="muted">{nodeViews.note}</p>
        ) : (
          isOwnRun && (
            <WhyPending engine={session.inspectors.explain} {...{ run, playback, seconds, selection }} />
          )
        ),
        views: nodeViews.lanes,
      }}
      timeline={{
        ...screen.timeline,
        // A change is made at the selected time, so that must stand still once something is selected.
        autoPlay: screen.timeline?.autoPlay === true && selection === undefined,
        range: zoom ?? undefined,
        onRange: setZoom,
      }}
    />
  );
}

/** Keeps the time, the zoom and the selection, which start as in the address and are written back to it. */
function useCursor(
  { shown: { address }, navigation, isPaused }: ViewProps,
  run: ShownRun,
  writesRun: boolean,
) {
  const [first] = useState(() => ({
    seconds: Math.min(address.seconds ?? run.openingSeconds, run.playback.endSeconds),
    selection: selectionOf(address.select, run.playback),
  }));
  const [view, setView] = useState(first);
  const [zoom, setZoom] = useState(address.zoom);
  const seconds = inMilliseconds(view.seconds);
  const select = selectionKey(view.selection);
  navigation.cursor.current = { seconds, zoom, select };
  // The opening replay stops by itself at the end of the incident. That is no place to come back to after a reload.
  const hasStopped = select === "" && zoom === null && view.seconds === run.timeline.focus?.to;
  const isMoved = (view !== first || zoom !== address.zoom) && !hasStopped;
  useEffect(() => {
    if (!isMoved || isPaused) return;
    const timer = setTimeout(
      () => writeCursor({ seconds, zoom, select, ...(writesRun && { run: run.playback.replication }) }),
      REST_MS,
    );
    return () => clearTimeout(timer);
  }, [isMoved, isPaused, seconds, zoom, select]);
  const update = (next: RunView): void => {
    if (!isPaused) setView({ seconds: next.seconds ?? view.seconds, selection: next.selection });
  };
  return { ...view, zoom, setView: update, setZoom };
}

/** Returns undefined if the run has no such element. */
function selectionOf(text: string, playback: Playback): Selection | undefined {
  const cluster = playback.clusters?.find(({ name }) => text.endsWith(`@${name}`))?.name;
  const subject = cluster === undefined ? text : text.slice(0, text.lastIndexOf("@"));
  const named = { kind: parseSubject(subject).kind, name: qualifiedName(subject) } as Selection;
  const selection = selectionIn(named, cluster);
  return indexOf(playback, selection) < 0 ? undefined : selection;
}
