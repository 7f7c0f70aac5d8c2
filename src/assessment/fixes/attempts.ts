/** Says which changes to try for a problem, in which order, and whether one has brought it nearer to a solution. */

import { isClearlyLower } from "../../experiments/statistics/clearly-better.js";
import type { ChangeSet, OnObstacle } from "../../remedies/fixes/change-set.js";
import type { Wanted } from "../../remedies/fixes/fix.js";
import { FIXES } from "../../remedies/fixes/table.js";
import { FIX_RANKS } from "../../remedies/list/remedy.js";
import type { FixProblem } from "./trials.js";

export interface FixAttempt {
  readonly wanted: Wanted;
  readonly candidate: ChangeSet;
  /** The same without the changes to other objects. */
  readonly alone: ChangeSet;
  /** It names the change, whatever it is added to. */
  readonly name: string;
  /** Whether the manifests speak against a change that it adds. */
  readonly isUnsafe: boolean;
}

/** More nodes for this many workloads are one change of the root cause, which comes before a change to each of them. */
const SHARED_MIN = 3;

/** `lackingNodes` are the workloads for which more nodes have been a remedy so far. */
export function orderedNeeds({ needs }: FixProblem, lackingNodes: ReadonlySet<string>): Wanted[] {
  const rankOf = ({ fix }: Wanted): number =>
    fix === "nodes" && lackingNodes.size >= SHARED_MIN ? -1 : FIX_RANKS[fix];
  return needs()
    .filter((one, index, all) => all.findIndex((other) => isSameFix(one, other)) === index)
    .sort((a, b) => rankOf(a) - rankOf(b));
}

/**
 * Each attempt also makes the same change to the objects of `others` that need it, so that their number adds no rounds. The
 * attempts that the manifests speak against come last, and no other attempt has such a change.
 */
export function* attemptsFor(
  needs: readonly Wanted[],
  others: readonly Wanted[],
  base: ChangeSet,
  onObstacle: OnObstacle,
): Generator<FixAttempt> {
  const unsafe: FixAttempt[] = [];
  for (const wanted of needs) {
    const { alternatives, units } = FIXES[wanted.fix];
    const alike = [wanted, ...needs, ...others].filter(
      (one, index, all) =>
        !units &&
        one.fix === wanted.fix &&
        index > 0 &&
        all.findIndex((other) => isSameFix(one, other)) === index,
    );
    for (const [index, alternative] of alternatives.entries()) {
      const first = base.with(wanted, alternative, onObstacle);
      if (first === undefined) continue;
      const isUnsafe = !first.isPatchable(base);
      const candidate = alike.reduce((kept, need) => {
        const next = kept.with(need, alternative);
        return next && (isUnsafe || next.isPatchable(base)) ? next : kept;
      }, first);
      const attempt = {
        wanted,
        candidate,
        alone: first,
        name: `${wanted.fix} ${index} ${wanted.subject}`,
        isUnsafe,
      };
      if (isUnsafe) unsafe.push(attempt);
      else yield attempt;
    }
  }
  yield* unsafe;
}

/** One cause can mask another, so a problem that is as large as before may still have lost the cause that was treated. */
export function hasLostCause(wanted: Wanted, { needs }: FixProblem): boolean {
  const lengthOf = ({ cause }: Wanted): number => (cause ? cause.untilUs - cause.fromUs : 0);
  return needs().every(
    (one) =>
      !isSameFix(one, wanted) ||
      one.cause?.kind !== wanted.cause?.kind ||
      one.cause?.facts?.outage !== wanted.cause?.facts?.outage ||
      one.root?.kind !== wanted.root?.kind ||
      one.risk?.history !== wanted.risk?.history ||
      isClearlyLower(lengthOf(one), lengthOf(wanted)),
  );
}

function isSameFix(a: Wanted, b: Wanted): boolean {
  return a.fix === b.fix && a.subject === b.subject;
}
