/** Joins the screens of several policies in the page, so that the report does not have to hold each line twice. */
import { lowerCased } from "../summary/spread.ts";
import type { CompareReport } from "./compare.ts";
import type { RunScreenData } from "./run-screen.ts";

/**
 * The series are those of the baseline, with the lines of all policies. Each policy contributes its worst run of each failure.
 * The runs of the chosen policy come first, so that the map opens with what the verdict recommends.
 */
export function joinedScreen({ policies, comparison }: CompareReport): RunScreenData | undefined {
  const screens = policies.map(({ report }) => report.screen);
  const first = screens[0]?.timeline;
  if (first === undefined) return undefined;
  const series = first.series.map((one) => ({
    ...one,
    groups: screens.flatMap(({ timeline }) => timeline.series.find(({ id }) => id === one.id)?.groups ?? []),
  }));
  const chosen = comparison.table?.rows.find(({ isChosen }) => isChosen)?.name;
  const ordered = policies.toSorted((a, b) => Number(b.name === chosen) - Number(a.name === chosen));
  const runs = ordered.flatMap(({ name, report }) =>
    report.screen.runs
      .filter(({ failure }, index) => index === 0 || failure !== undefined)
      .map((run) => ({ ...run, label: `${name}, ${lowerCased(run.label)}` })),
  );
  return { timeline: { ...first, series }, runs };
}
