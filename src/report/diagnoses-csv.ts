/** Builds diagnoses.csv, which has a row for each bad state of each run. */

import { parseSubject } from "../base/metrics/subject.ts";
import { seconds, type Table, type TableCell } from "../experiments/results/columns.ts";
import type { ExplainedState } from "./states.ts";

export const DIAGNOSES_FILE = "diagnoses.csv";

const DIAGNOSIS_COLUMNS = [
  "of",
  "state",
  "fromSeconds",
  "untilSeconds",
  "cause",
  "object",
  "setting",
  "location",
  "failures",
  "alsoWithoutFailures",
  "warns",
  "reason",
  "remedy",
  "cluster",
] as const;

export interface DiagnosedStates {
  /** The cells that identify the run, such as its policy and replication. */
  readonly run: readonly TableCell[];
  readonly states: Iterable<ExplainedState>;
}

/** `runColumns` are the names of the cells that identify a run. */
export function diagnosesCsv(runColumns: readonly string[], runs: readonly DiagnosedStates[]): Table {
  const rows = runs.flatMap(({ run, states }) =>
    distinct([...states]).map((one) => [
      ...run,
      one.of,
      one.state,
      seconds(one.fromUs),
      seconds(one.untilUs),
      one.cause,
      one.object,
      one.setting,
      one.location,
      one.failures.join(" "),
      one.alsoWithoutFailures,
      one.warns,
      one.reason,
      one.remedy,
      one.cluster ?? null,
    ]),
  );
  return { file: DIAGNOSES_FILE, header: [...runColumns, ...DIAGNOSIS_COLUMNS], rows };
}

/** The Jobs of a CronJob each have their own conditions. Those with the same explanation share a row. */
function distinct(states: readonly ExplainedState[]): ExplainedState[] {
  const alike = Map.groupBy(states, ({ of, state, cluster, untilUs, reason }) =>
    [of, state, parseSubject(of).kind === "cronjob" ? untilUs === null : untilUs, cluster, reason].join("\n"),
  );
  return [...alike.values()].flatMap((same) =>
    same.slice(0, 1).map((first) => ({
      ...first,
      fromUs: same.reduce((min, { fromUs }) => Math.min(min, fromUs), first.fromUs),
      untilUs: first.untilUs && same.reduce((max, { untilUs }) => Math.max(max, untilUs ?? 0), 0),
    })),
  );
}
