/**
 * Saves a study from any step, and opens it again. All that is valid is written into the study's files first. The rest, such as a
 * table with an error, goes into the folder `unfinished`, which only the page reads.
 */
import { isMapping, listAt, mappingAt, textAt, valueAt } from "../../../base/units/plain-data.ts";
import type { TextFile } from "../../../kube/read/texts.ts";
import { withSheets, withUsedColumns } from "../services/sheet.ts";
import { FORM_STEPS, type FormStep } from "../study/messages.ts";
import { RejectedFiles } from "./accepted-files.ts";
import type { Address } from "./address.ts";
import { scenarioFiles } from "./input-kind.ts";
import { LoadFailure } from "./load-failure.ts";
import type { Study } from "./study.ts";
import type { Typed, Unwritten, WorkState } from "./work.ts";
import { folderAt, studyAt, type Writer, withRecipeWritten, withValidValues } from "./write-study.ts";

const FOLDER = "unfinished/";
const MANIFEST_FILE = /\.(?:ya?ml|json)$/i;
const RECORD = `${FOLDER}typed.json`;

export interface Reopened extends Unwritten {
  readonly files: readonly TextFile[];
  readonly step: FormStep | null;
}

interface Saved {
  /** It is "" until the study has a scenario. */
  readonly name: string;
  readonly files: readonly TextFile[];
}

export async function savedFiles(state: WorkState, study: Study, writer: Writer): Promise<Saved> {
  // The sites that the form suggests are not the user's until they have gone on from there.
  if (!study.isWritten) {
    const { sources = study.recipe?.sources ?? [], sites } = state.typed;
    const { files, losses } = await unfinishedSources(sources, writer);
    const step = study.step === "services" ? "services" : "sites";
    return { name: "", files: [...files, recordOf({ step, sites, losses })] };
  }
  const written = await withRecipeWritten(state, writer).catch((error: unknown) => {
    if (error instanceof LoadFailure) return state;
    throw error;
  });
  const { address, typed, losses: unseen } = await withValidValues(written, writer);
  const { name, files } = await writtenFiles(address, writer);
  // Writing may have dropped a value, which the user has not been told yet.
  const losses = unseen.filter((loss) => !state.losses.includes(loss));
  if (Object.keys(typed).length + losses.length === 0) return { name, files };
  const { sources, ...others } = typed;
  const unfinished = await unfinishedSources(sources ?? [], writer);
  const edited = unfinished.files.filter((source) =>
    files.every(({ path, text }) => path !== source.path || text !== source.text),
  );
  const record = {
    ...others,
    sources: sources && unfinished.files.map(({ path }) => path),
    losses: [...losses, ...unfinished.losses],
  };
  const inFolder = edited.map(({ path, text }) => ({ path: FOLDER + path, text }));
  return { name, files: [...files, ...inFolder, recordOf({ step: study.step, ...record })] };
}

/** As in the download of a result, only the files and the cells that the study reads are passed on. */
async function writtenFiles(address: Address, writer: Writer): Promise<Saved> {
  const folder = await folderAt(address, writer);
  const { name, paths } = await writer.ask({ kind: "findRead", ...folder }, "foundRead");
  const needed = [...paths, ...scenarioFiles(folder.files)];
  const { sources = [], sites = [] } = studyAt(address, writer).study.recipe ?? {};
  const isSource = ({ path }: TextFile): boolean => sources.some((source) => source.path === path);
  const reduced = await writer.ask(
    { kind: "reduceSources", files: folder.files.filter(isSource), sites },
    "reducedSources",
  );
  const others = folder.files.filter((file) => needed.includes(file.path) && !isSource(file));
  return { name, files: [...others, ...reduced.files] };
}

/** A table that may have errors keeps all its rows. Its unused columns can hold anything, so they are left out, and named. */
async function unfinishedSources(sources: readonly TextFile[], { ask }: Writer) {
  const { sheets } = await ask({ kind: "services", files: sources }, "services");
  const losses = sheets.flatMap(({ path, header, columns }) => {
    const unused = header.cells.filter((_, index) => columns[index] === "").map((name) => `"${name}"`);
    return unused.length === 0 ? [] : `${path} was saved without its unused columns: ${unused.join(", ")}`;
  });
  // A folder of manifests can have spreadsheets that are no tables of services.
  const used = sources.filter(
    ({ path }) => MANIFEST_FILE.test(path) || sheets.some((sheet) => sheet.path === path),
  );
  return { files: withSheets(used, sheets.map(withUsedColumns)), losses };
}

function recordOf(record: object): TextFile {
  return { path: RECORD, text: `${JSON.stringify(record, null, 2)}\n` };
}

/** Any other files are returned as they are. Throws {@link RejectedFiles}. */
export function reopened(opened: readonly TextFile[]): Reopened {
  const file = opened.find(({ path }) => path === RECORD || path.endsWith(`/${RECORD}`));
  if (file === undefined) return { files: opened, typed: {}, losses: [], step: null };
  // The record's paths start at the archive, which may have been unpacked into a folder.
  const root = file.path.slice(0, -RECORD.length);
  const all = opened.map(({ path, ...content }) => ({
    path: path.startsWith(root) ? path.slice(root.length) : path,
    ...content,
  }));
  const record = dataOf(file);
  const sourceAt = (path: unknown): TextFile => {
    const source = [FOLDER + path, path].flatMap((wanted) => all.filter((other) => other.path === wanted))[0];
    if (source === undefined) throw new RejectedFiles(`${file.path} lists ${path}, which is missing.`);
    return { ...source, path: String(path) };
  };
  const has = (key: keyof Typed): boolean => valueAt(record, [key]) !== undefined;
  const typed: Typed = {
    ...(has("sources") && { sources: listAt(record, "sources").map(sourceAt) }),
    ...(has("cells") && {
      cells: listAt(record, "cells").map((cell) => ({
        service: textAt(cell, "service"),
        column: textAt(cell, "column"),
      })),
    }),
    ...(has("sites") && {
      sites: listAt(record, "sites").map((row) => ({
        name: textAt(row, "name"),
        centres: textAt(row, "centres"),
      })),
    }),
    ...(has("values") && {
      values: Object.fromEntries(
        Object.entries(mappingAt(record, "values")).map(([id, text]) => [id, String(text)]),
      ),
    }),
  };
  const step = FORM_STEPS.find((name) => name === textAt(record, "step")) ?? null;
  return {
    files: all.filter(({ path }) => !path.startsWith(FOLDER)),
    typed,
    losses: listAt(record, "losses").map(String),
    step,
  };
}

function dataOf({ path, text }: TextFile): unknown {
  try {
    const data: unknown = JSON.parse(text);
    if (isMapping(data)) return data;
  } catch (error) {
    if (!(error instanceof SyntaxError)) throw error;
  }
  throw new RejectedFiles(`${path} is damaged. Remove it to open the study without its unfinished entries.`);
}
