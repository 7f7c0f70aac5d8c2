/** Draws the jobs of each policy on their nodes, with one time axis that the reader can zoom. */
import { useMemo, useState } from "preact/hooks";
import { amountText } from "../../../base/metrics/metric-text.ts";
import { countText } from "../../../base/words.ts";
import type { GanttChartData } from "../../data/chart-types.ts";
import { ganttLayout } from "../../data/gantt-layout.ts";
import type { TimeRange } from "../../data/timeline-types.ts";
import { Button, Select } from "../common/controls.tsx";
import { clamp, secondsAt, shifted, within, zoomed } from "../timeline/axis.ts";
import { ChartFrame } from "./frame.tsx";
import { type GanttView, PANEL_MARGIN, Panel } from "./gantt-panel.tsx";
import { legendOf, SERIES_COLOURS } from "./marks.tsx";
import { widestText } from "./text.ts";

/** With more nodes than this, a menu offers them in groups. */
const NODES_PER_PAGE = 100;
const DRAG_PX_MIN = 4;

export function GanttChart({ data }: { readonly data: GanttChartData }) {
  const { nodes, owners, ownerTitle, cutSeconds } = data;
  const layout = useMemo(() => ganttLayout(data), [data]);
  const from = Math.min(...layout.panels.map(({ waiting }) => waiting[0]?.[0] ?? 0));
  const to = cutSeconds ?? Math.max(...layout.panels.map(({ waiting }) => waiting.at(-1)?.[0] ?? 0));
  const extent = { from, to: Math.max(to, from + 1) };
  const [wanted, show] = useState(extent);
  const [page, setPage] = useState(-1);
  const [owner, setOwner] = useState(-1);
  const range = within(wanted, extent);
  const [length, middle] = [range.to - range.from, (range.from + range.to) / 2];
  const pages = nodes.flatMap((label, node) =>
    node % NODES_PER_PAGE === 0 ? { value: node, label: `${NODES_PER_PAGE} from ${label}` } : [],
  );
  const names = owners
    .map((label, value) => ({ value, label }))
    .sort((a, b) => a.label.length - b.label.length || (a.label < b.label ? -1 : 1));
  const all = (count: number) => ({ value: -1, label: `All ${amountText(count, "times")}` });
  const controls = (
    <div class="gantt-controls no-print">
      <Button onClick={() => show(zoomed(range, 1 / 3, middle))}>Zoom in</Button>
      <Button onClick={() => show(zoomed(range, 3, middle))}>Zoom out</Button>
      <Button onClick={() => show(shifted(range, -length / 2))}>Earlier</Button>
      <Button onClick={() => show(shifted(range, length / 2))}>Later</Button>
      <Button onClick={() => show(extent)}>Whole run</Button>
      {owners.length > 1 && (
        <Select
          label={`Colour ${ownerTitle}`}
          value={owner}
          options={[all(owners.length), ...names]}
          onChange={setOwner}
        />
      )}
      {pages.length > 1 && (
        <Select label="Nodes" value={page} options={[all(nodes.length), ...pages]} onChange={setPage} />
      )}
    </div>
  );
  const view = {
    firstNode: Math.max(0, page),
    nodeCount: page < 0 ? nodes.length : Math.min(NODES_PER_PAGE, nodes.length - page),
    coloured: owner < 0 ? [...owners.keys()].slice(0, SERIES_COLOURS) : [owner],
  };
  return (
    <ChartFrame chart={data} controls={controls}>
      {(width) => <Drawing {...{ data, layout, range, view, width }} onZoom={show} />}
    </ChartFrame>
  );
}

interface DrawingProps {
  readonly data: GanttChartData;
  readonly layout: ReturnType<typeof ganttLayout>;
  readonly range: TimeRange;
  readonly view: Pick<GanttView, "firstNode" | "nodeCount" | "coloured">;
  readonly width: number;
  readonly onZoom: (range: TimeRange) => void;
}

function Drawing({ data, layout: { panels, lanes }, range, view, width, onZoom }: DrawingProps) {
  const { owners, ownerTitle, nodes } = data;
  const [drag, setDrag] = useState<readonly [start: number, end: number]>();
  const others = owners.length - view.coloured.length;
  const legend = legendOf(
    [
      ...view.coloured.map((owner, series) => ({ text: `${ownerTitle} ${owners[owner]}`, series })),
      ...(others > 0 ? [{ text: countText(others, `other ${ownerTitle}`), series: "other" as const }] : []),
    ],
    width,
  );
  const left = useMemo(() => clamp(widestText(nodes, 12) + 10, 60, width / 4), [nodes, width]);
  const scale = { ...range, left, right: width - 24 };
  const height = clamp(view.nodeCount * Math.max(16, 10 * lanes), 48, panels.length > 1 ? 200 : 400);
  const step = height + PANEL_MARGIN;
  // Dragging must not draw the bars again.
  const drawn = useMemo(
    () =>
      panels.map((panel, index) => (
        <g key={panel.policy} transform={`translate(0 ${legend.height + index * step})`}>
          <Panel data={data} panel={panel} all={panels} view={{ ...view, scale, height }} />
        </g>
      )),
    [view, width],
  );
  const xOf = (event: PointerEvent & { currentTarget: Element }): number =>
    event.clientX - event.currentTarget.getBoundingClientRect().left;
  const [low, high] = drag ? [Math.min(...drag), Math.max(...drag)] : [0, 0];
  const finish = (): void => {
    if (high - low >= DRAG_PX_MIN) onZoom({ from: secondsAt(scale, low), to: secondsAt(scale, high) });
    setDrag(undefined);
  };
  return (
    <svg
      class="gantt"
      width={width}
      height={legend.height + panels.length * step}
      role="img"
      aria-label={`${data.title}. jobs.csv has the values.`}
      onPointerDown={(event) => setDrag([xOf(event), xOf(event)])}
      onPointerMove={(event) => drag && setDrag([drag[0], xOf(event)])}
      onPointerUp={finish}
      onPointerLeave={finish}
      onPointerCancel={() => setDrag(undefined)}
    >
      {legend.items}
      {drawn}
      <rect class="gantt-drag" x={low} width={high - low} y={legend.height} height={panels.length * step} />
    </svg>
  );
}
