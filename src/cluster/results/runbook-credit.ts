/**
 * Finds the step of a runbook that ended an outage, by simulating the run again with fewer steps.
 *
 * The first paired run drops all steps during the outage at once, so that two runbooks cannot stand in for each other.
 * If that changes the outage, steps are dropped from the end until it is longer. A step is never dropped without the
 * later ones of its execution, which may depend on it.
 */
import { present } from "../../base/assert.ts";
import type { RunbookRun, RunbookStep } from "../../base/metrics/runbooks.ts";
import { isStep } from "../../base/step-kinds.ts";
import { DAY, MINUTE, type Micros, SECOND } from "../../base/units/time.ts";
import { CHANCE_US } from "../attribution/added-outages.ts";
import type { Model } from "../model/model.ts";
import type { PairedRuns } from "../paired-runs.ts";
import {
  type ComparedRun,
  comparedRun,
  type Period,
  type PeriodLength,
  stepPeriod,
} from "./paired-periods.ts";

/** A step that acted during an outage. */
export interface Action {
  readonly runbook: RunbookRun;
  readonly step: RunbookStep;
  readonly doneUs: Micros;
}

export interface Credit {
  /** The steps up to the one that ended the outage, in the order in which they were done. Empty if that is not known. */
  readonly actions: readonly Action[];
  /** Whether the outage, or else the step `waiting`, lasts longer if the execution of `action` stops before it. */
  needs(action: Action, waiting?: Omit<Action, "doneUs">): boolean;
}

/**
 * Even an idle step changes the random delays that follow it. A saving therefore has to recur with other delays, until
 * the savings add up to `SURE_US` or it has shown in `SAMPLES_MAX` pairs of runs.
 */
const SURE_US = 3 * MINUTE;
const SAMPLES_MAX = 8;
/** The proxies sync once a second, so the smallest shift can move a recovery by that much. */
const SAVING_MIN_US = 1.5 * SECOND;

/** The limits on the paired runs of one run: their number, and their total length, in lengths of the run or at least in time. */
const BUDGET = { runs: 96, lengths: 4, atLeastUs: 10 * DAY };

const WITHOUT_STEPS: Credit = { actions: [], needs: () => false };

export class RunbookCredit {
  readonly #model: Pick<Model, "actors" | "horizonUs" | "reseededUs">;
  readonly #actual: ComparedRun;
  readonly #paired: PairedRuns;
  readonly #runs = new Map<string, ComparedRun>();
  readonly #spent = { runs: 0, us: 0 };
  #refusedRuns = 0;
  #withoutSteps: ComparedRun | undefined;

  constructor(
    model: Pick<Model, "actors" | "horizonUs" | "reseededUs">,
    actual: ComparedRun,
    paired: PairedRuns,
  ) {
    this.#model = model;
    this.#actual = actual;
    this.#paired = paired;
  }

  /** Returns undefined if no runbook ended the outage. Ask for the longest outage first, whose runs serve the others. */
  of(outage: Period, needsSteps: boolean): Credit | undefined {
    const all = actionsIn(this.#actual.runbooks, outage);
    if (all.length === 0) return undefined;
    const refusedBefore = this.#refusedRuns;
    const isLonger = (kept: readonly Action[], than: readonly Action[], period = outage): boolean =>
      isSurelyLonger((sample) => {
        const endUs = this.#endFor(outage);
        return [kept, than].map((one) => {
          const run = this.#runWith(one, all, outage, sample);
          return run && period.measure(run, endUs);
        });
      });
    if (!needsSteps && isLonger([], all)) return WITHOUT_STEPS;
    const actions = upToLastNeeded(all, isLonger);
    if (this.#refusedRuns > refusedBefore)
      return this.#differsWithoutSteps(outage) ? WITHOUT_STEPS : undefined;
    if (actions.length === 0) return undefined;
    const needs: Credit["needs"] = (action, waiting) => {
      const from = actions.indexOf(action);
      const kept = actions.filter((one, index) => index < from || one.runbook !== action.runbook);
      return isLonger(
        kept,
        actions,
        waiting && stepPeriod(waiting.runbook, waiting.step, this.#actual.runbooks),
      );
    };
    return { actions, needs };
  }

  #endFor({ untilUs }: Period): Micros {
    return Math.min(untilUs + SURE_US, this.#model.horizonUs);
  }

  /** Beyond the budget, one run without any step decides. */
  #differsWithoutSteps(outage: Period): boolean {
    this.#withoutSteps ??= this.#simulate(() => 0, this.#model.horizonUs);
    const actual = outage.measure(this.#actual, this.#endFor(outage));
    const unaided = outage.measure(this.#withoutSteps, this.#endFor(outage));
    return (
      Math.abs(unaided.lengthUs - actual.lengthUs) >= CHANCE_US || unaided.needsRepair !== actual.needsRepair
    );
  }

  /** Returns undefined if the budget is spent. The steps before the outage stay, and those after it are dropped. */
  #runWith(kept: readonly Action[], all: readonly Action[], outage: Period, sample: number) {
    if (sample === 0 && kept.length === all.length) return this.#actual;
    const dropped = new Set(all.filter((one) => !kept.includes(one)).map(({ step }) => step));
    const limitOf = ({ steps }: RunbookRun): number => {
      const first = steps.findIndex((step) => dropped.has(step));
      return (
        1 + steps.slice(0, first < 0 ? undefined : first).findLastIndex((step) => hasActed(step, outage))
      );
    };
    const fromUs = all.reduce((first, { step }) => Math.min(first, step.actedUs ?? first), Infinity);
    const addedUs = sample > 0 ? [fromUs - sample] : [];
    const key = JSON.stringify([this.#actual.runbooks.map(limitOf), addedUs]);
    const known = this.#runs.get(key);
    const endUs = this.#endFor(outage);
    if (known !== undefined && known.endUs >= endUs) return known;
    const budgetUs = Math.max(BUDGET.atLeastUs, BUDGET.lengths * this.#model.horizonUs);
    if (this.#spent.runs >= BUDGET.runs || this.#spent.us + endUs > budgetUs) {
      this.#refusedRuns++;
      return undefined;
    }
    const run = this.#simulate(limitOf, endUs, addedUs);
    this.#runs.set(key, run);
    return run;
  }

  #simulate(
    limitOf: (one: RunbookRun) => number,
    endUs: Micros,
    addedUs: readonly Micros[] = [],
  ): ComparedRun {
    this.#spent.runs++;
    this.#spent.us += endUs;
    const actors = this.#model.actors.map((actor) => ({
      ...actor,
      stepLimits: this.#actual.runbooks.filter((one) => one.actor === actor.name).map(limitOf),
    }));
    const simulated = this.#paired.simulate(
      { actors, reseededUs: [...(this.#model.reseededUs ?? []), ...addedUs] },
      endUs,
    );
    return comparedRun(simulated.results(0), simulated.recorder.serviceHistories(), endUs);
  }
}

function hasActed({ kind, actedUs = Infinity }: RunbookStep, { untilUs }: Period): boolean {
  return actedUs <= untilUs && !isStep(kind, "passive");
}

/** Routine work that began before the outage is part of the state that the failure met. */
function actionsIn(runbooks: readonly RunbookRun[], outage: Period): Action[] {
  const { fromUs, untilUs } = outage;
  return runbooks
    .flatMap((runbook) =>
      runbook.steps.flatMap((step) => {
        const { kind, actedUs = Infinity, endUs, refusal } = step;
        const doneUs = Math.min(endUs ?? untilUs, untilUs);
        const isDuring = hasActed(step, outage) && (isStep(kind, "routine") ? actedUs : doneUs) >= fromUs;
        return isDuring && refusal === undefined ? { runbook, step, doneUs } : [];
      }),
    )
    .sort((a, b) => a.doneUs - b.doneUs);
}

/** `isLonger` compares the outages of the runs with two sets of actions. */
function upToLastNeeded(
  all: readonly Action[],
  isLonger: (kept: readonly Action[], than: readonly Action[]) => boolean,
): readonly Action[] {
  const hasHelped = isLonger([], all);
  // A runbook can also prolong an outage and then end it, as with a fence and a promotion.
  if (!hasHelped && (all.length < 2 || !isLonger(all, []))) return [];
  let [tooFew, enough] = [0, all.length];
  for (let stride = 1; enough - tooFew > 1; stride *= hasHelped ? 2 : 1) {
    const count = Math.max(enough - stride, (tooFew + enough) >> 1);
    if (isLonger(all.slice(0, count), all)) tooFew = count;
    else enough = count;
  }
  if (!hasHelped && tooFew === 0) return [];
  const needed = all.slice(0, enough);
  const { runbook } = present(needed.at(-1), "a step has changed the outage");
  const others = needed.filter((one) => one.runbook !== runbook);
  // The step may only have undone an earlier one of its own runbook, such as a cordon.
  const isIdle = others.length > 0 && !isLonger(others, all) && !isLonger(all, others);
  return isIdle
    ? upToLastNeeded(others, (kept, than) => isLonger(kept, than === others ? all : than))
    : needed;
}

/** To wait for a repair counts as longer, because it was luck that the repair came so soon. */
export function isSurelyLonger(pairOf: (sample: number) => readonly (PeriodLength | undefined)[]): boolean {
  let totalUs = 0;
  for (let sample = 0; sample < SAMPLES_MAX && totalUs < SURE_US; sample++) {
    const [first, second] = pairOf(sample);
    if (first === undefined || second === undefined) return false;
    // With other delays, the outage can outlast both runs. That does not show that it would end without the steps.
    if (sample > 0 && first.isOngoing && second.isOngoing) continue;
    const savingUs = first.lengthUs - second.lengthUs;
    if (savingUs < SAVING_MIN_US && (!first.needsRepair || second.needsRepair)) return false;
    totalUs += Math.abs(savingUs);
  }
  return true;
}
