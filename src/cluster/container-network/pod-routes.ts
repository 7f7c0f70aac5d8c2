/**
 * Which pods are reached over the container network: what the lines allow, as far as its nodes use them. After a long cut some
 * networks need a minute more than their line; others send around it.
 */

import { MILLISECOND, type Micros } from "../../base/units/time.js";
import type { ClusterCore } from "../core.js";
import type { Draw } from "../entry-points/rules/absence.js";
import { Beliefs } from "../traffic/beliefs.js";
import { givenUpMs, usedAgainMs } from "./rules/cni/convergence.js";
import type { PathMode } from "./rules/cni/types.js";

const ANY = -1;

export class PodRoutes {
  readonly #core: ClusterCore;
  /** undefined: it uses every line that carries. */
  readonly #mode: PathMode | undefined;
  readonly #beliefs: Beliefs;
  /** Beliefs by pair of centres, and by node, each made when it is lost for the first time. */
  readonly #lines = new Map<number, number>();
  readonly #nodes = new Map<number, number>();
  readonly #lostUs = new Map<number, Micros>();
  readonly #listeners: ((nodes?: ReadonlySet<number>) => void)[] = [];
  /** The nodes whose pods are reached now and were not, or the other way round, as beliefs turned last; {@link ANY}: on any. */
  readonly #others = new Set<number>();

  constructor(core: ClusterCore) {
    this.#core = core;
    const mode = core.model.network.container?.mode;
    this.#mode = mode?.convergence.kind === "static" ? undefined : mode;
    this.#beliefs = new Beliefs(core, "route-belief");
  }

  readonly handlers = {
    "route-belief": () => {
      this.#others.clear();
      this.#beliefs.turn();
      const nodes = this.#others.has(ANY) ? undefined : this.#others;
      for (const listener of this.#listeners) listener(nodes);
    },
  };

  /** `listener` hears when routes are others, though the network is the same, and on which nodes pods are reached or lost by it; undefined: any. */
  onChange(listener: (nodes?: ReadonlySet<number>) => void): void {
    this.#listeners.push(listener);
  }

  /** The lines or nodes may be other ones. */
  look(): void {
    if (this.#mode === undefined) return;
    const { network, model } = this.#core;
    const { centres, nodes } = model.topology;
    for (const { id: a } of centres) {
      for (const { id: b } of centres.slice(0, a)) {
        const carries = (): boolean => network.connected(a, b);
        this.#follow(this.#lines, this.#key(a, b), carries, `line/${a}/${b}`);
      }
    }
    if (this.#mode.convergence.kind !== "bgp") return;
    for (const { id, name } of nodes) {
      if (!this.#nodes.has(id) && network.nodeOnNetwork(id)) continue;
      this.#follow(this.#nodes, id, () => network.nodeOnNetwork(id), `node/${name}`);
    }
  }

  /** Pods on the node are reached from its own centre. */
  reachesNode(node: number): boolean {
    return this.#core.network.nodeOnNetwork(node) && this.#isUsed(this.#nodes.get(node));
  }

  /** Requests from one centre come to pods in another. */
  connected(a: number, b: number): boolean {
    const { network } = this.#core;
    if (a === b || this.#mode === undefined) return network.connected(a, b);
    const isUsed = this.#isUsed(this.#lines.get(this.#key(a, b)));
    if (network.connected(a, b)) return isUsed || this.#mode.convergence.kind === "mesh";
    return !isUsed && this.#detour(a, b) >= 0;
  }

  /** Share of the requests that fail for want of packets. */
  loss(a: number, b: number): number {
    const { network } = this.#core;
    const over = this.#mode === undefined || a === b || network.connected(a, b) ? -1 : this.#detour(a, b);
    if (over < 0) return network.roundTripLoss(a, b);
    return 1 - (1 - network.roundTripLoss(a, over)) * (1 - network.roundTripLoss(over, b));
  }

  /** A centre that hears both, or -1. */
  #detour(a: number, b: number): number {
    const { network, model } = this.#core;
    if (this.#mode?.convergence.kind !== "mesh") return -1;
    const over = model.topology.centres.find(
      ({ id }) => network.connected(a, id) && network.connected(id, b),
    );
    return over?.id ?? -1;
  }

  #follow(beliefs: Map<number, number>, key: number, carriesNow: () => boolean, name: string): void {
    const mode = this.#mode;
    const carries = carriesNow();
    let index = beliefs.get(key);
    if (mode === undefined || (index === undefined && carries)) return;
    if (index === undefined) {
      // Where nothing is carried it matters to a mesh alone, which sends around it, whether that is known.
      const matters = (): boolean => mode.convergence.kind === "mesh" || carriesNow();
      index = this.#beliefs.add(() => {
        if (matters()) this.#others.add(beliefs === this.#nodes ? key : ANY);
      });
      beliefs.set(key, index);
    }
    const belief = index;
    const { sim, streams } = this.#core;
    this.#beliefs.follow(belief, carries, () => {
      const draws = streams.counted(`route/${name}`);
      let nth = 0;
      const draw: Draw = () => draws.uniform(sim.now, nth++);
      if (carries) {
        const lostMs = (sim.now - (this.#lostUs.get(belief) ?? 0)) / MILLISECOND;
        return usedAgainMs(mode.convergence, lostMs, draw) * MILLISECOND;
      }
      const delayUs = givenUpMs(mode.convergence, draw) * MILLISECOND;
      this.#lostUs.set(belief, sim.now + delayUs);
      return delayUs;
    });
  }

  #isUsed(index: number | undefined): boolean {
    return index === undefined || this.#beliefs.believes(index);
  }

  #key(a: number, b: number): number {
    return Math.max(a, b) * this.#core.model.topology.centres.length + Math.min(a, b);
  }
}
