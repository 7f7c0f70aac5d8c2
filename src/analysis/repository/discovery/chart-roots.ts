/** Pairs a chart that no deployer names with its values files, by the conventions of their names. */
import { posix } from "node:path";
import type { FileSource } from "../../../kube/read/file-source.js";
import { isEncryptedDocument } from "../../../kube/read/sops.js";
import { parseValues } from "../deployers/context.js";
import type { ChartSource } from "../types.js";
import { environmentOfValues, isValuesFile } from "./names.js";
import { chartField, type FoundFolder, type Scan } from "./scan.js";

/** Such a file is not an environment, but applies to all of them. */
const COMMON = /^(?:common|shared|global)$/i;
/** Such a file holds only a part of the values, or made-up ones. */
const INCOMPLETE = /secret|schema|example|sample|template/i;
const NOT_VALUES = /^(?:templates|charts|crds|ci|tests?|unittests|files)\//;

/** Returns a source for each values file. The defaults alone get one too, unless a file is for production. */
export function chartSources(chart: FoundFolder, scanned: Scan, from: FileSource): ChartSource[] {
  const named = valuesFilesOf(chart, scanned, from).flatMap((file) => {
    const name = environmentOfValues(posix.relative(chart.folder, file)) ?? "";
    return INCOMPLETE.test(posix.basename(file)) ? [] : [{ file, name }];
  });
  const common = named.filter(({ name }) => COMMON.test(name)).map(({ file }) => file);
  const own = named.filter(({ name }) => !COMMON.test(name));
  const lists = own.map(({ file }) => [...common, file]);
  if (!own.some(({ name }) => /prod|prd|live/i.test(name))) lists.unshift(common);
  return lists.map((files) => ({
    ...chartDefaults(chart.folder, from),
    values: files.map((file) => ({ type: "file", file })),
  }));
}

/** The release has the name of the chart, so that most charts give their objects that name too. */
export function chartDefaults(folder: string, from: FileSource): ChartSource {
  const release = chartField(folder, "name", from)
    .toLowerCase()
    .replace(/[^a-z0-9-]+/g, "-");
  return { kind: "chart", chart: folder, release: release || "release", namespace: "default", values: [] };
}

function valuesFilesOf({ folder, files }: FoundFolder, scanned: Scan, from: FileSource): string[] {
  const dataOf = (file: string) => parseValues(from.readFile(file) ?? "") ?? {};
  const inside = files.filter((file) => {
    const path = posix.relative(folder, file);
    return path !== "values.yaml" && isValuesFile(path) && !NOT_VALUES.test(path);
  });
  const defaults = dataOf(posix.join(folder, "values.yaml"));
  const name = posix.basename(folder);
  // A file elsewhere must name the chart unless there is no other, and most of its keys must be the chart's.
  const outside = scanned.values.filter((file) => {
    const words = `-${file.replace(/[/._]/g, "-")}-`;
    if (scanned.charts.length > 1 && !words.includes(`-${name}-`)) return false;
    const keys = Object.keys(dataOf(file));
    return keys.filter((key) => key in defaults).length > keys.length / 2;
  });
  return [...inside, ...outside].filter((file) => !isEncryptedDocument(dataOf(file)));
}
