/** Writes the values of the form into the texts of the scenarios, or says which of them are invalid. */

import { present } from "../../../base/assert.ts";
import { mappingAt, valueAt, withValue } from "../../../base/units/plain-data.ts";
import type { YamlPath } from "../../../kube/read/yaml-document.ts";
import { scalarSpans } from "../../../kube/read/yaml-spans.ts";
import { textDiff } from "../../../remedies/patch/unified-diff.ts";
import { inventedPaths, placeholderTexts } from "../../../scenario/assumptions.ts";
import { MARK } from "../../../scenario/init/study/placeholder.ts";
import type { ScenarioSpec } from "../../../scenario/schema/scenario.ts";
import { pathAsWritten } from "../../../scenario/spellings.ts";
import type { Folder } from "../messages.ts";
import { changedModes, withInheritedModes, withStepsFor, withTimeToRecover } from "./consequences.ts";
import { isWithin, type ValueField } from "./fields.ts";
import { formOf, openedStudy } from "./form.ts";
import { withLabels } from "./labels.ts";
import type { Entered, ValueEntries } from "./messages.ts";
import { remainingAssumptions } from "./remaining.ts";
import type { ScenarioText } from "./scenario-text.ts";
import { shortageOf } from "./shortage.ts";
import { writtenValue } from "./units.ts";

/** A field with the text that the user has changed or confirmed. */
type Entry = ValueField & { readonly typed: string };

const UNCHANGED: Entered = { kind: "entered", patch: "", errors: {}, otherErrors: [], shortage: "" };

/** Leaves out the name and the currency, which alone are no reason to offer the form. */
export function fieldsOfFolder(folder: Folder): readonly ValueField[] {
  return formOf(folder).fields.filter(({ section }) => section !== "Study");
}

export function enterValues(folder: Folder, typed: ValueEntries): Entered {
  const study = openedStudy(folder);
  if (study === undefined) return UNCHANGED;
  const { main, others, form } = study;
  const entries = entriesOf(form.fields, typed);
  // A label has no place, and belongs to the study.
  const entriesIn = (file: ScenarioText): Entry[] =>
    entries.filter(({ places }) =>
      places.length === 0 ? file === main : places.some((place) => place.file === file.folder.path),
    );
  // Each file is validated against the others as they were, so that an error shows only at its own field.
  const edits = [main, ...others].map((file) => {
    const own = entriesIn(file);
    const edited = withEntries(file, own);
    return { file, own, edited, isChanged: own.some(isChange) };
  });
  const invalid = edits.filter(({ edited, isChanged }) => isChanged && edited.compiled().model === undefined);
  if (invalid.length > 0) {
    const errors = invalid.flatMap(({ file, own }) => errorsOf(file, own));
    const otherErrors = errors.length > 0 ? [] : invalid.flatMap(({ edited }) => edited.compiled().errors);
    return { ...UNCHANGED, errors: Object.fromEntries(errors), otherErrors };
  }
  const { edited: editedMain } = present(edits[0], "the study comes first");
  const modes = changedModes(main.written, editedMain.written);
  const finals = edits.map(({ file, edited, isChanged }) => {
    const whole = isChanged ? withConsequences(file, edited) : edited;
    return { file, final: file === main ? whole : withInheritedModes(modes, whole) };
  });
  const diffs = finals.map(({ file, final }) =>
    final === file ? "" : textDiff(file.folder.path, file.text, withoutOldMarks(final)),
  );
  const { scenario } = editedMain.compiled();
  const asksForNodes = form.fields.some(({ section }) => section === "Nodes");
  return {
    ...UNCHANGED,
    patch: diffs.join(""),
    shortage: scenario && asksForNodes ? shortageOf(scenario) : "",
    placeholders: placeholderCounts(finals.map(({ final }) => final)),
  };
}

function placeholderCounts(files: readonly ScenarioText[]): NonNullable<Entered["placeholders"]> {
  const [study, ...others] = files.map((file) => placeholderTexts(file.spec()));
  const ofStudy = present(study, "the study comes first");
  const all = new Set([ofStudy, ...others].flatMap((texts) => [...texts]));
  return { study: ofStudy.size, further: all.size - ofStudy.size };
}

/** An entry whose field the study no longer has is left out. */
function entriesOf(fields: readonly ValueField[], entries: ValueEntries): Entry[] {
  const textOf = (id = ""): string | undefined => (Object.hasOwn(entries, id) ? entries[id] : undefined);
  return fields.flatMap((field) => {
    const leading = textOf(field.follows);
    const typed = leading?.trim() ? leading : textOf(field.id);
    return typed === undefined ? [] : { ...field, typed };
  });
}

function isChange({ typed, text }: Entry): boolean {
  return typed !== text;
}

/** An error can be reported at another place than the value that causes it, so each value is tried alone. */
function errorsOf(file: ScenarioText, entries: readonly Entry[]): (readonly [string, string])[] {
  return entries.filter(isChange).flatMap((entry) => {
    const [error] = withEntries(file, [entry]).compiled().errors;
    if (error === undefined) return [];
    return [[entry.id, entry.typed.trim() === "" ? "enter a value" : error] as const];
  });
}

function withConsequences(file: ScenarioText, edited: ScenarioText): ScenarioText {
  const [before, after] = [file.compiled().model, edited.compiled().model];
  const spec = before && after ? withTimeToRecover(edited.written, before, after) : edited.written;
  // Comments stay with their steps only if no step changes while others are added or removed.
  return edited.withSpec(withStepsFor(changedModes(file.written, edited.written), spec));
}

function withEntries(file: ScenarioText, entries: readonly Entry[]): ScenarioText {
  if (entries.length === 0) return file;
  const labels = Object.fromEntries(entries.map(({ id, typed }) => [id, typed]));
  return file.withData(withLabels(withValue(file.data, ["spec"], specWith(file, entries)), labels));
}

function specWith(file: ScenarioText, entries: readonly Entry[]): ScenarioSpec {
  const pathsOf = ({ places }: Entry): YamlPath[] =>
    places.filter((place) => place.file === file.folder.path).map(({ path }) => path);
  let spec = file.written;
  for (const entry of entries.filter(isChange))
    for (const path of pathsOf(entry)) spec = withEntry(spec, pathAsWritten(spec, path), entry);
  const entered = entries.flatMap(pathsOf);
  const assumptions = spec.assumptions?.flatMap((one) => remainingAssumptions(one, file.spec(), entered));
  // In a file that extends another, an empty list would remove the inherited assumptions.
  const { assumptions: _, ...others } = spec;
  return assumptions?.length ? { ...others, assumptions } : others;
}

function withEntry(spec: ScenarioSpec, path: YamlPath, { typed, unit, isOptional }: Entry): ScenarioSpec {
  if (!isOptional || typed.trim() !== "")
    return withValue(spec, path, writtenValue(typed, unit)) as ScenarioSpec;
  const parent = path.slice(0, -1);
  const { [String(path.at(-1))]: _, ...others } = mappingAt(valueAt(spec, parent));
  return withValue(spec, parent, others) as ScenarioSpec;
}

/** A comment keeps its help, but asks for a value only while its line has a placeholder. */
function withoutOldMarks(file: ScenarioText): string {
  const spec = file.spec();
  const left = (spec.assumptions ?? [])
    .flatMap((one) => inventedPaths(spec, one))
    .map((path) => ["spec", ...pathAsWritten(file.written, path)]);
  const starts = scalarSpans(file.text).flatMap(({ path, start }) =>
    left.some((one) => isWithin(path, one)) ? start : [],
  );
  return file.text.replace(/^.*$/gm, (line, start: number) =>
    starts.some((one) => one >= start && one < start + line.length) ? line : line.replace(`# ${MARK}`, "# "),
  );
}
