/**
 * Confirms the winner of a study that tunes the scheduler. The best of many variants is partly lucky, so its gain in the
 * study is too high. The winner and the baseline therefore run again, on seeds that played no part in the choice.
 */

import { present } from "../../../base/assert.js";
import type { FollowUpOptions } from "../../../experiments/execution/kind.js";
import type { OpenedStudy } from "../../../experiments/input/open-study.js";
import { studyRankings } from "../../../experiments/results/rankings.js";
import type { StudyRun } from "../../../experiments/results/study-runs.js";
import type { StudyHead } from "../../../experiments/results/study-tables.js";
import type { Confirmation, Entrant, Tuning } from "../../../experiments/results/tuning.js";
import { type RunPlan, runPlan } from "../../../experiments/runner/runner.js";
import type { EndedRun } from "../../../experiments/runner/runs.js";
import { recoveriesOf, roundsOf, slowerRecovery } from "../../../experiments/statistics/slower-recovery.js";
import { isOf } from "../../../experiments/statistics/study-summary.js";
import { isExactRun } from "../../../experiments/statistics/summary.js";
import { formatPath } from "../../../kube/read/field.js";
import { clairvoyantAmong, lenientAmong } from "../../../scenario/plugin-points.js";
import { isTuningPath } from "../../../scenario/tuning-paths.js";
import type { JudgedHead } from "./study-judgement.js";
import { summariseStudy } from "./summarise-study.js";

/** With fewer seeds, even a large gain is rarely clear. */
const SEEDS_MIN = 5;

/** Returns the study with this many rounds for these variants. Its plan must know the warm-up that each variant had. */
export type ExtendStudy = (
  variants: readonly number[],
  rounds: number,
) => Promise<{ readonly head: JudgedHead; readonly plan: RunPlan<"clusterSummary", StudyRun> }>;

export async function confirmWinner(
  opened: OpenedStudy,
  head: StudyHead,
  extend: ExtendStudy,
  ended: readonly EndedRun<StudyRun>[],
  entrants: readonly [baseline: Entrant, winner: Entrant],
  { progressOf, ...runner }: FollowUpOptions,
): Promise<Extract<Tuning, Confirmation> | undefined> {
  const [baseline, winner] = entrants;
  const turnsIn = ({ separateFailures }: StudyHead, { variant }: Entrant): number =>
    Math.max(1, separateFailures?.[variant]?.length ?? 1);
  const used = ended.filter((run) => run.variant === winner.variant && run.policyIndex === 0).length;
  const seeds = Math.max(SEEDS_MIN, Math.ceil(used / turnsIn(head, winner)));
  const { head: extended, plan } = await extend(
    [baseline.variant, winner.variant],
    head.replications + seeds,
  );
  const turnsOf = (one: Entrant): number => turnsIn(extended, one);
  const entrant = (index: number): Entrant => (index === 0 ? baseline : winner);
  const onProgress = progressOf?.("confirming the winner");
  const outcomes = await runPlan<"clusterSummary", StudyRun>(
    {
      variantCount: entrants.length,
      simulation(index) {
        const { variant, policy } = entrant(index);
        const simulation = plan.simulation(variant);
        return { ...simulation, policies: simulation.policies.filter(({ name }) => name === policy) };
      },
      runs(index, findRun) {
        // All failures of a round share a seed, and the study had at most `replications` rounds.
        const turns = turnsOf(entrant(index));
        const first = head.replications * turns;
        // The first seed shows whether any other could give another result.
        const needsMore = entrants.some((_, variant) => {
          const run = findRun({
            variant,
            policyIndex: 0,
            replication: head.replications * turnsOf(entrant(variant)),
          });
          return run?.status === "done" && !isExactRun(run.read());
        });
        return Array.from({ length: (needsMore ? seeds : 1) * turns }, (_, run) => ({
          policyIndex: 0,
          replication: first + run,
        }));
      },
      keep: (output, id) => ({
        ...plan.keep(output, { ...id, variant: entrant(id.variant).variant }),
        facts: { randomness: output.facts?.randomness ?? "cluster" },
      }),
    },
    { ...runner, ...(onProgress && { onProgress }) },
  );
  const done = outcomes.filter((run) => run.status === "done");
  if (done.length < outcomes.length) return undefined;
  const pair = studyOfPair({ ...extended, primary: head.primary, also: head.also }, entrants);
  const { summary, choice } = summariseStudy(pair, done);
  const isHeld = choice.passes && choice.chosen.join() === "winner";
  const values = done.flatMap(({ variant: index, replication, read }) => {
    const measured = read().metrics.filter((row) =>
      [head.primary, ...head.also].some((name) => isOf(name, row)),
    );
    return measured.map((row) => ({ ...row, entrant: entrant(index), replication }));
  });
  const rankings = studyRankings(pair, summary);
  const isExact = done.every((run) => isExactRun(run.read()));
  // Fixed manifests are the whole workload, whereas a replay of arrivals is only one sample of it.
  const isRepeated =
    (isExact || opened.compiledVariant(winner.variant).model.arrivals.length > 0) &&
    done.every((run) => run.read().facts?.randomness !== "arrivals") &&
    summary.rows.every((row) => !isOf(head.primary, row) || row.min === row.max);
  const policies = entrants.flatMap(({ variant, policy, name }) =>
    opened.compiledVariant(variant).policies.flatMap((one) => (one.name === policy ? { ...one, name } : [])),
  );
  // An outage counts whether it occurred in the study or on the new seeds.
  const [before, after] = entrants.map(({ variant, policy, name }, index) => {
    const studied = ended.filter(
      (run) => run.variant === variant && head.policies[run.policyIndex] === policy,
    );
    const roundsIn = (runs: readonly EndedRun<StudyRun>[], { separateFailures }: StudyHead) =>
      roundsOf(
        runs.flatMap((run) => (run.status === "done" ? { ...run.read(), replication: run.replication } : [])),
        separateFailures?.[variant]?.length,
      );
    const fresh = done.filter((run) => run.variant === index);
    return recoveriesOf(name, [...roundsIn(studied, head), ...roundsIn(fresh, extended)]);
  });
  const risk = choice.risk && { ...choice.risk, name: winner.name, rival: baseline.name };
  const doubts = {
    isRepeated,
    lenientPolicies: lenientAmong(policies),
    isClairvoyant: clairvoyantAmong(policies).includes(winner.name),
    risk,
    slower: slowerRecovery(after, before),
    otherChanges: otherChanges(opened, entrants),
  };
  const trial = {
    baseline,
    winner,
    seeds: isExact ? 1 : seeds,
    ...doubts,
    rankings,
    values,
  };
  if (!isHeld) return { outcome: "notHeld", ...trial };
  return { outcome: "held", ...trial, exported: opened.exportedPolicy(winner.variant, winner.policy) };
}

/** One alternative of an axis can set both the scheduler's fields and others, such as the number of nodes. */
function otherChanges({ study }: OpenedStudy, entrants: readonly Entrant[]): string[] {
  const [before = new Map(), after = new Map()] = entrants.map(({ variant }) => {
    const settings = study.variants[variant]?.settings.filter(({ path }) => !isTuningPath(path));
    return new Map(settings?.map(({ path, value }) => [formatPath(path), JSON.stringify(value)]));
  });
  return [...new Set([...before.keys(), ...after.keys()])].filter(
    (path) => before.get(path) !== after.get(path),
  );
}

/** A study of two variants, which are evaluated by the same rules as all others. */
function studyOfPair(head: JudgedHead, entrants: readonly Entrant[]): JudgedHead {
  const { contexts, separateFailures, eachFailure, requirements } = head;
  const ofEntrants = <Item>(all: readonly Item[]): Item[] =>
    entrants.map(({ variant }) => present(all[variant], "the study has this variant"));
  return {
    ...head,
    axes: [{ name: "entrant", values: ["baseline", "winner"] }],
    tunedAxes: [0],
    policies: head.policies.slice(0, 1),
    ...(eachFailure && { eachFailure: ofEntrants(eachFailure) }),
    ...(requirements && { requirements: ofEntrants(requirements) }),
    ...(contexts && { contexts: ofEntrants(contexts) }),
    ...(separateFailures && { separateFailures: ofEntrants(separateFailures) }),
  };
}
