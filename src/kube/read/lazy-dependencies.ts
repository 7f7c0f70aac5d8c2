/**
 * Dependencies that most commands never use. Each takes 10 to 25 ms to load, so it is loaded on first use. The readers
 * are synchronous, which rules out `import()`. The web page replaces this module with a shim.
 */
import { createRequire } from "node:module";
import type * as Cel from "@marcbachmann/cel-js";
import type * as CsvParse from "csv-parse/sync";
import type * as Fflate from "fflate";
import type Picomatch from "picomatch";

const require = createRequire(import.meta.url);

export function loadCel(): typeof Cel {
  return require("@marcbachmann/cel-js") as typeof Cel;
}

export function loadFflate(): Pick<typeof Fflate, "unzipSync" | "zipSync"> {
  return require("fflate") as typeof Fflate;
}

/** A worker thread loads it (`xlsx-thread.ts`). */
export function xlsxLibraryPath(): string {
  return require.resolve("hucre/xlsx");
}

export function loadCsvParse(): Pick<typeof CsvParse, "parse" | "CsvError"> {
  return require("csv-parse/sync") as typeof CsvParse;
}

export function loadPicomatch(): typeof Picomatch {
  return require("picomatch") as typeof Picomatch;
}
