/**
 * The Cluster Autoscaler at work: a look every scan interval, scale-up for pods without a place, then scale-down of what
 * nobody would miss. Rule: core/static_autoscaler.go; it runs where the API can be reached, and decides on what that says.
 */
import { present } from "../../base/assert.js";
import { type Micros, SECOND } from "../../base/units/time.js";
import { firstCentreWithApi } from "../api-servers/api-access.js";
import { disruptionBudgets } from "../controllers/pod-disruption-budget.js";
import type { ClusterCore } from "../core.js";
import type { NodeRecord, PodRecord } from "../store/records.js";
import { type Finding, inputsOf, LastPass } from "./last-pass.js";
import type { Group, NodeGroups } from "./node-groups.js";
import type { NodeRemovals } from "./node-removals.js";
import { NodeSimulations } from "./node-simulation.js";
import { repeatsUntilUs } from "./rules/cluster-autoscaler/repetition.js";
import {
  type GroupNode,
  NO_MEMORY,
  type ScaleDown,
  type ScaleDownOptions,
  scaleDown,
} from "./rules/cluster-autoscaler/scale-down.js";
import { type ScaleUp, scaleUp } from "./rules/cluster-autoscaler/scale-up.js";
import type { NodeGroup } from "./rules/cluster-autoscaler/types.js";
import type { NodeAutoscalerModel } from "./rules/model.js";

/** More unready nodes than this, and than this share of all, and nothing is done (--ok-total-unready-count, --max-total-unready-percentage). */
const UNREADY_OK = 3;
const UNREADY_SHARE_MAX = 0.45;
/** A pod younger than this may still find its place. */
const NEW_POD_US: Micros = 2 * SECOND;

export class NodeAutoscaler {
  readonly #core: ClusterCore;
  readonly #model: NodeAutoscalerModel;
  readonly #groups: NodeGroups;
  readonly #removals: NodeRemovals;
  readonly #simulations: NodeSimulations;
  readonly #lastHealth: LastPass<boolean>;
  readonly #lastUp: LastPass<ScaleUp>;
  readonly #lastDown: LastPass<ScaleDown>;
  #memory = NO_MEMORY;
  #lastGrowthUs = Number.NEGATIVE_INFINITY;

  /** `literal`: each pass is made, whether or not anything has changed. */
  constructor(
    core: ClusterCore,
    model: NodeAutoscalerModel,
    groups: NodeGroups,
    removals: NodeRemovals,
    literal: boolean,
  ) {
    this.#core = core;
    this.#model = model;
    this.#groups = groups;
    this.#removals = removals;
    this.#simulations = new NodeSimulations(core, literal);
    this.#lastHealth = new LastPass(literal);
    this.#lastUp = new LastPass(literal);
    this.#lastDown = new LastPass(literal);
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
    const { store, sim } = this.#core;
    const health = () => ({ found: isUnwell(store.nodes), untilUs: Number.POSITIVE_INFINITY });
    if (this.#lastHealth.find(sim.now, [store.revision], health)) {
      this.#memory = NO_MEMORY;
      return;
    }
    const pending = this.#simulations.pending();
    if (pending.length > 0 && pending.every(({ createdUs }) => sim.now - createdUs < NEW_POD_US)) return;
    const grown = pending.length > 0 && this.#scaleUp(pending);
    if (!grown && this.#model.scaleDown !== undefined) this.#scaleDown();
  }

  #scaleUp(pending: readonly PodRecord[]): boolean {
    const { now } = this.#core.sim;
    const { growth } = this.#lastUp.find(
      now,
      [...inputsOf(this.#core, this.#groups, this.#removals), ...pending],
      () => this.#passUp(pending),
    );
    for (const { group, from, to } of growth) {
      const own = this.#groups.groups.find(({ model }) => model.name === group.name);
      if (own !== undefined) this.#groups.grow(own, to - from);
    }
    if (growth.length > 0) this.#lastGrowthUs = now;
    return growth.length > 0;
  }

  #passUp(pods: readonly PodRecord[]): Finding<ScaleUp> {
    const { sim, streams } = this.#core;
    const pending = pods.map((pod) => this.#simulations.infoOf(pod));
    const coming = this.#groups.groups.flatMap(({ orders }) => [...orders.keys()]);
    const simulation = this.#simulations.look(coming, this.#removals.nodes);
    const found: ScaleUp = scaleUp({
      simulation,
      machines: simulation.nodes.map((node) => ({ capacity: this.#simulations.factsOf(node).allocatable })),
      groups: this.#groups.groups.map((group) => this.#groupOf(group)),
      pending,
      factsOf: this.#simulations.podFacts,
      options: this.#model.scaleUp,
      pick: (options) => {
        const u = streams.counted("node-autoscaler/expander").uniform(sim.now);
        return present(options[Math.floor(u * options.length)], "there is an option to pick");
      },
    });
    // Each moment has a draw of its own among the options.
    return { found, untilUs: found.chosen === undefined ? this.#groups.backoffEndsUs : sim.now };
  }

  #scaleDown(): void {
    const { now } = this.#core.sim;
    const { scaleDown: options, delayAfterAddUs } = this.#model;
    if (options === undefined || this.#groups.groups.every(({ size, model }) => size <= model.minSize))
      return;
    const intervalUs = now - (this.#memory.lastPassUs ?? Number.NEGATIVE_INFINITY);
    const inputs = [...inputsOf(this.#core, this.#groups, this.#removals), intervalUs];
    const found = this.#lastDown.find(now, inputs, () => this.#passDown(options));
    this.#memory = { ...found.memory, lastPassUs: now };
    if (now - this.#lastGrowthUs < delayAfterAddUs) return;
    this.#removals.begin(
      found.deleteEmpty.map(({ node }) => node),
      found.deleteDrain.map(({ node }) => node),
    );
  }

  #passDown(options: ScaleDownOptions): Finding<ScaleDown> {
    const { store, sim } = this.#core;
    const groups = new Map(this.#groups.groups.map((group) => [group, this.#groupOf(group)]));
    const nodes = [...groups].flatMap(([own, group]) =>
      [...own.wanted]
        .filter((node) => store.node(node).exists)
        .map((node): GroupNode => {
          const facts = this.#simulations.factsOf(node);
          const machine = { facts, capacity: facts.allocatable };
          return { node, group, machine, ready: store.node(node).ready === "True", disabled: false };
        }),
    );
    const facts = {
      nowUs: sim.now,
      simulation: this.#simulations.look([], new Set()),
      nodes,
      factsOf: this.#simulations.podFacts,
      budgets: disruptionBudgets(store),
      options,
      deleting: this.#removals.nodes,
    };
    const found = scaleDown(facts, this.#memory);
    return { found, untilUs: repeatsUntilUs(facts, this.#memory, found) };
  }

  #groupOf(group: Group): NodeGroup {
    const { model, size, backoffUntilUs } = group;
    const { store, sim } = this.#core;
    const unwell = isUnwell([...group.wanted].map((node) => store.node(node)));
    const unavailable =
      backoffUntilUs > sim.now
        ? "in backoff after failed scale-up"
        : unwell
          ? "not ready for scale-up"
          : undefined;
    const { name, minSize, maxSize } = model;
    return {
      name,
      minSize,
      maxSize,
      targetSize: size,
      template: this.#simulations.templateOf(model.nodes[0] ?? 0),
      ...(unavailable === undefined ? {} : { unavailable }),
    };
  }

  #again(): void {
    const { sim, model } = this.#core;
    if (sim.now + this.#model.scanIntervalUs > model.horizonUs) return;
    sim.after(this.#model.scanIntervalUs, sim.kinds["node-autoscaler"], 0);
  }
}

/** Too many of these nodes, as far as they exist, are not ready. */
function isUnwell(nodes: readonly NodeRecord[]): boolean {
  const existing = nodes.filter(({ exists }) => exists);
  const unready = existing.filter(({ ready }) => ready !== "True").length;
  return unready > UNREADY_OK && unready > UNREADY_SHARE_MAX * existing.length;
}
