/** Replaces `kube/read/lazy-dependencies.ts` in the web page, where every dependency is part of the bundle. */
import * as cel from "@marcbachmann/cel-js";
import { CsvError, parse } from "csv-parse/browser/esm/sync";
import { inflateSync, strFromU8, strToU8, unzipSync, zipSync } from "fflate";
import picomatch from "picomatch";
import type * as Original from "../../../kube/read/lazy-dependencies.js";

/** The time zone data as JSON, deflated and in Base64. The build defines it (tools/build/bundle-browser.mjs). */
declare const DEFLATED_TIME_ZONES: string;

export const loadCel: typeof Original.loadCel = () => cel;

export const loadFflate: typeof Original.loadFflate = () => ({ unzipSync, zipSync });

export const loadCsvParse: typeof Original.loadCsvParse = () => ({ parse, CsvError });

export const loadPicomatch: typeof Original.loadPicomatch = () => picomatch;

export const loadTimeZones: typeof Original.loadTimeZones = () =>
  JSON.parse(strFromU8(inflateSync(strToU8(atob(DEFLATED_TIME_ZONES), true)))) as Original.PackedTimeZones;
