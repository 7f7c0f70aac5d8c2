/** Opens the tables of services among the inputs of `init`, whatever their format and encoding. */
import { HEAD_LENGTH, missingColumns } from "../../../kube/read/csv.ts";
import type { FileSource } from "../../../kube/read/file-source.ts";
import type { Problems } from "../../../kube/read/problems.ts";
import {
  decodedTable,
  type EncodingOption,
  readTableContent,
  type TableKind,
  tableText,
} from "../../../kube/read/table-file.ts";
import type { TextFile } from "../../../kube/read/texts.ts";
import { isWorkbook } from "../../../kube/read/workbooks.ts";
import { columnNames, columnOf, isTechnologyHeader, REQUIRED_COLUMNS } from "./columns.ts";
import { environmentsIn, withOneEnvironment } from "./environments.ts";
import { withJoinedHeader } from "./two-row-header.ts";

/** They name another quantity, as in "Total CPU", or a coarser one, as "Type" beside "Technology" and "Site" beside "DC" do. */
const DISTINGUISHING_WORDS =
  /\b(?:limit|total|owner|team|class|tier|level|description|note|comment|type|kind|product|application|site|region)(?=s?\b)|上限|限制|总|合计|负责人|等级|描述|备注|类型|站点/g;

export const SERVICES: TableKind = {
  content: "the columns name, replicas, cpu and memory",
  missingCount: (text) => serviceHeaderOf(withJoinedHeader(text.slice(0, HEAD_LENGTH))).missing.length,
  headerOf: (text) => ({
    ...serviceHeaderOf(withJoinedHeader(text.slice(0, HEAD_LENGTH))),
    meaningOf: (header) => columnOf(header) || (isTechnologyHeader(header) ? "profile" : ""),
    required: REQUIRED_COLUMNS,
    distinguishingWords: DISTINGUISHING_WORDS,
  }),
};

export function serviceHeaderOf(text: string): ReturnType<typeof missingColumns> {
  return missingColumns(text.slice(0, HEAD_LENGTH), REQUIRED_COLUMNS, { columnNames });
}

export function hasServiceColumns(text: string): boolean {
  return SERVICES.missingCount(text) === 0;
}

const TABLE_NAME = /\.(?:[ct]sv|xls[xmb]?|f?ods|numbers|et)$/i;

/** Spreadsheets save "Unicode text" as .txt, so such a file and standard input are recognised by their content. */
export function isTable(path: string, from: FileSource, option: EncodingOption = {}): boolean {
  if (!TABLE_NAME.test(path) && !/^-$|\.txt$/i.test(path)) return false;
  const content = readTableContent(path, from, option);
  if (content === undefined) return false;
  return (
    TABLE_NAME.test(path) ||
    isWorkbook(decodedTable(content)) ||
    hasServiceColumns(decodedTable(content, option))
  );
}

interface TableChoices extends EncodingOption {
  readonly environment?: string | undefined;
  /** Set if the inputs have a repository, to which `environment` can apply instead. */
  readonly referenced?: unknown;
}

/** Returns each table as CSV, with the rows of one environment. A table with an error is left out. */
export function openTables(
  paths: readonly string[],
  from: FileSource,
  choices: TableChoices,
  problems: Problems,
): TextFile[] {
  const { environment, referenced } = choices;
  const files = paths.flatMap((path) => {
    const text = tableText(readTableContent(path, from, choices) ?? "", path, SERVICES, problems, choices);
    return text === undefined ? [] : { path, text: withJoinedHeader(text) };
  });
  if (environment !== undefined && referenced === undefined && !problems.hasErrors) {
    const known = [...new Set(files.flatMap(({ text }) => environmentsIn(text)))];
    if (!known.includes(environment.toLowerCase())) {
      const expected =
        known.length > 0 ? `one of ${known.join(", ")}` : 'a table with a column "Environment"';
      problems.addFileError("--environment", `expected ${expected}, got "${environment}"`);
      return [];
    }
  }
  return files.flatMap(({ path, text: all }) => {
    const text = withOneEnvironment(all, path, environment, problems);
    return text === undefined ? [] : { path, text };
  });
}
