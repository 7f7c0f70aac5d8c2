/** Translates the targets of a failure into the places that it takes, and into the `scope` with which a file names them. */

import type { FailureTarget } from "../../base/failures/targets.ts";
import { placeText, termFor } from "../../base/topology-terms.ts";
import { nodesOf } from "../../cluster/failures/failure-targets.ts";
import type { FailureModel } from "../../cluster/model/failures.ts";
import type { Model } from "../../cluster/model/model.ts";
import { LABEL_HOSTNAME, LABEL_REGION, LABEL_ZONE } from "../../kube/api/well-known.ts";
import type { FailureInput } from "../../scenario/schema/failures.ts";
import { LABEL_RACK } from "../../topology/topology.ts";

export interface FailedPlace {
  /** In the user's terms, such as `centre a` or `zone a`. */
  readonly name: string;
  readonly nodes: readonly number[];
  readonly topologyKey: string;
  readonly scope?: FailureInput["scope"];
}

/** Returns each place that the failures can take once, in the order of their targets. */
export function placesTakenBy(failures: readonly FailureModel[], model: Model): FailedPlace[] {
  const byName = new Map<string, FailedPlace>();
  for (const target of failures.flatMap(({ targets }) => targets))
    for (const place of placesOf(target, model)) if (!byName.has(place.name)) byName.set(place.name, place);
  return [...byName.values()];
}

/** A link has two places. A cluster has none, because it takes all its pods wherever they run. */
export function placesOf(target: FailureTarget, model: Model): FailedPlace[] {
  const { topology, terms } = model;
  const place = (kind: string, topologyKey: string, name = ""): FailedPlace => ({
    name: placeText(termFor(kind, terms), name),
    nodes: nodesOf(topology, target),
    topologyKey,
    scope: { [kind]: name },
  });
  switch (target.kind) {
    case "node":
      return [place("node", LABEL_HOSTNAME, topology.nodes[target.node]?.name)];
    case "rack":
      return [place("rack", LABEL_RACK, topology.racks[target.rack]?.name)];
    case "centre":
      return [place("centre", LABEL_ZONE, topology.centres[target.centre]?.name)];
    case "site":
      return [place("site", LABEL_REGION, topology.sites[target.site]?.name)];
    case "link": {
      const [from = "", to = ""] = [target.from, target.to].map((id) => topology.centres[id]?.name);
      return [target.from, target.to]
        .flatMap((centre) => placesOf({ kind: "centre", centre }, model))
        .map((side) => ({ ...side, scope: { between: [from, to] } }));
    }
    case "nodeOf":
      // The placement decides which node it is.
      return topology.nodes.map(({ name, id }) => ({
        name: placeText("node", name),
        nodes: [id],
        topologyKey: LABEL_HOSTNAME,
      }));
    default:
      return [];
  }
}

/** Whether its kind, its scope, one time and a duration describe the failure, so that a witness can state it by itself. */
export function isPlain({ kind, occurrence, repairUs, targets }: FailureModel): boolean {
  return (
    ["power", "isolate", "linkDown"].includes(kind) &&
    occurrence.kind === "at" &&
    occurrence.timesUs.length === 1 &&
    (repairUs === undefined || repairUs.kind === "constant") &&
    !targets.some((target) => target.kind === "link" && target.losesCarrier)
  );
}
