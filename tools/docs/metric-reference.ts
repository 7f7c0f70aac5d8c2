/** Generates the tables of docs/reference/metrics.md from the metric definitions in the code. */
import { wholeRunMetric } from "../../src/base/metrics/before-failure.ts";
import { SUBJECT_FORMS } from "../../src/base/metrics/metric-definition.ts";
import type { MetricTable } from "../../src/base/metrics/metric-table.ts";
import { BOUND_FORMATS } from "../../src/scenario/objectives.ts";
import { code, markdownTable } from "./markdown.ts";

type Metric = MetricTable["all"][number];

/** Metrics that are defined alike. Each family has its own table, and what they all have in common precedes it. */
const FAMILIES = [
  {
    heading: "Stages of the recovery",
    has: ({ name }: Metric) => name.startsWith("rto."),
    introduction: "Each of these metrics is measured for a workload in seconds, and lower is better.",
  },
  {
    heading: "Values before a failure",
    has: ({ name }: Metric) => wholeRunMetric(name) !== name,
    introduction:
      "Each of these metrics has the subjects, the unit and the better direction of the one that it is named after.",
  },
];

export function metricReference({ all }: MetricTable): string {
  const others = all.filter((metric) => !FAMILIES.some(({ has }) => has(metric)));
  const table = markdownTable(
    ["Metric", "Of", "Unit", "Better", "Description"],
    others.map(({ name, subjects, unit, better, label, description }) => [
      code(name),
      subjects.map((kind) => code(SUBJECT_FORMS[kind])).join(", "),
      unit,
      better === "neither" ? "" : better,
      `**${label}.** ${description}`,
    ]),
  );
  const families = FAMILIES.filter(({ has }) => all.some(has)).map(({ heading, has, introduction }) =>
    familySection(heading, introduction, all.filter(has)),
  );
  return [table, ...families].join("\n");
}

function familySection(heading: string, introduction: string, metrics: readonly Metric[]): string {
  const sentencesOf = ({ description }: Metric): string[] => description.split(/(?<=\.) (?=[A-Z])/);
  const isCommon = (sentence: string): boolean =>
    metrics.every((metric) => sentencesOf(metric).includes(sentence));
  const common = new Set(metrics.flatMap(sentencesOf).filter(isCommon));
  const rows = metrics.map((metric) => [
    code(metric.name),
    [`**${metric.label}.**`, ...sentencesOf(metric).filter((sentence) => !common.has(sentence))].join(" "),
  ]);
  const opening = [introduction, ...common].join(" ");
  return `### ${heading}\n\n${opening}\n\n${markdownTable(["Metric", "Description"], rows)}`;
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
