import type { ComponentChildren, JSX } from "preact";
import type { AnyChart } from "../../data/chart-types.ts";
import { Difference } from "./difference.tsx";
import { DistributionChart } from "./distribution.tsx";
import { GanttChart } from "./gantt.tsx";
import { HeatMap } from "./heat-map.tsx";
import { RankedChart } from "./ranked.tsx";
import { ResponseChart } from "./response.tsx";
import { TornadoChart } from "./tornado.tsx";
import { TradeOffChart } from "./trade-off.tsx";

interface ChartGridProps {
  readonly charts: readonly AnyChart[];
  /** Further cards, after the charts. */
  readonly children?: ComponentChildren;
}

/** Places charts in two columns where the window is wide enough. */
export function ChartGrid({ charts, children }: ChartGridProps) {
  return (
    <div class="chart-cards">
      {charts.map((chart, index) => (
        <Chart key={index} chart={chart} />
      ))}
      {children}
    </div>
  );
}

/** The charts of a workload of jobs, each across the page. */
export function JobCharts({ charts }: ChartGridProps) {
  return charts.map((chart) => (
    <div key={chart.title} class="chart-scrolling">
      <Chart chart={chart} />
    </div>
  ));
}

function Chart({ chart }: { readonly chart: AnyChart }): JSX.Element {
  switch (chart.type) {
    case "ranked":
      return <RankedChart data={chart} />;
    case "response":
      return <ResponseChart data={chart} />;
    case "distribution":
      return <DistributionChart data={chart} />;
    case "gantt":
      return <GanttChart data={chart} />;
    case "tradeOff":
      return <TradeOffChart data={chart} />;
    case "tornado":
      return <TornadoChart data={chart} />;
    case "heatMap":
      return <HeatMap data={chart} />;
    case "difference":
      return <Difference data={chart} limit={8} />;
  }
}
