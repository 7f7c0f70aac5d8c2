/** Writes and reads the file in which a shard of a study keeps the challenges of its variants for `seatrial merge`. */

import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import type { ChallengedVariant } from "../../assessment/choice/variants/assess-variants.ts";
import { WITH_OMISSION } from "../../assessment/released-reasons.ts";
import { withCurrentNames, withFormerNames } from "../../base/translation.ts";
import { BadInput } from "../../experiments/input/bad-input.ts";
import type { ResultFile } from "../../experiments/results/results-folder.ts";
import { PLACEMENTS_FILE } from "../../experiments/results/study-tables.ts";
import { migratedChallenge, type StoredChallenge } from "../../migration/study-shard.ts";

export function challengeFiles(challenged: readonly ChallengedVariant[]): ResultFile[] {
  return challenged.length === 0
    ? []
    : [
        {
          file: PLACEMENTS_FILE,
          chunks: [`${JSON.stringify(withFormerNames(challenged, WITH_OMISSION))}\n`],
        },
      ];
}

/** A shard that has challenged nothing has no such file. */
export function readChallenges(folder: string): ChallengedVariant[] {
  const file = join(folder, PLACEMENTS_FILE);
  if (!existsSync(file)) return [];
  try {
    const stored: unknown = JSON.parse(readFileSync(file, "utf8"));
    if (Array.isArray(stored))
      return withCurrentNames<StoredChallenge[], typeof WITH_OMISSION>(stored, WITH_OMISSION).map(
        migratedChallenge,
      );
  } catch (error) {
    if (!(error instanceof SyntaxError)) throw error;
  }
  throw new BadInput([
    `${file}: expected the file as the shard wrote it; run the shard again without --resume`,
  ]);
}
