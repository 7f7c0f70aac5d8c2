/** What the search for fixes tries to remove. Scenarios (scenario-flaws.ts) and designs both report their misses in this form. */

import type { BlockedOperation } from "../../base/operations.ts";
import { isClearlyLower } from "../../experiments/statistics/clearly-better.ts";
import type { DiagnosedNeed } from "../../remedies/fixes/fix.ts";
import type { Reason } from "../judgement/reasons.ts";

/** One thing that is wrong with a candidate, such as "the RTO of web is missed when zone a is lost". */
export interface Flaw {
  /** It identifies the flaw in every candidate that has it, whatever its size. */
  readonly key: string;
  /** The failure under which it shows. It is absent if only all runs together show it. */
  readonly failure?: string | undefined;
  /** How bad it is, such as the RTO in seconds. It is never negative, and only sizes with the same key are comparable. */
  readonly size: number;
  /** Set if the size is exact, as a number of nodes is. A difference of at least this much then counts, however large the size. */
  readonly resolution?: number;
  /** Set if it prevents a PASS, although no objective is missed, at risk or in doubt. */
  readonly isWarningOnly?: boolean;
  /** Set if it is a reason of the candidate's judgement. */
  readonly reason?: Reason;
  /** Set if the flaw is that the candidate's changes block this operation. It is never accepted. */
  readonly blocked?: BlockedOperation;
  /**
   * The fixes that might remove it, each with the object that needs it. Those for the main cause come first. They are computed
   * on demand, because a diagnosis is expensive, and the search never treats most flaws.
   */
  readonly needs: () => readonly DiagnosedNeed[];
}

/** The only flaw of a candidate that cannot be simulated. */
export const INVALID_CANDIDATE: Flaw = { key: "invalid", size: 1, needs: () => [] };

/** Compares two sizes of the same flaw. */
export function isClearlySmaller(size: number, other: number, { resolution }: Flaw): boolean {
  return resolution === undefined ? isClearlyLower(size, other) : other - size >= resolution;
}

/** Keeps the largest flaw of each key. Keys repeat, for example, if the losses of all nodes count as one failure. */
export function worstOfEach<Sized extends Pick<Flaw, "key" | "size">>(flaws: readonly Sized[]): Sized[] {
  const worstByKey = new Map<string, Sized>();
  for (const flaw of flaws) {
    if (flaw.size > (worstByKey.get(flaw.key)?.size ?? -1)) worstByKey.set(flaw.key, flaw);
  }
  return [...worstByKey.values()];
}
