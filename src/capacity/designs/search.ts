/**
 * Finds the cheapest design that passes, without trying the dearer ones.
 *
 * The assessment of a design is a sequence of steps: arithmetic, a bound on its price, its size, and the stages of its
 * trials. Each step can only raise what the design is known to cost. The search always advances the design that may
 * still be the cheapest, so the first one to finish all its steps is the answer. An assessment does not depend on that
 * of any other design, so the result is the same as if all of them were finished. A later search with other bounds
 * also uses the trials of the earlier ones.
 *
 * Within a stage, the failure that rejected the most similar design is tried first, and the others are left out if it
 * rejects this one too. The stages keep their order, because an earlier one can add nodes, with which the same failure
 * may end differently.
 */

import type { Risk } from "../../assessment/challenge/risks.ts";
import type { ScenarioResults } from "../../assessment/scenario-results.ts";
import { assert, present } from "../../base/assert.ts";
import type { ClassifiedFailure } from "../../base/failures/failure-selectors.ts";
import { sumOf } from "../../base/units/lists.ts";
import { clustersOf } from "../../cluster/model/clusters.ts";
import { controlPlanePricePerHour, externalPricePerHour } from "../../cluster/model/prices.ts";
import { BadInput } from "../../experiments/input/bad-input.ts";
import type { Scenario } from "../../scenario/schema/scenario.ts";
import { currentCounts } from "../pools.ts";
import { certainMisses } from "./arithmetic.ts";
import type { DesignBasis } from "./basis.ts";
import { candidatesOf, type LayoutOmission } from "./candidates.ts";
import { type Design, type DesignNodes, TODAY } from "./design.ts";
import { controlPlanes, scenarioOf } from "./design-scenario.ts";
import type { Goal } from "./goal.ts";
import {
  type Bounds,
  type DesignMiss,
  lastingMisses,
  missesIn,
  shortFailures,
  unmeasured,
} from "./misses.ts";
import { DesignRejections } from "./rejections.ts";
import type { Sizer } from "./sizes.ts";
import type { DesignTrial } from "./trial.ts";
import {
  LAST_STAGE,
  type Retrial,
  STAGES,
  type TrialCase,
  type TrialRunner,
  type TrialStage,
} from "./trial-runner.ts";

/** What is known about a design. */
export interface RatedDesign {
  readonly design: Design;
  /** `open` means that the search did not need to finish it. */
  readonly result: "passes" | "fails" | "open";
  /** The hourly price. Without `nodes`, it is only a lower bound. */
  readonly price: number;
  readonly nodes: DesignNodes | undefined;
  /** The last stage that was simulated. */
  readonly stage: TrialStage | undefined;
  readonly trials: readonly DesignTrial[];
  /** The failures of that stage that were left out, because another had rejected the design. */
  readonly untried: readonly ClassifiedFailure[];
  readonly misses: readonly DesignMiss[];
}

export interface DesignSearchResult {
  readonly best: RatedDesign | undefined;
  /** In the order of the designs. */
  readonly all: readonly RatedDesign[];
}

/** One size of a design, with the stages that it has begun. */
interface SizeAttempt {
  readonly design: Design;
  readonly nodes: DesignNodes;
  readonly scenario: Scenario;
  readonly stages: (readonly TrialCase[])[];
}

/** A design that passes this many suspected failures of a stage gets the others in one batch. */
const SUSPECTS_MAX = 2;
/** The number of waiting designs from which a trial may fill a batch. */
const WAITING_MAX = 2;

/** How often a design gets more nodes, because a run leaves pods Pending that the placement had a node for. */
const RAISES_MAX = 10;

export class DesignSearch {
  readonly goal: Goal;
  readonly designs: readonly Design[];
  readonly omitted: readonly LayoutOmission[];
  /** The designs that have passed their trials, but miss on another placement. They fail under any bounds. */
  readonly refuted = new Map<Design, Risk>();
  readonly #basis: DesignBasis;
  readonly #sizer: Sizer;
  readonly #runner: TrialRunner;
  readonly #attempts = new Map<string, SizeAttempt>();
  readonly #trials = new Map<TrialCase, DesignTrial>();
  readonly #rejections = new DesignRejections();

  constructor(basis: DesignBasis, goal: Goal, sizer: Sizer, runner: TrialRunner) {
    this.goal = goal;
    ({ designs: this.designs, omitted: this.omitted } = candidatesOf(basis, goal));
    this.#basis = basis;
    this.#sizer = sizer;
    this.#runner = runner;
  }

  /** A design passes once it has been through the stage `last`. Among equal prices, the earlier design wins. `below` limits the hourly price. */
  async cheapest(
    bounds: Bounds,
    last: TrialStage,
    { designs = this.designs, below = Infinity } = {},
  ): Promise<DesignSearchResult> {
    let waiting: readonly Design[] = [];
    const entries = designs.map((design) => ({
      steps: this.#steps(design, bounds, last, () => waiting),
      known: open(design, 0),
    }));
    for (;;) {
      const [next, ...others] = entries
        .filter(({ known }) => known.result !== "fails" && known.price < below)
        .sort((a, b) => a.known.price - b.known.price);
      if (next === undefined || next.known.result === "passes") {
        this.#runner.estimate(0);
        return { best: next?.known, all: entries.map(({ known }) => known) };
      }
      waiting = others.slice(0, WAITING_MAX).map(({ known }) => known.design);
      next.known = this.unlessRefuted((await next.steps.next()).value);
    }
  }

  unlessRefuted(known: RatedDesign): RatedDesign {
    const risk = known.result === "passes" && this.refuted.get(known.design);
    return risk ? { ...known, result: "fails", misses: [{ kind: "placement", risk }] } : known;
  }

  /** The reference for {@link cheapest}: it simulates the design, whatever arithmetic and the other designs show. */
  async simulated(design: Design, bounds: Bounds, last: TrialStage): Promise<RatedDesign> {
    return this.#finished(this.#steps(design, bounds, last));
  }

  /** Takes a changed design through all stages. It starts with the nodes of `base`, and can get more. */
  confirmed(design: Design, base: RatedDesign, bounds: Bounds): Promise<RatedDesign> {
    return this.#finished(this.#steps(design, bounds, LAST_STAGE, () => [], base.nodes));
  }

  /** Repeats trials with a changed design on the nodes of `base`. Returns the new ones for each, with their runs. */
  async retried(
    design: Design,
    base: RatedDesign,
    trials: readonly DesignTrial[],
  ): Promise<[DesignTrial, Retrial[]][]> {
    const nodes = present(base.nodes, "a simulated design has nodes");
    const scenario = scenarioOf(design, nodes, this.#basis, this.goal);
    const cases: [DesignTrial, TrialCase[]][] = [];
    for (const trial of trials) {
      const { stage } = this.#caseOf(trial);
      const own = await this.#runner.casesOf({ scenario, goal: this.goal, stage });
      // Nodes are chosen by the pods that they hold, which a change can alter.
      const same = own.find(({ failure }) => failure.name === trial.failure.name);
      cases.push([trial, same ? [same] : own]);
    }
    const retrials = new Map<TrialCase, Retrial>();
    await this.#runner.run(
      cases.flatMap(([, own]) => own),
      "fixes",
      retrials,
    );
    return cases.map(([old, own]) => [old, own.flatMap((one) => retrials.get(one) ?? [])]);
  }

  /** Repeats a trial, because its runs were not kept. */
  resultsOf(trial: DesignTrial): Promise<ScenarioResults> {
    return this.#runner.resultsOf(this.#caseOf(trial));
  }

  async trialsOfToday(last: TrialStage): Promise<readonly DesignTrial[]> {
    const attempt = this.#attemptOf(TODAY, this.#nodesToday());
    await this.#tryAll(attempt, last);
    return this.#trialsOf(attempt.stages.flat());
  }

  /** Tries today's design under the failures that take the home site, in the remaining stages. */
  async furtherHomeLosses(): Promise<DesignTrial[]> {
    const { scenario, stages } = this.#attemptOf(TODAY, this.#nodesToday());
    const cases: TrialCase[] = [];
    for (const stage of STAGES.slice(stages.length))
      cases.push(...(await this.#runner.casesOf({ scenario, goal: this.goal, stage })));
    return this.#runner.run(
      cases.filter(({ losesHome }) => losesHome),
      "today's capacity",
    );
  }

  /** Adds to a design that failed early what a table needs: its price, and its trials up to the stage `last`. */
  async completed(known: RatedDesign, last: TrialStage): Promise<RatedDesign> {
    const { design } = known;
    if (
      known.result !== "fails" ||
      known.misses.some(({ kind }) => ["invalid", "unsized", "unluckyOrder", "placement"].includes(kind))
    )
      return known;
    try {
      const nodes = known.nodes ?? (await this.#nodesOf(design));
      if ("obstacle" in nodes) return known;
      const attempt = this.#attemptOf(design, nodes);
      await this.#tryAll(attempt, last);
      const tried = this.#assessmentOf(attempt, this.goal.objectives);
      // Arithmetic names the cause, and the trials only its effects.
      return {
        ...tried,
        result: "fails",
        misses: known.nodes === undefined ? [...known.misses, ...tried.misses] : tried.misses,
      };
    } catch (error) {
      if (error instanceof BadInput) return known;
      throw error;
    }
  }

  async #finished(steps: AsyncGenerator<RatedDesign, RatedDesign>): Promise<RatedDesign> {
    let step = await steps.next();
    while (!step.done) step = await steps.next();
    this.#runner.estimate(0);
    return step.value;
  }

  /** `waiting` returns the designs whose turn is next. Without it, no shortcut is taken. */
  async *#steps(
    design: Design,
    bounds: Bounds,
    last: TrialStage,
    waiting?: () => readonly Design[],
    start?: DesignNodes,
  ): AsyncGenerator<RatedDesign, RatedDesign> {
    const fails = (misses: readonly DesignMiss[]): RatedDesign => ({
      ...open(design, 0),
      result: "fails",
      misses,
    });
    const certain = waiting ? certainMisses(design, this.#basis, this.goal, bounds) : [];
    if (certain.length > 0) return fails(certain);
    try {
      if (design.layout !== "today")
        yield open(
          design,
          this.#priceOf(design, { standing: {}, added: {} }, await this.#sizer.bound(design, this.goal)),
        );
      const sized = start ?? (await this.#nodesOf(design));
      if ("obstacle" in sized) return fails([{ kind: "unsized", ...sized }]);
      let nodes = sized;
      const shortages: string[] = [];
      for (;;) {
        yield { ...open(design, this.#priceOf(design, nodes)), nodes };
        const known = await this.#decide(this.#attemptOf(design, nodes), bounds, last, waiting?.());
        if (design.layout === "today" && known.result === "passes") {
          const placement = await this.#sizer.unluckyToday(this.goal, nodes);
          return placement
            ? { ...known, result: "fails", misses: [{ kind: "unluckyOrder", placement }] }
            : known;
        }
        const short = shortages.length < RAISES_MAX && this.#shortage(known, bounds);
        if (!short) return known;
        const times = shortages.filter((name) => name === short.failure.name).length;
        shortages.push(short.failure.name);
        const more = await this.#sizer.raised(design, this.goal, nodes, short, times);
        if (more === undefined) return known;
        // Another capacity is sized anew, so the earlier shortages say nothing about it.
        if (more.capacity !== nodes.capacity) shortages.length = 0;
        nodes = more;
      }
    } catch (error) {
      // Today's design is the user's own input, whose errors are not a result.
      if (!(error instanceof BadInput) || design.layout === "today") throw error;
      return fails([{ kind: "invalid", errors: error.lines }]);
    }
  }

  async #nodesOf(design: Design): ReturnType<Sizer["nodes"]> {
    return design.layout === "today" ? this.#nodesToday() : this.#sizer.nodes(design, this.goal);
  }

  #nodesToday(): DesignNodes {
    return { standing: currentCounts(this.#basis.opened.parsed.scenario), added: {} };
  }

  #attemptOf(design: Design, nodes: DesignNodes): SizeAttempt {
    const key = JSON.stringify([this.designs.indexOf(design), nodes]);
    const attempt = this.#attempts.get(key) ?? {
      design,
      nodes,
      scenario: scenarioOf(design, nodes, this.#basis, this.goal),
      stages: [],
    };
    // A design with fixes has no index, and is assessed only once.
    if (!design.fixes) this.#attempts.set(key, attempt);
    return attempt;
  }

  /** Simulates one size of a design until it has failed a stage, or has passed the stage `last`. */
  async #decide(
    attempt: SizeAttempt,
    bounds: Bounds,
    last: TrialStage,
    waiting?: readonly Design[],
  ): Promise<RatedDesign> {
    for (;;) {
      const known = this.#assessmentOf(attempt, bounds);
      const failure = rejectingFailure(known, bounds);
      if (waiting && known.stage && failure !== undefined) {
        this.#rejections.add(attempt.design, known.stage, failure);
        return known;
      }
      if (known.untried.length > 0) {
        this.#runner.estimate(this.#runsToPass(attempt, last));
        const own = waiting ? this.#nextCases(attempt) : this.#untried(attempt);
        await this.#run(attempt, await this.#filled(own, waiting ?? [], bounds));
      } else if (known.misses.length > 0 || attempt.stages.length > STAGES.indexOf(last)) return known;
      else await this.#beginStage(attempt);
    }
  }

  /** The search ends after these runs if the design passes, which is the best estimate that it has. */
  #runsToPass(attempt: SizeAttempt, last: TrialStage): number {
    const { scenario, stages } = attempt;
    const laterStages = STAGES.slice(stages.length, STAGES.indexOf(last) + 1);
    return (
      sumOf(this.#untried(attempt), ({ rounds }) => rounds.length) +
      sumOf(laterStages, (stage) => this.#runner.expectedRuns({ scenario, goal: this.goal, stage }))
    );
  }

  #nextCases(attempt: SizeAttempt): TrialCase[] {
    const untried = this.#untried(attempt);
    const tried = this.#trialsOf(attempt.stages.at(-1) ?? []);
    const suspect = tried.length < SUSPECTS_MAX && this.#rejections.suspect(attempt.design, untried);
    return suspect ? [suspect] : untried;
  }

  /**
   * An odd number of runs would leave a worker idle, so a waiting design adds a trial from its first stage, which it
   * needs in its turn. The number of workers must play no part, because the results count the runs.
   */
  async #filled(own: TrialCase[], waiting: readonly Design[], bounds: Bounds): Promise<TrialCase[]> {
    if (own.flatMap(({ rounds }) => rounds).length % 2 === 0) return own;
    for (const design of waiting) {
      try {
        const nodes = await this.#nodesOf(design);
        if ("obstacle" in nodes) continue;
        const attempt = this.#attemptOf(design, nodes);
        if (attempt.stages.length === 0) await this.#beginStage(attempt);
        const [next] = attempt.stages.length === 1 ? this.#nextCases(attempt) : [];
        if (next && rejectingFailure(this.#assessmentOf(attempt, bounds), bounds) === undefined)
          return [...own, next];
      } catch (error) {
        // The design reports the error when its turn comes.
        if (!(error instanceof BadInput)) throw error;
      }
    }
    return own;
  }

  /** No result is needed in between, so the failures of all stages up to `last` are one batch. */
  async #tryAll(attempt: SizeAttempt, last: TrialStage): Promise<void> {
    while (attempt.stages.length <= STAGES.indexOf(last)) await this.#beginStage(attempt);
    await this.#run(attempt, this.#untried(attempt));
  }

  async #beginStage({ scenario, stages }: SizeAttempt): Promise<void> {
    const stage = present(STAGES[stages.length], "there is a further stage");
    stages.push(await this.#runner.casesOf({ scenario, goal: this.goal, stage }));
  }

  async #run({ design }: SizeAttempt, cases: readonly TrialCase[]): Promise<void> {
    const label = design.fixes
      ? "fixes"
      : `design ${this.designs.indexOf(design) + 1} of ${this.designs.length}`;
    const trials = await this.#runner.run(cases, label);
    for (const [index, one] of cases.entries())
      this.#trials.set(one, present(trials[index], "every case has a trial"));
  }

  #caseOf(trial: DesignTrial): TrialCase {
    const [trialCase] = present(
      [...this.#trials].find(([, tried]) => tried === trial),
      "a trial has a case",
    );
    return trialCase;
  }

  #trialsOf(cases: readonly TrialCase[]): DesignTrial[] {
    return cases.flatMap((one) => this.#trials.get(one) ?? []);
  }

  #untried({ stages }: SizeAttempt): TrialCase[] {
    return stages.flat().filter((one) => !this.#trials.has(one));
  }

  #assessmentOf(attempt: SizeAttempt, bounds: Bounds): RatedDesign {
    const { design, nodes, stages } = attempt;
    const trials = this.#trialsOf(stages.flat());
    const untried = this.#untried(attempt).map(({ failure }) => failure);
    const misses = [
      ...trials.flatMap((trial) => missesIn(trial, bounds)),
      ...(untried.length === 0 && stages.length > STAGES.indexOf("machines")
        ? unmeasured(trials, bounds)
        : []),
    ];
    const result = misses.length > 0 ? "fails" : untried.length > 0 ? "open" : "passes";
    assert(
      result !== "passes" || stages.length === 0 || trials.length > 0,
      "a stage is passed by its trials",
    );
    return {
      design,
      result,
      price: this.#priceOf(design, nodes),
      nodes,
      stage: STAGES[stages.length - 1],
      trials,
      untried,
      misses,
    };
  }

  /** Returns a trial to add nodes for, unless the design also fails in a way that more nodes do not change. */
  #shortage({ design, trials, misses }: RatedDesign, bounds: Bounds): DesignTrial | undefined {
    if (design.layout === "today" || lastingMisses(misses, bounds).length > 0) return undefined;
    const short = shortFailures(misses);
    return trials.find(
      ({ failure, findings, isOverloaded }) =>
        (findings.left.length > 0 || isOverloaded) && short.includes(failure.name),
    );
  }

  /** `further` is the price of nodes that are not listed. The result is rounded, so that equal sums are a tie. */
  #priceOf(design: Design, { standing }: DesignNodes, further = 0): number {
    const { prices, controlPlanePrice = 0, model } = this.#basis;
    const controlPlane =
      design.layout === "today"
        ? clustersOf(model).reduce((sum, cluster) => sum + controlPlanePricePerHour(cluster.model), 0)
        : controlPlanes(design, this.#basis) * controlPlanePrice;
    const nodes = Object.entries(standing).reduce(
      (sum, [pool, count]) => sum + count * (prices[pool] ?? 0),
      further,
    );
    return Number((nodes + controlPlane + externalPricePerHour(model)).toPrecision(10));
  }
}

/** Returns a failure that rejects the design whatever the untried ones show. Further runs of it could still show a shortage. */
function rejectingFailure({ misses, untried }: RatedDesign, bounds: Bounds): string | undefined {
  return lastingMisses(misses, bounds).find(({ failure }) => !untried.some(({ name }) => name === failure))
    ?.failure;
}

function open(design: Design, price: number): RatedDesign {
  return {
    design,
    result: "open",
    price,
    nodes: undefined,
    stage: undefined,
    trials: [],
    untried: [],
    misses: [],
  };
}
