/** Says why a recommended fix was not simulated, although Seatrial has code for it. */
import type { Need } from "../list/remedy.ts";
import { quotedAdvice } from "./advice-only.ts";
import { FIXES } from "./table.ts";

/** The obstacle to report if no fix of a recommended remedy has a proposal for these files. */
export function inapplicableAdvice({ fix, advice }: Need): string {
  const limit = FIXES[fix].limit ?? "the files have no such setting that Seatrial can change further";
  return `${quotedAdvice(advice)}, because ${limit}.`;
}
