import { amountText } from "../../src/base/metrics/metric-text.ts";
import { listText } from "../../src/base/words.ts";
import { code } from "../docs/markdown.ts";
import type { Results } from "./results.ts";

/** A shipped scenario in the gallery. The page has its question. */
export interface Entry {
  /** The arguments of `seatrial`. */
  readonly command: string;
  /** It takes too long for CI. */
  readonly isNightly?: true;
  /** Returns up to three sentences. It asserts each conclusion that it does not compute. */
  readonly answer: (results: Results) => string[];
}

/** The key is a folder of `scenarios`. */
export type Entries = Readonly<Record<string, Entry>>;

/** Names all of them, as code. */
export function namesText(names: readonly string[]): string {
  return listText(names.map(code), names.length);
}

/** With thousands separators. */
export function wholeText(count: number): string {
  return amountText(Math.round(count), "");
}

export function eurosText(amount: number): string {
  return `€${wholeText(amount)}`;
}
