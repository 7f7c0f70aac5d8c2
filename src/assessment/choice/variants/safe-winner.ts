/**
 * Finds the best variant of a study that tunes the scheduler, among those that are no less safe than their baseline.
 *
 * The result is a configuration that the user may deploy, so a good mean in the study's own runs is not enough. The leader
 * and its baseline are tried under the other losses (weakness.ts), and then run on new seeds (confirm-winner.ts). If either
 * shows that the leader is less safe, it is refuted, and the variants are ranked again (choose.ts).
 *
 * For example, a variant that packs the pods tightly uses the fewest nodes, but takes 6 minutes to recover from the loss of
 * another centre, where the baseline takes 50 seconds. It is refuted. The next best variant recovers as fast as the baseline
 * and keeps its gain on new seeds, so it is the winner.
 */
import { present } from "../../../base/assert.ts";
import type { FollowUpOptions } from "../../../experiments/execution/kind.ts";
import { baselineFinder, variantNamer } from "../../../experiments/results/rankings.ts";
import type { Entrant, LessSafe, Tuning } from "../../../experiments/results/tuning.ts";
import { assessUnderOtherLosses } from "../../challenge/challenge.ts";
import { choose } from "../choose.ts";
import type { TriedPolicy } from "../loss-trials.ts";
import { lossesToTry } from "../policies/assess-policies.ts";
import { weaknessOf } from "../weakness.ts";
import { type ChallengedVariant, type VariantPolicy, variantSubject } from "./assess-variants.ts";
import { confirmWinner, type EntrantPair, type FinishedStudy } from "./confirm-winner.ts";
import { isChallengeDeclined } from "./study-judgement.ts";
import { summariseStudy } from "./summarise-study.ts";

export interface TunedStudy {
  /** It is undefined if the runs were interrupted. */
  readonly tuning?: Tuning | undefined;
  /** The variants that won the study's own runs, and then turned out to be less safe. */
  readonly refuted?: readonly LessSafe[];
  /** Each `policy` is the name of a variant. */
  readonly tried?: readonly TriedPolicy[];
}

/** What became of a variant that led the study. It is either refuted, or has the result of its confirmation. */
interface LeaderResult {
  readonly lessSafe?: LessSafe;
  readonly tuning?: Tuning | undefined;
}

export async function findSafeWinner(
  study: FinishedStudy,
  challenged: readonly ChallengedVariant[],
  options: FollowUpOptions,
): Promise<TunedStudy> {
  // Successive leaders can have the same baseline, which is tried only once.
  const tried = new Map<string, TriedPolicy>();
  let leading: EntrantPair | undefined;
  const leaders = await choose<string, LeaderResult>(
    (leadersSoFar) => {
      leading = leadingPair(study, challenged, refutedIn(leadersSoFar));
      return leading ? [leading.winner.name] : [];
    },
    () => testLeader(study, present(leading, "a leader has a baseline"), tried, options),
  );
  if (options.signal?.aborted === true) return {};
  const tuning = leading ? leaders.get(leading.winner.name)?.tuning : ({ outcome: "noWinner" } as const);
  return { tuning, refuted: refutedIn(leaders), tried: [...tried.values()] };
}

function refutedIn(leaders: ReadonlyMap<string, LeaderResult>): LessSafe[] {
  return [...leaders.values()].flatMap(({ lessSafe }) => lessSafe ?? []);
}

/** Returns undefined if no variant passes, or if the best is a baseline or is less safe than its baseline. */
function leadingPair(
  { head, ended }: FinishedStudy,
  challenged: readonly ChallengedVariant[],
  refuted: readonly LessSafe[],
): EntrantPair | undefined {
  const { summary, choice } = summariseStudy(head, ended, challenged, refuted);
  const nameOf = variantNamer(head);
  const best = summary.rows.find((row) => nameOf(row) === choice.chosen[0]);
  if (best === undefined || !choice.passes) return undefined;

  const entrantOf = ({ variant, policy }: VariantPolicy): Entrant => ({
    variant,
    policy,
    name: nameOf({ variant, policy }),
  });
  const winner = entrantOf(best);
  const baseline = entrantOf(baselineFinder(head)(best.variant));
  // A less safe variant still leads if each of the safe ones misses an objective or leaves work undone.
  const isLessSafe = choice.lessSafe?.some(({ name }) => name === winner.name) === true;
  return isLessSafe || winner.name === baseline.name ? undefined : { baseline, winner };
}

/** Returns undefined if the trials of the other losses were interrupted. */
async function testLeader(
  study: FinishedStudy,
  pair: EntrantPair,
  tried: Map<string, TriedPolicy>,
  options: FollowUpOptions,
): Promise<LeaderResult | undefined> {
  const { name } = pair.winner;
  const winnerTrials = await tryOtherLossesOnce(study, pair.winner, tried, options);
  const baselineTrials = await tryOtherLossesOnce(study, pair.baseline, tried, options);
  if (winnerTrials === undefined || baselineTrials === undefined) return undefined;

  const weakness = weaknessOf(winnerTrials, baselineTrials);
  const error = winnerTrials.error ?? baselineTrials.error;
  if (weakness !== undefined || error !== undefined) return { lessSafe: { name, weakness, error } };

  const tuning = await confirmWinner(study, pair, options);
  return tuning?.slower === undefined ? { tuning } : { lessSafe: { name, slower: tuning.slower } };
}

/** Adds the result to `tried`. */
async function tryOtherLossesOnce(
  { opened, head }: FinishedStudy,
  entrant: Entrant,
  tried: Map<string, TriedPolicy>,
  options: FollowUpOptions,
): Promise<TriedPolicy | undefined> {
  const known = tried.get(entrant.name);
  if (known !== undefined) return known;
  const subject = variantSubject(opened, entrant);
  // With `--each-failure`, the study's own runs have covered the other losses.
  const kinds =
    "each-failure" in head.inputs.overrides || isChallengeDeclined(head) ? [] : lossesToTry(subject);
  const trials = await assessUnderOtherLosses(subject, kinds, options, entrant.name);
  if (trials !== undefined) tried.set(entrant.name, trials);
  return trials;
}
