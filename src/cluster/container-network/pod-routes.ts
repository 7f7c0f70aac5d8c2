/**
 * Determines which pods are reachable over the container network. That depends both on the links and on the
 * routes that the nodes currently have. After a long partition, BGP-based networks can take a minute or more
 * to use a restored link, and mesh networks route around a failed one.
 */

import { MILLISECOND, type Micros } from "../../base/units/time.ts";
import { clusterOfCentre } from "../../topology/topology.ts";
import type { ClusterCore } from "../core.ts";
import type { RandomSource } from "../entry-points/rules/host-failures.ts";
import { DelayedViews } from "../traffic/delayed-views.ts";
import { detectionDelayMs, recoveryDelayMs } from "./rules/cni/convergence.ts";
import type { PathMode } from "./rules/cni/types.ts";

const ANY = -1;

export class PodRoutes {
  readonly #core: ClusterCore;
  /**
   * The data path of the container network, such as Calico with BGP. It is undefined if routes are static, in
   * which case every working link is used.
   */
  readonly #mode: PathMode | undefined;
  readonly #views: DelayedViews;
  /**
   * These maps hold the index in `#views` for each link between two centres and for each node. A view is the
   * state, up or down, that the routing protocol has observed. It is created when its link or node first
   * fails.
   */
  readonly #links = new Map<number, number>();
  readonly #nodes = new Map<number, number>();
  readonly #withdrawnUs = new Map<number, Micros>();
  readonly #listeners: ((nodes?: ReadonlySet<number>) => void)[] = [];
  /**
   * The nodes whose pods became reachable or unreachable in the latest routing update. Contains {@link ANY}
   * if any node may be affected.
   */
  readonly #affectedNodes = new Set<number>();

  constructor(core: ClusterCore) {
    this.#core = core;
    const mode = core.model.network.container?.mode;
    this.#mode = mode?.convergence.kind === "static" ? undefined : mode;
    this.#views = new DelayedViews(core, "route-view");
  }

  readonly handlers = {
    "route-view": () => {
      this.#affectedNodes.clear();
      this.#views.applyDue();
      const nodes = this.#affectedNodes.has(ANY) ? undefined : this.#affectedNodes;
      for (const listener of this.#listeners) listener(nodes);
    },
  };

  /**
   * `listener` is called when routes converge, which happens some time after the network changed. It receives
   * the affected nodes, or undefined if any node may be affected.
   */
  onChange(listener: (nodes?: ReadonlySet<number>) => void): void {
    this.#listeners.push(listener);
  }

  /** Must be called whenever links or nodes may have failed or recovered. */
  refresh(): void {
    if (this.#mode === undefined) return;
    const { network, model } = this.#core;
    const { centres, nodes } = model.topology;
    for (const { id: a } of centres) {
      for (const { id: b } of centres.slice(0, a)) {
        const isUp = (): boolean => network.connected(a, b);
        this.#track(this.#links, this.#key(a, b), isUp, `line/${a}/${b}`);
      }
    }
    if (this.#mode.convergence.kind !== "bgp") return;
    for (const { id, name } of nodes) {
      if (!this.#nodes.has(id) && network.nodeOnNetwork(id)) continue;
      this.#track(this.#nodes, id, () => network.nodeOnNetwork(id), `node/${name}`);
    }
  }

  /** Whether the node's pods are reachable from within its centre. */
  reachesNode(node: number): boolean {
    return this.#core.network.nodeOnNetwork(node) && this.#isUsed(this.#nodes.get(node));
  }

  /** Whether requests from centre `a` reach pods in centre `b`. */
  connected(a: number, b: number): boolean {
    const { network } = this.#core;
    if (a === b || this.#mode === undefined) return network.connected(a, b);
    const isUsed = this.#isUsed(this.#links.get(this.#key(a, b)));
    if (network.connected(a, b)) return isUsed || this.#mode.convergence.kind === "mesh";
    return !isUsed && this.#detour(a, b) >= 0;
  }

  /** Returns the fraction of requests that fail because of packet loss. */
  loss(a: number, b: number): number {
    const { network } = this.#core;
    const relay = this.#mode === undefined || a === b || network.connected(a, b) ? -1 : this.#detour(a, b);
    if (relay < 0) return network.roundTripLoss(a, b);
    return 1 - (1 - network.roundTripLoss(a, relay)) * (1 - network.roundTripLoss(relay, b));
  }

  /**
   * Returns a centre that can relay traffic between centres `a` and `b`, or -1 if there is none. Only mesh
   * networks relay traffic, and only through the nodes of their own cluster.
   */
  #detour(a: number, b: number): number {
    const { network, model } = this.#core;
    if (this.#mode?.convergence.kind !== "mesh") return -1;
    const isOwn = (id: number) => clusterOfCentre(model.topology, id) === clusterOfCentre(model.topology, a);
    const relay = model.topology.centres.find(
      ({ id }) => isOwn(id) && network.connected(a, id) && network.connected(id, b),
    );
    return relay?.id ?? -1;
  }

  #track(views: Map<number, number>, key: number, isUpNow: () => boolean, name: string): void {
    const mode = this.#mode;
    const isUp = isUpNow();
    let index = views.get(key);
    if (mode === undefined || (index === undefined && isUp)) return;
    if (index === undefined) {
      // While the link is still down, its pods are unreachable whether or not the failure has been detected.
      // Detection matters only in a mesh network, which then routes around the link.
      const affectsReachability = (): boolean => mode.convergence.kind === "mesh" || isUpNow();
      index = this.#views.add(() => {
        if (affectsReachability()) this.#affectedNodes.add(views === this.#nodes ? key : ANY);
      });
      views.set(key, index);
    }
    const view = index;
    const { sim, streams } = this.#core;
    this.#views.setActual(view, isUp, () => {
      const stream = streams.counted(`route/${name}`);
      let nth = 0;
      const random: RandomSource = () => stream.uniform(sim.now, nth++);
      if (isUp) {
        const lostMs = (sim.now - (this.#withdrawnUs.get(view) ?? 0)) / MILLISECOND;
        return recoveryDelayMs(mode.convergence, lostMs, random) * MILLISECOND;
      }
      const delayUs = detectionDelayMs(mode.convergence, random) * MILLISECOND;
      this.#withdrawnUs.set(view, sim.now + delayUs);
      return delayUs;
    });
  }

  #isUsed(index: number | undefined): boolean {
    return index === undefined || this.#views.isObservedUp(index);
  }

  #key(a: number, b: number): number {
    return Math.max(a, b) * this.#core.model.topology.centres.length + Math.min(a, b);
  }
}
