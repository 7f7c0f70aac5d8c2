/**
 * Lists the losses that a capacity plan must survive. A loss is a power failure of one node, rack, centre,
 * site or cluster.
 */

import type { FailureSelector } from "../base/failures/failure-selectors.ts";
import type { Node } from "../kube/api/nodes.ts";
import { LABEL_RACK, LABEL_REGION, LABEL_ZONE } from "../topology/topology.ts";
import type { RepairOutlook } from "./types.ts";

/** What a plan can be required to survive: the failure of any one node, rack, centre, site or cluster. */
export const SURVIVALS = ["anyNode", "anyRack", "anyCentre", "anySite", "anyCluster"] as const;
export type Survival = (typeof SURVIVALS)[number];

export interface NamedLoss {
  /** For example `centre north`, `rack north-r1`, `node north-web-0` or `site metro`. */
  readonly name: string;
  readonly scope: "node" | "rack" | "centre" | "site" | "cluster";
  readonly of: string;
  /** The names of the nodes that lose power. */
  readonly nodes: readonly string[];
}

/**
 * What does not work again before a loss is repaired: a Service, an application's quorum or primary, or its data. A
 * Service that is `down` did not work before the loss either.
 */
export interface LastingOutage extends RepairOutlook {
  readonly kind: "service" | "quorum" | "data" | "down";
  readonly of: string;
}

/** An outage that the planned nodes have, and today's nodes too. */
export interface KnownOutage extends LastingOutage {
  readonly lost: string | undefined;
}

const LABELS = { anyRack: LABEL_RACK, anyCentre: LABEL_ZONE, anySite: LABEL_REGION } as const;
const SCOPES = { anyNode: "node", anyRack: "rack", anyCentre: "centre", anySite: "site" } as const;

/**
 * Lists one loss for each site, centre, rack or node, as selected by `survive` and in that order. A failure
 * domain that contains all nodes is listed too, although the cluster cannot survive its loss.
 */
export function lossesOf(nodes: readonly Node[], survive: readonly Survival[]): NamedLoss[] {
  const kinds = [...SURVIVALS].reverse().filter((kind) => survive.includes(kind));
  return kinds.flatMap((kind) => {
    // No label says to which cluster a node belongs.
    if (kind === "anyCluster") return [];
    const scope = SCOPES[kind];
    const groups = Map.groupBy(nodes, ({ metadata }) =>
      kind === "anyNode" ? metadata.name : metadata.labels[LABELS[kind]],
    );
    return [...groups].flatMap(([of, group]): NamedLoss[] =>
      of === undefined
        ? []
        : [{ name: lossName(scope, of), scope, of, nodes: group.map(({ metadata }) => metadata.name) }],
    );
  });
}

/** The key of a loss in a plan, and its name in plan.json. */
export function lossName(scope: NamedLoss["scope"], of: string): string {
  return `${scope} ${of}`;
}

/** The inverse of `lossName`. */
export function placeOfLoss(name: string): Pick<NamedLoss, "scope" | "of"> | undefined {
  const scope = [...Object.values(SCOPES), "cluster" as const].find((one) =>
    name.startsWith(lossName(one, "")),
  );
  return scope && { scope, of: name.slice(lossName(scope, "").length) };
}

/** Returns undefined if no loss of `--survive` is among the failures that the selector names. */
export function lossThatTests(selector: FailureSelector): Survival | undefined {
  if (typeof selector === "string") return SURVIVALS.find((loss) => loss === selector);
  if ("centre" in selector) return "anyCentre";
  if ("site" in selector) return "anySite";
  return "cluster" in selector ? "anyCluster" : undefined;
}
