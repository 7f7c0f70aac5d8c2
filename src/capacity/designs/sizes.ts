/**
 * Sizes a design with the common planner. Every pod must have a node after each failure from which the design must
 * recover, and a cluster that is stretched over two sites must fit into the home site. Designs that place the same pods
 * on the same pools share one search.
 */

import { SURVIVALS, type Survival } from "../../outages/survivals.ts";
import { type Counts, centreOfPool } from "../../placement/pools/counts.ts";
import type { FitResult } from "../../placement/pools/plan-cluster.ts";
import { hasOneCluster, isBuiltLater, recoversHome } from "../../scenario/designs/arrangement.ts";
import { scaleSteps } from "../../scenario/designs/clusters.ts";
import { applicationsToPlace } from "../../scenario/designs/fields.ts";
import { fractionOf } from "../../scenario/scalars.ts";
import type { Scenario } from "../../scenario/schema/scenario.ts";
import { Planner } from "../plan.ts";
import { groupOf } from "../pools.ts";
import { withMoreNodes } from "../proof.ts";
import { type LinearSolution, solve } from "../search/solver.ts";
import { balanced, costOf, countsOf, isMet, pointOf } from "../search/space.ts";
import { setUpPlan } from "../setup.ts";
import { withScenario } from "../variant.ts";
import type { DesignBasis } from "./basis.ts";
import { type Design, type DesignNodes, TODAY } from "./design.ts";
import { standbyClusters } from "./design-requirements.ts";
import { poolsOfDesign, scenarioOf } from "./design-scenario.ts";
import type { Goal } from "./goal.ts";
import type { DesignTrial } from "./trial.ts";

/** Why no nodes are enough: what the requirements show, or else how the largest counts fail. */
export type SizingObstacle = string | FitResult;

interface SizingProblem {
  readonly planner: Planner;
  /** The cheapest counts that the sums of the requests allow. */
  readonly relaxed: LinearSolution | undefined;
  counts?: Promise<Counts | null>;
}

/** An overloaded design gets this further fraction of its pods. */
const CAPACITY_STEP = 0.1;

export class Sizer {
  readonly #basis: DesignBasis;
  readonly #proceed: () => Promise<boolean>;
  readonly #problems = new Map<string, Promise<SizingProblem>>();

  /** `proceed` is called before each placement. */
  constructor(basis: DesignBasis, proceed: () => Promise<boolean>) {
    this.#basis = basis;
    this.#proceed = proceed;
  }

  /** No standing nodes that are enough cost less in an hour. It places no pod. */
  async bound(design: Design, goal: Goal): Promise<number> {
    return (await this.#standing(design, goal)).relaxed?.bound ?? 0;
  }

  async nodes(design: Design, goal: Goal): Promise<DesignNodes | { readonly obstacle: SizingObstacle }> {
    const obstacleOf = ({ planner }: SizingProblem) => ({
      obstacle: planner.obstacle() ?? planner.largestFailure(),
    });
    const problem = await this.#standing(design, goal);
    const standing = await this.#cheapest(problem);
    if (standing === null) return obstacleOf(problem);
    if (!design.addsNodes) return { standing, added: {} };
    const full = await this.#full(design, goal);
    const needed = isPartial(design, goal) ? this.#partOf(full, goal) : await this.#cheapest(full);
    return needed === null ? obstacleOf(full) : { standing, added: this.#beyond(standing, needed) };
  }

  /** Today's design is not sized, so its trials can pass although the pods fit only in some orders. */
  async unluckyToday(goal: Goal, nodes: DesignNodes): Promise<FitResult | undefined> {
    const scenario = scenarioOf(TODAY, nodes, this.#basis, goal);
    const { spec } = scenario;
    const { survive, exemptLosses } = lossesOf(TODAY, this.#basis, goal, goal.capacity === 1);
    // A placement knows neither these exceptions nor the nodes that come later.
    const isOnlySimulated =
      spec.requirements?.except?.some(({ harms }) => harms?.includes("pending") ?? true) ||
      fractionOf(spec.requirements?.capacity ?? 1) < 1 ||
      spec.autoscaling?.nodes !== undefined ||
      spec.actors?.some((actor) => actor.do.some((step) => step.addNodes ?? step.scale));
    if (isOnlySimulated || survive.length === 0) return undefined;
    const { planner } = await this.#shared(JSON.stringify([survive, exemptLosses]), () =>
      this.#create(scenario, survive, exemptLosses, {}),
    );
    const point = pointOf(planner.space, nodes.standing);
    if (!planner.space.requirements.every((one) => isMet(one, point))) return undefined;
    const placement = planner.answer(nodes.standing);
    return placement.lost !== undefined && placement.left.length > 0 ? placement : undefined;
  }

  /** Returns more nodes for a trial with Pending or overloaded pods, or undefined at the limits. `times` counts its earlier shortages. */
  async raised(
    design: Design,
    goal: Goal,
    nodes: DesignNodes,
    trial: DesignTrial,
    times: number,
  ): Promise<DesignNodes | undefined> {
    const { capacity: current = goal.capacity } = nodes;
    if (trial.findings.left.length > 0) {
      const more = await this.#forPending(design, { ...goal, capacity: current }, nodes, trial, times);
      return more && { ...nodes, ...more };
    }
    if (current === 1 || !trial.losesHome) return undefined;
    // If workloads compete for the nodes, the order of their pods decides which one is overloaded, until all fit.
    const competes =
      isPartial(design, goal) &&
      (trial.outcome?.capacity.workloads ?? []).filter(({ pendingPods }) => pendingPods > 0).length > 1;
    const next = Math.round(100 * (Math.max(current, trial.carried) + CAPACITY_STEP)) / 100;
    const capacity = competes ? 1 : Math.min(1, next);
    const sized = await this.nodes(design, { ...goal, capacity });
    return "obstacle" in sized ? undefined : { ...sized, capacity };
  }

  async #forPending(
    design: Design,
    goal: Goal,
    nodes: DesignNodes,
    trial: DesignTrial,
    times: number,
  ): Promise<DesignNodes | undefined> {
    const { standing, added } = nodes;
    const { failure, findings, lostCentres } = trial;
    const addsMore = design.addsNodes && trial.losesHome;
    const { planner } = await (addsMore && !isPartial(design, goal)
      ? this.#full(design, goal)
      : this.#standing(design, goal));
    const counts = Object.fromEntries(
      planner.space.pools.map(({ name }) => [
        name,
        (standing[name] ?? 0) + (addsMore ? (added[name] ?? 0) : 0),
      ]),
    );
    const clusters = isBuiltLater(design) && !addsMore ? undefined : findings.clusters;
    const shortage = {
      lost: failure.name,
      left: findings.left,
      workloads: findings.workloads,
      ...(clusters && { clusters }),
    };
    const more = withMoreNodes(counts, shortage, planner, times, lostCentres);
    if (more === null) return undefined;
    if (addsMore) return { standing, added: this.#beyond(standing, more) };
    if (design.layout !== "stretched" || !trial.losesHome) return { standing: more, added };
    // The new remote nodes also take pods when a centre at home is lost, so the home site may now need fewer.
    const resized = await this.#cheapest(
      await this.#problem(design, goal, !isPartial(design, goal), this.#beyond({}, more)),
    );
    const priceOf = (one: Counts): number => costOf(planner.space, pointOf(planner.space, one));
    // Counts below the present price would undo what earlier trials have added.
    const saves =
      resized !== null && priceOf(standing) <= priceOf(resized) && priceOf(resized) < priceOf(more);
    return { standing: saves ? resized : more, added };
  }

  /** The search can end on counts that leave a centre at home empty, although the same nodes fit if they are spread evenly. */
  #cheapest(problem: SizingProblem): Promise<Counts | null> {
    const { planner } = problem;
    problem.counts ??= planner.search().then(({ counts }) => {
      if (counts === null) return null;
      const atHome = {
        ...planner.space,
        pools: planner.space.pools.filter(({ name }) => this.#basis.home.includes(centreOfPool(name))),
      };
      const even = { ...counts, ...countsOf(atHome, balanced(atHome, pointOf(atHome, counts))) };
      const isDearer =
        costOf(planner.space, pointOf(planner.space, even)) >
        costOf(planner.space, pointOf(planner.space, counts));
      return !isDearer && planner.allows(even) && planner.answer(even).fits ? even : counts;
    });
    return problem.counts;
  }

  /** The fewest remote nodes that may hold the goal's part of the load. The trials add what is missing. */
  #partOf({ planner, relaxed }: SizingProblem, { capacity }: Goal): Counts | null {
    if (relaxed?.point === undefined) return null;
    const all = this.#beyond({}, countsOf(planner.space, relaxed.point));
    return Object.fromEntries(
      Object.entries(all).map(([name, count]) => [name, Math.floor(capacity * count)]),
    );
  }

  #beyond(standing: Counts, full: Counts): Counts {
    const remote = this.#basis.pools.filter(({ zone }) => this.#basis.remote.includes(zone));
    return Object.fromEntries(
      remote.map(({ name }) => [name, Math.max(0, (full[name] ?? 0) - (standing[name] ?? 0))]),
    );
  }

  async #standing(design: Design, goal: Goal): Promise<SizingProblem> {
    if (design.addsNodes)
      return this.#problem(isBuiltLater(design) ? { ...design, layout: "homeOnly" } : design, goal, false);
    const full = await this.#full(design, goal);
    const least = isPartial(design, goal) && this.#partOf(full, goal);
    return least ? this.#problem(design, goal, false, least) : full;
  }

  #full(design: Design, goal: Goal): Promise<SizingProblem> {
    return this.#problem(design, goal, true);
  }

  /** With `replacesHome`, the nodes also hold what a loss of the home site moves, if the design must recover from that. */
  #problem(design: Design, goal: Goal, replacesHome: boolean, least: Counts = {}): Promise<SizingProblem> {
    const basis = this.#basis;
    const scenario = placementScenario(design, basis, goal, replacesHome);
    const { survive, exemptLosses } = lossesOf(design, basis, goal, replacesHome);
    const { topology, clusters, workload, actors } = scenario.spec;
    const key = JSON.stringify([
      topology,
      clusters,
      workload?.overrides,
      actors,
      survive,
      exemptLosses,
      Object.entries(least).filter(([, count]) => count > 0),
    ]);
    return this.#shared(key, () => this.#create(scenario, survive, exemptLosses, least));
  }

  #shared(key: string, create: () => Promise<SizingProblem>): Promise<SizingProblem> {
    const problem = this.#problems.getOrInsertComputed(key, create);
    // The error of one design's scenario need not be that of another with the same pods.
    problem.catch(() => this.#problems.delete(key));
    return problem;
  }

  async #create(
    scenario: Scenario,
    survive: readonly Survival[],
    exemptLosses: readonly string[],
    least: Counts,
  ): Promise<SizingProblem> {
    const { opened, homeSite, home, pools: all } = this.#basis;
    const { horizon, ...options } = opened.options;
    const { cluster, task } = await setUpPlan(
      { ...withScenario(opened, scenario), options: { ...options, survive } },
      { exemptLosses, standbys: standbyClusters(scenario.spec, homeSite, home) },
    );
    const { pools: limits, ratios = [] } = opened.parsed.scenario.spec.plan ?? {};
    const pools = task.pools.map((pool) => {
      const count = all.find(({ name }) => name === pool.name)?.pool.count ?? 0;
      const { min = 0, max = Infinity } =
        limits === undefined ? {} : (limits[pool.name] ?? { min: count, max: count });
      return { ...pool, min: Math.min(max, Math.max(min, least[pool.name] ?? 0)), max };
    });
    const own = ratios.filter((ratio) =>
      Object.keys(ratio).every((name) => pools.some((pool) => pool.name === name)),
    );
    const planner = new Planner(cluster.inHardOrder(), {
      ...task,
      pools,
      ratios: own,
      keepsZones: false,
      proceed: this.#proceed,
    });
    return { planner, relaxed: await solve(planner.space) };
  }
}

/** A standby cluster runs fewer replicas for a part of the load, but a stretched cluster leaves pods Pending. */
function isPartial({ layout }: Design, { capacity }: Goal): boolean {
  return layout === "stretched" && capacity < 1;
}

/**
 * Keeps only what decides where pods go. The planner keeps replicas as far apart as they are on the scenario's own nodes,
 * so each pool has a node for every replica of a store.
 */
function placementScenario(design: Design, basis: DesignBasis, goal: Goal, replacesHome: boolean): Scenario {
  const ample = (name: string): number =>
    Math.max(
      1,
      ...design.stores.map(({ replicas }) => replicas),
      ...basis.pools.flatMap((one) => (groupOf(one.name) === groupOf(name) ? one.pool.count : [])),
    );
  const standing = Object.fromEntries(poolsOfDesign(design, basis).map(({ name }) => [name, ample(name)]));
  const { spec, ...head } = scenarioOf(
    { ...design, addsNodes: false, fixes: undefined },
    { standing, added: {} },
    basis,
    goal,
  );
  const isTakenOver = recoversHome(basis, goal) || goal.recovered.includes("anyCluster");
  const steps = replacesHome && isTakenOver ? scaleSteps(design, basis, goal) : [];
  return {
    ...head,
    spec: {
      ...spec,
      clusters: spec.clusters?.map(({ controlPlane, ...cluster }) => cluster),
      applications: applicationsToPlace(design, basis),
      actors: steps.length > 0 ? [{ name: "scale-up", at: "0s", do: steps }] : [],
      objectives: [],
    },
  };
}

function lossesOf(
  design: Design,
  basis: DesignBasis,
  { recovered, places }: Goal,
  replacesHome: boolean,
): { survive: Survival[]; exemptLosses: string[] } {
  const { home, homeSite, model } = basis;
  const isStretched = design.layout === "stretched";
  const spansSites = isStretched || (design.layout === "today" && model.clusters === undefined);
  const isNeeded = (centres: readonly string[]): boolean => {
    const isHome = home.every((centre) => centres.includes(centre));
    if (isHome && !(spansSites && replacesHome)) return false;
    return places.some((one) => one.needsRecovery && one.centres.join() === centres.join());
  };
  const { sites, centres } = model.topology;
  const inSite = (site: number): string[] => centres.flatMap((one) => (one.site === site ? one.name : []));
  const needed = {
    anyCentre: centres.map(({ name }) => ({ name: `centre ${name}`, isNeeded: isNeeded([name]) })),
    anySite: sites.map(({ id, name }) => ({
      name: `site ${name}`,
      isNeeded: isNeeded(inSite(id)) || (isStretched && name !== homeSite && sites.length === 2),
    })),
  };
  const survive = SURVIVALS.filter((loss) => {
    if (loss === "anyCentre" || loss === "anySite") return needed[loss].some((one) => one.isNeeded);
    return recovered.includes(loss) && !(loss === "anyCluster" && hasOneCluster(design));
  });
  return {
    survive,
    exemptLosses: Object.values(needed)
      .flat()
      .flatMap((one) => (one.isNeeded ? [] : one.name)),
  };
}
