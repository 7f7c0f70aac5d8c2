/** What the phases of one search for fixes share (search.ts). Each member names the file that writes it. */

import type { Move } from "../../remedies/fixes/change-set.ts";
import type { Flaw } from "./flaws.ts";
import {
  type EvaluateFix,
  type FixEvidence,
  type FixTrialScope,
  type FlawFilter,
  newOrLargerFlaws,
  TrialLog,
} from "./trials.ts";

/** A fix that applies to a flaw, but could not be simulated. */
export interface UntriedFix {
  readonly flawKey: string;
  /** Why not, in full sentences. */
  readonly obstacle: string;
}

export class FixSearchState<Evidence extends FixEvidence = FixEvidence> {
  readonly log: TrialLog<Evidence>;

  /**
   * At 0, no further change is tried, so all remaining flaws are accepted. next-fix.ts and removal.ts count it down, and
   * phase 4 (search.ts) may raise it.
   */
  candidatesLeft: number;

  /** Whether changes that the manifests speak against are tried. Phase 4 (search.ts) and gains.ts set it. */
  allowsUnsafe = false;

  /** The keys of the flaws for which an unsafe change was left out (next-fix.ts). */
  readonly keysWithUnsafeFix = new Set<string>();

  /** The keys of the flaws for which work by hand was left out (next-fix.ts). */
  readonly keysWithWorkByHand = new Set<string>();

  /** The size at which each flaw was accepted, by its key (removal.ts). Phase 4 (search.ts) deletes those that it tries again. */
  readonly acceptedSizes = new Map<string, number>();

  /** Every flaw that the search has worked on (backtracking.ts). Dropping a change most likely brings one of them back. */
  readonly treatedFlaws: Flaw[] = [];

  /**
   * The changes that the own runs do not need, but the challenge does, each with the scope that shows it (removal.ts and
   * confirmation.ts).
   */
  readonly neededByChallenge = new Map<Move, FixTrialScope>();

  /** The subjects, usually workloads, for which any diagnosis so far has asked for more nodes (next-fix.ts). */
  readonly workloadsLackingNodes = new Set<string>();

  /** The report names them if their flaw remains (next-fix.ts). */
  readonly untried: UntriedFix[] = [];

  constructor(evaluate: EvaluateFix<Evidence>, candidatesMax: number) {
    this.log = new TrialLog(evaluate);
    this.candidatesLeft = candidatesMax;
  }

  /** An accepted flaw counts again if it has become clearly larger. */
  readonly unacceptedFlaws: FlawFilter = (trial) => newOrLargerFlaws(trial, this.acceptedSizes);
}
