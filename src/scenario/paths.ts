/**
 * Resolves the paths in a scenario, which are relative to its file. "/" is a separator on every system, and
 * Windows paths are accepted too.
 */

import { dirname, posix, relative, resolve, win32 } from "node:path";
import { z } from "zod";
import { withSlashes } from "../kube/read/files.ts";
import type { YamlDocument } from "../kube/read/yaml-document.ts";
import { FILE_PATH_TITLE } from "./scalars.ts";
import { mapData } from "./schema-walk.ts";

/** Resolves `path` against the folder that contains `file`. */
export function pathBeside(file: string, path: string): string {
  if (posix.isAbsolute(path) || WINDOWS_ABSOLUTE_PATH.test(path)) return path;
  const system = lastSeparator(file) === "\\" ? win32 : posix;
  return system.join(system.dirname(file), path);
}

/** The reverse of {@link pathBeside}. A path outside the folder of `file` is reduced to its name. */
export function pathFrom(file: string, path: string): string {
  const folder = pathBeside(file, "x").slice(0, -1);
  return path.startsWith(folder) && !posix.isAbsolute(path.slice(folder.length))
    ? path.slice(folder.length)
    : win32.basename(path);
}

/** Like {@link pathFrom}, but a base keeps its folder, because it often has the same name as the file that extends it. */
export function shownPath(
  { file, baseFiles }: Pick<YamlDocument, "file" | "baseFiles">,
  path: string,
): string {
  return baseFiles?.includes(path) ? relativePath(file, path) : pathFrom(file, path);
}

/** Like {@link shownPath}, but a file outside the scenario's folder keeps its path if another of `paths` has the same name. */
export function distinctPaths(
  document: Pick<YamlDocument, "file" | "baseFiles">,
  paths: readonly string[],
): (path: string) => string {
  const byName = Map.groupBy(new Set(paths), (path) => shownPath(document, path));
  return (path) => {
    const name = shownPath(document, path);
    const isAmbiguous = byName.get(name)?.some((other) => other !== path) === true;
    return isAmbiguous ? relativePath(document.file, path) : name;
  };
}

/** Returns the path that `file` would use for `path`, also if that is in another folder. */
export function relativePath(file: string, path: string): string {
  return withSlashes(relative(dirname(file), path));
}

/** Returns a form of the path that is the same for all spellings of it. */
export function absolutePath(path: string): string {
  return resolve(path);
}

/** Matches an absolute Windows path, such as `C:\…` or `\\server\…`. */
const WINDOWS_ABSOLUTE_PATH = /^(?:[A-Za-z]:[\\/]|\\\\)/;

function lastSeparator(path: string): string | undefined {
  return /[\\/](?=[^\\/]*$)/.exec(path)?.[0];
}

/** Returns the path of a file with the same name in another folder. */
export function pathInFolder(folder: string, path: string): string {
  return posix.join(folder, win32.basename(path));
}

/** A copy of parsed data in which `change` has replaced every field that `schema` declares as a file path. */
export function mapPaths<Data>(schema: z.ZodType<Data>, data: Data, change: (path: string) => string): Data {
  const isPath = (field: z.core.$ZodType): boolean => z.globalRegistry.get(field)?.title === FILE_PATH_TITLE;
  return mapData(schema, data, {
    text: (text, schemas) => (schemas.some(isPath) ? change(text) : text),
  }) as Data;
}
