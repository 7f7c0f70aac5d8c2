/**
 * The sentences of a result are written for the command line. The page has controls in the place of its flags and of `init`, and the
 * user of a generated study has never seen its files. Every text of a result passes through here, for the screen and for the paper.
 */
import { isMapping } from "../../../base/units/plain-data.ts";
import type { LayoutsReport } from "../../../report/data/layouts.ts";
import type { RunReport } from "../../../report/data/run.ts";
import type { Brief } from "../../../report/data/run-brief.ts";
import type { PrintedRun } from "../../../report/print/dossier.ts";

type Rewording = readonly [RegExp, string];

/** Only Seatrial's own flags are listed, because a remedy may well name one of Kubernetes. */
const FLAGS: readonly Rewording[] = [
  [/--horizon (\d\w*)/g, "a horizon of $1 (in the settings)"],
  [/a longer --horizon/g, "a longer horizon (in the settings)"],
  [/, and run without that flag/g, ', and choose "Failures of the file"'],
  [/(?:add|use) --each-failure/g, 'choose "Each failure"'],
  [/--each-failure/g, '"Each failure"'],
  [/, and add --failure \S+(?=\.)/g, ""],
  [/ \(--(?:policy|details|fail-on-risk|horizon)\)/g, ""],
  [/,? and run init again(?:, or set it in spec\.objectives and delete this line)?/g, ""],
  [/\bbecause init\b/g, "because it"],
  [/, which are marked REPLACE/g, ""],
];

const LINE = String.raw`[\w./-]+\.yaml(?::\d+)*`;
const LINES: readonly Rewording[] = [
  [new RegExp(String.raw` See ${LINE}\.(?= |$)`, "g"), ""],
  [new RegExp(String.raw` \(${LINE}\)`, "g"), ""],
  [new RegExp(String.raw`^${LINE}: (?:warning: )?(?:spec\.assumptions\[\d+\]: )?`), ""],
  [new RegExp(String.raw`(?<=\. )${LINE}: `, "g"), "In detail: "],
];

/** The sentences are complete without these fields of a scenario. */
const FIELDS: readonly Rewording[] = [
  [/(?<=no size) in spec\.data/g, ""],
  [/, because it has no writeSize/g, ""],
  [/`protected`/g, "protected"],
];

/** `isGenerated` also removes the references to lines and fields of files. */
export function pageText(text: string, isGenerated: boolean): string {
  const rewordings = isGenerated ? [...FLAGS, ...LINES, ...FIELDS] : FLAGS;
  return rewordings.reduce((reworded, [found, words]) => reworded.replace(found, words), text);
}

/** The page lists the fixes itself, so their summary is left out. */
export function withPageAdvice(report: RunReport, isGenerated: boolean): RunReport {
  const { explanation, courses, risks, advice, sections } = report;
  const { findings, details, warnings } = sections;
  const parts = { explanation: explanation.filter(({ isSolution }) => !isSolution), courses, risks, advice };
  return {
    ...report,
    ...runOnPage(report, isGenerated),
    ...withPageTexts(parts, isGenerated),
    sections: { ...sections, ...withPageTexts({ findings, details, warnings }, isGenerated) },
  };
}

export function layoutsOnPage(report: LayoutsReport, isGenerated: boolean): LayoutsReport {
  const { verdict, comparison, layouts } = report;
  return { ...report, ...withPageTexts({ verdict, comparison, layouts }, isGenerated) };
}

/** The same for what the dossier has of a result. */
export function runOnPage(run: PrintedRun, isGenerated: boolean): PrintedRun {
  const { verdict, brief, printed, recovery, serviceTable } = run;
  const withSteps = brief && isGenerated ? { ...brief, inputs: brief.inputs.map(withStep) } : brief;
  const reworded = withPageTexts({ verdict, brief: withSteps, printed, recovery, serviceTable }, isGenerated);
  return { ...reworded, printed: { ...reworded.printed, command: printed.command } };
}

/** Names the control that changes an input of a generated study. */
function withStep(input: Brief["inputs"][number]): Brief["inputs"][number] {
  const { source, place, setting } = input;
  if (source === "placeholder" || place === "actors") return { ...input, place: "Values" };
  if (!new RegExp(`^${LINE}$`).test(place)) return input;
  return { ...input, place: setting === "spec.replicas" ? "Services" : "Edit files" };
}

/** `data` is plain JSON, and keeps its shape. */
function withPageTexts<Data>(data: Data, isGenerated: boolean): Data {
  const reworded = (value: unknown): unknown => {
    if (typeof value === "string") return pageText(value, isGenerated);
    if (Array.isArray(value)) return value.map(reworded);
    if (!isMapping(value)) return value;
    return Object.fromEntries(Object.entries(value).map(([key, item]) => [key, reworded(item)]));
  };
  return reworded(data) as Data;
}
