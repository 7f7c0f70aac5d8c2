/** The risks of placements on a page, each with its fix and the command that repeats it. */

import type { WitnessFile } from "../../assessment/challenge/risks.ts";
import { doubtClause } from "../doubt-text.ts";
import { riskGroups, witnessCommand } from "../risk-text.ts";
import type { Answer } from "../summary/types.ts";
import type { Note } from "./report.ts";

interface Challenged extends Partial<Pick<Answer, "rankings">> {
  readonly placements?: Answer["placements"] | undefined;
}

export function riskNotes({ placements, rankings = [] }: Challenged, hasTryFixes = false): Note[] {
  const risks = riskGroups(placements?.risks ?? [], rankings.length > 0, hasTryFixes).flatMap(
    ({ risks, sentence, fix }): Note[] => [
      { text: sentence, health: "degraded" },
      { text: [fix, ...new Set(risks.flatMap((one) => one.fix?.caveats ?? []))].join(" ") },
      replayNote(risks[0].witness),
    ],
  );
  const doubts = (placements?.doubts ?? []).flatMap((one): Note[] => [
    { text: `${doubtClause(one)}.`, health: "degraded" },
    replayNote(one.witness),
  ]);
  return [...risks, ...doubts];
}

function replayNote(witness: WitnessFile): Note {
  return { text: "See it fail, in the folder of this report:", command: witnessCommand(witness) };
}
