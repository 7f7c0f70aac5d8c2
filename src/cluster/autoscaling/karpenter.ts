/**
 * The Karpenter controller. It batches Pending pods and launches the cheapest instances that fit them.
 *
 * It also searches for nodes to consolidate every 10 s, and acts only if a second search 15 s later gives the
 * same result. The search is skipped while a pod is Pending or a node is being launched or removed.
 */

import { type Micros, SECOND } from "../../base/units/time.js";
import { firstCentreWithApi } from "../api-servers/api-access.js";
import { disruptionBudgets } from "../controllers/pod-disruption-budget.js";
import type { ClusterCore } from "../core.js";
import type { PodRecord } from "../store/records.js";
import type { NodeGroups } from "./node-groups.js";
import type { NodeRemovals } from "./node-removals.js";
import { NodeSimulations } from "./node-simulation.js";
import { inputsOf, PassCache, type PassResult } from "./pass-cache.js";
import { allowedDisruptions, type Consolidation, consolidate } from "./rules/karpenter/consolidate.js";
import { type MachineType, provision } from "./rules/karpenter/provision.js";
import type { KarpenterModel } from "./rules/model.js";

/**
 * Karpenter's --batch-idle-duration and --batch-max-duration, which limit how long it collects Pending pods
 * before it provisions nodes.
 */
const BATCH_IDLE_US: Micros = SECOND;
const BATCH_MAX_US: Micros = 10 * SECOND;
/** How often provisioning is retried for pods that are still Pending, and how often consolidation runs. */
const POLL_US: Micros = 10 * SECOND;
/** A consolidation decision must still be valid after this delay (consolidationTTL). */
const VALIDATION_US: Micros = 15 * SECOND;

export class Karpenter {
  readonly #core: ClusterCore;
  readonly #model: KarpenterModel;
  readonly #groups: NodeGroups;
  readonly #removals: NodeRemovals;
  readonly #simulations: NodeSimulations;
  readonly #lastLaunches: PassCache<readonly MachineType[]>;
  readonly #lastConsolidation: PassCache<Consolidation | undefined>;
  /**
   * The ids of the pods that were Pending at the previous poll. Any other Pending pod is new, and starts or
   * extends the batch of pods to provision nodes for.
   */
  #seenPods: ReadonlySet<number> = new Set();
  #batch: { readonly sinceUs: Micros; lastUs: Micros } | undefined;
  #provisionedUs = 0;
  #lastConsolidationUs = 0;
  #awaitingValidation: { readonly key: string; readonly sinceUs: Micros } | undefined;
  /** A replacement in progress: the new node must be Ready before the old nodes are removed. */
  #replacing: { readonly fresh: number; readonly old: readonly number[] } | undefined;

  /**
   * `isReference` selects the unoptimised reference implementation for tests, which recomputes each decision
   * instead of reusing cached results.
   */
  constructor(
    core: ClusterCore,
    model: KarpenterModel,
    groups: NodeGroups,
    removals: NodeRemovals,
    isReference: boolean,
  ) {
    this.#core = core;
    this.#model = model;
    this.#groups = groups;
    this.#removals = removals;
    this.#simulations = new NodeSimulations(core, isReference);
    this.#lastLaunches = new PassCache(isReference);
    this.#lastConsolidation = new PassCache(isReference);
  }

  start(): void {
    this.#scheduleNextPoll();
  }

  poll(): void {
    if (firstCentreWithApi(this.#core) >= 0) this.#run();
    this.#scheduleNextPoll();
  }

  #run(): void {
    this.#groups.reconcileRequests();
    const { sim } = this.#core;
    const pending = this.#simulations.pending();
    if (pending.some(({ id }) => !this.#seenPods.has(id))) {
      this.#batch ??= { sinceUs: sim.now, lastUs: sim.now };
      this.#batch.lastUs = sim.now;
    }
    this.#seenPods = new Set(pending.map(({ id }) => id));
    const batch = this.#batch;
    const isBatchComplete =
      batch !== undefined &&
      (sim.now - batch.lastUs >= BATCH_IDLE_US || sim.now - batch.sinceUs >= BATCH_MAX_US);
    if (
      isBatchComplete ||
      (batch === undefined && pending.length > 0 && sim.now - this.#provisionedUs >= POLL_US)
    ) {
      this.#batch = undefined;
      this.#provisionedUs = sim.now;
      const inputs = [...inputsOf(this.#core, this.#groups, this.#removals), ...pending];
      for (const type of this.#lastLaunches.getOrRun(sim.now, inputs, () => this.#provision(pending)))
        this.#launch(type);
    }
    if (pending.length > 0) this.#awaitingValidation = undefined;
    else this.#consolidate();
  }

  #provision(pending: readonly PodRecord[]): PassResult<readonly MachineType[]> {
    const simulation = this.#simulations.snapshot(this.#upcomingNodes(), this.#removals.nodes);
    const pods = pending.map((pod) => this.#simulations.infoOf(pod));
    return {
      result: provision(simulation, pods, this.#types()).launches,
      untilUs: this.#groups.backoffEndsUs,
    };
  }

  #consolidate(): void {
    const { now } = this.#core.sim;
    if (this.#replacing !== undefined) {
      this.#replace(this.#replacing);
      return;
    }
    // Consolidation waits until no node is being launched or removed.
    if (this.#removals.nodes.size > 0 || [...this.#upcomingNodes()].length > 0) return;
    const awaiting = this.#awaitingValidation;
    const dueUs =
      awaiting === undefined ? this.#lastConsolidationUs + POLL_US : awaiting.sinceUs + VALIDATION_US;
    if (now < dueUs) return;
    this.#lastConsolidationUs = now;
    const inputs = inputsOf(this.#core, this.#groups, this.#removals);
    const result = this.#lastConsolidation.getOrRun(now, inputs, () => this.#findConsolidation());
    const key = result === undefined ? "" : `${result.nodes.join()}/${result.replacement?.name ?? ""}`;
    this.#awaitingValidation = undefined;
    if (result === undefined) return;
    if (awaiting?.key !== key) this.#awaitingValidation = { key, sinceUs: now };
    else if (result.replacement === undefined) this.#removals.begin([], result.nodes);
    else {
      const fresh = this.#launch(result.replacement);
      if (fresh !== undefined) this.#replacing = { fresh, old: result.nodes };
    }
  }

  #replace({ fresh, old }: { readonly fresh: number; readonly old: readonly number[] }): void {
    const { exists, ready } = this.#core.store.node(fresh);
    if (exists && ready === "True") this.#removals.begin([], old);
    // Keep waiting for the new node, unless its launch was abandoned.
    else if (this.#groups.groupOf(fresh) !== undefined) return;
    this.#replacing = undefined;
  }

  #findConsolidation(): PassResult<Consolidation | undefined> {
    const { store, sim } = this.#core;
    const { consolidateAfterUs, budget, onlyEmpty } = this.#model;
    const existing = this.#groups.groups.flatMap((group) =>
      [...group.wanted].filter((node) => store.node(node).exists).map((node) => ({ node, group })),
    );
    const unready = existing.filter(({ node }) => store.node(node).ready !== "True").length;
    let untilUs = this.#groups.backoffEndsUs;
    const isConsolidatable = (node: number): boolean => {
      let consolidatableUs = Number.NEGATIVE_INFINITY;
      for (const { boundUs } of store.node(node).pods)
        consolidatableUs = Math.max(consolidatableUs, boundUs + consolidateAfterUs);
      if (consolidatableUs > sim.now) untilUs = Math.min(untilUs, consolidatableUs);
      return consolidatableUs <= sim.now;
    };
    const result = consolidate({
      simulation: this.#simulations.snapshot([], new Set()),
      nodes: existing
        .filter(
          ({ node, group }) =>
            group.size > group.model.minSize && store.node(node).ready === "True" && isConsolidatable(node),
        )
        .map(({ node, group: { model, size } }) => {
          const facts = this.#simulations.factsOf(node);
          return { node, facts, price: model.price, type: model.name, spare: size - model.minSize };
        }),
      types: this.#types(),
      factsOf: this.#simulations.podFacts,
      budgets: disruptionBudgets(store),
      allowed: allowedDisruptions(budget, existing.length, this.#removals.nodes.size, unready),
      onlyEmpty,
    });
    return { result, untilUs };
  }

  *#upcomingNodes(): Iterable<number> {
    for (const { orders } of this.#groups.groups) yield* orders.keys();
  }

  /**
   * Returns the node pools as Karpenter instance types. A pool that is in backoff after a failed launch has
   * no instances available.
   */
  #types(): MachineType[] {
    return this.#groups.groups.map((group) => {
      const { model, size, backoffUntilUs } = group;
      const left = backoffUntilUs > this.#core.sim.now ? 0 : model.maxSize - size;
      const template = this.#simulations.templateOf(model.nodes[0] ?? 0);
      return { name: model.name, price: model.price, left, template };
    });
  }

  #launch({ name }: MachineType): number | undefined {
    const group = this.#groups.groups.find(({ model }) => model.name === name);
    return group === undefined ? undefined : this.#groups.grow(group, 1)[0];
  }

  #scheduleNextPoll(): void {
    const { sim, model } = this.#core;
    if (sim.now + BATCH_IDLE_US <= model.horizonUs) sim.after(BATCH_IDLE_US, sim.kinds["node-autoscaler"], 0);
  }
}
