/** Writes the values of the form into the scenario's text, or says which of them are invalid. */

import { assert, present } from "../../../base/assert.js";
import { valueAt, withValue } from "../../../base/units/plain-data.js";
import { formatDuration } from "../../../base/units/time.js";
import type { Model } from "../../../cluster/model/model.js";
import { type Problem, showValue } from "../../../kube/read/problems.js";
import { NO_FILES, withTexts } from "../../../kube/read/texts.js";
import { scalarSpans } from "../../../kube/read/yaml-spans.js";
import { spliceYaml } from "../../../kube/read/yaml-splice.js";
import { settlingUs } from "../../../outages/settling.js";
import { textDiff } from "../../../remedies/patch/unified-diff.js";
import { compile } from "../../../scenario/compile/compile.js";
import { MARK } from "../../../scenario/init/study/placeholder.js";
import { parseScenario, type ScenarioFile } from "../../../scenario/scenario.js";
import type { StepInput } from "../../../scenario/schema/actors.js";
import type { ScenarioSpec } from "../../../scenario/schema/scenario.js";
import { pathAsWritten } from "../../../scenario/spellings.js";
import type { Entered, Folder, ValueEntries } from "../messages.js";
import { isWithin, unchangedPaths, type ValueField, valueFields } from "./fields.js";
import { writtenValue } from "./units.js";

/** A field of a scenario that extends another may be anywhere, so such a scenario has no form. */
export function fieldsOfFolder(folder: Folder): ValueField[] {
  const { scenario } = parsed(folder);
  if (scenario === undefined || scenario.document.baseFiles) return [];
  const { spec } = scenario.scenario;
  return valueFields(spec, (spec.applications?.rules && compiled(folder).model?.applications) ?? []);
}

/** `entries` has the fields that the user has changed or confirmed. */
export function enterValues(folder: Folder, entries: ValueEntries): Entered {
  const original = present(parsed(folder).scenario, "the scenario has run");
  const fields = fieldsOfFolder(folder).filter(({ id }) => Object.hasOwn(entries, id));
  const before = textOf(folder);
  const textWith = (spec: unknown): string =>
    spliceYaml(
      before.endsWith("\n") ? before : `${before}\n`,
      original.document.data,
      withValue(original.document.data, ["spec"], spec),
      before.includes("\r\n") ? "\r\n" : "\n",
      { expandsAliases: true },
    ).text;
  const attempt = (some: readonly ValueField[]) => {
    const spec = specWith(original, some, entries);
    return { spec, ...compiled(withText(folder, textWith(spec))) };
  };
  const { spec, model, errors } = attempt(fields);
  if (model !== undefined) {
    const lasting = withTimeToRecover(spec, present(compiled(folder).model, "the scenario has run"), model);
    const patch = textDiff(folder.path, before, withoutOldMarks(withText(folder, textWith(lasting))));
    return { kind: "entered", patch, errors: {}, otherErrors: [] };
  }
  // An error can be reported at another place than the value that causes it, so each value is tried alone.
  const own = fields.flatMap((field) =>
    attempt([field])
      .errors.slice(0, 1)
      .map((error) => [field.id, error]),
  );
  return {
    kind: "entered",
    patch: "",
    errors: Object.fromEntries(own),
    otherErrors: own.length > 0 ? [] : errors,
  };
}

/** Returns the `spec` of the file, in its own spelling. */
function specWith(
  { document, scenario }: ScenarioFile,
  fields: readonly ValueField[],
  entries: ValueEntries,
) {
  let spec = valueAt(document.data, ["spec"]) as ScenarioSpec;
  const set = (path: readonly (string | number)[], value: unknown): void => {
    spec = withValue(spec, pathAsWritten(spec, path), value) as ScenarioSpec;
  };
  for (const { id, unit, text, paths } of fields) {
    const typed = present(entries[id], "only entered fields are written");
    if (typed !== text) for (const path of paths) set(path, writtenValue(typed, unit));
  }
  const entered = fields.flatMap(({ paths }) => paths);
  const assumptions = (scenario.spec.assumptions ?? []).flatMap((one, index) => {
    const written = present(spec.assumptions?.[index], "the file has its own assumptions");
    const paths = unchangedPaths(scenario.spec, one);
    const left = paths.filter((outer) => !entered.some((path) => isWithin(path, outer)));
    if (left.length === paths.length) return written;
    // The entry's pattern would still match a confirmed value.
    return left.map((path) => ({ ...written, field: fieldText(path) }));
  });
  if (spec.assumptions) set(["assumptions"], assumptions);
  for (const [index, { of, replication }] of (scenario.spec.applications?.rules ?? []).entries()) {
    const waits = spec.applications?.rules?.[index]?.replication?.mode !== "async";
    if (replication?.mode === undefined || waits === (replication.mode !== "async")) continue;
    for (const [nth, actor] of (spec.actors ?? []).entries())
      set(
        ["actors", nth, "do"],
        actor.do.flatMap((step) => stepsFor(step, [of].flat(), waits)),
      );
  }
  return spec;
}

function fieldText(path: readonly (string | number)[]): string {
  return path
    .map((step, index) => (typeof step === "number" ? `[${step}]` : index > 0 ? `.${step}` : step))
    .join("");
}

/** A runbook lets a promoted primary write alone only if it `waits` for a replica. */
function stepsFor(step: StepInput, stores: readonly unknown[], waits: boolean): StepInput[] {
  const { promoteReplica, switchover, relaxReplication, restoreReplication } = step;
  const of = (promoteReplica ?? switchover ?? relaxReplication ?? restoreReplication)?.of;
  if (of === undefined || !stores.includes(of)) return [step];
  if (relaxReplication || restoreReplication) return waits ? [step] : [];
  if (!waits) return [step];
  return [step, promoteReplica ? { relaxReplication: { of } } : { restoreReplication: { of } }];
}

/** A run that ends before a slower runbook would decide nothing, and the form has no field for its length. */
function withTimeToRecover(spec: ScenarioSpec, before: Model, after: Model): ScenarioSpec {
  const timesUs = after.failures.flatMap(({ occurrence }) =>
    occurrence.kind === "at" ? occurrence.timesUs : [],
  );
  const neededUs = settlingUs(withoutWayBack(after));
  const endUs = Math.max(0, ...timesUs) + neededUs;
  const isTooShort = neededUs > settlingUs(withoutWayBack(before)) && endUs > after.horizonUs;
  return isTooShort && timesUs.length > 0 ? { ...spec, horizon: formatDuration(endUs) } : spec;
}

/** The failures of a study are permanent, so a runbook never gets beyond its wait for the lost site. */
function withoutWayBack(model: Model): Model {
  const actors = model.actors.map((actor) => {
    const end = actor.steps.findIndex((step) => step.kind === "waitUntil" && step.state.kind === "reachable");
    return end < 0 ? actor : { ...actor, steps: actor.steps.slice(0, end) };
  });
  return { ...model, actors };
}

/** A comment keeps its help, but asks for a value only while its line has a placeholder. */
function withoutOldMarks(folder: Folder): string {
  const text = textOf(folder);
  const { scenario, document } = present(parsed(folder).scenario, "the values are valid");
  const left = (scenario.spec.assumptions ?? [])
    .flatMap((one) => unchangedPaths(scenario.spec, one))
    .map((path) => pathAsWritten(document.data, ["spec", ...path]));
  const starts = scalarSpans(text).flatMap(({ path, start }) =>
    left.some((one) => isWithin(path, one)) ? start : [],
  );
  return text.replace(/^.*$/gm, (line, start: number) =>
    starts.some((one) => one >= start && one < start + line.length) ? line : line.replace(`# ${MARK}`, "# "),
  );
}

function compiled(folder: Folder): { readonly model: Model | undefined; readonly errors: string[] } {
  const { scenario, problems } = parsed(folder);
  const result = scenario && compile(scenario, withTexts(NO_FILES, "", folder.files));
  const errors = (result?.problems ?? problems).list().filter(({ severity }) => severity === "error");
  assert(result?.compiled !== undefined || errors.length > 0, "an invalid scenario has an error");
  return { model: result?.compiled?.model, errors: errors.map(errorText) };
}

function errorText({ message, value }: Problem): string {
  return value === undefined ? message : `${message}, got ${showValue(value)}`;
}

function parsed({ path, files }: Folder) {
  return parseScenario(path, withTexts(NO_FILES, "", files));
}

function textOf({ path, files }: Folder): string {
  return present(
    files.find((file) => file.path === path),
    "a folder has its scenario",
  ).text;
}

function withText(folder: Folder, text: string): Folder {
  return {
    ...folder,
    files: folder.files.map((file) => (file.path === folder.path ? { ...file, text } : file)),
  };
}
