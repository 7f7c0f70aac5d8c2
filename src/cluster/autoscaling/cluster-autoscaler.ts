/**
 * The Cluster Autoscaler's main loop (core/static_autoscaler.go). Once per scan interval it scales up for
 * unschedulable pods, or else scales down unneeded nodes. It runs whenever the API server is reachable from
 * some centre, and decides from the objects in the API.
 */

import { present } from "../../base/assert.ts";
import { type Micros, SECOND } from "../../base/units/time.ts";
import type { VolumeTable } from "../../policies/framework/volumes.ts";
import { centreWithApi } from "../api-servers/api-access.ts";
import { disruptionBudgets } from "../controllers/pod-disruption-budget.ts";
import type { ClusterCore } from "../core.ts";
import type { NodeRecord, PodRecord } from "../store/records.ts";
import { type MultiZoneGroup, multiZoneGroups } from "./multi-zone-group.ts";
import type { Group, NodeGroups } from "./node-groups.ts";
import type { NodeRemovals } from "./node-removals.ts";
import { NodeSimulations, withWorkloads } from "./node-simulation.ts";
import { inputsOf, PassCache, type PassResult } from "./pass-cache.ts";
import { eventualScaleDown, podVerdicts } from "./rules/cluster-autoscaler/explain.ts";
import { repeatsUntilUs } from "./rules/cluster-autoscaler/repetition.ts";
import {
  EMPTY_SCALE_DOWN_MEMORY,
  type GroupNode,
  type ScaleDown,
  type ScaleDownFacts,
  type ScaleDownOptions,
  scaleDown,
} from "./rules/cluster-autoscaler/scale-down.ts";
import { type ScaleUp, scaleUp } from "./rules/cluster-autoscaler/scale-up.ts";
import { missingTagsText } from "./rules/cluster-autoscaler/template-tags.ts";
import type { NodeGroup } from "./rules/cluster-autoscaler/types.ts";
import { withWrongZones } from "./rules/cluster-autoscaler/zones.ts";
import type { NodeAutoscalerModel } from "./rules/model.ts";
import type { NodeVerdict, PodVerdict } from "./rules/verdicts.ts";

/**
 * The autoscaler does nothing while the unready nodes exceed both this count and this fraction of all nodes
 * (--ok-total-unready-count, --max-total-unready-percentage).
 */
const UNREADY_OK = 3;
const UNREADY_FRACTION_MAX = 0.45;
const UNHEALTHY_TEXT = "it stops while over 45% of the nodes are not Ready (--max-total-unready-percentage)";
/**
 * The autoscaler skips an iteration of its loop if all unschedulable pods are younger than this, because the
 * scheduler may still place them.
 */
const NEW_POD_US: Micros = 2 * SECOND;

export class ClusterAutoscaler {
  readonly #core: ClusterCore;
  readonly #model: NodeAutoscalerModel;
  readonly #groups: NodeGroups;
  readonly #multiZone: readonly MultiZoneGroup[];
  readonly #isReference: boolean;
  readonly #removals: NodeRemovals;
  readonly #simulations: NodeSimulations;
  readonly #lastHealth: PassCache<boolean>;
  readonly #lastUp: PassCache<ScaleUp>;
  readonly #lastDown: PassCache<ScaleDown>;
  #memory = EMPTY_SCALE_DOWN_MEMORY;
  #lastScaleUpUs = Number.NEGATIVE_INFINITY;

  /**
   * `isReference` selects the unoptimised reference implementation for tests, which recomputes each decision
   * instead of reusing cached results.
   */
  constructor(
    core: ClusterCore,
    model: NodeAutoscalerModel,
    groups: NodeGroups,
    removals: NodeRemovals,
    volumes: () => VolumeTable,
    isReference: boolean,
  ) {
    this.#core = core;
    this.#model = model;
    this.#groups = groups;
    this.#multiZone = multiZoneGroups(core, groups);
    this.#isReference = isReference;
    this.#removals = removals;
    this.#simulations = new NodeSimulations(core, isReference, model.followsVolumes && volumes);
    this.#lastHealth = new PassCache(isReference);
    this.#lastUp = new PassCache(isReference);
    this.#lastDown = new PassCache(isReference);
  }

  start(): void {
    this.#scheduleNextPoll();
  }

  poll(): void {
    if (centreWithApi(this.#core) >= 0) this.#run();
    this.#scheduleNextPoll();
  }

  /** Says why the Pending pods get no node and why the nodes stay, as things are now. */
  verdicts(): { pods: PodVerdict[]; nodes: NodeVerdict[] } {
    const records = this.#simulations.pending().filter(({ owner }) => owner.kind !== "DaemonSet");
    const refused = records.length === 0 ? [] : this.#refusals(records);
    const pods = withWorkloads(refused, records).map((verdict) => {
      const spec = records.find(({ workload }) => workload === verdict.workload)?.template.spec;
      const [untagged] = this.#groups.groups.flatMap((group) => {
        const { name, parent } = group.model;
        return (spec && missingTagsText(spec, parent?.name ?? name, this.#missingTags(group))) ?? [];
      });
      return { ...verdict, text: untagged ?? verdict.text };
    });
    if (this.#model.scaleDown === undefined) return { pods, nodes: [] };
    const facts = this.#scaleDownFacts(this.#model.scaleDown);
    const nodes = facts.nodes.filter(({ group }) => group.minSize < group.maxSize);
    return { pods, nodes: eventualScaleDown({ ...facts, nodes }).verdicts };
  }

  #refusals(records: readonly PodRecord[]): PodVerdict[] {
    if (isUnhealthy(this.#core.store.nodes))
      return records.map(({ namespace, name }) => ({ pod: `${namespace}/${name}`, text: UNHEALTHY_TEXT }));
    const pending = records.map((pod) => this.#simulations.infoOf(pod));
    const { model, network } = this.#core;
    let verdicts = podVerdicts(
      pending,
      this.#planScaleUp(
        records,
        this.#offered((one) => one.templateZones),
      ).result,
    );
    for (const whole of this.#multiZone) {
      const zones = whole.templateZones;
      const others = whole.parts.filter(
        (part) => !zones.includes(whole.zoneOf(part)) && network.isCentrePowered(whole.zoneOf(part)),
      );
      if (others.length === 0 || this.#obstacleOf(whole.parts) !== undefined) continue;
      const split = this.#planScaleUp(
        records,
        others.map((part) => this.#groupOf(part)),
      );
      const names = zones.map((zone) => model.topology.centres[zone]?.name ?? "");
      verdicts = withWrongZones(verdicts, podVerdicts(pending, split.result), whole.name, names);
    }
    return verdicts;
  }

  #run(): void {
    this.#groups.reconcileRequests();
    for (const whole of this.#multiZone) whole.observe();
    const { store, sim } = this.#core;
    const health = () => ({ result: isUnhealthy(store.nodes), untilUs: Number.POSITIVE_INFINITY });
    if (this.#lastHealth.getOrRun(sim.now, [store.revision], health)) {
      this.#memory = EMPTY_SCALE_DOWN_MEMORY;
      return;
    }
    const pending = this.#simulations.pending();
    if (pending.length > 0 && pending.every(({ createdUs }) => sim.now - createdUs < NEW_POD_US)) return;
    const grown = pending.length > 0 && this.#scaleUp(pending);
    if (!grown && this.#model.scaleDown !== undefined) this.#scaleDown();
  }

  #scaleUp(pending: readonly PodRecord[]): boolean {
    const { now } = this.#core.sim;
    const { growth } = this.#lastUp.getOrRun(
      now,
      [...inputsOf(this.#core, this.#groups, this.#removals), ...pending],
      () => this.#planScan(pending),
    );
    const refusals = this.#groups.refusalCount;
    for (const { group, from, to } of growth) {
      const providerGroup = this.#groups.groups.find(({ model }) => model.name === group.name);
      if (providerGroup === undefined) continue;
      const whole = this.#wholeOf(providerGroup);
      if (whole !== undefined) whole.grow(providerGroup, to - from);
      else this.#groups.grow(providerGroup, Math.min(to, this.#groups.maxSizeOf(providerGroup)) - from);
    }
    // A scale-up that ends with an error does not delay the next scale-down.
    if (growth.length > 0 && this.#groups.refusalCount === refusals) this.#lastScaleUpUs = now;
    return growth.length > 0;
  }

  /** The templates change with each scan, so a plan can be reused only if none of the possible ones helps a pod. */
  #planScan(pods: readonly PodRecord[]): PassResult<ScaleUp> {
    const growing = this.#multiZone.filter(({ parts }) => parts.some(({ orders }) => orders.size > 0));
    if (growing.length === 0 && !this.#isReference) {
      const plan = this.#planScaleUp(
        pods,
        this.#offered((one) => one.templateZones),
      );
      if (plan.result.chosen === undefined || this.#multiZone.length === 0) return plan;
    }
    const { result } = this.#planScaleUp(
      pods,
      this.#offered((one) => [one.templateZone]),
      growing,
    );
    return { result, untilUs: this.#core.sim.now };
  }

  /** The requested nodes of the groups in `growing` count as copies of the template, wherever they will start. */
  #planScaleUp(
    pods: readonly PodRecord[],
    groups: readonly NodeGroup[],
    growing: readonly MultiZoneGroup[] = [],
  ): PassResult<ScaleUp> {
    const { sim, streams } = this.#core;
    const pending = pods.map((pod) => this.#simulations.infoOf(pod));
    const upcoming = this.#groups.groups
      .filter((group) => !growing.some(({ parts }) => parts.includes(group)))
      .flatMap(({ orders }) => [...orders.keys()]);
    const copies = growing.flatMap((whole) =>
      whole.parts.flatMap((part) => Array.from(part.orders, () => this.#templateOf(whole.templateFor(part)))),
    );
    const simulation = this.#simulations.snapshot(upcoming, this.#removals.nodes);
    const machines = simulation.nodes.map((node) => ({
      capacity: this.#simulations.factsOf(node).allocatable,
    }));
    const mark = simulation.fork();
    for (const template of copies) simulation.addFromTemplate(template);
    const result: ScaleUp = scaleUp({
      simulation,
      machines: [...machines, ...copies],
      groups,
      pending,
      factsOf: this.#simulations.podFacts,
      options: this.#model.scaleUp,
      pick: (options) => {
        const u = streams.counted("node-autoscaler/expander").uniform(sim.now);
        return present(options[Math.floor(u * options.length)], "there is an option to pick");
      },
    });
    simulation.revert(mark);
    // The expander's random choice of a node group depends on the current time. A result in which a group was
    // chosen therefore expires at once and is not reused.
    return { result, untilUs: result.chosen === undefined ? this.#groups.backoffEndsUs : sim.now };
  }

  #scaleDown(): void {
    const { now } = this.#core.sim;
    const { scaleDown: options, delayAfterAddUs } = this.#model;
    if (options === undefined || this.#groups.groups.every(({ size, model }) => size <= model.minSize))
      return;
    const intervalUs = now - (this.#memory.lastPassUs ?? Number.NEGATIVE_INFINITY);
    const inputs = [...inputsOf(this.#core, this.#groups, this.#removals), intervalUs];
    const result = this.#lastDown.getOrRun(now, inputs, () => this.#planScaleDown(options));
    this.#memory = { ...result.memory, lastPassUs: now };
    if (now - this.#lastScaleUpUs < delayAfterAddUs) return;
    this.#removals.begin(
      result.deleteEmpty.map(({ node }) => node),
      result.deleteDrain.map(({ node }) => node),
    );
  }

  #planScaleDown(options: ScaleDownOptions): PassResult<ScaleDown> {
    const facts = this.#scaleDownFacts(options);
    const result = scaleDown(facts, this.#memory);
    return { result, untilUs: repeatsUntilUs(facts, this.#memory, result) };
  }

  #scaleDownFacts(options: ScaleDownOptions): ScaleDownFacts {
    const { store, sim } = this.#core;
    const groups = new Map(this.#groups.groups.map((group) => [group, this.#groupOf(group)]));
    const nodes = [...groups].flatMap(([providerGroup, group]) =>
      [...providerGroup.wanted]
        .filter((node) => store.node(node).exists)
        .map((node): GroupNode => {
          const facts = this.#simulations.factsOf(node);
          const machine = { facts, capacity: facts.allocatable };
          const disabled = store.exact?.needsNode(node) === true;
          return { node, group, machine, ready: store.node(node).ready === "True", disabled };
        }),
    );
    return {
      nowUs: sim.now,
      simulation: this.#simulations.snapshot([], new Set()),
      nodes,
      factsOf: this.#simulations.podFacts,
      budgets: disruptionBudgets(store),
      options,
      deleting: this.#removals.nodes,
    };
  }

  /** Returns the groups that a scale-up considers. The parts in `zonesOf` stand for the whole of a multi-zone group. */
  #offered(zonesOf: (whole: MultiZoneGroup) => readonly number[]): NodeGroup[] {
    return this.#groups.groups.flatMap((group) => {
      const whole = this.#wholeOf(group);
      if (whole === undefined) return this.#groupOf(group);
      if (!zonesOf(whole).includes(whole.zoneOf(group))) return [];
      return {
        ...this.#groupOf(group, whole.parts),
        maxSize: group.size + whole.headroom(group),
        pool: undefined,
      };
    });
  }

  #wholeOf(group: Group): MultiZoneGroup | undefined {
    return this.#multiZone.find(({ parts }) => parts.includes(group));
  }

  #groupOf(group: Group, parts: readonly Group[] = [group]): NodeGroup {
    const { name, minSize, parent, template = -1 } = group.model;
    const unavailable = this.#obstacleOf(parts);
    return {
      name,
      minSize,
      maxSize: this.#groups.maxSizeOf(group),
      targetSize: group.size,
      template: this.#templateOf(group),
      pool: parent && this.#core.model.topology.nodes[template]?.pool,
      ...(unavailable === undefined ? {} : { unavailable }),
    };
  }

  #obstacleOf(parts: readonly Group[]): string | undefined {
    const { store, sim } = this.#core;
    return [
      parts.every((part) => this.#groups.isInFailedZone(part)) && "its zone is down",
      parts.some(({ backoffUntilUs }) => backoffUntilUs > sim.now) && "in backoff after failed scale-up",
      isUnhealthy(parts.flatMap(({ wanted }) => [...wanted].map((node) => store.node(node)))) &&
        "not ready for scale-up",
    ].find((reason) => reason !== false);
  }

  #templateOf(group: Group): NodeGroup["template"] {
    const { nodes, template = nodes[0] ?? 0 } = group.model;
    return this.#simulations.templateOf(template, this.#missingTags(group));
  }

  /** The autoscaler remembers any node that it has seen in a group, and then needs no tags. */
  #missingTags({ model: { missingTags = [], parent } }: Group): readonly string[] {
    if (missingTags.length === 0) return missingTags;
    const zones = this.#groups.groups.filter(({ model }) => model.parent?.name === parent?.name);
    return zones.some((group) => this.#groups.hasHadNode(group)) ? [] : missingTags;
  }

  #scheduleNextPoll(): void {
    const { sim, model } = this.#core;
    if (sim.now + this.#model.scanIntervalUs > model.horizonUs) return;
    sim.after(this.#model.scanIntervalUs, sim.kinds["node-autoscaler"], 0);
  }
}

/** Whether too many of these nodes are unready. Nodes that do not exist are ignored. */
function isUnhealthy(nodes: readonly NodeRecord[]): boolean {
  const existing = nodes.filter(({ exists }) => exists);
  const unready = existing.filter(({ ready }) => ready !== "True").length;
  return unready > UNREADY_OK && unready > UNREADY_FRACTION_MAX * existing.length;
}
