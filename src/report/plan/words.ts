/** Phrases that the parts of a capacity plan's output share. */

import { counted } from "../../base/text-table.ts";
import { type TopologyTerms, termFor } from "../../base/topology-terms.ts";
import { gatheringText, lossText } from "../../capacity/detail-text.ts";
import type { Survival } from "../../outages/survivals.ts";
import type { FitResult } from "../../placement/pools/plan-cluster.ts";
import { constraintsOf } from "../phrases/constraints.ts";
import { outagesText } from "../phrases/harms.ts";

export type Terms = TopologyTerms | undefined;

/** For example: `3 pods stay Pending when zone north fails (Insufficient cpu)`. */
export function shortfallText(answer: FitResult, terms: Terms): string {
  const { lost, duringDrain, cluster, isScaledUp, drain, left, rule, gathering, outages } = answer;
  if (gathering !== undefined) return gatheringText(gathering, terms);
  if (rule !== undefined) return `the plan does not have ${rule}`;
  const also = duringDrain === undefined ? "" : ` with ${duringDrain.drained.join(", ")} drained`;
  const alone = drain === undefined ? "" : ` in a drain of ${drain.nodes.join(", ")}`;
  const when =
    lost === undefined ? alone : ` when ${lossText(duringDrain?.lost ?? lost, terms)} fails${also}`;
  const held = drain?.isHeld === true ? ", so a PodDisruptionBudget blocks the drain" : "";
  if (outages !== undefined) return `${outagesText(outages)}${when}`;
  // Counts can fail without a Pending pod only in a simulation.
  if (left.length === 0) return `the simulation misses an objective${when}`;
  const [binding] = constraintsOf(left);
  const reason = binding?.code === "nodeDown" ? "no other node may run them" : binding?.reason;
  const why = reason === undefined ? "" : ` (${reason})`;
  const where =
    cluster === undefined ? "" : ` in cluster ${cluster}${isScaledUp ? " after its scale-up" : ""}`;
  const pods = answer.isRare
    ? "by an estimate, a rare order of the pods leaves one"
    : counted(left.length, "pod stays", "pods stay");
  const order = answer.startsLast
    ? " if the largest pods start last"
    : answer.afterRivals
      ? " if the pods that are kept apart come last"
      : "";
  return `${pods} Pending${where}${when}${order}${why}${held}`;
}

const LOSSES: Readonly<Record<Survival, string>> = {
  anyNode: "node",
  anyRack: "rack",
  anyCentre: "centre",
  anySite: "site",
  anyCluster: "cluster",
};

export function lossesText(survive: readonly Survival[], terms: Terms): string {
  return `any ${survive.map((loss) => termFor(LOSSES[loss], terms)).join(" or ")}`;
}

export function percent(fraction: number): string {
  return `${rounded(Math.round(fraction * 10_000) / 100)} %`;
}

/** How far a cost is above its lower bound. */
export function gapText(cost: number, bound: number): string {
  return percent(bound > 0 ? Math.round(1000 * (cost / bound - 1)) / 1000 : 0);
}

export function rounded(value: number): string {
  return String(Number(value >= 100 ? value.toFixed(1) : value.toPrecision(4)));
}
