/** Applies injected failures to the links between centres. */
import { assert } from "../../base/assert.ts";
import type { Slowdown } from "../../base/failures/fault-injector.ts";
import type { FailureTarget } from "../../base/failures/targets.ts";
import type { FailureModel } from "../model/failures.ts";
import type { Model } from "../model/model.ts";
import type { NetworkState } from "../network/network.ts";
import { externalLocation } from "../network/rules/locations.ts";
import { centresOf } from "./failure-targets.ts";

type Link = [from: number, to: number];

export class LinkFaults {
  readonly #model: Model;
  readonly #network: NetworkState;

  constructor(model: Model, network: NetworkState) {
    this.#model = model;
    this.#network = network;
  }

  isolate(target: FailureTarget): void {
    this.#network.isolatedCentres.push(...centresOf(this.#model.topology, target));
    for (const link of this.#boundaryOf(target)) this.#network.cut(...link);
  }

  rejoin(target: FailureTarget): void {
    for (const link of this.#boundaryOf(target)) this.#network.heal(...link);
    const isolated = this.#network.isolatedCentres;
    for (const centre of centresOf(this.#model.topology, target))
      isolated.splice(isolated.indexOf(centre), 1);
  }

  setLinkDown(target: FailureTarget): void {
    this.#network.cut(...endsOf(target));
    if (target.kind === "link" && target.losesCarrier) this.#network.loseCarrier(...endsOf(target));
  }

  setLinkUp(target: FailureTarget): void {
    this.#network.heal(...endsOf(target));
  }

  addSlowdown(target: FailureTarget, slowdown: Slowdown): void {
    for (const link of this.#linksOf(target)) this.#network.addSlowdown(...link, slowdown);
  }

  removeSlowdown(target: FailureTarget, slowdown: Slowdown): void {
    for (const link of this.#linksOf(target)) this.#network.removeSlowdown(...link, slowdown);
  }

  /** For a centre or a site, returns the links to it and from it, and the networks inside its centres. */
  #linksOf(target: FailureTarget): Link[] {
    const { topology } = this.#model;
    const inside = centresOf(topology, target);
    if (inside.length === 0) return [endsOf(target)];
    return [...this.#boundaryOf(target), ...inside.flatMap((from) => inside.map((to): Link => [from, to]))];
  }

  /** For a centre or a site, returns its links to all other centres and to a managed control plane. */
  #boundaryOf(target: FailureTarget): Link[] {
    const { topology } = this.#model;
    const inside = centresOf(topology, target);
    const links: Link[] = [];
    for (const outside of [...topology.centres.keys(), externalLocation(this.#model)]) {
      if (outside < 0 || inside.includes(outside)) continue;
      for (const centre of inside) links.push([centre, outside], [outside, centre]);
    }
    return links;
  }
}

/** Returns the links that `linksAfterPower` keeps down after the repair of a failure: those between its centres and the others. */
export function lateLinksOf(
  { linksAfterPowerUs, topology }: Model,
  { kind, targets }: FailureModel,
): FailureTarget[] {
  if (!linksAfterPowerUs || kind !== "power") return [];
  const inside = targets.flatMap((target) => centresOf(topology, target));
  const outside = topology.centres.map(({ id }) => id).filter((id) => !inside.includes(id));
  return inside.flatMap((centre) =>
    outside.flatMap((other): FailureTarget[] => [
      { kind: "link", from: centre, to: other },
      { kind: "link", from: other, to: centre },
    ]),
  );
}

function endsOf(target: FailureTarget): Link {
  assert(target.kind === "link", `a ${target.kind} is not a link`);
  return [target.from, target.to];
}
