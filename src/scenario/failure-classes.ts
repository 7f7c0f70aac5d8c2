/** Classifies failures by their kinds and targets, so that an objective can apply to some of them. */
import { hasTrait } from "../base/failures/failure-kinds.js";
import type { ClassifiedFailure, FailureClass } from "../base/failures/failure-selectors.js";
import { type FailureTarget, isMachine } from "../base/failures/targets.js";
import { sortTexts } from "../base/units/lists.js";
import type { FailureModel } from "../cluster/model/failures.js";
import type { Topology } from "../topology/topology.js";

export function classifyFailure(failure: FailureModel, topology: Topology): ClassifiedFailure {
  const { name, kind, targets, repairUs, expected, occurrence } = failure;
  const hasFixedDuration = repairUs !== undefined && expected === undefined && occurrence.kind === "at";
  const key = `${kind} ${sortTexts(targets.map((target) => Object.values(target).join(":")))}`;
  const identity = { name, ...(!hasFixedDuration && { key }) };
  if (kind === "isolate") return { ...identity, classes: ["anyIsolation"] };
  if (kind === "drain") return { ...identity, classes: ["anyDrain"] };
  if (kind === "linkDown") return { ...identity, classes: isOneLink(targets) ? ["anyLink"] : [] };
  if (!hasTrait(kind, "stopsNodes") || !targets.every(isMachine)) return { ...identity, classes: [] };
  return { ...identity, ...(lostPlace(targets, topology) ?? { classes: machineClasses(targets, topology) }) };
}

function isOneLink(targets: readonly FailureTarget[]): boolean {
  return (
    new Set(targets.flatMap((target) => (target.kind === "link" ? [target.from, target.to] : []))).size === 2
  );
}

/** The centres that are lost decide, whether the failure names their site or lists them. */
function lostPlace(
  targets: readonly FailureTarget[],
  { centres, sites }: Topology,
): Pick<ClassifiedFailure, "classes" | "centre" | "site"> | undefined {
  if (targets.some(({ kind }) => kind !== "centre" && kind !== "site")) return undefined;
  const lost = centres.filter(({ id, site }) =>
    targets.some(
      (one) => (one.kind === "centre" && one.centre === id) || (one.kind === "site" && one.site === site),
    ),
  );
  const centre = lost.length === 1 ? lost[0] : undefined;
  const site = sites.find(({ id }) => centres.every((one) => (one.site === id) === lost.includes(one)));
  return {
    classes: [...(centre ? (["anyCentre"] as const) : []), ...(site ? (["anySite"] as const) : [])],
    ...(centre && { centre: centre.name }),
    ...(site && { site: site.name }),
  };
}

/** A rack with one node fails with that node. */
function machineClasses([target, ...others]: readonly FailureTarget[], { nodes }: Topology): FailureClass[] {
  if (others.length > 0) return [];
  if (target?.kind !== "node" && target?.kind !== "rack") return ["anyNode"];
  const rack = target.kind === "rack" ? target.rack : nodes[target.node]?.rack;
  if (nodes.filter((node) => node.rack === rack).length === 1) return ["anyNode", "anyRack"];
  return [target.kind === "rack" ? "anyRack" : "anyNode"];
}
