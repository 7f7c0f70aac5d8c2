/**
 * Drops the changes that a candidate does not need.
 *
 * The search adds changes one flaw at a time, and estimates amounts such as a number of nodes, so it often ends with too many.
 * Each change is therefore left out in turn, and stays out if no flaw returns. Of two changes that can replace each other,
 * the one that is left out first goes, so the least desirable comes first.
 *
 * An amount is a list of equal changes, one for each unit. They are left out together, and then in halves, so that an estimate
 * which was far too high takes few trials. For example, six nodes were added, and four are needed:
 *
 *   nodes  left out  result
 *   6      6         0 are too few, so the six are split into 3 and 3
 *   6      3         3 are too few, so these three are split into 1 and 2
 *   6      1         5 are enough
 *   5      2         3 are known to be too few, so these two are split into 1 and 1
 *   5      1         4 are enough
 *
 * Every later attempt leaves fewer than four nodes, and fails.
 */

import { present } from "../../base/assert.ts";
import type { ChangeSet, Move } from "../../remedies/fixes/change-set.ts";
import { FIXES } from "../../remedies/fixes/table.ts";
import { asRendered } from "../../repository/fixes/scenario-writer.ts";
import type { FixSearchState } from "./search-state.ts";
import type { FixTrial, FixTrialScope, FlawFilter } from "./trials.ts";

/** How to find out whether a change is needed. */
export interface PruningTest {
  /** The scopes in which the candidate is tested without this change, the cheapest first. */
  readonly scopesFor: (move: Move) => readonly FixTrialScope[];
  /** The change is needed if this selects any flaw. */
  readonly refutingFlaws: FlawFilter;
}

/** Changes that are left out together. */
type MoveBatch = readonly Move[];

/** Only the `droppable` changes may go. Returns `candidate` itself if all of them are needed. */
export async function prune(
  search: FixSearchState,
  candidate: ChangeSet,
  droppable: readonly Move[],
  test: PruningTest,
): Promise<ChangeSet> {
  const queue = batchesOf(leastDesirableFirst(droppable, candidate));
  let kept = candidate;
  for (let batch = queue.shift(); batch !== undefined; batch = queue.shift()) {
    const smaller = await withoutIfUnneeded(search, kept, batch, test);
    if (smaller === undefined) queue.unshift(...split(search, batch));
    else kept = smaller;
  }
  if (kept === candidate) return candidate;
  // A change can have been needed only because of another that was dropped after it.
  const remaining = droppable.filter((move) => kept.moves.includes(move));
  return prune(search, kept, remaining, test);
}

/**
 * Unsafe changes come first, then work by hand, then changes that cost money, then shorter timers. Among equals, the later
 * change comes first.
 */
function leastDesirableFirst(moves: readonly Move[], candidate: ChangeSet): Move[] {
  const isUnsafe = (move: Move): boolean => !candidate.isPatchable(candidate.without(move));
  const unsafe = candidate.isPatchable() ? [] : moves.filter(isUnsafe);
  const safe = moves.filter((move) => !unsafe.includes(move));
  const rankOf = ({ wanted }: Move): number => FIXES[wanted.fix].rank;
  const isByHand = (move: Move): number =>
    Number(candidate.changesOf(move).some(({ isWorkByHand }) => isWorkByHand));
  return [...unsafe, ...safe.toReversed().sort((a, b) => isByHand(b) - isByHand(a) || rankOf(b) - rankOf(a))];
}

/** All units of an amount are one batch. Any other change is a batch by itself. */
function batchesOf(moves: readonly Move[]): MoveBatch[] {
  const isUnit = ({ wanted }: Move): boolean => FIXES[wanted.fix].units !== undefined;
  return [...Map.groupBy(moves, (move) => (isUnit(move) ? move.alternative : move)).values()];
}

/** Returns the candidate without the batch, or undefined if the batch is needed. */
async function withoutIfUnneeded(
  { log }: FixSearchState,
  candidate: ChangeSet,
  batch: MoveBatch,
  { scopesFor, refutingFlaws }: PruningTest,
): Promise<ChangeSet | undefined> {
  const smaller = await asRendered(batch.reduce((changes, move) => changes.without(move), candidate));
  const hasSameFiles = smaller.key === candidate.key;
  if (hasSameFiles) return smaller;
  // The later changes are made again on the files without the batch, where the manifests can speak against them.
  if (!smaller.isPatchable(candidate) || smaller.hasWorkByHand(candidate)) return undefined;

  const isRefuted = (trial: FixTrial): boolean => refutingFlaws(trial).length > 0;
  if (log.trialsOf(smaller).some(isRefuted)) return undefined;
  const scopes = scopesFor(present(batch[0], "a batch has a change"));
  return isRefuted(await log.test(smaller, scopes, refutingFlaws)) ? undefined : smaller;
}

/**
 * Splits a needed batch into parts that may not all be needed. Returns none if it cannot be split.
 *
 * An amount that the challenge needs is split only by its objects, such as node pools, and each keeps its estimate. The
 * challenge samples placements, so the smallest amount depends on the seed. Trimming to one seed's minimum would fail with
 * another seed.
 */
function split({ neededByChallenge }: FixSearchState, batch: MoveBatch): MoveBatch[] {
  if (batch.length === 1) return [];
  if (batch.some((move) => neededByChallenge.has(move))) {
    const byObject = [...Map.groupBy(batch, ({ wanted }) => wanted.subject).values()];
    return byObject.length > 1 ? byObject : [];
  }
  const middle = Math.floor(batch.length / 2);
  return [batch.slice(0, middle), batch.slice(middle)];
}
