/**
 * Samples the placements at one start time, and runs the search of each family of failures (search.ts) over them.
 *
 * Each family gets two passes: the first over the placements of a new cluster, and the second over those after a history,
 * such as an upgrade. A miss in a new cluster can fail the scenario, while one after a history is only a risk. The new cluster
 * therefore comes first, and the second pass simulates only what is worse than anything that the first has had.
 */

import { range } from "d3-array";
import { clustersOf } from "../../cluster/model/clusters.js";
import type { OpenedScenario } from "../../experiments/input/open-scenario.js";
import { concurrently } from "../../experiments/runner/concurrency.js";
import type { SampledPlacement } from "../../placement/sampling/samples.js";
import { reaches } from "../depth.js";
import { areOwnRunsJudged, type OwnRunBaseline, type OwnRunBaselines } from "./baselines.js";
import type { FailureFamily } from "./failure-families.js";
import { isOnEveryRun } from "./misses.js";
import type { ChallengeOptions } from "./placements.js";
import { type ScreenedSamples, screenedSamples } from "./screened-samples.js";
import { FamilySearch, type PlacementTrial, type UntriedSuspect } from "./search.js";
import type { FailureTrials, TrialResult } from "./trials.js";

export type SearchPass = "inNewCluster" | "afterHistory";

export interface PassResults {
  /** The trials on new clusters precede those after a history. */
  readonly simulated: readonly PlacementTrial[];
  readonly untried: readonly UntriedSuspect[];
}

/** The limit for each family in each pass. The serious suspects that are left then are reported as untried. */
const RUNS_MAX = 12;

/** The harm of each family begins at the time of `trials`. */
export async function searchInPasses(
  files: OpenedScenario,
  families: readonly FailureFamily[],
  trials: FailureTrials,
  options: ChallengeOptions,
): Promise<PassResults & Pick<ScreenedSamples, "repairs"> & { readonly sampleCount: number }> {
  // Only a verdict has evaluated all own runs by now. Otherwise the number of samples would depend on the runs of this process.
  const openFamilies =
    options.purpose === "verdict"
      ? await familiesToTry(families, trials.baselines, "inNewCluster")
      : families;
  if (openFamilies.length === 0) return { sampleCount: 0, simulated: [], untried: [], repairs: [] };

  const { ownPlacements, samples, screening, repairs } = await samplesFor(families, trials, options);
  const searches = families.map((family) => new FamilySearch(family, screening));
  const offered: Record<SearchPass, SampledPlacement[]> = {
    inNewCluster: samples.filter(({ history }) => history === "new"),
    afterHistory: samples.filter(({ history }) => history !== "new"),
  };
  if (areOwnRunsJudged(options)) {
    // Under an objective on the mean, a placement that only some runs had can still be a risk.
    const mustBeInEach = !trials.original.objectives.every(isOnEveryRun);
    for (const search of searches)
      if (!(options.hasOtherMachines && search.family.isInterchangeable))
        search.clear(ownPlacements, mustBeInEach);
  }
  if (!areOwnRunsJudged(options) || options.hasOtherMachines) offered.inNewCluster.push(...ownPlacements);

  const passes = passesAt(options);
  const byFamily = await concurrently(searches, trials.pool, async (search) => {
    const results: PassResults[] = [];
    for (const pass of passes) results.push(await runPass(files, search, offered[pass], trials, pass));
    return results;
  });
  const byPass = passes.map((_, index) => byFamily.flatMap((results) => results[index] ?? []));
  return {
    sampleCount: samples.length,
    repairs: passes.includes("afterHistory") ? repairs : [],
    simulated: byPass.flatMap(interleavedTrials),
    untried: byPass.flat().flatMap(({ untried }) => untried),
  };
}

function passesAt({ depth }: ChallengeOptions): SearchPass[] {
  return reaches(depth, "full") ? ["inNewCluster", "afterHistory"] : ["inNewCluster"];
}

/** The same samples are taken at every depth. Only their shortages are limited to the losses that a pass can simulate. */
async function samplesFor(
  families: readonly FailureFamily[],
  { original, atUs, pool, baselines }: FailureTrials,
  options: ChallengeOptions,
): Promise<ScreenedSamples> {
  options.onSampling?.();
  const { scaledFrom } = options;
  if (options.unoptimised) return screenedSamples(original, { atUs, pool, scaledFrom }, baselines.rounds);
  const divisions: Record<SearchPass, FailureFamily[]> = { inNewCluster: [], afterHistory: [] };
  for (const pass of passesAt(options)) divisions[pass] = await familiesToTry(families, baselines, pass);
  return screenedSamples(original, { atUs, pool, scaledFrom }, baselines.rounds, divisions);
}

async function runPass(
  files: OpenedScenario,
  search: FamilySearch,
  placements: readonly SampledPlacement[],
  trials: FailureTrials,
  pass: SearchPass,
): Promise<PassResults> {
  search.offer(placements);
  const simulated: PlacementTrial[] = [];
  while (simulated.length < RUNS_MAX) {
    const candidate = search.next();
    if (candidate === undefined) break;
    const { failure, placement } = candidate;
    if (isWorthTrying(await trials.baselines.of(failure.turn), pass)) {
      const result = await trials.run(files, failure, placement);
      simulated.push(search.record(candidate, result, placementAtFailure(placement, result), trials.atUs));
    } else search.drop(failure);
  }
  return { simulated, untried: search.untried() };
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
  const isRefused = run.facts?.isPlacementRefused === true;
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

/** Lists the first trial of each family, then the second, and so on, because a search tries its worst placement first. */
function interleavedTrials(byFamily: readonly PassResults[]): PlacementTrial[] {
  return range(RUNS_MAX).flatMap((step) => byFamily.flatMap(({ simulated }) => simulated[step] ?? []));
}
