import type { ComponentChildren, JSX } from "preact";
import type { AnyChart } from "../../data/chart-types.js";
import { Difference } from "./difference.js";
import { DistributionChart } from "./distribution.js";
import { GanttChart } from "./gantt.js";
import { HeatMap } from "./heat-map.js";
import { RankedChart } from "./ranked.js";
import { ResponseChart } from "./response.js";
import { TornadoChart } from "./tornado.js";
import { TradeOffChart } from "./trade-off.js";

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
