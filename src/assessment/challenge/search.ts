/**
 * Chooses the few sampled placements that need a simulation under one family of failures.
 *
 * An exposure (exposures.ts) is a suspect while its amount exceeds what a harmless run has had. Each step takes the placement
 * that has the worst amount of the most suspects, by their weights. If its run misses nothing, that clears them all at once.
 * If it misses an objective, the causes of the run decide which suspects are the culprits (culprits.ts). The others are
 * masked: the miss may have hidden what they do, so the serious ones are tried again, preferably without the culprit.
 *
 * For example, three placements expose {web, db}, {web, db} and {db}, all by the same amounts. The first has the most suspects,
 * and its run misses because of `web`. The third is next, because it has the masked `db` without the culprit. If it is
 * harmless, no suspect is left, and the second is never simulated.
 *
 * This file simulates nothing. passes.ts asks it for the next placement, and reports each result back.
 */

import { greatest, sum } from "d3-array";
import { present } from "../../base/assert.ts";
import type { Micros } from "../../base/units/time.ts";
import { wasDownBefore } from "../../outages/recovery-time.ts";
import { RACE_WINS } from "../../placement/sampling/races.ts";
import type { SampledPlacement } from "../../placement/sampling/samples.ts";
import { culpritsOf } from "./culprits.ts";
import { isFatal, isSerious, type PlaceExposure } from "./exposures.ts";
import type { AimedFailure, FailureFamily } from "./failure-families.ts";
import type { Screening } from "./screening.ts";
import type { TrialResult } from "./trials.ts";

/** A placement, and a place of it whose loss may be harmful. */
export interface SuspectPlacement {
  readonly placement: SampledPlacement;
  readonly place: string;
  readonly failure: AimedFailure;
  readonly suspects: readonly PlaceExposure[];
}

export interface PlacementTrial extends SuspectPlacement, TrialResult {
  readonly family: FailureFamily;
  /** The suspects on which its misses are blamed. It is empty if nothing was missed. */
  readonly culprits: readonly PlaceExposure[];
}

/** A suspect that no run has had, and a placement that has it. */
export interface UntriedSuspect {
  readonly suspect: PlaceExposure;
  readonly candidate: SuspectPlacement;
}

/** A pass gives up on a suspect that this many runs have left open, because they missed or had another placement. */
const ATTEMPTS_MAX = 2;

/** The limit for each pass, apart from won races. The serious suspects that are left then are reported as untried. */
const RUNS_MAX = 12;

/** A DaemonSet's pod that is preempted one time in three is spared this often in a row with a probability of 4 %. */
const PREEMPTION_WINS = 8;

/** Divides the score of a placement with a known culprit. It misses anyway, which can hide what its other suspects do. */
const MASKED_PENALTY = 1000;

export class FamilySearch {
  readonly family: FailureFamily;
  readonly #screening: Screening;
  /** The exposures of the runs that missed nothing. */
  readonly #harmless = new HighestAmounts();
  /** The exposures on which a miss was blamed. */
  readonly #blamed = new HighestAmounts();
  /** The suspects of the runs that missed an objective, whether they were blamed or not. */
  readonly #masked = new HighestAmounts();
  /** By key, the number of runs in this pass that were meant to decide a suspect. */
  readonly #attempts = new Map<string, number>();
  /** By key, the number of harmless runs of each race. */
  readonly #raceWins = new Map<string, number>();
  readonly #simulated = new WeakSet<SuspectPlacement>();
  #candidates: SuspectPlacement[] = [];
  /** The runs of this pass, and those of them that have won a race for all pods of a workload, or only one for some. */
  #runCount = 0;
  #fatalRaceRunCount = 0;
  #partialRaceRunCount = 0;
  #repeatsPartialRaces = true;

  constructor(family: FailureFamily, screening: Screening) {
    this.family = family;
    this.#screening = screening;
  }

  /** Clears the exposures that any of the scenario's own runs has had, or with `mustBeInEach` those that all have had. */
  clear(ownPlacements: readonly SampledPlacement[], mustBeInEach: boolean): void {
    const byRun = ownPlacements.map((placement) => [...this.#exposuresOf(placement).values()].flat());
    const highestByRun = byRun.map((exposures) => new HighestAmounts(exposures));
    const isInEach = (exposure: PlaceExposure): boolean =>
      highestByRun.every((highest) => !highest.isExceededBy(exposure));
    this.#harmless.raise(mustBeInEach ? byRun.flat().filter(isInEach) : byRun.flat());
  }

  /** Starts a pass over these placements. What earlier passes have cleared or blamed stays so. */
  offer(placements: readonly SampledPlacement[]): void {
    this.#attempts.clear();
    this.#runCount = 0;
    this.#fatalRaceRunCount = 0;
    this.#partialRaceRunCount = 0;
    this.#candidates = placements.flatMap((sample, index) =>
      [...this.#exposuresOf(sample)].flatMap(([place, exposures]) => {
        const suspects = this.#suspectsAmong(exposures);
        const placement = suspects.some(isCapacityRace) ? withRunSeed(sample, index) : sample;
        return suspects.length > 0 ? { placement, place, suspects, failure: this.family.aimedAt(place) } : [];
      }),
    );
  }

  /** Returns the candidate to simulate next, or undefined if the pass is over. Of equal candidates, the first offered wins. */
  next(): SuspectPlacement | undefined {
    // Each workload can have a fatal race of its own, whereas a place has only one other.
    const freeRunCount = Math.min(this.#fatalRaceRunCount, RACE_WINS) + this.#partialRaceRunCount;
    if (this.#runCount >= RUNS_MAX + freeRunCount) return undefined;
    // A race goes on with lower amounts once the placements with the highest have been simulated.
    const worst = new HighestAmounts(
      this.#candidates.flatMap((candidate) =>
        this.#suspectsToTry(candidate).filter(({ isRace }) => !(isRace && this.#simulated.has(candidate))),
      ),
    );
    const scoreOf = (candidate: SuspectPlacement): number => {
      const atTheirWorst = this.#suspectsToTry(candidate).filter(
        ({ key, amount }) => amount === worst.of(key),
      );
      const score = sum(atTheirWorst, ({ weight }) => weight);
      return this.#knownCulprits(candidate).length > 0 ? score / MASKED_PENALTY : score;
    };
    const remaining = this.#candidates.filter((candidate) => !this.#simulated.has(candidate));
    const best = greatest(remaining, scoreOf);
    return best && scoreOf(best) > 0 ? best : undefined;
  }

  /** From now on, one win clears a race for only some of a workload's pods. */
  stopRepeatingPartialRaces(): void {
    this.#repeatsPartialRaces = false;
  }

  /** Leaves a failure out of this pass, because no placement can change the answer under it. */
  drop({ turn }: AimedFailure): void {
    this.#candidates = this.#candidates.filter(({ failure }) => failure.turn !== turn);
  }

  /** `actual` is the placement that the run had at `atUs`, when the failure began. Only that is cleared or blamed. */
  record(
    candidate: SuspectPlacement,
    result: TrialResult,
    actual: SampledPlacement,
    atUs: Micros,
  ): PlacementTrial {
    this.#simulated.add(candidate);
    this.#runCount++;
    const meant = this.#openSuspects(candidate);

    const exposuresByPlace = this.#exposuresOf(actual);
    const suspects = this.#suspectsAmong(exposuresByPlace.get(candidate.place) ?? []);
    // If Pending pods have kept a Service down since before the failure, the run shows nothing about the other suspects.
    const isSpoilt = [...exposuresByPlace.values()].flat().some(isPending) && hidesRecovery(result);
    const tested = isSpoilt ? suspects.filter(isPending) : suspects;
    if (result.misses.length === 0) {
      this.#recordHarmless(tested, result);
      // A run that has cleared a lower amount on the side must not use up the attempts for the highest.
      this.#recordAttempts(meant.filter((suspect) => this.#harmless.isExceededBy(suspect)));
      return { ...candidate, ...result, family: this.family, culprits: [] };
    }
    this.#recordAttempts(meant);
    const hasCome = (suspect: PlaceExposure): boolean =>
      suspect.kind !== "preempted" || wasPreempted(suspect, result);
    const culprits = culpritsOf(suspects.some(hasCome) ? suspects.filter(hasCome) : suspects, result, atUs);
    this.#masked.raise(tested);
    this.#blamed.raise(culprits);
    return { ...candidate, ...result, family: this.family, culprits };
  }

  /** Returns the serious suspects of this pass that no run has had. A race counts while it has further placements. */
  untried(): UntriedSuspect[] {
    return this.#candidates.flatMap((candidate) => {
      const hasWonRace = ({ key, isRace }: PlaceExposure): boolean =>
        isRace === true && this.#raceWins.has(key) && this.#simulated.has(candidate);
      return this.#openSuspects(candidate)
        .filter((suspect) => isSerious(suspect) && this.#masked.isExceededBy(suspect) && !hasWonRace(suspect))
        .map((suspect) => ({ suspect, candidate }));
    });
  }

  #recordAttempts(suspects: readonly PlaceExposure[]): void {
    for (const { key } of suspects) increment(this.#attempts, key);
  }

  /** A race that was lost without harm needs no further run. */
  #recordHarmless(tested: readonly PlaceExposure[], result: TrialResult): void {
    for (const { key, isRace } of tested) if (isRace) increment(this.#raceWins, key);
    if (tested.some(isFatalRace)) this.#fatalRaceRunCount++;
    else if (tested.some(isCapacityRace)) this.#partialRaceRunCount++;
    this.#harmless.raise(
      tested.filter(
        (suspect) =>
          !suspect.isRace ||
          present(this.#raceWins.get(suspect.key), "its win was counted") >= this.#winsToClear(suspect) ||
          wasPreempted(suspect, result),
      ),
    );
  }

  #winsToClear(race: PlaceExposure): number {
    if (!isCapacityRace(race)) return PREEMPTION_WINS;
    return isFatal(race) || this.#repeatsPartialRaces ? RACE_WINS : 1;
  }

  /** Returns the open suspects on which this pass has not given up. A race that was won uses up no attempt. */
  #suspectsToTry(candidate: SuspectPlacement): PlaceExposure[] {
    return this.#openSuspects(candidate).filter(
      ({ key }) => (this.#attempts.get(key) ?? 0) < ATTEMPTS_MAX + (this.#raceWins.get(key) ?? 0),
    );
  }

  /**
   * Returns the suspects about which a run of the candidate could tell something new. A minor suspect that was masked is not
   * worth another run, and neither is one whose subject has a known culprit in the same placement.
   */
  #openSuspects(candidate: SuspectPlacement): PlaceExposure[] {
    const culprits = this.#knownCulprits(candidate);
    return candidate.suspects.filter(
      (suspect) =>
        this.#harmless.isExceededBy(suspect) &&
        this.#blamed.isExceededBy(suspect) &&
        (isSerious(suspect) || this.#masked.isExceededBy(suspect)) &&
        !culprits.some((culprit) => culprit !== suspect && culprit.of === suspect.of),
    );
  }

  /** Returns the suspects that are at least as bad as one on which a miss was blamed. */
  #knownCulprits({ suspects }: SuspectPlacement): PlaceExposure[] {
    return suspects.filter(({ key, amount }) => amount >= (this.#blamed.of(key) ?? Infinity));
  }

  #suspectsAmong(exposures: readonly PlaceExposure[]): PlaceExposure[] {
    return exposures.filter((exposure) => this.#harmless.isExceededBy(exposure));
  }

  #exposuresOf(placement: SampledPlacement): Map<string, PlaceExposure[]> {
    return this.#screening.exposuresOf(placement, this.family);
  }
}

/** The highest amount of each key among some exposures. */
class HighestAmounts {
  readonly #byKey = new Map<string, number>();

  constructor(exposures: readonly PlaceExposure[] = []) {
    this.raise(exposures);
  }

  of(key: string): number | undefined {
    return this.#byKey.get(key);
  }

  isExceededBy({ key, amount }: PlaceExposure): boolean {
    return amount > (this.#byKey.get(key) ?? 0);
  }

  raise(exposures: readonly PlaceExposure[]): void {
    for (const exposure of exposures)
      if (this.isExceededBy(exposure)) this.#byKey.set(exposure.key, exposure.amount);
  }
}

function isCapacityRace({ kind, isRace }: PlaceExposure): boolean {
  return kind === "unplaced" && isRace === true;
}

function isFatalRace(exposure: PlaceExposure): boolean {
  return isCapacityRace(exposure) && isFatal(exposure);
}

/**
 * The order of the replacements depends on the seed. Runs that share it tend to win or lose a race together, so that many of
 * them prove little more than one.
 */
function withRunSeed(placement: SampledPlacement, index: number): SampledPlacement {
  return placement.seed === undefined ? { ...placement, runSeed: `race-${index}` } : placement;
}

function increment(counts: Map<string, number>, key: string): void {
  counts.set(key, (counts.get(key) ?? 0) + 1);
}

/** Whether the run has had a Pending pod of the DaemonSet. The scheduler can also choose a node with other victims. */
function wasPreempted({ kind, of }: PlaceExposure, { run }: TrialResult): boolean {
  return (
    kind === "preempted" &&
    (run.conditions ?? []).some((row) => row.of === of && row.facts?.pending !== undefined)
  );
}

function isPending({ kind }: PlaceExposure): boolean {
  return kind === "pending";
}

/** Whether a Service with an objective was down before the failure. It then has no recovery to miss. */
function hidesRecovery({ run, results: { verdicts } }: TrialResult): boolean {
  return Object.entries(run.backends ?? {}).some(
    ([service, workloads]) =>
      verdicts.some(({ of }) => of === service || workloads.includes(of)) && wasDownBefore(run, service),
  );
}
