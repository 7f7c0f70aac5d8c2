/** Words the placeholders of a result. The screen and the paper have the same sentence. */
import { countText } from "../../base/words.ts";

export interface PlaceholderNames {
  /** The texts of all unchanged placeholders. */
  readonly all: readonly string[];
  /** Those on which the verdict rests most, with the most direct first. */
  readonly deciding: readonly string[];
}

/** More would not fit into the line below the verdict. */
export const NAMED_MAX = 4;

/** Returns no sentence without a placeholder. */
export function restsOnSentences({ all, deciding }: PlaceholderNames): string[] {
  if (all.length === 0) return [];
  const start = `This rests on ${countText(all.length, "placeholder")}`;
  if (all.length <= NAMED_MAX) return [`${start}: ${[...new Set([...deciding, ...all])].join("; ")}.`];
  return [
    deciding.length === 0 ? `${start}.` : `${start}, above all: ${deciding.slice(0, NAMED_MAX).join("; ")}.`,
  ];
}
