/**
 * Karpenter at work: pods without a place are gathered for a moment and get the cheapest machines that hold them; every 10 s it looks
 * for nodes that the cluster does without, and looks again before it acts.
 */

import { type Micros, SECOND } from "../../base/units/time.js";
import { firstCentreWithApi } from "../api-servers/api-access.js";
import { disruptionBudgets } from "../controllers/pod-disruption-budget.js";
import type { ClusterCore } from "../core.js";
import type { PodRecord } from "../store/records.js";
import { type Finding, inputsOf, LastPass } from "./last-pass.js";
import type { NodeGroups } from "./node-groups.js";
import type { NodeRemovals } from "./node-removals.js";
import { NodeSimulations } from "./node-simulation.js";
import { allowedDisruptions, type Consolidation, consolidate } from "./rules/karpenter/consolidate.js";
import { type MachineType, provision } from "./rules/karpenter/provision.js";
import type { KarpenterModel } from "./rules/model.js";

/** --batch-idle-duration and --batch-max-duration */
const BATCH_IDLE_US: Micros = SECOND;
const BATCH_MAX_US: Micros = 10 * SECOND;
/** Pods that still wait are looked at again, and so are nodes to be given back. */
const POLL_US: Micros = 10 * SECOND;
/** What was found has to hold for so long (consolidationTTL). */
const VALIDATION_US: Micros = 15 * SECOND;

export class Karpenter {
  readonly #core: ClusterCore;
  readonly #model: KarpenterModel;
  readonly #groups: NodeGroups;
  readonly #removals: NodeRemovals;
  readonly #simulations: NodeSimulations;
  readonly #lastLaunches: LastPass<readonly MachineType[]>;
  readonly #lastConsolidation: LastPass<Consolidation | undefined>;
  /** Pods that it has heard of, and the batch that is being gathered. */
  #known: ReadonlySet<number> = new Set();
  #batch: { readonly sinceUs: Micros; lastUs: Micros } | undefined;
  #provisionedUs = 0;
  #lookedUs = 0;
  #intended: { readonly key: string; readonly sinceUs: Micros } | undefined;
  /** A machine that has to be Ready before the nodes go that it replaces. */
  #replacing: { readonly fresh: number; readonly old: readonly number[] } | undefined;

  /** `literal`: each pass is made, whether or not anything has changed. */
  constructor(
    core: ClusterCore,
    model: KarpenterModel,
    groups: NodeGroups,
    removals: NodeRemovals,
    literal: boolean,
  ) {
    this.#core = core;
    this.#model = model;
    this.#groups = groups;
    this.#removals = removals;
    this.#simulations = new NodeSimulations(core, literal);
    this.#lastLaunches = new LastPass(literal);
    this.#lastConsolidation = new LastPass(literal);
  }

  start(): void {
    this.#again();
  }

  look(): void {
    if (firstCentreWithApi(this.#core) >= 0) this.#run();
    this.#again();
  }

  #run(): void {
    this.#groups.settle();
    const { sim } = this.#core;
    const pending = this.#simulations.pending();
    if (pending.some(({ id }) => !this.#known.has(id))) {
      this.#batch ??= { sinceUs: sim.now, lastUs: sim.now };
      this.#batch.lastUs = sim.now;
    }
    this.#known = new Set(pending.map(({ id }) => id));
    const batch = this.#batch;
    const isFull =
      batch !== undefined &&
      (sim.now - batch.lastUs >= BATCH_IDLE_US || sim.now - batch.sinceUs >= BATCH_MAX_US);
    if (isFull || (batch === undefined && pending.length > 0 && sim.now - this.#provisionedUs >= POLL_US)) {
      this.#batch = undefined;
      this.#provisionedUs = sim.now;
      const inputs = [...inputsOf(this.#core, this.#groups, this.#removals), ...pending];
      for (const type of this.#lastLaunches.find(sim.now, inputs, () => this.#provision(pending)))
        this.#launch(type);
    }
    if (pending.length > 0) this.#intended = undefined;
    else this.#consolidate();
  }

  #provision(pending: readonly PodRecord[]): Finding<readonly MachineType[]> {
    const simulation = this.#simulations.look(this.#coming(), this.#removals.nodes);
    const pods = pending.map((pod) => this.#simulations.infoOf(pod));
    return {
      found: provision(simulation, pods, this.#types()).launches,
      untilUs: this.#groups.backoffEndsUs,
    };
  }

  #consolidate(): void {
    const { now } = this.#core.sim;
    if (this.#replacing !== undefined) {
      this.#replace(this.#replacing);
      return;
    }
    // What is on its way, or going, changes the picture.
    if (this.#removals.nodes.size > 0 || [...this.#coming()].length > 0) return;
    const intended = this.#intended;
    const dueUs = intended === undefined ? this.#lookedUs + POLL_US : intended.sinceUs + VALIDATION_US;
    if (now < dueUs) return;
    this.#lookedUs = now;
    const inputs = inputsOf(this.#core, this.#groups, this.#removals);
    const found = this.#lastConsolidation.find(now, inputs, () => this.#find());
    const key = found === undefined ? "" : `${found.nodes.join()}/${found.replacement?.name ?? ""}`;
    this.#intended = undefined;
    if (found === undefined) return;
    if (intended?.key !== key) this.#intended = { key, sinceUs: now };
    else if (found.replacement === undefined) this.#removals.begin([], found.nodes);
    else {
      const fresh = this.#launch(found.replacement);
      if (fresh !== undefined) this.#replacing = { fresh, old: found.nodes };
    }
  }

  #replace({ fresh, old }: { readonly fresh: number; readonly old: readonly number[] }): void {
    const { exists, ready } = this.#core.store.node(fresh);
    if (exists && ready === "True") this.#removals.begin([], old);
    // Otherwise it waits, unless the order was given up.
    else if (this.#groups.groupOf(fresh) !== undefined) return;
    this.#replacing = undefined;
  }

  #find(): Finding<Consolidation | undefined> {
    const { store, sim } = this.#core;
    const { consolidateAfterUs, budget, onlyEmpty } = this.#model;
    const there = this.#groups.groups.flatMap((group) =>
      [...group.wanted].filter((node) => store.node(node).exists).map((node) => ({ node, group })),
    );
    const unready = there.filter(({ node }) => store.node(node).ready !== "True").length;
    let untilUs = this.#groups.backoffEndsUs;
    const isQuiet = (node: number): boolean => {
      let quietUs = Number.NEGATIVE_INFINITY;
      for (const { boundUs } of store.node(node).pods)
        quietUs = Math.max(quietUs, boundUs + consolidateAfterUs);
      if (quietUs > sim.now) untilUs = Math.min(untilUs, quietUs);
      return quietUs <= sim.now;
    };
    const found = consolidate({
      simulation: this.#simulations.look([], new Set()),
      nodes: there
        .filter(
          ({ node, group }) =>
            group.size > group.model.minSize && store.node(node).ready === "True" && isQuiet(node),
        )
        .map(({ node, group: { model, size } }) => {
          const facts = this.#simulations.factsOf(node);
          return { node, facts, price: model.price, type: model.name, spare: size - model.minSize };
        }),
      types: this.#types(),
      factsOf: this.#simulations.podFacts,
      budgets: disruptionBudgets(store),
      allowed: allowedDisruptions(budget, there.length, this.#removals.nodes.size, unready),
      onlyEmpty,
    });
    return { found, untilUs };
  }

  *#coming(): Iterable<number> {
    for (const { orders } of this.#groups.groups) yield* orders.keys();
  }

  /** Pools as types of machines; one that could not deliver is left alone for a while. */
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

  #again(): void {
    const { sim, model } = this.#core;
    if (sim.now + BATCH_IDLE_US <= model.horizonUs) sim.after(BATCH_IDLE_US, sim.kinds["node-autoscaler"], 0);
  }
}
