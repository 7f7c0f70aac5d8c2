/** Builds Karpenter's state from the simulated API objects, and keeps what Karpenter records in its NodeClaims. */
import { present } from "../../base/assert.ts";
import { type Micros, SECOND } from "../../base/units/time.ts";
import { DO_NOT_DISRUPT } from "../../kube/api/karpenter.ts";
import type { Labels } from "../../kube/api/metadata.ts";
import { isTerminal } from "../../kube/api/pods.ts";
import { firesWithin } from "../../kube/read/cron-times.ts";
import type { VolumesView } from "../../policies/framework/volumes.ts";
import { disruptionBudgets } from "../controllers/pod-disruption-budget.ts";
import type { ClusterCore } from "../core.ts";
import { ClusterDevices } from "../scheduler/cluster-devices.ts";
import type { PodRecord } from "../store/records.ts";
import type { KarpenterProvider } from "./karpenter-provider.ts";
import type { Group, NodeGroups } from "./node-groups.ts";
import { amountsOf } from "./rules/karpenter/amounts.ts";
import { KarpenterCluster } from "./rules/karpenter/cluster.ts";
import { namespaceLabelsOf } from "./rules/karpenter/from-objects.ts";
import type { InstanceType, NodeState, PodState, PoolState } from "./rules/karpenter/types.ts";
import { volumeLimitsOf, volumesOf } from "./rules/karpenter/volumes.ts";
import type { KarpenterModel } from "./rules/model.ts";

/** A node that was chosen for a pod is not disrupted for this long (nominationWindow). */
const NOMINATION_US: Micros = 20 * SECOND;

/** The status of a NodeClaim. Times count from the start of the run. */
interface Claim {
  readonly createdUs: Micros;
  lastPodEventUs: Micros;
  nominatedUntilUs: Micros;
}

export class KarpenterView {
  readonly #core: ClusterCore;
  readonly #model: KarpenterModel;
  readonly #groups: NodeGroups;
  readonly #provider: KarpenterProvider;
  readonly #volumes: () => VolumesView;
  readonly #namespaces: ReadonlyMap<string, Labels>;
  readonly #ids: ReadonlyMap<string, number>;
  readonly #claims = new Map<number, Claim>();
  /** The launched nodes that have not been Ready yet. */
  readonly #starting = new Set<number>();
  /** The pods that existed when pod events were last collected, at which time the store had `#podsSeen` pods. */
  #watched: readonly PodRecord[] = [];
  #podsSeen = 0;
  #version = 0;

  constructor(
    core: ClusterCore,
    model: KarpenterModel,
    groups: NodeGroups,
    provider: KarpenterProvider,
    volumes: () => VolumesView,
  ) {
    this.#core = core;
    this.#model = model;
    this.#groups = groups;
    this.#provider = provider;
    this.#volumes = volumes;
    this.#namespaces = namespaceLabelsOf(core.model.objects);
    this.#ids = new Map(core.model.topology.nodes.map(({ name, id }) => [name, id]));
  }

  /** Increases whenever a node is initialised or becomes nominated. */
  get version(): number {
    return this.#version;
  }

  idOf({ name }: NodeState): number {
    return present(this.#ids.get(name), "Karpenter's nodes are in the topology");
  }

  isStarting(node: number): boolean {
    return this.#starting.has(node);
  }

  get hasStartingNodes(): boolean {
    return this.#starting.size > 0;
  }

  ageUs(node: number): Micros {
    return this.#core.sim.now - this.#claimOf(node).createdUs;
  }

  /** Creates the NodeClaims of newly ordered machines, and initialises those whose node has become Ready. */
  trackLaunches(): void {
    const { store, sim } = this.#core;
    for (const { orders } of this.#groups.groups) {
      for (const [node, { sinceUs }] of orders) {
        if (this.#claims.get(node)?.createdUs === sinceUs && this.#starting.has(node)) continue;
        this.#claims.set(node, { createdUs: sinceUs, lastPodEventUs: sinceUs, nominatedUntilUs: 0 });
        this.#starting.add(node);
      }
    }
    for (const node of this.#starting) {
      const group = this.#groups.groupOf(node);
      const { exists, ready } = store.node(node);
      if (group !== undefined && (group.orders.has(node) || !exists || ready !== "True")) continue;
      this.#starting.delete(node);
      this.#claimOf(node).lastPodEventUs = sim.now;
      this.#version++;
    }
  }

  nominate(nodes: Iterable<NodeState>): void {
    const { now } = this.#core.sim;
    for (const node of nodes) {
      const claim = this.#claimOf(this.idOf(node));
      if (claim.nominatedUntilUs <= now) this.#version++;
      claim.nominatedUntilUs = now + NOMINATION_US;
    }
  }

  /** `deleting` are the nodes that a disruption command has chosen. */
  cluster(pending: readonly PodRecord[], deleting: ReadonlySet<number>): KarpenterCluster {
    const { store, sim } = this.#core;
    this.#collectPodEvents();
    const { nodePools, members } = this.#provider.offer();
    const managed = new Map(
      [...members].flatMap(([group, member]) =>
        Array.from(group.wanted, (id) => [id, { ...member, group }] as const),
      ),
    );
    const allowed = disruptionBudgets(store);
    return new KarpenterCluster({
      nowUs: this.#model.startsAtUs + sim.now,
      settings: this.#model.settings,
      wellKnownLabels: this.#provider.wellKnownLabels,
      nodePools,
      nodes: store.nodes
        .filter(({ id, exists }) => exists || (managed.has(id) && this.#starting.has(id)))
        .map(({ id }) => this.#nodeOf(id, managed.get(id), deleting)),
      pending: pending
        .filter(({ owner, nominatedNode }) => owner.kind !== "DaemonSet" && nominatedNode < 0)
        .map((pod) => this.#podOf(pod)),
      daemonSets: store.daemonSets.map(({ template }) => template.spec),
      budgets: store.budgetCounts.all().map(({ record, matches }, index) => ({
        ...record,
        matches,
        disruptionsAllowed: allowed[index]?.disruptionsAllowed ?? 0,
      })),
      namespaces: this.#namespaces,
      firesWithin,
    });
  }

  #nodeOf(
    id: number,
    member: { readonly pool: PoolState; readonly type: InstanceType; readonly group: Group } | undefined,
    deleting: ReadonlySet<number>,
  ): NodeState {
    const { store, model } = this.#core;
    const { startsAtUs } = this.#model;
    const machine = present(model.topology.nodes[id], "a node is in the topology");
    const record = store.node(id);
    const isInitialized = member === undefined || !this.#starting.has(id);
    const hasNode = record.exists && member?.group.orders.get(id)?.delivered !== false;
    const allocatable = member?.type.allocatable ?? amountsOf(machine.allocatable);
    const claim = this.#claimOf(id);
    return {
      name: machine.name,
      labels: machine.labels,
      annotations:
        this.#model.protectedNodes.includes(machine.name) || store.exact?.needsNode(id)
          ? { [DO_NOT_DISRUPT]: "true" }
          : {},
      taints: isInitialized ? record.taints : machine.taints,
      capacity: member?.type.capacity ?? allocatable,
      allocatable,
      volumeLimits: volumeLimitsOf(machine.name, this.#volumes()),
      pods: hasNode ? Array.from(record.pods, (pod) => this.#podOf(pod)) : [],
      freeGpuMilli: hasNode ? ClusterDevices.of(this.#core).freeGpuMilli(id) : undefined,
      hasNode,
      isReady: hasNode && record.ready === "True",
      isInitialized,
      isDeleting: hasNode && deleting.has(id),
      pool: member?.pool,
      claim: member && {
        instanceType: member.type,
        createdUs: startsAtUs + claim.createdUs,
        expireAfterUs: member.pool.object.expireAfterUs,
        driftedUs: this.#driftedUs(claim, member.pool),
        lastPodEventUs: startsAtUs + claim.lastPodEventUs,
        nominatedUntilUs: startsAtUs + claim.nominatedUntilUs,
        isTerminating: false,
        minimum: { group: member.group.model.name, spare: spareOf(member.group, deleting) },
      },
    };
  }

  #driftedUs({ createdUs }: Claim, { object }: PoolState): Micros | undefined {
    const { name } = object.metadata;
    const drift = this.#model.drifts.find(
      ({ atUs, nodePool }) =>
        nodePool === name && (createdUs < atUs || createdUs <= 0) && atUs <= this.#core.sim.now,
    );
    return drift && this.#model.startsAtUs + drift.atUs;
  }

  #podOf(pod: PodRecord): PodState {
    const { namespace, name, template, boundUs } = pod;
    const { labels, annotations, spec } = template;
    const { startsAtUs } = this.#model;
    return {
      namespace,
      name,
      uid: String(pod.id).padStart(10, "0"),
      labels,
      annotations,
      spec,
      ownerKind: pod.owner.kind === "None" ? "" : pod.owner.kind,
      createdUs: startsAtUs + pod.createdUs,
      startedUs: pod.node < 0 ? undefined : startsAtUs + Math.max(0, boundUs),
      hasEnded: isTerminal(pod),
      isTerminating: pod.deletingUs >= 0,
      isUnready: !pod.ready,
      volumes: volumesOf({ namespace, name, spec }, this.#volumes()),
    };
  }

  /** A pod event is the binding, deletion or end of a pod that belongs to no DaemonSet (nodeclaim/podevents). */
  #collectPodEvents(): void {
    const { pods } = this.#core.store;
    const all = this.#watched.concat(pods.slice(this.#podsSeen));
    for (const { node, owner, boundUs, deletingUs, endedUs } of all) {
      if (node < 0 || owner.kind === "DaemonSet") continue;
      const claim = this.#claimOf(node);
      claim.lastPodEventUs = Math.max(claim.lastPodEventUs, boundUs, deletingUs, endedUs);
    }
    this.#watched = all.filter(({ removed }) => !removed);
    this.#podsSeen = pods.length;
  }

  #claimOf(node: number): Claim {
    return this.#claims.getOrInsertComputed(node, () => ({
      createdUs: 0 - (this.#model.agesUs.get(node) ?? 0),
      lastPodEventUs: 0,
      nominatedUntilUs: 0,
    }));
  }
}

function spareOf({ wanted, size, model }: Group, deleting: ReadonlySet<number>): number {
  return size - model.minSize - [...deleting].filter((node) => wanted.has(node)).length;
}
