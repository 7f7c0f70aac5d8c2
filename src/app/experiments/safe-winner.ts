/** Finds the best variant of a tuning study that is no less safe than its baseline, on new seeds and under other losses. */
import type { FollowUpOptions } from "../../experiments/execution/kind.js";
import { objectivesOf } from "../../experiments/execution/study-plan.js";
import type { OpenedStudy } from "../../experiments/input/open-study.js";
import { baselineFinder, variantNamer } from "../../experiments/results/rankings.js";
import type { StudyRun } from "../../experiments/results/study-runs.js";
import type { StudyHead } from "../../experiments/results/study-tables.js";
import type { Entrant, LessSafe, Tuning } from "../../experiments/results/tuning.js";
import type { EndedRun } from "../../experiments/runner/runs.js";
import { type TriedPolicy, weaknessOf } from "../../outages/choices/loss-trials.js";
import { lossKindsOf } from "../../outages/loss-kinds.js";
import { confirmWinner, type ExtendStudy } from "./confirm-winner.js";
import type { ChallengedVariant } from "./study-challenges.js";
import { withAppliedObjectives } from "./study-failures.js";
import { summariseStudy } from "./summarise-study.js";

export interface TunedStudy {
  /** It is undefined if the runs were interrupted. */
  readonly tuning?: Tuning | undefined;
  /** The variants that won the study's own runs, and then turned out to be less safe. */
  readonly refuted?: readonly LessSafe[];
  /** Each `policy` is the name of a variant. */
  readonly tried?: readonly TriedPolicy[];
}

export async function findSafeWinner(
  opened: OpenedStudy,
  head: StudyHead,
  extend: ExtendStudy,
  ended: readonly EndedRun<StudyRun>[],
  challenged: readonly ChallengedVariant[],
  runner: FollowUpOptions,
): Promise<TunedStudy> {
  const refuted: LessSafe[] = [];
  const tried: TriedPolicy[] = [];
  const triedOnce = async (one: Entrant): Promise<TriedPolicy> => {
    const found = tried.find(({ policy }) => policy === one.name) ?? (await tryEntrant(opened, one, runner));
    if (!tried.includes(found)) tried.push(found);
    return found;
  };
  for (;;) {
    const summarised = summariseStudy(head, ended, challenged, refuted);
    const entrants = entrantsOf(head, summarised);
    if (entrants === undefined) return { tuning: { outcome: "noWinner" }, refuted, tried };
    const [baseline, winner] = entrants;
    // A less safe variant wins only if each of the others misses an objective or leaves work undone.
    if (summarised.choice.lessSafe?.some(({ name }) => name === winner.name))
      return { tuning: { outcome: "noWinner" }, refuted, tried };
    const [own, rival] = [await triedOnce(winner), await triedOnce(baseline)];
    if (runner.signal?.aborted === true) return {};
    const weakness = weaknessOf(own, rival);
    const error = own.error ?? rival.error;
    if (weakness !== undefined || error !== undefined) {
      refuted.push({ name: winner.name, weakness, error });
      continue;
    }
    const tuning = await confirmWinner(opened, head, extend, ended, entrants, runner);
    if (tuning?.slower === undefined) return { tuning, refuted, tried };
    refuted.push({ name: winner.name, slower: tuning.slower });
  }
}

async function tryEntrant(
  opened: OpenedStudy,
  { variant, policy, name }: Entrant,
  { progressOf, ...runner }: FollowUpOptions,
): Promise<TriedPolicy> {
  const { plan, compiledVariant } = opened;
  const compiled = { ...compiledVariant(variant), replications: plan.replications };
  const kinds = plan.eachFailure ? [] : lossKindsOf(compiled.model);
  if (kinds.length === 0) return { policy: name, trials: [] };
  // This module loads the simulator, which the main thread otherwise does not need.
  const { tryOtherLosses } = await import("../../challenges/other-losses.js");
  const onProgress = progressOf?.(`${name} under other losses`);
  const version = { compiled, objectives: objectivesOf(plan, variant) };
  const options = { ...runner, ...(onProgress && { onProgress }) };
  return {
    ...(await tryOtherLosses(withAppliedObjectives(opened, variant), version, policy, kinds, options)),
    policy: name,
  };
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
