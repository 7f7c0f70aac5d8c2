/** The data of the first screen of a run report: the runs that can be replayed, and the timeline. */
import { isHarmed } from "../summary/services.js";
import type { Summary } from "../summary/types.js";
import type { RunReportInput } from "./run.js";
import type { Highlight } from "./run-highlights.js";
import { timelineOf } from "./timeline.js";
import type { TimelineData } from "./timeline-types.js";

export interface RunScreenData {
  readonly timeline: TimelineData;
  readonly highlights: readonly Highlight[];
}

export function runScreenOf(
  { input, summary, runs, prices }: RunReportInput,
  highlights: readonly Highlight[],
): RunScreenData {
  const { name, warmUpUs, horizonUs } = input;
  const [shown, firstSeries] = [summary.worstRun ?? undefined, openingSeries(summary)];
  return {
    timeline: timelineOf({ name, warmUpUs, horizonUs, runs, shown, prices, firstSeries }),
    highlights,
  };
}

/** Returns the column of timeseries.csv that the verdict is about, if there is one. */
function openingSeries({ keyNumbers: [first], services: [service] }: Summary): string | undefined {
  if (first?.of.startsWith("resource/")) return first.of.replace("resource/", "utilisation/");
  if (service !== undefined && isHarmed(service)) return service.of.replace("service/", "availability/");
  return undefined;
}
