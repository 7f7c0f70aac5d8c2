import type { ProductAdvice } from "../../remedies/list/product-advice.ts";
import { fix } from "../../remedies/list/remedy.ts";

export const ADVICE: ProductAdvice = {
  moreEntryHosts: ({ facts: { lostAnnouncers } }) =>
    lostAnnouncers === undefined
      ? undefined
      : fix("allAnnouncers", `let ${lostAnnouncers} select nodes in more failure domains`),
};
