/** Finds the best variant of a tuning study that is no less safe than its baseline, on new seeds and under other losses. */

import { present } from "../../../base/assert.js";
import type { FollowUpOptions } from "../../../experiments/execution/kind.js";
import type { OpenedStudy } from "../../../experiments/input/open-study.js";
import { baselineFinder, variantNamer } from "../../../experiments/results/rankings.js";
import type { StudyRun } from "../../../experiments/results/study-runs.js";
import type { StudyHead } from "../../../experiments/results/study-tables.js";
import type { Entrant, LessSafe, Tuning } from "../../../experiments/results/tuning.js";
import type { EndedRun } from "../../../experiments/runner/runs.js";
import { assessUnderOtherLosses } from "../../challenge/challenge.js";
import { choose } from "../choose.js";
import type { TriedPolicy } from "../loss-trials.js";
import { lossesToTry } from "../policies/assess-policies.js";
import { weaknessOf } from "../weakness.js";
import { type ChallengedVariant, variantSubject } from "./assess-variants.js";
import { confirmWinner, type ExtendStudy } from "./confirm-winner.js";
import { isChallengeDeclined, summariseStudy } from "./summarise-study.js";

export interface TunedStudy {
  /** It is undefined if the runs were interrupted. */
  readonly tuning?: Tuning | undefined;
  /** The variants that won the study's own runs, and then turned out to be less safe. */
  readonly refuted?: readonly LessSafe[];
  /** Each `policy` is the name of a variant. */
  readonly tried?: readonly TriedPolicy[];
}

/** What became of a variant that led the study. */
interface LeaderResult {
  readonly tuning?: Tuning | undefined;
  readonly lessSafe?: LessSafe;
}

export async function findSafeWinner(
  opened: OpenedStudy,
  head: StudyHead,
  extend: ExtendStudy,
  ended: readonly EndedRun<StudyRun>[],
  challenged: readonly ChallengedVariant[],
  runner: FollowUpOptions,
): Promise<TunedStudy> {
  const tried = new Map<string, TriedPolicy>();
  const triedOnce = async (one: Entrant): Promise<TriedPolicy | undefined> => {
    const subject = variantSubject(opened, one);
    const kinds = head.eachFailure || isChallengeDeclined(head) ? [] : lossesToTry(subject);
    const found = tried.get(one.name) ?? (await assessUnderOtherLosses(subject, kinds, runner, one.name));
    if (found !== undefined) tried.set(one.name, found);
    return found;
  };
  const refutedIn = (all: ReadonlyMap<string, LeaderResult>): LessSafe[] =>
    [...all.values()].flatMap(({ lessSafe }) => lessSafe ?? []);
  let leading: readonly [Entrant, Entrant] | undefined;
  const trials = await choose<string, LeaderResult>(
    (done) => {
      const summarised = summariseStudy(head, ended, challenged, refutedIn(done));
      const entrants = entrantsOf(head, summarised);
      // A less safe variant wins only if each of the others misses an objective or leaves work undone.
      leading = summarised.choice.lessSafe?.some(({ name }) => name === entrants?.[1].name)
        ? undefined
        : entrants;
      return leading ? [leading[1].name] : [];
    },
    async (name) => {
      const entrants = present(leading, "the winner has a baseline");
      const [own, rival] = [await triedOnce(entrants[1]), await triedOnce(entrants[0])];
      if (own === undefined || rival === undefined) return undefined;
      const [weakness, error] = [weaknessOf(own, rival), own.error ?? rival.error];
      if (weakness !== undefined || error !== undefined) return { lessSafe: { name, weakness, error } };
      const tuning = await confirmWinner(opened, head, extend, ended, entrants, runner);
      return tuning?.slower === undefined ? { tuning } : { lessSafe: { name, slower: tuning.slower } };
    },
  );
  if (runner.signal?.aborted === true) return {};
  const tuning = leading ? trials.get(leading[1].name)?.tuning : ({ outcome: "noWinner" } as const);
  return { tuning, refuted: refutedIn(trials), tried: [...tried.values()] };
}

/** Returns the baseline and the winner, or undefined if the study has no other winner than the baseline. */
function entrantsOf(
  head: StudyHead,
  { summary, choice }: ReturnType<typeof summariseStudy>,
): [Entrant, Entrant] | undefined {
  const nameOf = variantNamer(head);
  const best = summary.rows.find((row) => nameOf(row) === choice.chosen[0]);
  if (best === undefined || !choice.passes) return undefined;
  const entrant = ({ variant, policy }: Omit<Entrant, "name">): Entrant => ({
    variant,
    policy,
    name: nameOf({ variant, policy }),
  });
  const baseline = entrant(baselineFinder(head)(best.variant));
  return baseline.name === nameOf(best) ? undefined : [baseline, entrant(best)];
}
