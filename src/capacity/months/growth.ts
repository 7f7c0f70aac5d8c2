/** Says how many months of growth given nodes absorb, without planning those months. */
import type { Counts } from "../../placement/pools/counts.ts";
import type { PlanSetup } from "../setup.ts";
import { type ProjectionReport, projectionReport } from "./exceptions.ts";
import type { GrowthReach, Timeline } from "./timeline.ts";

/** How many months of growth the current nodes absorb. */
export interface GrowthAnswer extends GrowthReach {
  /** The rate of the workloads that have none of their own. */
  readonly rate: number;
  /** The same without any loss. */
  readonly alive: GrowthReach;
  /** The same for the nodes that are planned for today's load. */
  readonly planned?: GrowthReach;
  readonly projection: ProjectionReport;
}

export function growthAnswer(
  timeline: Timeline,
  planned: Counts | null,
  { model, opened }: PlanSetup,
): GrowthAnswer {
  const own = timeline.monthsLeft({});
  return {
    rate: opened.options.growth ?? timeline.projection.ofScenario?.rates.load ?? 0,
    ...own,
    alive: timeline.withoutLosses().monthsLeft({}),
    ...(planned !== null && { planned: timeline.monthsLeft(planned) }),
    projection: projectionReport(timeline, model, opened.options, own.months + Number(!own.limited)),
  };
}
