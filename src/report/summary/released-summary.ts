/** The released form of a scenario's summary, which is the `answer` of `--json` and of the library's results. */
import { WITH_JUDGEMENT } from "../../assessment/released-reasons.ts";
import { Conversion } from "../../base/translation.ts";
import { WITH_IMPROVEMENTS } from "../../remedies/released-questions.ts";
import type { RankedFact } from "./facts/table.ts";

export type ReleasedFact = Omit<RankedFact, "startsWithName" | "beyondTable">;

/** The translation table (base/translation.ts) of a summary. Nothing reads one back, so no key has to be restored. */
export const SCENARIO_ANSWER = {
  ...WITH_JUDGEMENT,
  ...WITH_IMPROVEMENTS,
  facts: new Conversion(releasedFact, (released: ReleasedFact): RankedFact => released),
} as const;

function releasedFact({ startsWithName: _name, beyondTable: _table, ...released }: RankedFact): ReleasedFact {
  return released;
}
