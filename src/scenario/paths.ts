/** Paths in a scenario are relative to its file; "/" separates on every system, and what Windows completes is understood. */

import { posix, win32 } from "node:path";
import { z } from "zod";
import { FILE_PATH_TITLE } from "./scalars.js";
import { mapData } from "./schema-walk.js";

/** The path as seen from where `file` was named. */
export function pathBeside(file: string, path: string): string {
  if (posix.isAbsolute(path) || ON_A_DRIVE.test(path)) return path;
  const { dirname, join } = lastSeparator(file) === "\\" ? win32 : posix;
  return join(dirname(file), path);
}

/** `C:\…`, `\\server\…` */
const ON_A_DRIVE = /^(?:[A-Za-z]:[\\/]|\\\\)/;

function lastSeparator(path: string): string | undefined {
  return /[\\/](?=[^\\/]*$)/.exec(path)?.[0];
}

/** The same file name in another folder. */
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
