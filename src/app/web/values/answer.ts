/** Answers the page's requests about the values of a study. */

import { enterValues } from "./enter.ts";
import { formOf } from "./form.ts";
import type { ValuesReply, ValuesRequest } from "./messages.ts";

export function answerValues({ folder, entries }: ValuesRequest): ValuesReply {
  return entries === undefined ? formOf(folder) : enterValues(folder, entries);
}
