/** Reads the price list that a command names. */
import type { PriceList } from "../../kube/machines/prices.js";
import { readPrices } from "../../kube/read/prices.js";
import { Problems } from "../../kube/read/problems.js";
import { BadInput, stopOrWarn, type Warn } from "./bad-input.js";
import { userFiles } from "./files.js";

/** Throws {@link BadInput} with all errors in the file. */
export function readPriceFile(path: string, warn: Warn, committedColumn?: string): PriceList {
  const text = userFiles().readFile(path);
  if (text === undefined)
    throw new BadInput([`${path}: expected a CSV file of prices, but it cannot be read`]);
  const problems = new Problems();
  const prices = readPrices(text, path, problems, committedColumn);
  stopOrWarn(problems, warn);
  return prices;
}
