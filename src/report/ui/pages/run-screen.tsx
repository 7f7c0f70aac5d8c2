/**
 * The first screen of a run: the verdict, the cluster at one time, a side panel, and the timeline that sets the
 * time. The report and the web page both use it.
 */
import "./run-screen.css";
import type { ComponentChildren, ComponentProps } from "preact";
import { useState } from "preact/hooks";
import type { RunDetails } from "../../data/run.ts";
import type { RunScreenData, ShownRun } from "../../data/run-screen.ts";
import type { Selection } from "../../playback/selection.ts";
import { Card } from "../common/page.tsx";
import { Screen } from "../common/screen.tsx";
import { Inspector } from "../inspector/inspector.tsx";
import { ReplayTimeline } from "../timeline/replay-timeline.tsx";
import { Timeline } from "../timeline/timeline.tsx";
import { Topology } from "../topology/topology.tsx";
import { Highlights } from "./run-highlights.tsx";

/** What the reader looks at. */
export interface RunView {
  /** The default is the run's opening time. */
  readonly seconds?: number | undefined;
  readonly selection?: Selection | undefined;
}

export interface RunScreenProps {
  readonly verdict: ComponentChildren;
  readonly data: RunScreenData;
  /** The results of the runs that have the same failure as `run`. */
  readonly details?: RunDetails | undefined;
  /** The default is the first of `data.runs`. */
  readonly run?: ShownRun | undefined;
  /** Pass both to control the time and the selection. Otherwise the screen keeps them itself. */
  readonly view?: RunView;
  readonly onView?: (view: RunView) => void;
  /** Says which run the map shows, and chooses another. */
  readonly mapChoice?: ComponentChildren;
  /** Shown above the result in the side panel. */
  readonly aside?: ComponentChildren;
  /** Takes the place of the result, in a wider side panel. */
  readonly comparison?: ComponentChildren;
  /** Further props, such as the actions that only the web page offers. */
  readonly inspector?: Partial<ComponentProps<typeof Inspector>>;
  readonly timeline?: Partial<ComponentProps<typeof ReplayTimeline>>;
}

export function RunScreen({ verdict, data, run = data.runs[0], ...props }: RunScreenProps) {
  const [ownView, setOwnView] = useState<RunView>({});
  const { view = ownView, onView = setOwnView } = props;
  if (run === undefined) {
    return (
      <>
        {verdict}
        {props.comparison}
        {data.timeline.series.length > 0 && (
          <Card title="Timeline">
            <Timeline data={data.timeline} showsAllPolicies={props.timeline?.showsAllPolicies} />
          </Card>
        )}
      </>
    );
  }
  const { playback } = run;
  const { seconds = run.openingSeconds, selection } = view;
  const onTime = (time: number): void => onView({ ...view, seconds: time });
  const onSelect = (chosen: Selection | undefined): void => onView({ ...view, selection: chosen });
  const state = { playback, seconds, selection, onSelect };
  return (
    <Screen
      isPanelWide={props.comparison !== undefined}
      verdict={verdict}
      topology={<Topology {...state} heading={props.mapChoice} />}
      inspector={
        <SidePanel
          selection={selection}
          onSelect={onSelect}
          resultLabel={props.comparison === undefined ? "Result" : "Comparison"}
          result={
            props.comparison ?? (
              <>
                {props.aside}
                {props.details?.failure !== undefined && <h2>Under {props.details.failure}</h2>}
                <Highlights highlights={props.details?.highlights ?? []} onSelect={onSelect} />
              </>
            )
          }
          inspector={<Inspector {...state} onTime={onTime} {...props.inspector} />}
        />
      }
      timeline={
        <ReplayTimeline
          data={data.timeline}
          playback={playback}
          selection={selection}
          run={run.timeline}
          lanes={props.inspector?.views}
          time={seconds}
          onTime={onTime}
          {...props.timeline}
        />
      }
    />
  );
}

interface SidePanelProps {
  readonly selection: Selection | undefined;
  readonly onSelect: (selection: undefined) => void;
  readonly resultLabel: string;
  readonly result: ComponentChildren;
  readonly inspector: ComponentChildren;
}

/** Shows the result of all runs, until the reader selects something or opens the inspector. */
function SidePanel({ selection, onSelect, resultLabel, result, inspector }: SidePanelProps) {
  const [isOpened, setOpened] = useState(false);
  const showsInspector = isOpened || selection !== undefined;
  const showResult = (): void => {
    setOpened(false);
    onSelect(undefined);
  };
  return (
    <>
      <div class="run-tabs no-print">
        <button type="button" aria-pressed={!showsInspector} onClick={showResult}>
          {resultLabel}
        </button>
        <button type="button" aria-pressed={showsInspector} onClick={() => setOpened(true)}>
          Inspector
        </button>
      </div>
      {showsInspector ? inspector : result}
    </>
  );
}
