/**
 * Turns chosen fixes into a change of the page. The work by hand is no item, because the files do not get it. As in
 * fixes.patch, it stands in a comment before the diff, so a link to the result still has it.
 */

import type { Change } from "../changes.ts";
import type { FoundFixes } from "./messages.ts";

export type PatchChange = Extract<Change, { readonly kind: "patch" }>;

export interface OpenWork {
  readonly text: string;
  readonly steps: readonly string[];
}

const WORK = "# By hand: ";
const STEP = "# Step: ";

/** `hintOf` adds a last step to work by hand. */
export function changeOfFixes(
  { fixes, items }: Pick<FoundFixes, "fixes" | "items">,
  chosen: readonly number[],
  patch: string,
  hintOf: (index: number) => string | undefined,
): PatchChange {
  const comment = fixes.flatMap(({ isByHand, text, questions, steps }, index) =>
    isByHand
      ? [
          WORK + [`${text}.`, ...questions].join(" "),
          ...steps.concat(hintOf(index) ?? []).map((step) => STEP + step),
        ]
      : [],
  );
  return {
    kind: "patch",
    source: "fixes",
    items: items.filter((_, index) => chosen.includes(index)),
    diff: comment.map((line) => `${line.replaceAll(/\s+/g, " ")}\n`).join("") + patch,
  };
}

export function openWorkOf({ diff }: PatchChange): OpenWork[] {
  const work: { text: string; steps: string[] }[] = [];
  for (const line of diff.split("\n")) {
    if (line.startsWith(WORK)) work.push({ text: line.slice(WORK.length), steps: [] });
    else if (line.startsWith(STEP)) work.at(-1)?.steps.push(line.slice(STEP.length));
    else break;
  }
  return work;
}
