/** What must hold for the table of services in every report of a run: it agrees with the verdict, and its runs can be shown. */
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import type { ReportData } from "../../../src/report/data/report.ts";
import type { RunReport } from "../../../src/report/data/run.ts";
import type { CellState } from "../../../src/report/data/service-states.ts";
import type { ObjectiveResult } from "../../../src/report/summary/types.ts";
import { valuesAt } from "./json-path.ts";

/** Returns undefined unless a command has written the report of a run below `folder`. */
export function runReportIn(folder: string): RunReport | undefined {
  const file = readdirSync(folder, { recursive: true, encoding: "utf8" }).find((path) =>
    path.endsWith("report.html"),
  );
  if (file === undefined) return undefined;
  const [, json = ""] = /id="report">(.*?)<\/script>/s.exec(readFileSync(join(folder, file), "utf8")) ?? [];
  const report: ReportData = JSON.parse(json);
  return report.kind === "run" ? report : undefined;
}

/** `json` is what the command prints with `--json`. */
export function serviceTableProblems(report: RunReport | undefined, json: unknown): string[] {
  if (!report?.brief) return [];
  const { verdict, brief, serviceTable: table, screen } = report;
  const objectives = valuesAt(json, "answer.objectives[*]") as ObjectiveResult[];
  const cells = (table?.rows ?? []).flatMap(({ metric, cells }) =>
    cells.flatMap((cell) => (cell ? { ...cell, metric } : [])),
  );
  const has = (states: readonly CellState[], metric?: string): boolean =>
    cells.some((cell) => states.includes(cell.state) && cell.metric === (metric ?? cell.metric));
  const isListed = ({ label }: ObjectiveResult): boolean =>
    brief.otherObjectives.some((one) => one.label === label);
  const isRed = (metric?: string): boolean => has(["missed", "undecided"], metric);
  const opening = table?.opening && table.rows[table.opening.row]?.cells[table.opening.column];
  return [
    verdict.status !== "fail" && isRed() && "a cell is red without a FAIL",
    verdict.status === "pass" && has(["atRisk"]) && "a cell warns beside a PASS",
    verdict.label === "MET" &&
      has(["met"]) &&
      !table?.isUnsearched &&
      "a cell is met without the challenge, and without the note",
    cells.some(({ state, objective }) => state === "met" && objective === "") && "a cell meets no objective",
    opening && isRed() && !["missed", "undecided"].includes(opening.state) && "the opening cell is not red",
    typeof opening?.replication === "number" &&
      !screen.runs.some(({ playback }) => playback.replication === opening.replication) &&
      "the run of the opening cell is not recorded",
    ...objectives.flatMap((one) => {
      const isInTable = table !== null && (one.metric === "rto" || one.metric === "rpo");
      return [
        !isInTable && !isListed(one) && `${one.label} is not shown`,
        isInTable && one.status === "fail" && !isRed(one.metric) && `${one.label} fails without a red cell`,
        isInTable &&
          one.atRisk &&
          !has(["atRisk", "missed"], one.metric) &&
          `${one.label} is at risk without such a cell`,
      ];
    }),
  ].filter((problem) => typeof problem === "string");
}
