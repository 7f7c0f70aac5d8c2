/**
 * Karpenter's controllers. The provisioner batches Pending pods and launches nodes for them. The disruption
 * controller looks for a command every 10 s, validates it 15 s later, and then removes or replaces its nodes.
 * The expiration controller removes old nodes without asking it.
 *
 * A run does not read NodeClaims, so nodes drift only when the scenario says so.
 */

import { present } from "../../base/assert.ts";
import type { NodeReplacement } from "../../base/metrics/cause-facts.ts";
import { MINUTE, type Micros, SECOND } from "../../base/units/time.ts";
import type { NodePool } from "../../kube/api/karpenter.ts";
import type { VolumesView } from "../../policies/framework/volumes.ts";
import { centreWithApi } from "../api-servers/api-access.ts";
import type { ClusterCore } from "../core.ts";
import type { PodRecord } from "../store/records.ts";
import { KarpenterProvider } from "./karpenter-provider.ts";
import { KarpenterView } from "./karpenter-view.ts";
import type { Group, NodeGroups } from "./node-groups.ts";
import type { NodeRemovals } from "./node-removals.ts";
import { NodeSimulations, withWorkloads } from "./node-simulation.ts";
import { inputsOf, PassCache } from "./pass-cache.ts";
import { type Method, nextTimedChangeUs } from "./rules/karpenter/candidates.ts";
import type { KarpenterCluster } from "./rules/karpenter/cluster.ts";
import { type Command, METHODS, runMethod, VALIDATION_US, validate } from "./rules/karpenter/disrupt.ts";
import { type DriftCommand, driftCommand } from "./rules/karpenter/drift.ts";
import { nextDisruption, podVerdicts } from "./rules/karpenter/explain.ts";
import { provision } from "./rules/karpenter/provision.ts";
import type { NodeState, Schedule } from "./rules/karpenter/types.ts";
import type { KarpenterModel } from "./rules/model.ts";
import type { NodeVerdict, PodVerdict } from "./rules/verdicts.ts";

/**
 * Karpenter's --batch-idle-duration and --batch-max-duration, which limit how long it collects Pending pods
 * before it provisions nodes.
 */
const BATCH_IDLE_US: Micros = SECOND;
const BATCH_MAX_US: Micros = 10 * SECOND;
/** How often provisioning is retried for pods that still need a node, and how often disruption runs. */
const POLL_US: Micros = 10 * SECOND;
/** A command is abandoned if its replacement is not initialised within this time. */
const REPLACEMENT_MAX_US: Micros = 10 * MINUTE;

type RemovalReason = NodeReplacement["by"] | "consolidation";

/** The `old` nodes are drained once the `fresh` ones are initialised. */
interface Replacement {
  readonly reason: RemovalReason;
  readonly fresh: readonly number[];
  readonly old: readonly number[];
  readonly sinceUs: Micros;
}

export class Karpenter {
  readonly #core: ClusterCore;
  readonly #model: KarpenterModel;
  readonly #groups: NodeGroups;
  readonly #removals: NodeRemovals;
  readonly #simulations: NodeSimulations;
  readonly #provider: KarpenterProvider;
  readonly #view: KarpenterView;
  readonly #lastSchedule: PassCache<Schedule>;
  readonly #lastCommand: PassCache<Command | DriftCommand | undefined>;
  readonly #nodePools: ReadonlyMap<Group, NodePool>;
  /** The groups whose nodes can expire within the horizon. */
  readonly #expiring: readonly (readonly [Group, NodePool])[];
  /**
   * The ids of the pods that were Pending at the previous poll. Any other Pending pod is new, and starts or
   * extends the batch of pods to provision nodes for.
   */
  #seenPods: ReadonlySet<number> = new Set();
  #batch: { readonly sinceUs: Micros; lastUs: Micros } | undefined;
  #nextProvisioningUs = 0;
  #nextDisruptionUs = POLL_US;
  #awaitingValidation: Command | undefined;
  #replacements: readonly Replacement[] = [];
  /** Without disruption, nothing happens until a pod is created, so an idle cluster is not polled. */
  #isAsleep = false;

  /**
   * `isReference` selects the unoptimised reference implementation for tests, which recomputes each decision
   * instead of reusing cached results.
   */
  constructor(
    core: ClusterCore,
    model: KarpenterModel,
    groups: NodeGroups,
    removals: NodeRemovals,
    volumes: () => VolumesView,
    isReference: boolean,
  ) {
    this.#core = core;
    this.#model = model;
    this.#groups = groups;
    this.#removals = removals;
    this.#simulations = new NodeSimulations(core, isReference);
    this.#provider = new KarpenterProvider(core, model, groups);
    this.#view = new KarpenterView(core, model, groups, this.#provider, volumes);
    this.#lastSchedule = new PassCache(isReference);
    this.#lastCommand = new PassCache(isReference);
    this.#nodePools = new Map(
      groups.groups.flatMap((group) => {
        const pool = model.nodePools.find((one) => one.groups.includes(group.model.name));
        return pool === undefined ? [] : [[group, pool.object] as const];
      }),
    );
    const oldestUs = [...model.agesUs.values()].reduce((a, b) => Math.max(a, b), 0) + core.model.horizonUs;
    this.#expiring = [...this.#nodePools].filter(
      ([, { expireAfterUs = Number.POSITIVE_INFINITY, isStatic }]) => expireAfterUs < oldestUs && !isStatic,
    );
  }

  start(): void {
    if (!this.#model.disrupts) {
      this.#core.store.listen(({ type }) => type === "podAdded" && this.#wake());
      this.#groups.onResize(() => this.#wake());
    }
    this.#scheduleNextPoll();
  }

  poll(): void {
    this.#view.trackLaunches();
    if (centreWithApi(this.#core) >= 0) this.#run();
    this.#isAsleep =
      !this.#model.disrupts && !this.#view.hasStartingNodes && !this.#simulations.hasUnboundPods();
    if (!this.#isAsleep) this.#scheduleNextPoll();
  }

  #wake(): void {
    if (this.#isAsleep) this.#scheduleNextPoll();
    this.#isAsleep = false;
  }

  /** Says why the Pending pods get no node and why the nodes stay, as things are now. */
  verdicts(): { pods: PodVerdict[]; nodes: NodeVerdict[] } {
    const pending = this.#simulations.pending();
    if (pending.length === 0 && !this.#model.disrupts) return { pods: [], nodes: [] };
    const cluster = this.#cluster(pending);
    const kept = this.#model.disrupts ? nextDisruption(cluster).verdicts : [];
    return {
      pods: withWorkloads(podVerdicts(cluster, provision(cluster)), pending),
      nodes: kept.filter(({ reason }) => reason !== "not-managed"),
    };
  }

  #run(): void {
    this.#groups.reconcileRequests();
    this.#replacements = this.#replacements.filter((replacement) => !this.#settle(replacement));
    const { disrupts } = this.#model;
    if (disrupts) this.#expire();
    const pending = this.#simulations.pending();
    if (this.#isProvisioningDue(pending)) this.#provision(pending);
    if (disrupts && this.#core.sim.now >= this.#nextDisruptionUs) this.#disrupt(pending);
  }

  /** Expiry waits for no replacement, and ignores the NodePool's budgets (pkg/controllers/nodeclaim/expiration). */
  #expire(): void {
    for (const [{ wanted }, { expireAfterUs = 0 }] of this.#expiring) {
      const expired = [...wanted].filter((node) => this.#view.ageUs(node) >= expireAfterUs);
      this.#drain(this.#running(expired), "expiry");
    }
  }

  #drain(nodes: readonly number[], by: RemovalReason): void {
    for (const node of nodes) {
      const pool = this.#nodePools.get(present(this.#groups.groupOf(node), "the node is in a group"));
      const { metadata, expireAfterUs, terminationGracePeriodUs } = present(pool, "the node has a NodePool");
      const cause = by === "consolidation" ? undefined : { by, nodePool: metadata.name, expireAfterUs };
      this.#removals.begin([], [node], { cause, gracePeriodUs: terminationGracePeriodUs });
    }
  }

  /** A node may have been terminated meanwhile, and its id may belong to a new machine. */
  #running(nodes: readonly number[]): number[] {
    return nodes.filter(
      (node) =>
        !this.#removals.has(node) && !this.#view.isStarting(node) && this.#groups.groupOf(node) !== undefined,
    );
  }

  #isProvisioningDue(pending: readonly PodRecord[]): boolean {
    const { now } = this.#core.sim;
    if (pending.some(({ id }) => !this.#seenPods.has(id))) {
      this.#batch ??= { sinceUs: now, lastUs: now };
      this.#batch.lastUs = now;
    }
    this.#seenPods = new Set(pending.map(({ id }) => id));
    const batch = this.#batch;
    if (batch !== undefined)
      return now - batch.lastUs >= BATCH_IDLE_US || now - batch.sinceUs >= BATCH_MAX_US;
    return now >= this.#nextProvisioningUs && (pending.length > 0 || this.#deleting().size > 0);
  }

  #provision(pending: readonly PodRecord[]): void {
    const { now } = this.#core.sim;
    this.#batch = undefined;
    this.#nextProvisioningUs = now + POLL_US;
    const { claims, placed } = this.#lastSchedule.getOrRun(now, this.#inputs(pending), () => {
      const cluster = this.#cluster(pending);
      return { result: provision(cluster), untilUs: this.#unchangedUntilUs(cluster) };
    });
    this.#view.nominate(placed.keys());
    for (const claim of claims) this.#provider.launch(claim);
    this.#view.trackLaunches();
  }

  #disrupt(pending: readonly PodRecord[]): void {
    const { now } = this.#core.sim;
    const awaiting = this.#awaitingValidation;
    this.#awaitingValidation = undefined;
    let next: Command | DriftCommand | undefined;
    if (awaiting === undefined) {
      next = this.#lastCommand.getOrRun(now, this.#inputs(pending), () => {
        const cluster = this.#cluster(pending);
        const result = firstCommand(cluster, METHODS);
        return { result, untilUs: result === undefined ? this.#unchangedUntilUs(cluster) : now };
      });
    } else {
      const cluster = this.#cluster(pending);
      const valid = validate(cluster, awaiting);
      if (valid !== undefined) {
        const { candidates, replacement, placed } = valid;
        const nodes = candidates.map(({ node }) => node);
        // The next pass follows a command at once.
        this.#execute("consolidation", nodes, { claims: replacement ? [replacement] : [], placed });
        return;
      }
      next = firstCommand(cluster, METHODS.slice(METHODS.indexOf(awaiting.method) + 1));
    }
    if (next !== undefined && "node" in next) {
      this.#execute("drift", [next.node], next);
      return;
    }
    this.#awaitingValidation = next;
    this.#nextDisruptionUs = now + (next === undefined ? POLL_US : VALIDATION_US);
  }

  #execute(
    reason: RemovalReason,
    nodes: readonly NodeState[],
    { claims, placed }: Pick<Schedule, "claims" | "placed">,
  ): void {
    const old = nodes.map((node) => this.#view.idOf(node));
    if (claims.length === 0) this.#drain(old, reason);
    else {
      const fresh = claims.flatMap((claim) => this.#provider.launch(claim) ?? []);
      this.#view.trackLaunches();
      if (fresh.length < claims.length) return;
      this.#removals.setTainted(old, true);
      this.#replacements = [...this.#replacements, { reason, fresh, old, sinceUs: this.#core.sim.now }];
    }
    this.#view.nominate(placed.keys());
  }

  /** Drains the old nodes, or abandons the command. Returns false while a new node is still starting. */
  #settle({ reason, fresh, old, sinceUs }: Replacement): boolean {
    const isLost = fresh.some((node) => this.#groups.groupOf(node) === undefined);
    const isStarting = fresh.some((node) => this.#view.isStarting(node));
    if (!isLost && isStarting && this.#core.sim.now - sinceUs <= REPLACEMENT_MAX_US) return false;
    if (isLost || isStarting) this.#removals.setTainted(this.#running(old), false);
    else this.#drain(this.#running(old), reason);
    return true;
  }

  #deleting(): Set<number> {
    return new Set([...this.#removals.nodes, ...this.#replacements.flatMap(({ old }) => old)]);
  }

  #cluster(pending: readonly PodRecord[]): KarpenterCluster {
    return this.#view.cluster(pending, this.#deleting());
  }

  #inputs(pending: readonly PodRecord[]): unknown[] {
    const shared = inputsOf(this.#core, this.#groups, this.#removals);
    return [...shared, this.#view.version, this.#replacements.length, ...pending];
  }

  #unchangedUntilUs({ state }: KarpenterCluster): Micros {
    const drift = this.#model.drifts.find(({ atUs }) => atUs > this.#core.sim.now);
    return Math.min(
      drift?.atUs ?? Number.POSITIVE_INFINITY,
      this.#groups.backoffEndsUs,
      nextTimedChangeUs(state) - this.#model.startsAtUs,
    );
  }

  #scheduleNextPoll(): void {
    const { sim, model } = this.#core;
    if (sim.now + BATCH_IDLE_US <= model.horizonUs) sim.after(BATCH_IDLE_US, sim.kinds["node-autoscaler"], 0);
  }
}

/** Drift comes between emptiness and multi-node consolidation (NewMethods). */
function firstCommand(
  cluster: KarpenterCluster,
  methods: readonly Method[],
): Command | DriftCommand | undefined {
  for (const method of methods) {
    const drift = method === "multi" ? driftCommand(cluster) : undefined;
    const command = drift ?? runMethod(cluster, method).command;
    if (command !== undefined) return command;
  }
  return undefined;
}
