/** Writes the fixes of a check into the user's own files. */
import { closeSync, ftruncateSync, openSync, readFileSync, rmSync, statSync, writeSync } from "node:fs";
import { decodeText } from "../../base/units/text.ts";
import { isSystemError, unlessSystemError } from "../../experiments/results/system-errors.ts";
import type { FileSource } from "../../kube/read/file-source.ts";
import { type TextFile, withTexts } from "../../kube/read/texts.ts";
import type { YamlDocument } from "../../kube/read/yaml-document.ts";
import type { Edit } from "../../remedies/manifests/edits.ts";
import { type EditedFile, editInPlace, type InPlaceResult } from "../../remedies/manifests/in-place.ts";

export interface PlannedEdits extends InPlaceResult {
  /** Reads the input as it will be once the files have been written. */
  preview(from: FileSource): FileSource;
}

/** Writes nothing. A file that has several names, through symbolic or hard links, is edited under the first. */
export function planEdits(documents: readonly YamlDocument[], edits: readonly Edit[]): PlannedEdits {
  const firstNames = new Map<string, string>();
  const names = new Map(
    [...new Set(documents.map(({ file }) => file))].map((file) => {
      const identity = identityOf(file);
      if (!firstNames.has(identity)) firstNames.set(identity, file);
      return [file, firstNames.get(identity)];
    }),
  );
  const distinct = documents.filter(({ file }) => names.get(file) === file);
  const { files, problems } = editInPlace(distinct, edits, (file) =>
    unlessSystemError(() => readFileSync(file)),
  );
  const texts = new Map(files.map(({ path, bytes }) => [path, decodeText(bytes)]));
  const overlay = [...names].flatMap(([path, first = path]) => {
    const text = texts.get(first);
    return text === undefined ? [] : [{ path, text }];
  });
  return { files, problems, preview: previewOf(overlay) };
}

/** For the files of a repository, whose edits have been verified by rendering them. */
export function plannedFiles(files: readonly EditedFile[]): PlannedEdits {
  const overlay = files.map(({ path, bytes }) => ({ path, text: decodeText(bytes) }));
  return { files, problems: [], preview: previewOf(overlay) };
}

function previewOf(overlay: readonly TextFile[]): PlannedEdits["preview"] {
  return (from) => ({ ...from, ...withTexts(from, "", overlay), list: from.list });
}

/**
 * Edits all files or none, and returns a line for each reason why not. A file is overwritten instead of replaced, so
 * that it keeps its owner, permissions, extended attributes and links.
 */
export function writeEdits(files: readonly EditedFile[]): string[] {
  const opened: { readonly file: EditedFile; readonly descriptor: number }[] = [];
  let started = 0;
  try {
    const problems = files.flatMap((file) =>
      failureOf(file, () => {
        const descriptor = openSync(file.realPath ?? file.path, file.isNew ? "wx+" : "r+");
        opened.push({ file, descriptor });
        return readFileSync(descriptor).equals(file.original)
          ? []
          : [`${file.path}: the file has changed since it was checked`];
      }),
    );
    for (const { file, descriptor } of opened) {
      if (problems.length > 0) break;
      started += 1;
      problems.push(...failureOf(file, () => overwrite(descriptor, file.bytes)));
    }
    if (problems.length === 0) return [];
    const damaged = opened
      .slice(0, started)
      .filter(
        ({ file, descriptor }) => failureOf(file, () => overwrite(descriptor, file.original)).length > 0,
      );
    for (const { file } of opened) if (file.isNew) rmSync(file.realPath ?? file.path, { force: true });
    return [
      ...problems,
      ...damaged.map(({ file }) => `${file.path}: its former content could not be restored`),
    ];
  } finally {
    for (const { descriptor } of opened) closeSync(descriptor);
  }
}

function overwrite(descriptor: number, bytes: Uint8Array): [] {
  for (let offset = 0; offset < bytes.length;)
    offset += writeSync(descriptor, bytes, offset, bytes.length - offset, offset);
  // Truncating last keeps the file's blocks, so that the former content still fits on a full disk.
  ftruncateSync(descriptor, bytes.length);
  return [];
}

function failureOf({ path }: EditedFile, action: () => string[]): string[] {
  try {
    return action();
  } catch (error) {
    if (!isSystemError(error)) throw error;
    return [`${path}: expected a file that can be written (${error.message})`];
  }
}

/** Some network file systems have no inode numbers, and report 0. */
function identityOf(file: string): string {
  const stats = unlessSystemError(() => statSync(file, { bigint: true }));
  return stats?.ino ? `${stats.dev}:${stats.ino}` : file;
}
