/** Joins the timelines of several policies in the page, so that the report does not have to hold each line twice. */
import type { TimelineData } from "./timeline-types.js";

/** The series, the lanes and the marks are those of the first timeline. */
export function joinedTimeline(first: TimelineData, others: readonly TimelineData[]): TimelineData {
  const series = first.series.map((one) => ({
    ...one,
    groups: [one, ...others.flatMap((other) => other.series.filter(({ id }) => id === one.id))].flatMap(
      ({ groups }) => groups,
    ),
  }));
  return { ...first, series };
}
