/** One zoomable time axis with a chart, lanes and event marks. It is also the scrubber of a replay. */
import "./timeline.css";
import { useMemo, useState } from "preact/hooks";
import { durationText } from "../../../base/units/duration-text.ts";
import { SECOND } from "../../../base/units/time.ts";
import { earlyActivity } from "../../data/timeline-activity.ts";
import { lanesCsv, seriesCsv } from "../../data/timeline-csv.ts";
import type { Lane, RunId, RunTimeline, Series, TimelineData, TimeRange } from "../../data/timeline-types.ts";
import { Button, Select, Tooltip } from "../common/controls.tsx";
import { download } from "../common/download.ts";
import { useSize } from "../common/use-size.ts";
import { contains, secondsAt, xOf } from "./axis.ts";
import { type Curve, curvesOf } from "./curves.ts";
import { standaloneSvg } from "./export-svg.ts";
import { layoutOf, MARKS_HEIGHT } from "./layout.ts";
import { Picture, type View } from "./picture.tsx";
import { Cursor, Readout, readoutText, seriesTitle } from "./readout.tsx";
import { LastEvent, Legend, PlayControls, ZoomControls } from "./toolbar.tsx";
import { useGestures } from "./use-gestures.ts";
import { type Navigation, type NavigationProps, useNavigation } from "./use-navigation.ts";

export interface TimelineProps extends NavigationProps {
  readonly data: TimelineData;
  /** The run that is drawn in bold. The default is the first. */
  readonly shown?: RunId | undefined;
  /** Replaces the lanes, the marks and the opening range of `data`. */
  readonly run?: RunTimeline | undefined;
  /** Further lanes, such as those of the selected node. Each replaces a lane of the run that has the same label. */
  readonly lanes?: readonly Lane[] | undefined;
  /** Draws the other policies from the start. Otherwise the reader switches them on in the legend. */
  readonly showsAllPolicies?: boolean | undefined;
}

export function Timeline(props: TimelineProps) {
  const { data, shown, run = data, lanes: moreLanes, showsAllPolicies = false } = props;
  const { warmUpSeconds } = data;
  const extent = run.ownExtent ?? data.extent;
  const { marks } = run;
  const [root, { width }] = useSize();
  const navigation = useNavigation(props, extent, openingRange(run, data), marks);
  const { range } = navigation;

  const [seriesId, chooseSeries] = useState<string>();
  const series = data.series.find(({ id }) => id === seriesId) ?? data.series[0];
  const [toggled, setToggled] = useState<Readonly<Record<string, boolean>>>({});
  const curves = useMemo(
    () => (series ? curvesOf(series, shown) : []),
    [series, shown?.policy, shown?.replication],
  );

  const view = useMemo((): View => {
    const isVisible = ({ key, kind }: Curve): boolean =>
      toggled[key] ?? (kind === "policy" ? showsAllPolicies : kind !== "runs");
    const lanes = lanesFor(series, run.lanes, moreLanes ?? []);
    const layout = layoutOf(width, range, series !== undefined, lanes);
    return { layout, series, curves: curves.filter(isVisible), lanes, marks, warmUpSeconds };
  }, [width, range, series, curves, toggled, showsAllPolicies, run.lanes, moreLanes, marks, warmUpSeconds]);

  return (
    <div class="timeline" ref={root}>
      <div class="timeline-bar">
        <PlayControls navigation={navigation} hasMarks={marks.length > 0} />
        {series && (
          <Select
            label="Series"
            hideLabel
            value={series.id}
            options={data.series.map((one) => ({ value: one.id, label: seriesTitle(one) }))}
            onChange={chooseSeries}
          />
        )}
        <LastEvent navigation={navigation} marks={marks} />
        <ZoomControls navigation={navigation} />
        <Exports name={data.name} view={view} root={root} />
      </div>
      {width > 0 && <Surface view={view} navigation={navigation} />}
      <div class="timeline-foot">
        <Legend
          curves={curves}
          visible={view.curves}
          onToggle={(curve) => setToggled({ ...toggled, [curve.key]: !view.curves.includes(curve) })}
        />
        <span class="muted">
          {series &&
            series.stepSeconds > 1 &&
            `Each step is a mean over ${durationText(series.stepSeconds * SECOND)}. `}
          {curves.some(({ lines }) => lines.some((line) => line.isDownsampled)) &&
            "Downsampled, with all extremes. "}
          {data.omittedSeries && `${data.omittedSeries} more series are in timeseries.csv. `}
          <span class="timeline-hint no-print">Drag to zoom. Click, or drag the axis, to move in time.</span>
        </span>
      </div>
    </div>
  );
}

/** The warm-up is left out, unless the incident starts in it. */
function openingRange({ focus, marks }: RunTimeline, data: TimelineData): TimeRange {
  const { warmUpSeconds, extent } = data;
  if (focus === undefined) return earlyActivity(data) ?? { from: warmUpSeconds, to: extent.to };
  const startsInWarmUp = marks.some(({ kind, at }) => kind === "failure" && at < warmUpSeconds);
  return startsInWarmUp || focus.to <= warmUpSeconds
    ? focus
    : { ...focus, from: Math.max(focus.from, warmUpSeconds) };
}

/** With more lanes of the run than this, the chart above them would be too low to read. */
const LANES_WITH_CHART_MAX = 3;

function lanesFor(series: Series | undefined, ofRun: readonly Lane[], more: readonly Lane[]): Lane[] {
  const relevant = ofRun.filter(({ services }) => services?.includes(series?.service ?? "") ?? true);
  const isEventful = ({ segments }: Lane): boolean => segments.length > 1 || segments[0]?.health !== "ok";
  const fits = series === undefined || relevant.length <= LANES_WITH_CHART_MAX;
  const shown = fits ? relevant : relevant.filter(isEventful).slice(0, LANES_WITH_CHART_MAX);
  return [...new Map([...shown, ...more].map((lane) => [lane.label, lane])).values()];
}

function Surface({ view, navigation }: { readonly view: View; readonly navigation: Navigation }) {
  const { layout } = view;
  const { width, height, scale, axisTop } = layout;
  const { seconds, range, extent } = navigation;
  const { hover, selection, handlers } = useGestures({
    layout,
    cursorSeconds: seconds,
    onSeek: navigation.seek,
    onZoom: navigation.setRange,
  });
  // Preact skips an element that it has rendered before, so a frame of the replay redraws only the cursor.
  const picture = useMemo(() => <Picture {...view} />, [view]);
  const now = seconds ?? range.from;
  return (
    <>
      <div
        class="timeline-surface"
        role="slider"
        tabIndex={0}
        aria-label="Simulated time"
        aria-description="The arrow keys move in time, N and P go to events, and plus, minus and 0 zoom."
        aria-valuemin={extent.from}
        aria-valuemax={extent.to}
        aria-valuenow={now}
        aria-valuetext={readoutText(view, now)}
        data-from={range.from}
        data-to={range.to}
        onKeyDown={navigation.onKeyDown}
        onDblClick={() => navigation.setRange(navigation.opening)}
        {...handlers}
      >
        <svg
          class="timeline-picture"
          viewBox={`0 0 ${width} ${height}`}
          width={width}
          height={height}
          aria-hidden="true"
        >
          {picture}
          {selection && (
            <rect
              class="timeline-selection"
              x={xOf(scale, selection.from)}
              width={xOf(scale, selection.to) - xOf(scale, selection.from)}
              height={axisTop}
            />
          )}
          {hover && (
            <line class="timeline-crosshair" x1={hover.x} x2={hover.x} y1={MARKS_HEIGHT} y2={axisTop} />
          )}
          {seconds !== undefined && contains(range, seconds) && <Cursor view={view} seconds={seconds} />}
        </svg>
      </div>
      {hover && (
        <Tooltip x={hover.clientX} y={hover.clientY}>
          <Readout view={view} seconds={secondsAt(scale, hover.x)} />
        </Tooltip>
      )}
    </>
  );
}

interface ExportsProps {
  readonly name: string;
  readonly view: View;
  readonly root: { readonly current: Element | null };
}

function Exports({ name, view: { series, lanes, marks, layout }, root }: ExportsProps) {
  const file = (...parts: string[]): string => [name, ...parts].join("-").replace(/[^\p{L}\p{N}.]+/gu, "-");
  const saveSvg = (): void => {
    const title = series ? `${name}, ${seriesTitle(series)}` : name;
    if (root.current)
      download(`${file("timeline")}.svg`, standaloneSvg(root.current, title), "image/svg+xml");
  };
  return (
    <span class="timeline-group no-print">
      <Button title="Save the picture" onClick={saveSvg}>
        SVG
      </Button>
      {series && (
        <Button
          title="Save the values in the visible range"
          onClick={() => download(`${file(series.id)}.csv`, seriesCsv(series, layout.scale), "text/csv")}
        >
          CSV
        </Button>
      )}
      {lanes.length + marks.length > 0 && (
        <Button
          title="Save the lanes and events in the visible range"
          onClick={() => download(`${file("events")}.csv`, lanesCsv(lanes, marks, layout.scale), "text/csv")}
        >
          Events CSV
        </Button>
      )}
    </span>
  );
}
