/**
 * Assigns the outages of one Service to failures, by experiment.
 *
 * The run without any failure shows which parts of an outage the failures added. The runs without one failure each then
 * show which of them a part needed. A run is skipped if its answer is certain: the runs are identical until a failure, so
 * a drop at its very instant is its own. What the failures leave unexplained is then tried on the steps of runbooks.
 */

import { present } from "../../base/assert.ts";
import type { CauseRow } from "../../base/metrics/causes.ts";
import { isDown } from "../../base/metrics/down.ts";
import type { Attribution, OutageRow } from "../../base/metrics/outages.ts";
import { shortLived } from "../../base/units/short-lived.ts";
import type { Micros } from "../../base/units/time.ts";
import type { UserRecord } from "../paired-runs.ts";
import { type AddedOutage, CHANCE_US } from "./added-outages.ts";
import { Comparisons } from "./comparisons.ts";
import type { Counterfactuals, Suspect } from "./counterfactuals.ts";
import {
  causesIn,
  dropsAt,
  isBelow,
  lastTimeAbove,
  levelBefore,
  type OutageRules,
  outagesOutside,
  overlap,
  type Stretch,
  type UserView,
} from "./outage-periods.ts";
import type { StepTrial } from "./step-trials.ts";
import type { TriedFailures } from "./tried-failures.ts";

export interface BlameContext {
  /** In order of time. */
  readonly suspects: readonly Suspect[];
  readonly tried: TriedFailures;
  readonly stepTrials: readonly StepTrial[];
  /** An outage that is over by this time is part of the set-up, if a step caused it. */
  readonly warmUpUs: Micros;
  readonly rules: OutageRules;
  /** A failure's first outage counts from the failure if it begins within this time. It decides no blame. */
  readonly detectionUs: Micros;
  /** If undefined, the caller knows that the success rates are steady without failures. */
  readonly runs: Counterfactuals | undefined;
  /** Whether to simulate even if the answer is certain. */
  readonly isReference: boolean;
}

/** A time that counts towards the RTO of a failure or a step. */
export interface Charge extends AddedOutage {
  readonly suspect: Suspect;
  /** Set if the failure is not to blame, but only holds an outage that must count somewhere. */
  readonly isUnattributed?: true;
}

export interface BlamedOutage extends Stretch, Pick<OutageRow, "attribution" | "hides"> {
  readonly charges: readonly Charge[];
}

export class ServiceBlame {
  readonly own: UserView;
  readonly outages: readonly BlamedOutage[];
  /** The failures of the causes that the simulation did not trace to one. */
  readonly failureOfCause = new Map<CauseRow, Suspect>();
  readonly #context: BlameContext;
  readonly #compared: Comparisons;
  readonly #comparedWith: (trial: StepTrial) => Comparisons;
  readonly #charges = new Map<Suspect, Charge[]>();

  /** `viewOf` selects the Service in the record of a run. */
  constructor(record: UserRecord, viewOf: (record: UserRecord) => UserView, context: BlameContext) {
    this.#compared = new Comparisons(record, viewOf, context.suspects, context.rules);
    const byTrial = new Map<StepTrial, Comparisons>();
    this.#comparedWith = shortLived((trial) =>
      byTrial.getOrInsertComputed(trial, () => new Comparisons(record, viewOf, trial.steps, context.rules)),
    );
    this.#context = context;
    this.own = this.#compared.own;
    this.outages = this.#compared.outages.map((outage) => this.#blame(outage));
  }

  /** In order of time. */
  chargesOf(suspect: Suspect): readonly Charge[] {
    return this.#charges.get(suspect) ?? [];
  }

  #blame(outage: Stretch): BlamedOutage {
    const { parts, charges: own } = this.#blameFailures(outage);
    const hides = this.#hiddenIn(outage, own);
    const ofSteps = this.#blameSteps(outage, [...parts, ...own]);
    const charges = [...own.map((one) => this.#prolonged(one, ofSteps)), ...ofSteps];
    return {
      ...outage,
      charges,
      attribution: own.length === 0 && ofSteps.length > 0 ? "step" : attributionOf(parts, charges),
      ...(hides.length > 0 && { hides }),
    };
  }

  #blameFailures(outage: Stretch): { parts: readonly Stretch[]; charges: readonly Charge[] } {
    const firstUs = this.#context.suspects[0]?.atUs ?? Infinity;
    if (firstUs >= outage.untilUs) return { parts: [], charges: [] };
    const runs = this.#needsNoControl(outage) ? undefined : this.#context.runs;
    const parts = runs
      ? this.#compared.addedByAll(runs, outage)
      : this.#compared.belowLevelAt(Math.max(firstUs, outage.fromUs), outage);
    const charges = parts
      .filter((part) => !this.#isPlanned(part))
      .flatMap((part) => {
        const own = this.#chargesFor(part);
        for (const one of own) this.#add(one);
        this.#labelCauses(part, own, runs?.without(this.#context.suspects));
        return own;
      });
    return { parts, charges };
  }

  #add(charge: Charge): void {
    this.#charges.set(charge.suspect, [...this.chargesOf(charge.suspect), charge]);
  }

  /** Tries the steps from the last to the first, for as long as some harm after them is unexplained. */
  #blameSteps(outage: Stretch, explained: readonly Stretch[]): Charge[] {
    const { stepTrials, rules, warmUpUs } = this.#context;
    const charges: Charge[] = [];
    for (const trial of outage.untilUs > warmUpUs ? stepTrials.toReversed() : []) {
      const { steps, runs } = trial;
      const { atUs } = present(steps[0], "a trial has a step");
      if (atUs >= outage.untilUs) continue;
      const open = outagesOutside(this.own.history, outage, [...explained, ...charges], rules).filter(
        (one) => one.untilUs > atUs && !this.#isPlanned(one),
      );
      if (open.length === 0) break;
      const compared = this.#comparedWith(trial);
      for (const part of compared.addedByAll(runs, outage)) {
        if (this.#isPlanned(part) || !open.some((one) => overlap(one, part))) continue;
        const suspect = present(
          steps.findLast((one) => one.atUs <= part.fromUs),
          "the runs are identical until the first step",
        );
        const charge = { ...part, suspect, fromUs: this.#startUnder(suspect, part) };
        this.#add(charge);
        charges.push(charge);
        for (const row of this.own.causes) {
          const isOwn = overlap(row, part) && row.fromUs + rules.lagUs >= suspect.atUs;
          if (!isOwn || row.failure !== undefined || this.failureOfCause.has(row)) continue;
          if (row.untilUs >= suspect.atUs && !compared.occursIn(runs.without(steps), row))
            this.failureOfCause.set(row, suspect);
        }
      }
    }
    return charges.sort((a, b) => a.fromUs - b.fromUs);
  }

  /** A Service has not recovered from a failure if a step takes it down before the hold time has passed. */
  #prolonged(charge: Charge, ofSteps: readonly Charge[]): Charge {
    const { recoveryHoldUs } = this.#context.rules;
    const untilUs = ofSteps.reduce(
      (lastUs, { opening, untilUs: ownUs }) =>
        opening.fromUs > charge.fromUs && opening.fromUs < lastUs + recoveryHoldUs
          ? Math.max(lastUs, ownUs)
          : lastUs,
      charge.untilUs,
    );
    if (untilUs === charge.untilUs) return charge;
    const longer = { ...charge, untilUs };
    const all = this.chargesOf(charge.suspect);
    this.#charges.set(charge.suspect, all.with(all.indexOf(charge), longer));
    return longer;
  }

  /** Returns the failures whose lost pods failed requests while the Service was down anyway. */
  #hiddenIn(outage: Stretch, charges: readonly Stretch[]): string[] {
    const hidden = causesIn(this.own, outage, this.#context.rules).filter((row) => {
      const lengthUs = row.untilUs - row.fromUs;
      const isCounted = charges.some((one) => overlap(one, row));
      return (
        lengthUs > CHANCE_US && !isCounted && isDown(levelBefore(this.own.history, row.untilUs, lengthUs))
      );
    });
    return [...new Set(hidden.flatMap(({ failure }) => failure ?? []))];
  }

  /** Whether a failure met a healthy Service, and no other cause joined it. Stale endpoints end any wait for a pod. */
  #needsNoControl(outage: Stretch): boolean {
    const { rules, isReference } = this.#context;
    // The demand of a load model can change in the same step as the failure.
    const isLinked = ({ failure, kind, fromUs }: CauseRow): boolean =>
      failure !== undefined || kind === "staleEndpoints" || (rules.lagUs === 0 && fromUs === outage.fromUs);
    return (
      !isReference &&
      !isBelow(levelBefore(this.own.history, outage.fromUs), 1, rules) &&
      this.#compared.atStartOf(outage).length > 0 &&
      causesIn(this.own, outage, rules).every(isLinked)
    );
  }

  /** An operator who moves a primary that serves has chosen to pause its writes. */
  #isPlanned(part: Stretch): boolean {
    const causes = causesIn(this.own, part, this.#context.rules);
    const pauses = causes.filter(({ facts }) => facts?.outage === "manualFailover");
    const pausedUs = pauses.reduce((sum, { fromUs, untilUs }) => sum + untilUs - fromUs, 0);
    return (
      pauses.some(({ fromUs }) => fromUs <= part.fromUs) && part.untilUs - part.fromUs <= pausedUs + CHANCE_US
    );
  }

  #chargesFor(part: AddedOutage): Charge[] {
    const begun = this.#context.suspects.filter(({ atUs }) => atUs < part.untilUs);
    const earlier = begun.filter(({ atUs }) => atUs <= part.fromUs);
    const runs = this.#runsFor(part);
    const isUnconfirmed = runs !== undefined && this.#compared.isUnconfirmed(runs, part.opening);
    const effects = isUnconfirmed
      ? this.#effectsOn(part, begun.slice(earlier.length), undefined)
      : begun.length === 1
        ? begun.map((suspect) => ({ ...part, suspect }))
        : this.#effectsOn(part, begun, runs);
    const isStart = (one: Stretch): boolean => one.fromUs <= part.fromUs + CHANCE_US;
    let starters = earlier.filter((suspect) =>
      effects.some((one) => one.suspect === suspect && isStart(one)),
    );
    // If each of several failures suffices, none of them is needed.
    if (starters.length === 0 && runs !== undefined && !isUnconfirmed)
      starters = earlier.filter((suspect) => {
        if (!this.#context.tried.suspects.has(suspect)) return false;
        const others = earlier.filter((one) => one !== suspect);
        return others.length === 0 || !this.#compared.addedBy(others, runs, part).some(isStart);
      });
    const latest = present(earlier.at(-1), "the runs are identical until the first failure");
    // An outage that is not attributed counts as long as it would under any failure that is in effect.
    const possible = [...earlier.filter(({ overUs }) => overUs >= part.fromUs), latest];
    const first =
      starters.at(-1) ??
      possible.reduce((a, b) => (this.#startUnder(b, part) <= this.#startUnder(a, part) ? b : a));
    const fromUs = isUnconfirmed ? part.fromUs : this.#startUnder(first, part);
    return [
      ...(starters.length === 0 ? [{ ...part, fromUs, suspect: first, isUnattributed: true as const }] : []),
      ...starters.map((suspect) => ({ ...part, suspect, fromUs })),
      ...effects
        .filter(({ suspect }) => !starters.includes(suspect))
        .map((one) => ({
          ...one,
          fromUs: Math.max(fromUs, one.suspect.atUs),
          untilUs: Math.min(one.untilUs, part.untilUs),
        })),
    ];
  }

  /** Returns the times for which each failure made the part worse. */
  #effectsOn(part: AddedOutage, begun: readonly Suspect[], runs: Counterfactuals | undefined): Charge[] {
    const { rules, tried, isReference } = this.#context;
    const [atStart, traced] = [this.#compared.atStartOf(part), this.#compared.tracedIn(part)];
    const tracedUs = new Set(begun.flatMap(({ failure, atUs }) => (traced.has(failure) ? atUs : [])));
    const effectsOf = (suspect: Suspect): readonly AddedOutage[] => {
      const { atUs, overUs, failure } = suspect;
      const isSoleStart = atStart.length === 1 && atStart[0] === suspect;
      const isTried = runs !== undefined && tried.suspects.has(suspect);
      if (isSoleStart && !(isReference && isTried)) return [part];
      // A failure that is over has decided where the pods are, as chance has. That is no part in the harm of the next.
      if (atStart.length > 0 && overUs < part.fromUs - rules.lagUs && !traced.has(failure)) return [];
      if (isTried) return this.#compared.addedBy([suspect], runs, part);
      if (!traced.has(failure) && tracedUs.has(atUs)) return [];
      if (atUs <= part.fromUs) return traced.has(failure) || atStart.includes(suspect) ? [part] : [];
      return traced.has(failure) || dropsAt(this.own.history, atUs, rules)
        ? this.#compared.belowLevelAt(atUs, part).slice(0, 1)
        : [];
    };
    const effects = begun.flatMap((suspect) => effectsOf(suspect).map((one) => ({ ...one, suspect })));
    if (runs === undefined || effects.every(({ suspect }) => suspect === effects[0]?.suspect)) return effects;
    return effects.filter(
      (one) =>
        !tried.suspects.has(one.suspect) ||
        traced.has(one.suspect.failure) ||
        this.#compared.atStartOf(one).includes(one.suspect) ||
        this.#compared.isRepeatable([one.suspect], runs, one),
    );
  }

  /** Returns from when a part counts. That includes the outage which it prolongs, and the time to detect the failure. */
  #startUnder(suspect: Suspect, { fromUs }: Stretch): Micros {
    const { history } = this.own;
    const lastUs = this.chargesOf(suspect).at(-1)?.untilUs ?? -1;
    const rate = levelBefore(history, fromUs + 1, 1);
    const sinceUs = Math.max(suspect.atUs, lastUs, lastTimeAbove(history, fromUs, rate));
    const isDetecting = (us: Micros): boolean =>
      us > lastUs && sinceUs >= us && sinceUs < us + this.#context.detectionUs;
    return suspect.impactsUs.some(isDetecting) ? suspect.atUs : sinceUs;
  }

  /** A cause that the control run lacks follows from the latest failure that it needs, or else from the first to blame. */
  #labelCauses(part: Stretch, charges: readonly Charge[], control: UserRecord | undefined): void {
    const { lagUs } = this.#context.rules;
    const [runs, atStart] = [this.#runsFor(part), this.#compared.atStartOf(part)];
    for (const row of this.own.causes) {
      if (row.failure !== undefined || !overlap(row, { ...part, fromUs: part.fromUs - lagUs })) continue;
      if (control !== undefined && this.#compared.occursIn(control, row)) continue;
      const blamed = charges
        .filter((one) => !one.isUnattributed && one.untilUs > row.fromUs)
        .flatMap(({ suspect }) => (suspect.atUs <= Math.min(row.fromUs + lagUs, row.untilUs) ? suspect : []))
        .sort((a, b) => a.atUs - b.atUs);
      const isNeeded = (one: Suspect): boolean =>
        runs === undefined || !this.#context.tried.suspects.has(one)
          ? one.atUs >= row.fromUs - lagUs
          : !this.#compared.occursIn(runs.without([one]), row);
      const suspect = blamed.findLast((one) => one === blamed[0] || atStart.includes(one) || isNeeded(one));
      if (suspect !== undefined) this.failureOfCause.set(row, suspect);
    }
  }

  /** Returns undefined if too many failures precede the part to try each. */
  #runsFor({ fromUs }: Stretch): Counterfactuals | undefined {
    const { tried, runs } = this.#context;
    return fromUs < tried.untilUs ? runs : undefined;
  }
}

function attributionOf(parts: readonly Stretch[], charges: readonly Charge[]): Attribution {
  if (charges.length === 0) return parts.length === 0 ? "anyway" : "planned";
  if (charges.some(({ isUnattributed }) => isUnattributed)) return "notAttributed";
  return new Set(charges.map(({ suspect }) => suspect)).size > 1 ? "together" : "failure";
}
