import type { ProductAdvice } from "../../remedies/list/product-advice.ts";
import { fix, type Remedies, type Words } from "../../remedies/list/remedy.ts";

export const ADVICE: ProductAdvice = { moreEntryHosts: moreAnnouncers };

export function moreAnnouncers({ facts: { lostAnnouncers } }: Words): Remedies | undefined {
  return lostAnnouncers === undefined
    ? undefined
    : fix("allAnnouncers", `let ${lostAnnouncers} select nodes in more failure domains`);
}
