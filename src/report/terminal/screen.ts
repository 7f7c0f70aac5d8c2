/** Fits an output into one screen. Each section has forms of growing length, and the most useful ones get the room. */
import { joinedSections, type Line } from "./styles.ts";

/** The first screen of `run` and `compare`. */
export const FIRST_SCREEN_LINES = 30;
/** That of a plan or a drill. */
export const SCREEN_LINES = 40;

export interface Form {
  /** Lower ranks get room first. Rank 0 is always shown. */
  readonly rank: number;
  readonly lines: readonly Line[];
}

/** The forms of one section, from the shortest to the longest. Each contains what the ones before it say. */
export type Section = readonly Form[];

/** The sections of a paragraph follow each other without an empty line. */
export type Paragraph = readonly Section[];

/** Returns at most `max` lines, unless the forms of rank 0 have more. */
export function fittedLines(paragraphs: readonly Paragraph[], max = SCREEN_LINES): Line[] {
  const chosen = new Map<Section, number>();
  const linesOf = (): Line[] =>
    joinedSections(
      paragraphs.map((sections) => sections.flatMap((one) => one[chosen.get(one) ?? -1]?.lines ?? [])),
    );
  const steps = paragraphs
    .flat()
    .flatMap((section) => section.map(({ rank }, index) => ({ section, index, rank })))
    .sort((a, b) => a.rank - b.rank);
  for (const { section, index, rank } of steps) {
    const before = chosen.get(section) ?? -1;
    if (index < before) continue;
    chosen.set(section, index);
    if (rank > 0 && linesOf().length > max) chosen.set(section, before);
  }
  return linesOf();
}

/** A section that is shown whole or not at all. */
export function whole(rank: number, lines: readonly Line[]): Section {
  return [{ rank, lines }];
}

/**
 * A section that shows the first of `total` items, each of which has its own rank. Items without a rank are shown only
 * with `showAll`.
 */
export function growing(
  ranks: readonly number[],
  total: number,
  showAll: boolean,
  linesOf: (count: number) => readonly Line[],
): Section {
  if (showAll) return whole(0, total === 0 ? [] : linesOf(total));
  return ranks.slice(0, total).map((rank, index) => ({ rank, lines: linesOf(index + 1) }));
}
