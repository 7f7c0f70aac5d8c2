/** Follows which centres and nodes are down or cut off under all active failures together, whatever their scopes are. */
import type { CentreLoss, NodeLoss } from "../../base/metrics/replication.ts";
import type { Micros } from "../../base/units/time.ts";
import { hasRoute } from "../../topology/routing.ts";
import type { Model } from "../model/model.ts";
import type { ClusterStore } from "../store/store.ts";
import { hasTraitOf, type Occurrence } from "./occurrence.ts";

/** Returns the losses that hold from `atUs` on. A centre is down if the failures have taken all its nodes. */
export function lostCentres(
  model: Model,
  store: ClusterStore,
  active: readonly Occurrence[],
  atUs: Micros,
): CentreLoss[] {
  const { topology } = model;
  const having = (trait: Parameters<typeof hasTraitOf>[2]) =>
    active.filter((one) => hasTraitOf(model, one, trait));
  const nodesOf = (failures: Occurrence[]) => new Set(failures.flatMap((one) => [...one.affectedNodes]));
  const [taken, stopped] = [nodesOf(having("disruptsPods")), nodesOf(having("stopsNodes"))];
  const nodes = topology.nodes.filter(({ id }) => taken.has(id) || store.node(id).exists);
  const centresWithout = (lost: Set<number>) =>
    new Set(nodes.filter(({ id }) => !lost.has(id)).map(({ centre }) => centre));
  const [all, up] = [[...centresWithout(new Set())], centresWithout(taken)];
  const links = having("partitionsNetwork").flatMap(({ targets }) =>
    targets.filter((one) => one.kind === "link"),
  );
  const isCut = (a: number, b: number): boolean =>
    links.some(({ from, to }) => (from === a && to === b) || (from === b && to === a)) &&
    !(topology.routing && hasRoute(topology, a, b, links));
  const siteOf = (centre: number): number => topology.centres[centre]?.site ?? -1;
  const siblingsOf = (centre: number): number[] => all.filter((one) => siteOf(one) === siteOf(centre));
  // An isolated centre keeps running, and has lost those that are up.
  return [...centresWithout(stopped)].flatMap((seenFrom) => {
    const centres = all.filter((one) => up.has(one) !== up.has(seenFrom) || isCut(seenFrom, one));
    const withSite = centres.filter((one) => siblingsOf(one).every((other) => centres.includes(other)));
    const placeOf = (one: number) =>
      withSite.includes(one) && siblingsOf(one).length > 1
        ? topology.sites[siteOf(one)]
        : topology.centres[one];
    const places = [...new Set(centres.flatMap((one) => placeOf(one)?.name ?? []))];
    const down = all.filter((one) => !up.has(one));
    return centres.length === 0 ? [] : { atUs, endedUs: null, seenFrom, centres, withSite, places, down };
  });
}

/** Returns the losses of the recorded nodes. Those of a lost cluster have no dependents left. */
export function lostNodes(model: Model, occurrences: readonly Occurrence[]): { nodeLosses?: NodeLoss[] } {
  const names = new Set(model.recordedNodes);
  const nodeLosses = model.topology.nodes
    .filter(({ name }) => names.has(name))
    .flatMap(({ id, name }) =>
      occurrences
        .filter(
          (one) =>
            one.affectedNodes.has(id) &&
            one.lostClusters.length === 0 &&
            hasTraitOf(model, one, "disruptsPods"),
        )
        .map(({ atUs, endedUs }) => ({ name, atUs, endedUs })),
    );
  return nodeLosses.length === 0 ? {} : { nodeLosses };
}
