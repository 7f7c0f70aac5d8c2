/** Joins the screens of several policies in the page, so that the report does not have to hold each line twice. */
import { lowerCased } from "../summary/spread.js";
import type { CompareReport } from "./compare.js";
import type { RunScreenData } from "./run-screen.js";

/** The series are those of the baseline, with the lines of all policies. Each policy contributes its worst run of each failure. */
export function joinedScreen(policies: CompareReport["policies"]): RunScreenData | undefined {
  const screens = policies.map(({ report }) => report.screen);
  const first = screens[0]?.timeline;
  if (first === undefined) return undefined;
  const series = first.series.map((one) => ({
    ...one,
    groups: screens.flatMap(({ timeline }) => timeline.series.find(({ id }) => id === one.id)?.groups ?? []),
  }));
  const runs = policies.flatMap(({ name, report }) =>
    report.screen.runs
      .filter(({ failure }, index) => index === 0 || failure !== undefined)
      .map((run) => ({ ...run, label: `${name}, ${lowerCased(run.label)}` })),
  );
  return { timeline: { ...first, series }, runs };
}
