/** Leaves out of a job's files what its experiment does not read. `read-parts.ts` explains the search. */

import { resolve } from "node:path";
import { present } from "../../base/assert.ts";
import { maskedTable, maskedYaml } from "../../experiments/execution/job/masked-files.ts";
import { type Reading, type Texts, withReadParts } from "../../experiments/execution/job/read-parts.ts";
import type { ExperimentSource } from "../../experiments/execution/kind.ts";
import { kindOfFile } from "../../experiments/input/file-kind.ts";
import { withUnwritten } from "../../experiments/input/files.ts";
import { compileOpened, type OpenedScenario, openScenario } from "../../experiments/input/open-scenario.ts";
import { openStudyFile } from "../../experiments/input/open-study.ts";
import { policyFiles } from "../../experiments/input/provenance.ts";
import type { FileSource } from "../../kube/read/file-source.ts";
import { PRICES } from "../../kube/read/prices.ts";
import { Problems } from "../../kube/read/problems.ts";
import { reducedModel } from "../../kube/read/reduce/reduce-model.ts";
import { tableText } from "../../kube/read/table-file.ts";
import { isWorkbook } from "../../kube/read/workbooks.ts";
import { readFullYaml } from "../../kube/read/yaml.ts";
import { KNOWN_PRODUCTS } from "../../products/known-products.ts";
import { sourcedInputsOf } from "../../report/print/inputs.ts";
import { questionOf } from "../../scenario/question.ts";
import { parseScenario, type ScenarioFile } from "../../scenario/scenario.ts";
import { parseStudy, variantScenario } from "../../scenario/study.ts";

const YAML_NAME = /\.(?:ya?ml|json)(?:\.gz)?$/i;
const TABLE_NAME = /\.[ct]sv$/i;
const KIND_FIELD = /^kind: *\w+/m;

/** Returns the texts that take the place of files. A policy's code and a compressed trace have none. */
export async function readTextsOf({ entryFiles, files, entryText }: ExperimentSource): Promise<Texts> {
  const given = new Map(entryText === undefined ? [] : entryFiles.map((file) => [resolve(file), entryText]));
  const from = withUnwritten(given);
  const masked = files.flatMap((file) => {
    const text = from.readFile(file) ?? "";
    // The prices are the only workbook that a scenario can name.
    const workbook = isWorkbook(text) ? from.readBytes?.(file) : undefined;
    const table = workbook && tableText(workbook, file, PRICES, new Problems(), undefined);
    if (table !== undefined || TABLE_NAME.test(file))
      return [[resolve(file), maskedTable(table ?? text)] as const];
    return YAML_NAME.test(file) || KIND_FIELD.test(text) ? [[resolve(file), maskedYaml(text)] as const] : [];
  });
  const readings: Reading[] = [];
  for (const file of entryFiles) readings.push(...(await readingsOf(file, from)));
  return withReadParts(new Map(masked), readings);
}

async function readingsOf(file: string, given: FileSource): Promise<Reading[]> {
  const readingOf =
    (read: (from: FileSource) => unknown): Reading =>
    (texts) => {
      const from = withUnwritten(texts);
      return [questionOf(from.readFile(file) ?? ""), read(from)];
    };
  const kind = kindOfFile(file, given);
  if (kind === "EtcdStudy") return [readingOf((from) => readFullYaml(from.readFile(file) ?? "").data)];
  if (kind !== "Study") {
    const opened = await openScenario(file, {}, "all", given);
    return [readingOf((from) => compilationOf(opened, parseScenario(file, from).scenario, from))];
  }
  const { study, openedVariant } = await openStudyFile(file, {});
  return study.variants.map((_, variant) =>
    readingOf((from) => {
      const copy = parseStudy(file, from, new Problems());
      const parsed =
        copy &&
        variantScenario(copy, present(copy.variants[variant], "a copy has all variants"), new Problems());
      return compilationOf(openedVariant(variant), parsed, from);
    }),
  );
}

/** The runs, the challenge and the results depend on nothing else. */
function compilationOf(
  original: OpenedScenario,
  parsed: ScenarioFile | undefined,
  from: FileSource,
): unknown {
  if (parsed === undefined) return undefined;
  const problems = new Problems();
  const opened = { ...original, parsed, from };
  const valid = compileOpened(opened, [], problems);
  if (valid === undefined) return undefined;
  return [
    // A user's policy can read every annotation and command.
    policyFiles(valid.compiled).length > 0 ? valid : reducedModel(valid, KNOWN_PRODUCTS),
    problems.list().map(({ column: _, ...problem }) => problem),
    sourcedInputsOf(opened, valid.compiled.model),
  ];
}
