/**
 * Samples the placements at one start time, and runs the search of each family of failures (search.ts) over them.
 *
 * Each family gets two passes: the first over the placements of a new cluster, and the second over those after a history,
 * such as an upgrade. A miss in a new cluster can fail the scenario, while one after a history is only a risk. The new cluster
 * therefore comes first, and the second pass simulates only what is worse than anything that the first has had.
 *
 * Within a pass, every family tries its fatal placements before any tries the others, so that a FAIL is found early. The
 * families are independent of each other, so that order changes no result.
 */

import { range } from "d3-array";
import { clustersOf } from "../../cluster/model/clusters.ts";
import type { OpenedScenario } from "../../experiments/input/open-scenario.ts";
import { concurrently } from "../../experiments/runner/concurrency.ts";
import type { PlacementHistory } from "../../outages/placement-kinds.ts";
import type { SampledPlacement } from "../../placement/sampling/samples.ts";
import { reaches } from "../depth.ts";
import { areOwnRunsJudged, type OwnRunBaseline, type OwnRunBaselines } from "./baselines.ts";
import { isFatal } from "./exposures.ts";
import type { FailureFamily } from "./failure-families.ts";
import { isOnEveryRun } from "./misses.ts";
import type { ChallengeOptions } from "./placements.ts";
import { type ScreenedSamples, type SearchPass, startSampler } from "./screened-samples.ts";
import { FamilySearch, type PlacementTrial, type SuspectPlacement, type UntriedSuspect } from "./search.ts";
import type { FailureTrials, TrialResult } from "./trials.ts";

export interface PassResults extends Pick<ScreenedSamples, "repairs"> {
  readonly sampleCount: number;
  /** The events after which placements were sampled. */
  readonly histories: readonly PlacementHistory[];
  readonly simulated: readonly PlacementTrial[];
  readonly untried: readonly UntriedSuspect[];
}

export interface FirstPass {
  readonly inNewCluster: PassResults;
  /** Makes the second pass, if the depth has one. Call it at most once. */
  afterHistory(): Promise<PassResults>;
}

export const NO_PASS: PassResults = {
  sampleCount: 0,
  histories: [],
  simulated: [],
  untried: [],
  repairs: [],
};

export interface FirstPassObserver {
  /** Gets each trial as it ends. */
  onSimulated(trial: PlacementTrial): void;
  /** Whether the scenario has failed, and the caller wants no further risks. */
  hasEndedAtFail(): boolean;
}

/** The harm of each family begins at the time of `trials`. */
export async function makeFirstPass(
  files: OpenedScenario,
  families: readonly FailureFamily[],
  trials: FailureTrials,
  options: ChallengeOptions,
  observer: FirstPassObserver,
): Promise<FirstPass> {
  const { original, atUs, pool, baselines } = trials;
  // Only a verdict has evaluated all own runs by now. Otherwise the number of samples would depend on the runs of this process.
  const openFamilies =
    options.purpose === "verdict" ? await familiesToTry(families, baselines, "inNewCluster") : families;
  if (openFamilies.length === 0) return { inNewCluster: NO_PASS, afterHistory: async () => NO_PASS };

  options.onSampling?.();
  const hasSecondPass = reaches(options.depth, "full");
  options.progress?.expectPasses(families.length * (hasSecondPass ? 2 : 1));
  const { ownPlacements, screening, take } = await startSampler(
    original,
    { ...options, atUs, pool },
    baselines.rounds,
  );
  const wanted = async (pass: SearchPass) => ({ [pass]: await familiesToTry(families, baselines, pass) });
  // The histories take most of the sampling, and a FAIL should not wait for them.
  const takesBothAtOnce = hasSecondPass && (options.unoptimised || !looksForFailFirst(options));
  const first = await take({
    ...(await wanted("inNewCluster")),
    ...(takesBothAtOnce && (await wanted("afterHistory"))),
  });

  const searches = families.map((family) => new FamilySearch(family, screening));
  if (areOwnRunsJudged(options)) {
    // Under an objective on the mean, a placement that only some runs had can still be a risk.
    const mustBeInEach = !original.objectives.every(isOnEveryRun);
    for (const search of searches)
      if (!(options.hasOtherMachines && search.family.isInterchangeable))
        search.clear(ownPlacements, mustBeInEach);
  }
  const run = { files, trials, options };
  const ofNewClusters = first.samples.filter(({ history }) => history === "new");
  const triesOwn = !areOwnRunsJudged(options) || options.hasOtherMachines;
  const offered = triesOwn ? [...ofNewClusters, ...ownPlacements] : ofNewClusters;
  const found = await runPass(searches, offered, { ...run, pass: "inNewCluster", observer });
  return {
    inNewCluster: { ...found, sampleCount: ofNewClusters.length, histories: [], repairs: [] },
    afterHistory: async () => {
      if (!hasSecondPass) return NO_PASS;
      const { samples, repairs } = takesBothAtOnce ? first : await take(await wanted("afterHistory"));
      const aged = samples.filter(({ history }) => history !== "new");
      return {
        ...(await runPass(searches, aged, { ...run, pass: "afterHistory" })),
        sampleCount: aged.length,
        histories: [...new Set(aged.map(({ history }) => history))],
        repairs,
      };
    },
  };
}

/** Whether the caller does anything with a FAIL before the challenge has ended. */
export function looksForFailFirst({ onFail, endsAtFail }: ChallengeOptions): boolean {
  return onFail !== undefined || endsAtFail === true;
}

interface PassContext {
  readonly files: OpenedScenario;
  readonly trials: FailureTrials;
  readonly options: ChallengeOptions;
  readonly pass: SearchPass;
  readonly observer?: FirstPassObserver;
}

async function runPass(
  searches: readonly FamilySearch[],
  placements: readonly SampledPlacement[],
  context: PassContext,
): Promise<Pick<PassResults, "simulated" | "untried">> {
  const { trials, options, observer } = context;
  const passes = searches.map((search) => ({ search, simulated: [] as PlacementTrial[] }));
  await concurrently(passes, trials.pool, ({ search, simulated }) => {
    search.offer(placements);
    return tryWhile(
      ({ suspects }) => !options.unoptimised && suspects.some(isFatal),
      search,
      simulated,
      context,
    );
  });
  // It is asked only here, where no trial is running, so that the answer does not depend on the workers.
  if (observer?.hasEndedAtFail()) for (const search of searches) search.stopRepeatingPartialRaces();
  await concurrently(passes, trials.pool, async ({ search, simulated }) => {
    await tryWhile(() => true, search, simulated, context);
    options.progress?.passEnded(simulated.length);
  });
  const stepCount = Math.max(0, ...passes.map(({ simulated }) => simulated.length));
  return {
    // The first trial of each family comes before the second of any, because a search tries its worst placement first.
    simulated: range(stepCount).flatMap((step) => passes.flatMap(({ simulated }) => simulated[step] ?? [])),
    untried: searches.flatMap((search) => search.untried()),
  };
}

/** Adds the family's next trials to `simulated`. */
async function tryWhile(
  isDue: (candidate: SuspectPlacement) => boolean,
  search: FamilySearch,
  simulated: PlacementTrial[],
  { files, trials, pass, observer }: PassContext,
): Promise<void> {
  for (let candidate = search.next(); candidate && isDue(candidate); candidate = search.next()) {
    const { failure, placement } = candidate;
    if (isWorthTrying(await trials.baselines.of(failure.turn), pass)) {
      const result = await trials.run(files, candidate);
      const trial = search.record(candidate, result, placementAtFailure(placement, result), trials.atUs);
      simulated.push(trial);
      observer?.onSimulated(trial);
    } else search.drop(failure);
  }
}

/** Leaves out the families that the pass is known to skip, whatever the samples are. It simulates nothing to find that out. */
export async function familiesToTry(
  families: readonly FailureFamily[],
  baselines: OwnRunBaselines,
  pass: SearchPass,
): Promise<FailureFamily[]> {
  const mayBeTried = async ({ failures }: FailureFamily): Promise<boolean> => {
    for (const failure of failures) {
      const baseline = await baselines.ifKnown(failure);
      if (baseline === undefined || isWorthTrying(baseline, pass)) return true;
    }
    return false;
  };
  const kept: FailureFamily[] = [];
  for (const family of families) if (await mayBeTried(family)) kept.push(family);
  return kept;
}

/**
 * A trial can refute an objective that is still met. If nothing is required under the failure, a trial on a new cluster can
 * still become the worst run of the answer, but one after a history changes nothing.
 */
function isWorthTrying({ isOpen, isBounded }: OwnRunBaseline, pass: SearchPass): boolean {
  return isOpen || (!isBounded && pass === "inNewCluster");
}

/** A manual action or a descheduler can move pods between the start of a run and its failure. */
function placementAtFailure(
  requested: SampledPlacement,
  { run, pods, results }: TrialResult,
): SampledPlacement {
  const isRefused = run.facts.isPlacementRefused === true;
  const clusters = requested.clusters.map((requestedCluster, index) => {
    const name = clustersOf(results.model)[index]?.name;
    // In a scenario with one cluster, a pod's row does not name it.
    const podsOfCluster = pods.filter(({ cluster = name }) => cluster === name);
    return {
      ...requestedCluster,
      roles: isRefused ? [] : requestedCluster.roles,
      layout: podsOfCluster.map(({ pod, workload, node }) => ({
        pod: pod.slice(pod.lastIndexOf("/") + 1),
        workload,
        node,
      })),
    };
  });
  return { ...requested, clusters };
}
