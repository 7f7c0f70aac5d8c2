/**
 * The centres that an operator has moved traffic away from, as a zonal shift does. Their pods keep running, but
 * users no longer enter there, and proxies no longer choose their pods. A Service whose pods are all in such
 * centres keeps them. Behind a DNS name, the users move only as their cached answers expire (dns-entry-point.ts).
 */
import type { ClusterCore } from "../core.ts";
import type { CentreFraction } from "../entry-points/entry-point.ts";
import type { EndpointGroup } from "./endpoint-selection.ts";

export class ZoneShifts {
  readonly #core: ClusterCore;
  readonly #avoided = new Set<number>();

  constructor(core: ClusterCore) {
    this.#core = core;
  }

  get isActive(): boolean {
    return this.#avoided.size > 0;
  }

  set(centre: number, isAvoided: boolean): void {
    if (isAvoided) this.#avoided.add(centre);
    else this.#avoided.delete(centre);
  }

  isAvoided(centre: number): boolean {
    return this.#avoided.has(centre);
  }

  /** Removes the avoided pods. A group that has no others left uses those of `fallback`, if there are any. */
  groups(groups: readonly EndpointGroup[], fallback: readonly number[]): readonly EndpointGroup[] {
    if (!this.isActive) return groups;
    const { store, model } = this.#core;
    const isUsed = (id: number): boolean =>
      !this.#avoided.has(model.topology.nodes[store.pod(id).node]?.centre ?? -1);
    return groups.map((group) => {
      const left = (group.pods.some(isUsed) ? group.pods : fallback).filter(isUsed);
      return left.length === 0 || group.pods.length === 0 ? group : { ...group, pods: left };
    });
  }

  /** Returns the centres whose entry points the users of `home` use, in equal parts, if no DNS name chooses them. */
  homesOf(home: number): readonly number[] {
    const { model, network } = this.#core;
    if (!this.#avoided.has(home)) return [home];
    const others = model.topology.centres.filter(
      ({ id }) => !this.#avoided.has(id) && network.isCentrePowered(id),
    );
    const near = others.filter(({ site }) => site === model.topology.centres[home]?.site);
    return others.length === 0 ? [home] : (near.length > 0 ? near : others).map(({ id }) => id);
  }

  /** Returns where the users of `home` enter. `unshifted` tells where they would enter without any shift. */
  entries(home: number, unshifted: (home: number) => readonly CentreFraction[]): readonly CentreFraction[] {
    const homes = this.homesOf(home);
    return this.withoutAvoided(homes.flatMap(unshifted), homes.length);
  }

  /** Gives the requests for avoided centres to the other entries, if there are any. `all` can be those of several homes. */
  withoutAvoided(all: readonly CentreFraction[], homeCount = 1): readonly CentreFraction[] {
    const open = all.filter(({ centre }) => !this.#avoided.has(centre));
    const used = open.length > 0 ? open : all;
    const scale = totalOf(all) / totalOf(used) / homeCount;
    return used.map((entry) => ({ ...entry, fraction: entry.fraction * scale }));
  }
}

function totalOf(entries: readonly CentreFraction[]): number {
  return entries.reduce((total, { fraction }) => total + fraction, 0);
}
