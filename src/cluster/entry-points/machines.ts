/** Which machines run: one that gets its power back boots first, a door's own as much as a node of the cluster. */
import { quantile } from "../../engine/variates.js";
import type { ClusterCore } from "../core.js";
import type { Beliefs } from "../traffic/beliefs.js";
import type { DoorHost } from "./rules/model.js";

export class Machines {
  readonly #core: ClusterCore;
  readonly #beliefs: Beliefs;
  readonly #changed: () => void;
  /** By name, made when it loses its power for the first time. */
  readonly #boots = new Map<string, number>();

  /** Nodes that ever lost their power. */
  readonly #dark = new Set<number>();

  /** `changed`: a machine has booted. */
  constructor(core: ClusterCore, beliefs: Beliefs, changed: () => void) {
    this.#core = core;
    this.#beliefs = beliefs;
    this.#changed = changed;
  }

  /** The power of some may have gone or come back. */
  look(hosts: readonly DoorHost[], withNodes: boolean): void {
    const { network, model } = this.#core;
    for (const { name, centre, node } of hosts) {
      if (centre >= 0 && node < 0) this.#follow(`machine/${name}`, network.isCentrePowered(centre));
    }
    if (!withNodes && hosts.every(({ node }) => node < 0)) return;
    for (const { id, name } of model.topology.nodes) {
      if (network.isNodePowered(id) && !this.#dark.has(id)) continue;
      this.#dark.add(id);
      this.#follow(`node/${name}`, network.isNodePowered(id));
    }
  }

  hostRuns({ name, centre, node }: DoorHost): boolean {
    if (node >= 0) return this.nodeRuns(node);
    return centre < 0 || (this.#core.network.isCentrePowered(centre) && this.#hasBooted(`machine/${name}`));
  }

  /** Lit, up again, and on the network. */
  nodeRuns(node: number): boolean {
    const { network, model } = this.#core;
    if (!network.nodeOnNetwork(node)) return false;
    return !this.#dark.has(node) || this.#hasBooted(`node/${model.topology.nodes[node]?.name}`);
  }

  #hasBooted(name: string): boolean {
    const index = this.#boots.get(name);
    return index === undefined || this.#beliefs.believes(index);
  }

  #follow(name: string, isLit: boolean): void {
    let index = this.#boots.get(name);
    if (index === undefined) {
      if (isLit) return;
      index = this.#beliefs.add(() => this.#changed());
      this.#boots.set(name, index);
    }
    const { model, streams, sim } = this.#core;
    this.#beliefs.follow(index, isLit, () =>
      isLit ? quantile(model.kubelet.bootUs, streams.counted(`door/boot/${name}`).uniform(sim.now)) : 0,
    );
  }
}
