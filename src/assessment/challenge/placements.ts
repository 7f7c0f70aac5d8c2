/**
 * Searches for a placement of the pods on which a failure misses an objective that the scenario's own runs meet.
 *
 * The own runs show only a few placements, all in a new cluster, and simulating every possible placement would take too
 * long. The search therefore has four steps:
 * 1. It samples hundreds of placements, mostly with the scheduler alone (screened-samples.ts).
 * 2. It works out what each failure would take away in each sample, without simulating it (exposures.ts).
 * 3. It simulates the few samples that would lose more than any placement that was simulated before (search.ts).
 * 4. It reports a miss as a risk once a scenario file, the witness, has repeated it (witnessed-risks.ts).
 *
 * For example, three centres have two nodes each, and two replicas of `web` are spread over nodes. They must recover within 3m
 * from the loss of centre a. The own runs have at most one pod there, and take 50s. Some of the 280 samples have both there.
 * They all have the same exposure, so one is simulated, and takes 5m 59s. A second simulation confirms its witness.
 *
 * Two further steps read the trials of the search, and simulate nothing: one names a fix for each risk (first-fix.ts), and one
 * selects the runs that join the scenario's results (worse-runs.ts).
 *
 * The result depends only on the files, and neither on the number of workers nor on the runs that the caller already has.
 */

import { present } from "../../base/assert.ts";
import type { ScaleDown } from "../../base/metrics/cluster-state.ts";
import { sumOf } from "../../base/units/lists.ts";
import type { Micros } from "../../base/units/time.ts";
import { firstFailureUs, turnsOf } from "../../cluster/horizon/failure-turns.ts";
import type { FailureModel } from "../../cluster/model/failures.ts";
import type { Version } from "../../experiments/input/derived-scenario.ts";
import type { OpenedScenario } from "../../experiments/input/open-scenario.ts";
import { concurrently } from "../../experiments/runner/concurrency.ts";
import { REQUIREMENTS } from "../../outages/types.ts";
import { reaches } from "../depth.ts";
import type { ObjectiveOrRequirements } from "./baselines.ts";
import { type CertainFail, failingMiss } from "./certain-fail.ts";
import { unlessStopped } from "./errors.ts";
import { type FailureFamily, failureFamilies } from "./failure-families.ts";
import { withFirstFixes } from "./first-fix.ts";
import type { KeptSamples } from "./kept-samples.ts";
import { type FirstPass, looksForFailFirst, makeFirstPass, NO_PASS, type PassResults } from "./passes.ts";
import {
  type Challenge,
  distinctHistories,
  type PlacementFindings,
  type Risk,
  type Unrestored,
} from "./risks.ts";
import { stepFamilies } from "./step-families.ts";
import type { TrialUse } from "./trial-simulator.ts";
import { FailureTrials, type TrialOptions, trialUseFor } from "./trials.ts";
import { distinctUnrestored, unrestoredIn } from "./unrestored.ts";
import { untriedPlacements } from "./untried-placements.ts";
import { mergedRisks, type RiskEvidence, witnessedRisks } from "./witnessed-risks.ts";
import { chosenRunOf, worseRuns } from "./worse-runs.ts";

export interface ChallengeOptions extends TrialOptions {
  /** Without it, every failure is challenged. */
  readonly isWanted?: (failure: FailureModel) => boolean;
  /** Nothing is searched for these. */
  readonly excluded?: readonly ObjectiveOrRequirements[];
  /** Set if the failed machines were selected for other pods, so that the own runs do not stand for the loss of every machine. */
  readonly hasOtherMachines?: boolean;
  /** The replicas that the autoscaled workloads have had before. The history `scaleDown` starts from them. */
  readonly scaledFrom?: readonly ScaleDown[] | undefined;
  /** Keeps the trials on new clusters that went no worse than the own runs. */
  readonly keepsOrdinaryRuns?: boolean | undefined;
  /** Called before each sampling. There is none if the scenario's own runs have left nothing open. */
  readonly onSampling?: () => void;
  /** Called as soon as a run of the challenge fails the scenario, and for each further one that does. */
  readonly onFail?: ((found: CertainFail) => void) | undefined;
  /** Set if a FAIL needs no further risks. The histories, the doubts and the repetitions of minor races are then left out. */
  readonly endsAtFail?: boolean | undefined;
  readonly keptSamples?: KeptSamples | undefined;
}

/** A search that has tried the placements of new clusters, which are the ones that can fail the scenario. */
export interface BegunSearch {
  /** Whether one of those, or one of the first own runs, has failed it. Only a search that {@link looksForFailFirst} knows that. */
  readonly hasFailed: boolean;
  /** Tries the histories, unless `skipsHistories` is set, and confirms the risks. Call it once. */
  finish(skipsHistories?: boolean): Promise<PlacementSearch>;
}

/** The findings of a search, and the trials from which later steps select the chosen runs and name the fixes. */
export interface PlacementSearch {
  readonly files: OpenedScenario;
  /** None of its risks has a fix yet. */
  readonly findings: PlacementFindings;
  readonly byStartTime: readonly StartTimeSearch[];
}

/** The part of a search that covers the failures which begin at one time. */
export interface StartTimeSearch extends PassResults {
  readonly trials: FailureTrials;
  readonly risks: readonly RiskEvidence[];
}

/**
 * `version` is `files`, compiled with its failures and one policy. `finish` continues a search that has begun already. Returns
 * undefined if the search was interrupted.
 */
export function challengePlacements(
  files: OpenedScenario,
  version: Version,
  options: ChallengeOptions,
  finish = () => searchPlacements(files, version, options, trialUseFor(options.purpose)),
): Promise<Challenge | undefined> {
  const { depth, purpose } = options;
  return unlessStopped(async () => {
    const search = await finish();
    // The depth `placements` only screens the many candidates of a search, which need no advice.
    const findings = reaches(depth, "doubts") ? withFirstFixes(search) : search.findings;
    return {
      ...findings,
      chosenRuns: purpose === "plan" ? [] : await worseRuns(search, options.keepsOrdinaryRuns),
    };
  });
}

/** Returns only the risks to objectives, without fixes, which takes fewer simulations. Throws `ChallengeStopped` if it is interrupted. */
export async function findRisks(
  files: OpenedScenario,
  version: Version,
  options: ChallengeOptions,
): Promise<readonly Risk[]> {
  const search = await searchPlacements(files, version, { ...options, isOnlyForObjectives: true }, "misses");
  return search.findings.risks;
}

/** `use` says what the caller reads of the runs on new clusters. Throws `ChallengeStopped` if it is interrupted. */
export async function searchPlacements(
  files: OpenedScenario,
  version: Version,
  options: ChallengeOptions,
  use: TrialUse,
): Promise<PlacementSearch> {
  return (await beginSearch(files, version, options, use)).finish();
}

/** The first half of {@link searchPlacements}. */
export async function beginSearch(
  files: OpenedScenario,
  version: Version,
  options: ChallengeOptions,
  use: TrialUse,
): Promise<BegunSearch> {
  const groups = failuresByStartTime(files, version, options).map((group) => ({
    ...group,
    trials: new FailureTrials(version, group.atUs, options, use),
  }));
  // One miss decides the verdict on an objective. A comparison and a plan also need to know which other subjects miss it.
  const missed = options.purpose === "verdict" ? await objectivesMissedAlready(groups) : [];

  let hasFailed = missed.length > 0;
  const begun: BegunGroup[] = [];
  for (const { failures, families, trials } of groups) {
    trials.baselines.exclude([...missed, ...(options.excluded ?? [])]);
    const firstPass = await makeFirstPass(files, families, trials, options, {
      hasEndedAtFail: () => hasFailed && options.endsAtFail === true,
      onSimulated(trial) {
        const failing = looksForFailFirst(options) && failingMiss(trial.results, trial.misses);
        if (!failing) return;
        hasFailed = true;
        options.onFail?.({ missed: failing, chosen: chosenRunOf(files, trial, trials), isOfPlacement: true });
      },
    });
    begun.push({ failures, trials, firstPass });
  }
  return {
    hasFailed,
    finish: (skipsHistories = false) => finishSearch(files, version, begun, missed, skipsHistories),
  };
}

interface BegunGroup extends Pick<SimultaneousFailures, "failures"> {
  readonly trials: FailureTrials;
  readonly firstPass: FirstPass;
}

async function finishSearch(
  files: OpenedScenario,
  { compiled }: Version,
  groups: readonly BegunGroup[],
  missed: readonly ObjectiveOrRequirements[],
  skipsHistories: boolean,
): Promise<PlacementSearch> {
  const policy = present(compiled.policies[0], "a version has a policy").name;
  const witnessFiles = new Set<string>();
  const byStartTime: StartTimeSearch[] = [];
  const unrestored: Unrestored[] = [];
  for (const { failures, trials, firstPass } of groups) {
    const passes = joinedPasses(
      firstPass.inNewCluster,
      skipsHistories ? NO_PASS : await firstPass.afterHistory(),
    );
    unrestored.push(...unrestoredIn(passes.repairs, [...failures], compiled.model, policy));
    const risks = await witnessedRisks(files, passes.simulated, trials, witnessFiles);
    byStartTime.push({ ...passes, trials, risks });
  }

  const leftOut = missed.length > 0 && { missed: missed.map((objective) => objective ?? REQUIREMENTS) };
  const findings: PlacementFindings = {
    samples: sumOf(byStartTime, ({ sampleCount }) => sampleCount),
    ...distinctHistories(byStartTime),
    simulations: sumOf(byStartTime, ({ trials }) => trials.simulations),
    risks: mergedRisks(byStartTime.flatMap(({ risks }) => risks.map(({ risk }) => risk))),
    untried: byStartTime.flatMap((search) => untriedPlacements(files, search, witnessFiles)),
    ...distinctUnrestored(unrestored),
    searches: [{ policy, ...leftOut, ...(skipsHistories && { hasEndedAtFail: true }) }],
  };
  return { files, findings, byStartTime };
}

/** The trials on new clusters precede those after a history. */
function joinedPasses(first: PassResults, second: PassResults): PassResults {
  return {
    histories: [...first.histories, ...second.histories],
    sampleCount: first.sampleCount + second.sampleCount,
    repairs: second.repairs,
    simulated: [...first.simulated, ...second.simulated],
    untried: [...first.untried, ...second.untried],
  };
}

interface SimultaneousFailures {
  readonly atUs: Micros;
  readonly failures: ReadonlySet<FailureModel>;
  readonly families: readonly FailureFamily[];
}

/**
 * Lists the failures and the runbook steps that are challenged. A sample is the placement at one moment, so each start time
 * needs its own samples. A failure with random times has no such moment, and is left out.
 */
function failuresByStartTime(
  files: OpenedScenario,
  version: Version,
  { isWanted = () => true }: ChallengeOptions,
): SimultaneousFailures[] {
  const { model } = version.compiled;
  const wantedTurns = turnsOf(model).filter((turn) => isWanted(turn));
  const steps = stepFamilies(version).filter(({ family }) =>
    family.failures.every((failure) => isWanted(failure)),
  );
  const startTimesUs = new Set([
    ...wantedTurns.flatMap((turn) => firstFailureUs(turn, model) ?? []),
    ...steps.map(({ atUs }) => atUs),
  ]);
  // With `--failure`, a machine stands for no others.
  const areStandard = files.options.eachFailure === true && model.onlyFailure === undefined;
  return Array.from(startTimesUs, (atUs) => {
    const turns = wantedTurns.filter((turn) => firstFailureUs(turn, model) === atUs);
    const familiesOfSteps = steps.filter((step) => step.atUs === atUs).map(({ family }) => family);
    return {
      atUs,
      failures: new Set([...turns, ...familiesOfSteps.flatMap(({ failures }) => failures)]),
      families: [...failureFamilies(turns, model, areStandard), ...familiesOfSteps],
    };
  });
}

/** Returns the objectives that the own runs miss for any subject under any failure. */
async function objectivesMissedAlready(
  groups: readonly (SimultaneousFailures & { readonly trials: FailureTrials })[],
): Promise<ObjectiveOrRequirements[]> {
  const missed = new Set<ObjectiveOrRequirements>();
  for (const { failures, trials } of groups) {
    const byFailure = await concurrently(failures, trials.pool, (failure) =>
      trials.baselines.certainMisses(failure),
    );
    for (const objective of byFailure.flat()) missed.add(objective);
  }
  return [...missed];
}
