/** Chooses the sentences below the table of services. They are always about the selected cell. */
import { listText } from "../../../base/words.ts";
import type { ExplanationPart } from "../../data/run.ts";
import type { Course } from "../../data/run-courses.ts";
import type { ServiceCell, ServiceTableRow } from "../../data/service-table.ts";

export interface Explained {
  readonly row: Pick<ServiceTableRow, "metric"> | undefined;
  readonly cell: Pick<ServiceCell, "state" | "cause" | "remedy" | "statesRisk"> | undefined;
  /** The recovery from the cell's failure, if a runbook has a part in it. */
  readonly course: Course | undefined;
  /** The verdict's cause and next step. It is empty once the reader has selected another cell than the verdict's. */
  readonly explanation: readonly ExplanationPart[];
}

const STAGES_NAMED = 3;

export function causeParts({ row, cell, course, explanation }: Explained): ExplanationPart[] {
  const parts = explanation.map((part) =>
    part.label === "Decide it" ? { ...part, label: "To find out" } : part,
  );
  if (row === undefined || cell === undefined || cell.cause === "") return parts;
  const steps = parts.filter(({ label }) => label !== "Cause");
  if (steps.length < parts.length && !cell.statesRisk) return parts;

  const isInTime = cell.state === "met";
  const [recovery] = course?.tables ?? [];
  // If a runbook ends an outage in time, its stages say more about the length than the cause of the failed requests does.
  if (recovery !== undefined && row.metric === "rto" && isInTime) return [stagesPart(recovery), ...steps];
  // The verdict's advice can be for another risk than the cell's.
  const isOfRisk = ({ label, isSolution }: ExplanationPart): boolean =>
    label === "Try" && !isSolution && cell.statesRisk === true && cell.remedy !== "";
  const advice = steps.map((step) => (isOfRisk(step) ? { ...step, text: cell.remedy } : step));
  // The verdict's own step takes account of the fixes that were simulated.
  const isAdvised = parts.length === 0 && cell.remedy !== "" && !isInTime && cell.state !== "unjudged";
  return [
    { label: "Cause", text: cell.cause },
    ...(isAdvised ? [{ label: "Try", text: cell.remedy }] : advice),
  ];
}

function stagesPart({ title, rows }: Course["tables"][number]): ExplanationPart {
  const longest = rows
    .filter(({ kind }) => kind !== "aside")
    .sort((a, b) => b.seconds - a.seconds)
    .slice(0, STAGES_NAMED);
  const stages = listText(longest.map(({ length, text }) => `${length} ${text}`));
  return { label: "Recovery", text: `${title}. The longest stages are ${stages}.` };
}
