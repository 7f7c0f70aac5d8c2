/**
 * Writes what the user has typed into the files of a study. A changed table or site generates the study again, and
 * study/carry-over.ts then merges the user's work into it. The values therefore go into the old files first.
 */
import { present } from "../../../base/assert.ts";
import { isDeepEqual } from "../../../base/units/plain-data.ts";
import type { Folder, ShownError } from "../messages.ts";
import { errorsIn } from "../services/errors.ts";
import type { Recipe } from "../study/messages.ts";
import { fieldName } from "../values/entries.ts";
import type { ValueField } from "../values/fields.ts";
import type { ValueEntries } from "../values/messages.ts";
import { errorsOf, siteRowsOf, sitesOf } from "../values/site-rows.ts";
import { type Address, HOME, NO_SELECTION } from "./address.ts";
import type { Inputs } from "./inputs.ts";
import { type Ask, inputFailure } from "./load-failure.ts";
import { byPath, changedStudy, generate, generatedFrom, readInput } from "./load-study.ts";
import { type Study, studyOf } from "./study.ts";
import type { WorkState } from "./work.ts";

export interface Writer {
  readonly inputs: Inputs;
  readonly ask: Ask;
}

/** Writes the services and the sites. Throws `LoadFailure`, with the step of each error. */
export async function withRecipeWritten(state: WorkState, writer: Writer): Promise<WorkState> {
  const { recipe: old, isWritten } = studyAt(state.address, writer).study;
  if (old === undefined) return state;
  const { sources = old.sources, sites: rows = siteRowsOf(old.sites), cells = [] } = state.typed;
  const recipe = { ...old, sources: sources.toSorted(byPath), sites: sitesOf(rows) };
  const errors: ShownError[] = errorsOf(rows)
    .flatMap((row) => Object.values(row))
    .map((text) => ({ text, step: "sites" }));
  const isSame = isWritten && isDeepEqual(recipe, { ...old, sources: old.sources.toSorted(byPath) });
  if (!isSame)
    errors.unshift(...errorsIn(await writer.ask({ kind: "services", files: sources }, "services")));
  if (errors.length > 0) throw inputFailure(errors);
  const revised = isSame ? state : await withRecipe(state, recipe, writer);
  const { values } = revised.typed;
  const written = { ...revised, typed: { ...(values && { values }) } };
  if (cells.length === 0) return written;
  const { diff } = await writer.ask(
    { kind: "takeBack", ...(await comparedStudy(written.address, writer)), cells },
    "takenBack",
  );
  return { ...written, address: withPatch(written.address, "table", diff) };
}

/** The services and the sites must be written. Throws `LoadFailure` if a value is invalid. */
export async function withValuesWritten(state: WorkState, writer: Writer): Promise<WorkState> {
  const { values } = state.typed;
  if (values === undefined) return state;
  const folder = await folderAt(state.address, writer);
  const { patch, errors, otherErrors } = await writer.ask(
    { kind: "values", folder, entries: values },
    "entered",
  );
  if (Object.keys(errors).length + otherErrors.length === 0)
    return { ...state, address: withPatch(state.address, "values", patch), typed: {} };
  const { fields } = await writer.ask({ kind: "values", folder }, "valuesForm");
  const ofFields = fields.flatMap((field) =>
    field.id in errors ? `${fieldName(field)}: ${errors[field.id]}` : [],
  );
  throw inputFailure([...ofFields, ...otherErrors].map((text) => ({ text, step: "values" })));
}

/** Writes the valid values. The others stay as they were typed. */
export async function withValidValues(state: WorkState, writer: Writer): Promise<WorkState> {
  const { values, ...others } = state.typed;
  if (values === undefined) return state;
  const folder = await folderAt(state.address, writer);
  const enter = (entries: ValueEntries) => writer.ask({ kind: "values", folder, entries }, "entered");
  const all = await enter(values);
  const left = Object.entries(values).filter(([id]) => id in all.errors);
  const valid = Object.entries(values).filter(([id]) => !(id in all.errors));
  const { patch, errors, otherErrors } = left.length === 0 ? all : await enter(Object.fromEntries(valid));
  if (Object.keys(errors).length + otherErrors.length > 0) return state;
  return {
    ...state,
    address: withPatch(state.address, "values", patch),
    typed: { ...others, ...(left.length > 0 && { values: Object.fromEntries(left) }) },
  };
}

/** Returns the study with all changes of the address. */
export async function folderAt(address: Address, writer: Writer): Promise<Folder> {
  const { input, study } = studyAt(address, writer);
  const { files } = await writer.ask(await changedStudy(input, study, address, writer.ask), "changed");
  return { id: "", path: study.path, files };
}

/** Returns the study as it is, and as its table and its sites give it. */
async function comparedStudy(address: Address, writer: Writer) {
  const { input, study } = studyAt(address, writer);
  const { path, files } = await folderAt(address, writer);
  const generated = study.recipe && (await generatedFrom(input, study.recipe, writer.ask)).files;
  return { path, files, generated };
}

async function withRecipe(before: WorkState, recipe: Recipe, writer: Writer): Promise<WorkState> {
  const state = await withValidValues(before, writer);
  const { address, losses } = await revisedAddress(state.address, recipe, writer);
  await readInput(present(writer.inputs.get(address.files), "the files were added"), writer.ask);
  const revised = { ...state, address, losses: [...new Set([...state.losses, ...losses])] };
  const { values } = state.typed;
  if (values === undefined) return revised;
  // An invalid value is in no file, so it can only stay in its field.
  const [oldFields, fields] = [await fieldsAt(state.address, writer), await fieldsAt(address, writer)];
  const gone = oldFields.filter(({ id }) => id in values && !fields.some((field) => field.id === id));
  const kept = Object.entries(values).filter(([id]) => fields.some((field) => field.id === id));
  return {
    ...revised,
    typed: { values: Object.fromEntries(kept) },
    losses: [
      ...revised.losses,
      ...gone.map((field) => `${fieldName(field)}: ${values[field.id]} has no field any more`),
    ],
  };
}

/** If the user has worked on the study, the address refers to new files, like a study that was downloaded and opened again. */
async function revisedAddress(
  address: Address,
  recipe: Recipe,
  writer: Writer,
): Promise<Pick<WorkState, "address" | "losses">> {
  const { inputs, ask } = writer;
  const old = present(studyAt(address, writer).study.recipe, "only a generated study is generated again");
  const { step, policies, horizon, runs, eachFailure } = address;
  const settings = { ...HOME, step, policies, horizon, runs, eachFailure };
  if (old.out === undefined && address.changes.length === 0) {
    const files = inputs.add(recipe.sources);
    await generatedFrom(present(inputs.get(files), "the files were added"), recipe, ask);
    return { address: { ...settings, files, sites: recipe.sites }, losses: [] };
  }
  const { path, files: current, generated } = await comparedStudy(address, writer);
  const before = { files: present(generated, "the study has a recipe"), sites: old.sites };
  const { files: fresh, warnings } = await generate(recipe, ask);
  const after = { files: fresh, sites: recipe.sites };
  const { files, losses } = await ask({ kind: "carryOver", files: current, path, before, after }, "carried");
  return { address: { ...settings, files: inputs.add(files.toSorted(byPath), warnings) }, losses };
}

async function fieldsAt(address: Address, writer: Writer): Promise<readonly ValueField[]> {
  return (await writer.ask({ kind: "values", folder: await folderAt(address, writer) }, "valuesForm")).fields;
}

function withPatch(address: Address, source: "values" | "table", diff: string): Address {
  if (diff === "") return address;
  const changes = [...address.changes, { kind: "patch", source, items: [], diff } as const];
  return { ...address, ...NO_SELECTION, changes };
}

export function studyAt(address: Address, { inputs }: Writer) {
  const input = present(inputs.get(address.files), "a study has files");
  const study: Study = present(studyOf(input, address), "the address shows a study");
  return { input, study };
}
