/**
 * Requests shared out among nodes, each of which passes them on by its proxy rules: a balancer that checks its nodes, nginx, which
 * does not, or a bare list of node addresses. Nodes are counted by centre, so that a request's share costs no look at each.
 */

import { MILLISECOND, type Micros } from "../../base/units/time.js";
import { type Door, type DoorContext, type EntryShare, reaches } from "./door.js";
import { balancerLossMs, steadyReturnMs } from "./rules/absence.js";
import type { BalancerDoor, NginxDoor, NodePortDoor } from "./rules/model.js";
import { inMs } from "./vrrp-door.js";

interface Nodes {
  readonly ids: readonly number[];
  /** Nodes that are sent to, and those of them that are there. */
  believed: number;
  wellBelieved: number;
}

export class AmongNodes implements Door {
  readonly #model: BalancerDoor | NginxDoor | NodePortDoor;
  readonly #context: DoorContext;
  readonly #passesOn: boolean;
  readonly #nodes: readonly Nodes[];
  /** By node, made when it is lost for the first time. */
  readonly #beliefs = new Map<number, number>();
  /** By balancer's centre and nodes' centre: whether the line between them is believed to carry. */
  readonly #lines = new Map<number, number>();

  /** `passesOn`: what a dead node does not take goes to another one. */
  constructor(model: BalancerDoor | NginxDoor | NodePortDoor, context: DoorContext, passesOn: boolean) {
    this.#model = model;
    this.#context = context;
    this.#passesOn = passesOn;
    const { topology } = context.core.model;
    this.#nodes = topology.centres.map(({ id }) => {
      const ids = topology.nodes.filter(({ centre }) => centre === id).map((node) => node.id);
      return { ids, believed: ids.length, wellBelieved: ids.length };
    });
  }

  takes(centre: number): boolean {
    return this.#model.kind === "nodePort"
      ? this.#model.centres.includes(centre)
      : this.#model.hosts.some((host) => host.centre === centre);
  }

  from(centre: number): readonly EntryShare[] {
    const stands = this.#standsFor(centre);
    if (stands < 0) return [];
    let believed = 0;
    let reached = 0;
    const there: EntryShare[] = [];
    for (const to of this.#centresFrom(stands)) {
      const nodes = this.#nodes[to];
      if (nodes === undefined || !this.#believesLine(stands, to)) continue;
      believed += nodes.believed;
      if (nodes.wellBelieved === 0 || !reaches(this.#context.core, stands, to)) continue;
      reached += nodes.wellBelieved;
      there.push({ centre: to, share: nodes.wellBelieved });
    }
    const all = this.#passesOn ? reached : believed;
    return there.map(({ centre: to, share }) => ({ centre: to, share: share / all }));
  }

  look(): void {
    const { core, beliefs } = this.#context;
    for (const nodes of this.#nodes) {
      for (const node of nodes.ids) {
        const isThere = this.#context.nodeRuns(node);
        const index = this.#beliefs.get(node);
        if (index === undefined && isThere) continue;
        const belief = index ?? this.#addNode(node, nodes);
        if (beliefs.isTrue(belief) === isThere) continue;
        const name = `node/${core.model.topology.nodes[node]?.name}`;
        beliefs.follow(belief, isThere, () => this.#delayUs(name, isThere));
      }
      nodes.wellBelieved = 0;
      for (const node of nodes.ids) {
        const index = this.#beliefs.get(node);
        if (index === undefined || (beliefs.believes(index) && beliefs.isTrue(index))) nodes.wellBelieved++;
      }
    }
    this.#lookAtLines();
  }

  get words(): string {
    const believed = this.#nodes.reduce((sum, nodes) => sum + nodes.believed, 0);
    return `${believed} nodes in use`;
  }

  /** The centre of the balancer that takes what comes to `centre`; -1: it is down. */
  #standsFor(centre: number): number {
    if (this.#model.kind === "nodePort") return centre;
    const { hosts } = this.#model;
    const near = hosts.filter((host) => host.centre === centre);
    const there = (near.length > 0 ? near : hosts).filter((host) => this.#context.isUp(host));
    return there[0]?.centre ?? -1;
  }

  #centresFrom(stands: number): readonly number[] {
    // Users have the addresses of all nodes; who comes from another door is sent to a node of that centre.
    const isList = this.#model.kind !== "nodePort" || this.#context.isOutermost;
    return (isList ? this.#model.centres : undefined) ?? [stands];
  }

  #lookAtLines(): void {
    const { core, beliefs } = this.#context;
    if (this.#model.kind !== "balancer") return;
    for (const { centre } of this.#model.hosts) {
      for (const to of this.#centresFrom(centre)) {
        if (to === centre) continue;
        const carries = core.network.connected(centre, to);
        const key = centre * this.#nodes.length + to;
        let index = this.#lines.get(key);
        if (index === undefined) {
          if (carries) continue;
          index = beliefs.add((sinceUs) => this.#tell(sinceUs));
          this.#lines.set(key, index);
        }
        beliefs.follow(index, carries, () => this.#delayUs(`line/${key}`, carries));
      }
    }
  }

  #believesLine(from: number, to: number): boolean {
    const index = this.#lines.get(from * this.#nodes.length + to);
    return index === undefined || this.#context.beliefs.believes(index);
  }

  #addNode(node: number, nodes: Nodes): number {
    const { beliefs } = this.#context;
    const index: number = beliefs.add((sinceUs) => {
      // Turned, it is as it believes.
      const by = beliefs.believes(index) ? 1 : -1;
      nodes.believed += by;
      if (by > 0) nodes.wellBelieved++;
      this.#tell(sinceUs);
    });
    this.#beliefs.set(node, index);
    return index;
  }

  /** Only balancers check. */
  #delayUs(thing: string, isThere: boolean): Micros {
    if (this.#model.kind !== "balancer") return Number.POSITIVE_INFINITY;
    const check = inMs(this.#model.check);
    const draw = this.#context.drawsFor(`${this.#model.name}/${thing}`);
    if (!isThere) return balancerLossMs(check, "cut", draw()) * MILLISECOND;
    return steadyReturnMs(check, draw()) * MILLISECOND;
  }

  #tell(sinceUs: Micros): void {
    const atUs = this.#context.core.sim.now;
    this.#context.changed({ sinceUs, milestones: [{ stage: "balancer", atUs }] });
  }
}
