/** Generates the tables of docs/reference/metrics.md from the metric definitions in the code. */
import { SUBJECT_FORMS } from "../../src/base/metrics/metric-definition.js";
import type { MetricTable } from "../../src/base/metrics/metric-table.js";
import { BOUND_FORMATS } from "../../src/scenario/objectives.js";
import { markdownTable } from "./markdown.js";

export function metricReference({ all }: MetricTable): string {
  return markdownTable(
    ["Metric", "Of", "Unit", "Better", "Description"],
    all.map(({ name, subjects, unit, better, label, description }) => [
      `\`${name}\``,
      subjects.map((kind) => `\`${SUBJECT_FORMS[kind]}\``).join(", "),
      unit,
      better === "neither" ? "" : better,
      `**${label}.** ${description}`,
    ]),
  );
}

/**
 * Returns a table that shows, for each metric unit, how to write an objective's `atLeast` or `atMost` value.
 */
export function boundReference(): string {
  const formats = Object.entries(BOUND_FORMATS);
  const forms = [...new Set(formats.map(([, { expected }]) => expected))];
  return markdownTable(
    ["Unit", "Bound"],
    forms.map((form) => [
      formats.flatMap(([unit, { expected }]) => (expected === form ? [`\`${unit}\``] : [])).join(", "),
      form,
    ]),
  );
}
