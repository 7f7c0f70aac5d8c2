/**
 * Chooses the few sampled placements that need a simulation, and runs them.
 *
 * An exposure is suspect if it exceeds what has been simulated under the same failure. Each step takes the placement that
 * has the worst value of the most suspects, so that one harmless run clears them all. A run that misses an objective is
 * put down to the suspects that its own causes name.
 */
import { greatest, range, sum } from "d3-array";
import { present } from "../../base/assert.js";
import { type Micros, SECOND } from "../../base/units/time.js";
import { clustersOf } from "../../cluster/model/clusters.js";
import type { OpenedScenario } from "../../experiments/input/open-scenario.js";
import { wasDownBefore } from "../../outages/recovery-time.js";
import type { SampledPlacement } from "../../placement/sampling/samples.js";
import { REQUEST_METRICS } from "../judgement/judge.js";
import { type PlaceExposure, type Screening, WEIGHTS } from "./exposures.js";
import type { AimedFailure, FailureFamily } from "./failure-families.js";
import type { FailureTrials, OwnRunBaseline, TrialResult, TrialUse } from "./trials.js";

export interface SuspectPlacement {
  readonly placement: SampledPlacement;
  readonly place: string;
  readonly failure: AimedFailure;
  readonly suspects: readonly PlaceExposure[];
}

export interface PlacementTrial extends SuspectPlacement, TrialResult {
  readonly family: FailureFamily;
  /** At most one for each subject. It is empty if nothing was missed. */
  readonly culprits: readonly PlaceExposure[];
}

/** For each family and each of two passes: that over new clusters, and that over their histories. */
const RUNS_MAX = 12;

/** The worst value of each exposure that needs no further run. */
type ExposureAmounts = Map<string, number>;

export class FamilySearch {
  readonly family: FailureFamily;
  readonly #screening: Screening;
  readonly #harmless: ExposureAmounts = new Map();
  readonly #blamed: ExposureAmounts = new Map();
  /** How often a run has left a suspect open, because it missed for another reason or had another placement. */
  readonly #attempts = new Map<string, number>();
  /** The suspects of runs that missed an objective for another reason. */
  readonly #masked: ExposureAmounts = new Map();
  /** The number of harmless runs of each race. */
  readonly #wins = new Map<string, number>();
  readonly #tried = new WeakSet<SuspectPlacement>();
  #candidates: SuspectPlacement[] = [];

  constructor(family: FailureFamily, screening: Screening) {
    this.family = family;
    this.#screening = screening;
  }

  /** Clears what the scenario's own runs have covered: in any of them, or with `inAll` in each. */
  clear(placements: readonly SampledPlacement[], inAll: boolean): void {
    const seen = placements.map((one) => raised(new Map(), [...this.#exposures(one).values()].flat()));
    for (const key of new Set(seen.flatMap((one) => [...one.keys()])))
      this.#harmless.set(key, (inAll ? Math.min : Math.max)(...seen.map((one) => one.get(key) ?? 0)));
  }

  /** Starts a pass over these placements. */
  offer(placements: readonly SampledPlacement[]): void {
    this.#attempts.clear();
    this.#candidates = placements.flatMap((placement) =>
      [...this.#exposures(placement)].flatMap(([place, all]) => {
        const suspects = all.filter((one) => exceeds(one, this.#harmless));
        return suspects.length > 0 ? { placement, place, suspects, failure: this.family.aimedAt(place) } : [];
      }),
    );
  }

  next(): SuspectPlacement | undefined {
    const open = (one: SuspectPlacement): PlaceExposure[] =>
      this.#open(one).filter(
        ({ key }) => (this.#attempts.get(key) ?? 0) < ATTEMPTS_MAX + (this.#wins.get(key) ?? 0),
      );
    const worst = raised(new Map(), this.#candidates.flatMap(open));
    const score = (one: SuspectPlacement): number =>
      sum(open(one), ({ key, amount, weight }) => (amount === worst.get(key) ? weight : 0)) /
      (this.#known(one).length > 0 ? MASKED_PENALTY : 1);
    const best = greatest(
      this.#candidates.filter((one) => !this.#tried.has(one)),
      score,
    );
    return best && score(best) > 0 ? best : undefined;
  }

  /** Leaves out a failure under which nothing can change. */
  drop({ own }: AimedFailure): void {
    this.#candidates = this.#candidates.filter(({ failure }) => failure.own !== own);
  }

  record(
    candidate: SuspectPlacement,
    result: TrialResult,
    actual: SampledPlacement,
    atUs: Micros,
  ): PlacementTrial {
    this.#tried.add(candidate);
    for (const { key } of this.#open(candidate)) this.#attempts.set(key, (this.#attempts.get(key) ?? 0) + 1);
    const byPlace = this.#exposures(actual);
    const exposures = [...byPlace.values()].flat();
    const suspects = (byPlace.get(candidate.place) ?? []).filter((one) => exceeds(one, this.#harmless));
    const culprits = result.misses.length === 0 ? [] : culpritsOf(suspects, result, atUs);
    const tested =
      exposures.some(({ kind }) => kind === "pending") && hidesRecovery(result)
        ? suspects.filter(({ kind }) => kind === "pending")
        : suspects;
    if (result.misses.length === 0) this.#recordHarmless(tested);
    else raised(this.#masked, tested);
    raised(this.#blamed, culprits);
    return { ...candidate, ...result, family: this.family, culprits };
  }

  #recordHarmless(tested: readonly PlaceExposure[]): void {
    for (const { key, isRace } of tested) if (isRace) this.#wins.set(key, (this.#wins.get(key) ?? 0) + 1);
    raised(
      this.#harmless,
      tested.filter(({ key, isRace }) => !isRace || this.#wins.get(key) === RACE_WINS),
    );
  }

  /** The candidates' suspects that could cause an outage, and that no run has had. A race counts while it has further placements. */
  untried(): { of: string; failure: string }[] {
    return this.#candidates.flatMap((one) =>
      this.#open(one).flatMap((suspect) =>
        suspect.weight >= WEIGHTS.role &&
        exceeds(suspect, this.#masked) &&
        !(suspect.isRace && this.#wins.has(suspect.key) && this.#tried.has(one))
          ? { of: suspect.of, failure: one.failure.own.name }
          : [],
      ),
    );
  }

  /** The suspects that are known to cause a miss. */
  #known({ suspects }: SuspectPlacement): PlaceExposure[] {
    return suspects.filter(({ key, amount }) => amount >= (this.#blamed.get(key) ?? Infinity));
  }

  #open(candidate: SuspectPlacement): PlaceExposure[] {
    const known = this.#known(candidate);
    return candidate.suspects.filter(
      (one) =>
        exceeds(one, this.#harmless) &&
        exceeds(one, this.#blamed) &&
        (one.weight > WEIGHTS.partial || exceeds(one, this.#masked)) &&
        !known.some((other) => other !== one && other.of === one.of),
    );
  }

  #exposures(placement: SampledPlacement): Map<string, PlaceExposure[]> {
    return this.#screening.of(placement, this.family);
  }
}

const ATTEMPTS_MAX = 2;

/** A race that is lost one time in three is won this often in a row with a probability of 4 %. */
const RACE_WINS = 8;

/** A placement with a known culprit misses anyway, which can hide what the other suspects do. */
const MASKED_PENALTY = 1000;

/** Runs the offered candidates of one search. With `needsBound`, a failure must have an objective. */
export async function runSearch(
  search: FamilySearch,
  trials: FailureTrials,
  files: OpenedScenario,
  needsBound: boolean,
  use: TrialUse = "misses",
): Promise<PlacementTrial[]> {
  const findings: PlacementTrial[] = [];
  while (findings.length < RUNS_MAX) {
    const candidate = search.next();
    if (candidate === undefined) break;
    if (isWorthTrying(await trials.baseline(candidate.failure.own), needsBound)) {
      const result = present((await trials.run(files, [candidate], use))[0], "every trial has a result");
      findings.push(search.record(candidate, result, actualOf(candidate.placement, result), trials.atUs));
    } else search.drop(candidate.failure);
  }
  return findings;
}

/** Lists the first run of each search, then the second, and so on, because a search tries its worst placement first. */
export function inTurns(bySearch: readonly (readonly PlacementTrial[])[]): PlacementTrial[] {
  return range(RUNS_MAX).flatMap((step) => bySearch.flatMap((findings) => findings[step] ?? []));
}

/** Leaves out the families of which such a pass is known to run no candidate, whatever the samples are. */
export async function familiesToTry(
  families: readonly FailureFamily[],
  trials: FailureTrials,
  needsBound: boolean,
): Promise<FailureFamily[]> {
  const kept = new Set<FailureFamily>();
  for (const family of families)
    for (const failure of family.failures) {
      if (kept.has(family)) break;
      const baseline = await trials.knownBaseline(failure);
      if (baseline === undefined || isWorthTrying(baseline, needsBound)) kept.add(family);
    }
  return [...kept];
}

function isWorthTrying({ isOpen, isBounded }: OwnRunBaseline, needsBound: boolean): boolean {
  return isOpen || !(isBounded || needsBound);
}

/** A manual action or a descheduler can move pods before the failure. A run clears only what it really had. */
function actualOf(
  placement: SampledPlacement,
  { run, pods, results: { model } }: TrialResult,
): SampledPlacement {
  const isRefused = run.facts?.isPlacementRefused === true;
  const clusters = placement.clusters.map((one, index) => {
    const name = clustersOf(model)[index]?.name;
    const own = pods.filter(({ cluster = name }) => cluster === name);
    return {
      ...one,
      roles: isRefused ? [] : one.roles,
      layout: own.map(({ pod, workload, node }) => ({
        pod: pod.slice(pod.lastIndexOf("/") + 1),
        workload,
        node,
      })),
    };
  });
  return { ...placement, clusters };
}

/** A Service that was down before the failure has no recovery to miss, whatever else the failure took. */
function hidesRecovery({ run, results: { verdicts } }: TrialResult): boolean {
  return Object.entries(run.backends ?? {}).some(
    ([service, workloads]) =>
      verdicts.some(({ of }) => of === service || workloads.includes(of)) && wasDownBefore(run, service),
  );
}

function culpritsOf(
  suspects: readonly PlaceExposure[],
  { run, misses }: TrialResult,
  atUs: Micros,
): PlaceExposure[] {
  const named = new Set(
    misses.flatMap(({ of, objective }) => {
      if (objective !== undefined && !REQUEST_METRICS.includes(objective.metric)) return [of];
      const causes = (run.causes ?? []).filter(
        (one) => !objective || of === "cluster" || one.of === of || run.backends?.[one.of]?.includes(of),
      );
      const expiresUs = atUs + (objective?.metric === "rto" ? (objective.atMost ?? 0) * SECOND : 0);
      const late = causes.filter(({ untilUs, ongoing }) => ongoing || (objective && untilUs > expiresUs));
      return late.length > 0
        ? late.flatMap(({ object }) => [object, ...(run.backends?.[object] ?? [])])
        : [of];
    }),
  );
  const heaviestFirst = suspects.toSorted((a, b) => b.weight - a.weight);
  const blamed = heaviestFirst.filter(({ workloads }) => workloads.some((one) => named.has(one)));
  // The workloads of one store or Service are one subject.
  const distinct = blamed.filter(
    (one, index) =>
      !blamed.slice(0, index).some(({ workloads }) => one.workloads.some((name) => workloads.includes(name))),
  );
  const serious = distinct.filter(({ weight }) => weight > WEIGHTS.partial);
  return [serious, distinct].find(({ length }) => length > 0) ?? heaviestFirst.slice(0, 1);
}

function exceeds({ key, amount }: PlaceExposure, amounts: ExposureAmounts): boolean {
  return amount > (amounts.get(key) ?? 0);
}

function raised(amounts: ExposureAmounts, exposures: readonly PlaceExposure[]): ExposureAmounts {
  for (const one of exposures) if (exceeds(one, amounts)) amounts.set(one.key, one.amount);
  return amounts;
}
