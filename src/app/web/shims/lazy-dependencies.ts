/** Replaces `kube/read/lazy-dependencies.ts` in the web page, where every dependency is part of the bundle. */
import * as cel from "@marcbachmann/cel-js";
import { CsvError, parse } from "csv-parse/browser/esm/sync";
import { unzipSync, zipSync } from "fflate";
import picomatch from "picomatch";
import type * as Original from "../../../kube/read/lazy-dependencies.ts";

export const loadCel: typeof Original.loadCel = () => cel;

export const loadFflate: typeof Original.loadFflate = () => ({ unzipSync, zipSync });

export const loadCsvParse: typeof Original.loadCsvParse = () => ({ parse, CsvError });

export const loadPicomatch: typeof Original.loadPicomatch = () => picomatch;
