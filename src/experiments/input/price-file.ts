/** Reads the price list that a command names. */
import type { Problem } from "../../base/problem.ts";
import type { PriceList } from "../../kube/machines/prices.ts";
import { readPrices } from "../../kube/read/prices.ts";
import { formatProblem, Problems } from "../../kube/read/problems.ts";
import { type EncodingOption, readTableContent } from "../../kube/read/table-file.ts";
import { BadInput, stopOnErrors, type Warn } from "./bad-input.ts";
import { userFiles } from "./files.ts";

/** Throws {@link BadInput} with all errors in the file. */
export function readPriceFile(
  path: string,
  option: EncodingOption,
  warn: Warn,
  committedColumn?: string,
): PriceList {
  const { prices, warnings } = pricesAndWarnings(path, option, committedColumn);
  for (const warning of warnings) warn(formatProblem(warning));
  return prices;
}

/** Like {@link readPriceFile}, for a caller that reports the warnings later. */
export function pricesAndWarnings(
  path: string,
  option: EncodingOption,
  committedColumn?: string,
): { readonly prices: PriceList; readonly warnings: readonly Problem[] } {
  const content = readTableContent(path, userFiles(), option);
  if (content === undefined)
    throw new BadInput([`${path}: expected a table of prices, but it cannot be read`]);
  const problems = new Problems();
  const prices = readPrices(content, path, problems, committedColumn, option);
  stopOnErrors(problems);
  return { prices, warnings: problems.list() };
}
