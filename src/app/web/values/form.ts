/** Collects the values of a study, and of the scenarios that extend it, into one form. */

import type { DisplayNames } from "../../../base/display-names.ts";
import { listText } from "../../../base/words.ts";
import type { Model } from "../../../cluster/model/model.ts";
import { kindOfFile } from "../../../experiments/input/file-kind.ts";
import { NO_FILES, withTexts } from "../../../kube/read/texts.ts";
import { PLACEHOLDERS } from "../../../scenario/init/study/placeholder-table.ts";
import { sourceEntries } from "../../../scenario/rendered-sources.ts";
import { fullReference } from "../../../scenario/scalars.ts";
import type { ScenarioSpec } from "../../../scenario/schema/scenario.ts";
import type { Folder } from "../messages.ts";
import { isFromTable } from "../study/documents.ts";
import { type FieldSource, type Section, type ValueField, valueFields } from "./fields.ts";
import { labelFields } from "./labels.ts";
import type { RowObjective, ValuesForm } from "./messages.ts";
import { ScenarioText } from "./scenario-text.ts";
import { failuresText, shownName } from "./subjects.ts";

export interface OpenedStudy {
  readonly main: ScenarioText;
  /** The valid scenarios that extend `main`. */
  readonly others: readonly ScenarioText[];
  readonly form: ValuesForm;
}

const EMPTY: ValuesForm = {
  kind: "valuesForm",
  fields: [],
  rowObjectives: [],
  withoutRpo: "",
  exemption: "",
  bases: [],
};

export function formOf(folder: Folder): ValuesForm {
  return openedStudy(folder)?.form ?? EMPTY;
}

/** The form checks its entries after each pause in typing, and each time the files are the same. */
let latest: { readonly key: string; readonly study: OpenedStudy | undefined } | undefined;

/** Returns undefined unless the folder's file is a valid scenario. Running it then says what is wrong. */
export function openedStudy(folder: Folder): OpenedStudy | undefined {
  const key = JSON.stringify([folder.path, folder.files]);
  if (latest?.key !== key) latest = { key, study: readStudy(folder) };
  return latest.study;
}

function readStudy(folder: Folder): OpenedStudy | undefined {
  const from = withTexts(NO_FILES, "", folder.files);
  if (kindOfFile(folder.path, from) !== "Scenario") return undefined;
  const main = new ScenarioText(folder);
  const parsed = main.parsed().scenario;
  // The form validates each entry at once, which leaves no time to render a source.
  if (parsed === undefined || sourceEntries(parsed.scenario.spec).length > 0) return undefined;
  const { model } = main.compiled();
  if (model === undefined) return undefined;
  const others = main.extending();
  const spec = main.spec();
  const facts = { stores: model.applications ?? [], names: model.displayNames ?? {} };
  const isOfTable = folder.files.some(isFromTable);
  const ofRows = isOfTable ? objectivesOfRows(spec) : new Map<number, Objective>();
  const studyFields = valueFields([{ file: folder.path, spec }], facts).filter(
    ({ places }) => !places.some(({ path }) => path[0] === "objectives" && ofRows.has(Number(path[1]))),
  );
  const further = [...Map.groupBy(others.map(sourceOf), ({ section }) => section).values()]
    .flatMap((sources) => valueFields(sources, facts))
    .map((field) => (field.section === "Layouts" ? withLayouts(field) : withLeader(field, studyFields)))
    .map((field) => withDistinctLabel(field, studyFields));
  const form: ValuesForm = {
    kind: "valuesForm",
    fields: [...labelFields(main.data), ...studyFields, ...further],
    rowObjectives: [...ofRows.values()].map((objective) => rowObjectiveOf(objective, facts.names)),
    withoutRpo: withoutRpo(parsed.scenario.spec, model, isOfTable),
    exemption: exemptionText(parsed.scenario.spec, model),
    bases: parsed.document.baseFiles ?? [],
  };
  return { main, others, form };
}

function sourceOf(file: ScenarioText): FieldSource {
  const spec = file.spec();
  const has = (kind: string): boolean => spec.failures?.some((failure) => failure.kind === kind) === true;
  const section: Section = has("dataDamage") ? "Damage" : has("slow") ? "Slowness" : "Layouts";
  return { file: file.folder.path, spec, section };
}

/** Names the layouts that have the value. */
function withLayouts(field: ValueField): ValueField {
  const layouts = listText([...new Set(field.places.map(({ file }) => file.replace(/\.ya?ml$/, "")))]);
  return field.table === ""
    ? { ...field, help: `${field.help}, in ${layouts}` }
    : { ...field, subject: `${field.subject}, in ${layouts}` };
}

/** A slow centre harms only users who give up, so its scenario has a timeout of its own. That of the study replaces it. */
function withLeader(field: ValueField, own: readonly ValueField[]): ValueField {
  const { label } = PLACEHOLDERS.timeout;
  const [leader, ...more] = own.filter((one) => one.label === label);
  if (field.section !== "Slowness" || field.label !== label || leader === undefined || more.length > 0)
    return field;
  const help = "this test needs one, although the study has none";
  return ["", field.text].includes(leader.text) ? { ...field, help, follows: leader.id } : field;
}

const OCCASIONS: Partial<Record<Section, string>> = {
  Damage: "after damaged data",
  Slowness: "with a slow centre",
  Layouts: "in other layouts",
};

/** Two fields of one label would look like one setting with two values. In a table, the row tells them apart. */
function withDistinctLabel(field: ValueField, own: readonly ValueField[]): ValueField {
  const isRepeated = field.table === "" && own.some(({ label }) => label === field.label);
  return isRepeated ? { ...field, label: `${field.label} ${OCCASIONS[field.section]}` } : field;
}

type Objective = NonNullable<ScenarioSpec["objectives"]>[number];

/** By their index. Only `init` writes objectives for single services into a study of a table. */
function objectivesOfRows(spec: ScenarioSpec): ReadonlyMap<number, Objective> {
  const isOfRow = ({ metric, of = "*", under }: Objective): boolean =>
    ["rto", "rpo"].includes(metric) && of !== "*" && under !== undefined;
  return new Map([...(spec.objectives ?? []).entries()].filter(([, one]) => isOfRow(one)));
}

function rowObjectiveOf(objective: Objective, names: DisplayNames): RowObjective {
  return {
    failures: failuresText(objective, names),
    label: objective.metric.toUpperCase(),
    service: shownName(objective.of ?? "*", names),
    bound: String(objective.atMost),
  };
}

function withoutRpo(
  spec: ScenarioSpec,
  { applications = [], singleStores = [] }: Model,
  isOfTable: boolean,
): string {
  const { objectives = [], data = [] } = spec;
  const has = (metric: string): boolean => objectives.some((one) => one.metric === metric);
  if (!has("rto") || has("rpo") || data.some(({ cache }) => !cache)) return "";
  const reason =
    applications.length + singleStores.length === 0
      ? "no service is known to hold data"
      : "lost writes are measured only at a store that has a primary and is no cache";
  const advice = isOfTable ? " If a service is a database, choose its product under Services." : "";
  return `There is no RPO, because ${reason}.${advice}`;
}

/** Only an objective that names a cache applies to it. */
function exemptionText({ objectives = [] }: ScenarioSpec, model: Model): string {
  const { applications = [], singleStores = [], displayNames = {} } = model;
  const bounded = objectives.flatMap(({ metric, of = "*" }) => (metric === "rpo" ? fullReference(of) : []));
  const names = [...applications.map(({ name, isCache }) => ({ of: name, isCache })), ...singleStores]
    .filter(({ of, isCache }) => isCache && !bounded.includes(of))
    .map(({ of }) => shownName(of, displayNames));
  if (bounded.length === 0 || names.length === 0) return "";
  return `A cache is exempt from the RPO: the study can pass however many writes are lost in ${listText(names, names.length)}.`;
}
