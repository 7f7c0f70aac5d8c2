/** What `seatrial check --fix` and `--diff` say about the fixes that they have applied or left out. */
import type { Finding, Fix } from "../../base/check/result.ts";
import { qualifiedName } from "../../base/metrics/subject.ts";
import { counted } from "../../base/text-table.ts";
import { listText } from "../../base/words.ts";
import { locationText } from "../check/words.ts";
import { listLines } from "./check.ts";
import { joinedSections, type Line } from "./styles.ts";
import { proseWidth, wrapped } from "./wrap.ts";

export interface EditedFiles {
  readonly files: readonly string[];
  /** The findings whose fixes are in the files, and those whose fixes were left out because they are unsafe or have an obstacle. */
  readonly applied: readonly Finding[];
  readonly withheld: readonly Finding[];
  /** True if the files were not written. */
  readonly isPreview?: boolean;
}

/** More changes with the same obstacle are only counted. */
const REPEATS_MAX = 2;
const NAMES_MAX = 3;
const LEFT_OUT_MAX = 3;

export function editedLines({ files, applied, withheld, isPreview }: EditedFiles, columns: number): Line[] {
  const width = proseWidth(columns);
  const fixes = fixesOf(applied);
  // After `--fix`, the verdict follows, so only a preview lists every change that is left out, with its questions.
  const shortened = (texts: readonly string[]): readonly string[] =>
    isPreview || texts.length <= LEFT_OUT_MAX + 1
      ? texts
      : [...texts.slice(0, LEFT_OUT_MAX), `and ${texts.length - LEFT_OUT_MAX} more (--diff)`];
  const unsafe = fixesOf(withheld).filter(({ obstacle }) => obstacle === undefined);
  const left = changeTexts(unsafe, ({ questions }) => (isPreview ? questions?.join(" ") : undefined));
  const blocked = fixesOf(withheld).filter(({ obstacle }) => obstacle !== undefined);
  const byHand = [...Map.groupBy(blocked, ({ obstacle }) => obstacle)].flatMap(([obstacle, own]) => {
    const texts = changeTexts(own, () => obstacle);
    const names = [...new Set(own.flatMap(({ workload }) => (workload ? qualifiedName(workload) : [])))];
    const whose = names.length === 0 ? "" : ` to ${listText(names, NAMES_MAX)}`;
    return texts.length > REPEATS_MAX ? `${texts.length} changes${whose}: ${obstacle}` : texts;
  });
  const byHandCount = changeTexts(blocked, ({ obstacle }) => obstacle).length;
  const where = byHand.length > 0 ? "that --fix can apply" : "in the manifests";
  const edited = `${isPreview ? "--fix would edit" : "Edited"} ${files.length > 2 ? `${files.length} files` : listText(files)}:`;
  const none = `${isPreview ? "--fix would edit no file" : "No file was edited"}, because no finding has a ${left.length > 0 ? "safe " : ""}fix ${where}.`;
  return [
    ...joinedSections([
      files.length === 0
        ? wrapped(none, width)
        : listLines(
            edited,
            changeTexts(fixes, ({ omitted }) => omitted),
            width,
          ),
      listLines("Check before you deploy the changes:", noteTexts(fixes), width, "warning"),
      listLines(
        `Left out ${counted(left.length, "unsafe change")}. Answer the questions${isPreview ? "" : " that --diff prints"}, then add --unsafe-fixes:`,
        shortened(left),
        width,
        "warning",
      ),
      listLines(
        `Left out ${counted(byHandCount, "change")} that --fix cannot apply:`,
        shortened(byHand),
        width,
        "warning",
      ),
    ]),
    "",
  ];
}

type WorkloadFix = Fix & { readonly workload: string | undefined };

function fixesOf(findings: readonly Finding[]): WorkloadFix[] {
  return findings.flatMap(({ fix, workloads: [workload] }) => (fix ? { ...fix, workload } : []));
}

/** The patches of all workloads of an overlay have one place, so each entry also names its workload. */
function changeTexts(fixes: readonly WorkloadFix[], noteOf: (fix: Fix) => string | undefined): string[] {
  const headingOf = (fix: WorkloadFix): string =>
    fix.workload === undefined ? locationText(fix) : `${locationText(fix)} (${qualifiedName(fix.workload)})`;
  return [...Map.groupBy(fixes, headingOf)].flatMap(([heading, own]) =>
    [...Map.groupBy(own, noteOf)].map(([note, alike]) => {
      const summaries = [...new Set(alike.map(({ summary }) => summary))];
      return [`${heading}: ${summaries.join(", ")}`, note].filter(Boolean).join(". ");
    }),
  );
}

/** Returns each question and caveat once, with the places that it applies to unless it applies to every change. */
function noteTexts(fixes: readonly Fix[]): string[] {
  const places = new Set(fixes.map(locationText));
  const entries = fixes.flatMap((fix) =>
    [...(fix.questions ?? []), ...(fix.caveats ?? [])].map((text) => ({ text, place: locationText(fix) })),
  );
  return [...Map.groupBy(entries, ({ text }) => text)].map(([text, own]) => {
    const where = [...new Set(own.map(({ place }) => place))];
    return where.length === places.size ? text : `${text} (${listText(where)})`;
  });
}
