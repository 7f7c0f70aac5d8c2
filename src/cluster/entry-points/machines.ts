/**
 * Tracks which machines are up. After its power returns, a machine must boot first, whether it is a dedicated
 * entry point host or a cluster node.
 */
import { present } from "../../base/assert.ts";
import { shortLived } from "../../base/units/short-lived.ts";
import { quantile } from "../../engine/variates.ts";
import { clusterOfCentre } from "../../topology/topology.ts";
import type { ClusterCore } from "../core.ts";
import type { DelayedViews } from "../traffic/delayed-views.ts";
import type { EntryPointHost } from "./rules/model.ts";

export class Machines {
  readonly #core: ClusterCore;
  readonly #views: DelayedViews;
  readonly #changed: () => void;
  /**
   * Indices into `#views`, by machine name. Each entry records whether the machine has finished booting, and
   * is created when the machine first loses power.
   */
  readonly #boots = new Map<string, number>();

  /** The nodes that have lost power at least once. */
  readonly #everLostPower = new Set<number>();

  /** With several clusters: whether each has a node that is up. */
  #liveClusters: readonly boolean[] | undefined;

  /**
   * `changed` is called when a machine has gone down or finished booting, or has changed {@link answersAt} or
   * {@link areAllNodesDownIn}.
   */
  constructor(core: ClusterCore, views: DelayedViews, changed: () => void) {
    this.#core = core;
    this.#views = views;
    this.#changed = shortLived(() => {
      this.#findLiveClusters();
      changed();
    });
    // The change is announced in an event of its own, because the store is in the middle of a write.
    const announcement = views.add(this.#changed);
    core.store.listen((change) => {
      if (change.type !== "nodeAdded" && change.type !== "nodeRemoved") return;
      if (this.#findLiveClusters() || this.#isAloneInCentre(change.node)) views.suspend(announcement, 0);
    });
  }

  /** Must be called when machines may have lost or regained power. */
  refresh(hosts: readonly EntryPointHost[], withNodes: boolean): void {
    const { network, model } = this.#core;
    for (const { name, centre, node } of hosts) {
      if (centre >= 0 && node < 0) this.#trackPower(`machine/${name}`, network.isCentrePowered(centre));
    }
    if (!withNodes && model.clusters === undefined && hosts.every(({ node }) => node < 0)) return;
    for (const { id, name } of model.topology.nodes) {
      if (network.isNodePowered(id) && !this.#everLostPower.has(id)) continue;
      this.#everLostPower.add(id);
      this.#trackPower(`node/${name}`, network.isNodePowered(id));
    }
    this.#findLiveClusters();
  }

  /**
   * Whether anything answers at the centre's address. With several clusters, that takes a node of its cluster as well
   * as power, because a cluster can be lost in a centre that has power.
   */
  answersAt(centre: number): boolean {
    const { network, model } = this.#core;
    return (
      network.isCentrePowered(centre) &&
      this.#liveClusters?.[clusterOfCentre(model.topology, centre)] !== false
    );
  }

  /** It is false for a centre that has never had a node, such as that of a standby which is not simulated. */
  areAllNodesDownIn(centre: number, exceptNode = -1): boolean {
    const { network, model, store } = this.#core;
    let hasLostNode = false;
    for (const node of model.topology.nodes) {
      if (node.centre !== centre || node.id === exceptNode) continue;
      if (!network.nodeOnNetwork(node.id)) hasLostNode = true;
      else if (store.node(node.id).exists) return false;
    }
    return hasLostNode;
  }

  /** Whether all other nodes of its centre are down, so that this one decides whether users can enter there. */
  #isAloneInCentre(node: number): boolean {
    const { centre } = present(this.#core.model.topology.nodes[node], "the node is in the topology");
    return this.areAllNodesDownIn(centre, node);
  }

  /** Returns whether the result has changed. */
  #findLiveClusters(): boolean {
    const { model, store } = this.#core;
    const before = this.#liveClusters;
    this.#liveClusters = model.clusters?.map(({ model: own, offsets }) =>
      own.topology.nodes.some(
        ({ id }) => store.node(id + offsets.node).exists && this.isNodeUp(id + offsets.node),
      ),
    );
    return this.#liveClusters?.some((isLive, cluster) => isLive !== before?.[cluster]) === true;
  }

  isHostUp({ name, centre, node }: EntryPointHost): boolean {
    if (node >= 0) return this.isNodeUp(node);
    return centre < 0 || (this.#core.network.isCentrePowered(centre) && this.#hasBooted(`machine/${name}`));
  }

  /** Whether the node is powered, booted and on the network. */
  isNodeUp(node: number): boolean {
    const { network, model } = this.#core;
    if (!network.nodeOnNetwork(node)) return false;
    return !this.#everLostPower.has(node) || this.#hasBooted(`node/${model.topology.nodes[node]?.name}`);
  }

  #hasBooted(name: string): boolean {
    const index = this.#boots.get(name);
    return index === undefined || this.#views.isObservedUp(index);
  }

  #trackPower(name: string, isPowered: boolean): void {
    let index = this.#boots.get(name);
    if (index === undefined) {
      if (isPowered) return;
      index = this.#views.add(() => this.#changed());
      this.#boots.set(name, index);
    }
    const { model, streams, sim } = this.#core;
    this.#views.setActual(index, isPowered, () =>
      isPowered ? quantile(model.kubelet.bootUs, streams.counted(`door/boot/${name}`).uniform(sim.now)) : 0,
    );
  }
}
