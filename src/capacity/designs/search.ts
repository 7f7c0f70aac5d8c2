/**
 * Finds the cheapest design that passes, without trying the dearer ones.
 *
 * The assessment of a design is a sequence of steps: arithmetic, a bound on its price, its size, and the stages of its
 * trials. Each step can only raise what the design is known to cost. The search always advances the design that may
 * still be the cheapest, so the first one to finish all its steps is the answer. An assessment does not depend on that
 * of any other design, so the result is the same as if all of them were finished. A later search with other bounds
 * also uses the trials of the earlier ones.
 */
import { present } from "../../base/assert.js";
import { clustersOf } from "../../cluster/model/clusters.js";
import { controlPlanePricePerHour } from "../../cluster/model/prices.js";
import { BadInput } from "../../experiments/input/bad-input.js";
import { DATA_METRICS } from "../../experiments/runner/objectives.js";
import { currentCounts } from "../pools.js";
import { certainMisses } from "./arithmetic.js";
import type { Basis } from "./basis.js";
import { candidatesOf, type Omission } from "./candidates.js";
import { type Design, type Nodes, TODAY } from "./design.js";
import { controlPlanes, scenarioOf } from "./design-scenario.js";
import type { Goal } from "./goal.js";
import { type Bounds, type Miss, missesIn, unmeasured } from "./misses.js";
import type { Sizer } from "./sizes.js";
import type { Trial } from "./trial.js";
import { STAGES, type Stage, type TrialRunner } from "./trial-runner.js";

/** What is known about a design. */
export interface Assessment {
  readonly design: Design;
  /** `open` means that the search did not need to finish it. */
  readonly result: "passes" | "fails" | "open";
  /** The hourly price. Without `nodes`, it is only a lower bound. */
  readonly price: number;
  readonly nodes: Nodes | undefined;
  /** The last stage that was simulated. */
  readonly stage: Stage | undefined;
  readonly trials: readonly Trial[];
  readonly misses: readonly Miss[];
}

export interface SearchResult {
  readonly best: Assessment | undefined;
  /** In the order of the designs. */
  readonly all: readonly Assessment[];
}

/** One size of a design, with the trials of the stages that it has been through. */
interface Attempt {
  readonly nodes: Nodes;
  readonly stages: Trial[][];
}

/** How often a design gets more nodes, because a run leaves pods Pending that the placement had a node for. */
const RAISES_MAX = 10;

export class DesignSearch {
  readonly goal: Goal;
  readonly designs: readonly Design[];
  readonly omitted: readonly Omission[];
  readonly #basis: Basis;
  readonly #sizer: Sizer;
  readonly #runner: TrialRunner;
  readonly #attempts = new Map<string, Attempt>();

  constructor(basis: Basis, goal: Goal, sizer: Sizer, runner: TrialRunner) {
    this.goal = goal;
    ({ designs: this.designs, omitted: this.omitted } = candidatesOf(basis, goal));
    this.#basis = basis;
    this.#sizer = sizer;
    this.#runner = runner;
  }

  /** A design passes once it has been through the stage `last`. Among equal prices, the earlier design wins. `below` limits the hourly price. */
  async cheapest(
    bounds: Bounds,
    last: Stage,
    { designs = this.designs, below = Infinity } = {},
  ): Promise<SearchResult> {
    const entries = designs.map((design) => ({
      steps: this.#steps(design, bounds, last, true),
      known: open(design, 0),
    }));
    for (;;) {
      const [next] = entries
        .filter(({ known }) => known.result !== "fails" && known.price < below)
        .sort((a, b) => a.known.price - b.known.price);
      if (next === undefined || next.known.result === "passes")
        return { best: next?.known, all: entries.map(({ known }) => known) };
      next.known = (await next.steps.next()).value;
    }
  }

  /** The reference for {@link cheapest}: it simulates the design, whatever arithmetic and the other designs show. */
  async simulated(design: Design, bounds: Bounds, last: Stage): Promise<Assessment> {
    const steps = this.#steps(design, bounds, last, false);
    for (;;) {
      const { value, done } = await steps.next();
      if (done) return value;
    }
  }

  async trialsOfToday(last: Stage): Promise<readonly Trial[]> {
    const attempt = this.#attemptOf(TODAY, this.#nodesToday());
    while (attempt.stages.length <= STAGES.indexOf(last)) await this.#advance(TODAY, attempt);
    return attempt.stages.flat();
  }

  /** Adds to a design that failed early what a table needs: its price, and its trials up to the stage `last`. */
  async completed(known: Assessment, last: Stage): Promise<Assessment> {
    const { design } = known;
    if (known.result !== "fails" || known.misses.some(({ kind }) => kind === "invalid" || kind === "unsized"))
      return known;
    try {
      const nodes = known.nodes ?? (await this.#nodesOf(design));
      if ("obstacle" in nodes) return known;
      const attempt = this.#attemptOf(design, nodes);
      while (attempt.stages.length <= STAGES.indexOf(last)) await this.#advance(design, attempt);
      const tried = this.#assessmentOf(design, attempt, this.goal.objectives);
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

  async *#steps(
    design: Design,
    bounds: Bounds,
    last: Stage,
    prunes: boolean,
  ): AsyncGenerator<Assessment, Assessment> {
    const fails = (misses: readonly Miss[]): Assessment => ({ ...open(design, 0), result: "fails", misses });
    const certain = prunes ? certainMisses(design, this.#basis, this.goal, bounds) : [];
    if (certain.length > 0) return fails(certain);
    try {
      if (design.layout !== "today")
        yield open(
          design,
          this.#priceOf(design, { standing: {}, added: {} }, await this.#sizer.bound(design, this.goal)),
        );
      const sized = await this.#nodesOf(design);
      if ("obstacle" in sized) return fails([{ kind: "unsized", ...sized }]);
      let nodes = sized;
      const shortages: string[] = [];
      for (;;) {
        yield { ...open(design, this.#priceOf(design, nodes)), nodes };
        const attempt = this.#attemptOf(design, nodes);
        let known = this.#assessmentOf(design, attempt, bounds);
        while (known.misses.length === 0 && attempt.stages.length <= STAGES.indexOf(last)) {
          await this.#advance(design, attempt);
          known = this.#assessmentOf(design, attempt, bounds);
        }
        const short = shortages.length < RAISES_MAX && this.#shortage(known, bounds);
        if (!short) return known;
        const times = shortages.filter((name) => name === short.failure.name).length;
        shortages.push(short.failure.name);
        const more = await this.#sizer.raised(design, this.goal, nodes, short, times);
        if (more === undefined) return known;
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

  #nodesToday(): Nodes {
    return { standing: currentCounts(this.#basis.opened.parsed.scenario), added: {} };
  }

  #attemptOf(design: Design, nodes: Nodes): Attempt {
    const key = JSON.stringify([this.designs.indexOf(design), nodes]);
    const attempt = this.#attempts.get(key) ?? { nodes, stages: [] };
    this.#attempts.set(key, attempt);
    return attempt;
  }

  async #advance(design: Design, { nodes, stages }: Attempt): Promise<void> {
    const stage = present(STAGES[stages.length], "there is a further stage");
    const label = `design ${this.designs.indexOf(design) + 1} of ${this.designs.length}`;
    stages.push(
      await this.#runner.run(scenarioOf(design, nodes, this.#basis, this.goal), this.goal, stage, label),
    );
  }

  #assessmentOf(design: Design, { nodes, stages }: Attempt, bounds: Bounds): Assessment {
    const trials = stages.flat();
    const misses = [
      ...trials.flatMap((trial) => missesIn(trial, this.#basis, this.goal, bounds)),
      ...(stages.length > STAGES.indexOf("machines") ? unmeasured(trials, bounds) : []),
    ];
    const result = misses.length > 0 ? "fails" : "passes";
    return {
      design,
      result,
      price: this.#priceOf(design, nodes),
      nodes,
      stage: STAGES[stages.length - 1],
      trials,
      misses,
    };
  }

  /** Returns a trial to add nodes for, unless the design also fails in a way that more nodes do not change. */
  #shortage({ design, trials, misses }: Assessment, bounds: Bounds): Trial | undefined {
    const short = misses.flatMap(({ kind, failure }) =>
      kind === "pending" || kind === "capacity" ? [failure] : [],
    );
    const isLasting = (miss: Miss): boolean => {
      if (miss.kind !== "objective") return miss.kind === "unreplaced";
      const metric = bounds[miss.objective]?.metric ?? "";
      // Pods that are still Pending did not delay a recovery that has happened.
      return (
        DATA_METRICS.includes(metric) ||
        (metric === "rto" && miss.value !== null) ||
        !short.includes(miss.failure)
      );
    };
    if (design.layout === "today" || misses.some(isLasting)) return undefined;
    return trials.find(({ failure, findings }) => findings.left.length > 0 && short.includes(failure.name));
  }

  /** `further` is the price of nodes that are not listed. The result is rounded, so that equal sums are a tie. */
  #priceOf(design: Design, { standing }: Nodes, further = 0): number {
    const { prices, controlPlanePrice = 0, model } = this.#basis;
    const controlPlane =
      design.layout === "today"
        ? clustersOf(model).reduce((sum, cluster) => sum + controlPlanePricePerHour(cluster.model), 0)
        : controlPlanes(design, this.#basis) * controlPlanePrice;
    const nodes = Object.entries(standing).reduce(
      (sum, [pool, count]) => sum + count * (prices[pool] ?? 0),
      further,
    );
    return Number((nodes + controlPlane).toPrecision(10));
  }
}

function open(design: Design, price: number): Assessment {
  return { design, result: "open", price, nodes: undefined, stage: undefined, trials: [], misses: [] };
}
