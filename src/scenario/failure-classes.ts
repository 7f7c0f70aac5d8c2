/** Classifies failures by their kinds and targets, so that an objective can apply to some of them. */

import { present } from "../base/assert.ts";
import { hasTrait } from "../base/failures/failure-kinds.ts";
import type { ClassifiedFailure, FailureClass, FailureSelector } from "../base/failures/failure-selectors.ts";
import { FAILURE_CLASSES, selects } from "../base/failures/failure-selectors.ts";
import { standardName } from "../base/failures/occurrence-names.ts";
import { type FailureTarget, isMachine } from "../base/failures/targets.ts";
import { namePattern } from "../base/name-pattern.ts";
import { termFor } from "../base/topology-terms.ts";
import { sortTexts } from "../base/units/lists.ts";
import { type FailureModel, statedDuration } from "../cluster/model/failures.ts";
import type { Model } from "../cluster/model/model.ts";
import { clusterNames, type Topology } from "../topology/topology.ts";
import type { ScenarioFile } from "./scenario.ts";
import type { FailureInput } from "./schema/failures.ts";
import type { ObjectiveInput, ScenarioSpec } from "./schema/scenario.ts";

export function classifyFailure(failure: FailureModel, topology: Topology): ClassifiedFailure {
  const { name, kind, targets } = failure;
  const hasFixedDuration = statedDuration(failure) !== undefined;
  const identity = {
    name,
    ...(!hasFixedDuration && { key: failureKey(kind, targets) }),
    ...(failure.isAdded && { isAdded: failure.isAdded }),
  };
  if (kind === "isolate") return { ...identity, classes: ["anyIsolation"] };
  if (kind === "drain") return { ...identity, classes: ["anyDrain"] };
  if (kind === "linkDown") return { ...identity, classes: isOneLink(targets) ? ["anyLink"] : [] };
  if (!hasTrait(kind, "stopsNodes") || !targets.every(isMachine)) return { ...identity, classes: [] };
  const [target] = targets;
  if (targets.length === 1 && target?.kind === "cluster")
    return { ...identity, classes: ["anyCluster"], cluster: clusterNames(topology)[target.cluster] ?? "" };
  return { ...identity, ...(lostPlace(targets, topology) ?? { classes: machineClasses(targets, topology) }) };
}

/**
 * Like {@link classifyFailure}, but for the loss of a site with one centre, it also names the larger sites and their centres
 * if the scenario loses none of them. With `--failure`, the other failures are left out on purpose.
 */
export function classifyInScenario(
  failure: FailureModel,
  { topology, failures, onlyFailure }: Pick<Model, "topology" | "failures" | "onlyFailure">,
): ClassifiedFailure {
  const classified = classifyFailure(failure, topology);
  const isSiteOfOneCentre = classified.site !== undefined && classified.centre !== undefined;
  const centresOf = (site: number) => topology.centres.filter((centre) => centre.site === site);
  const largerSites = topology.sites.filter(({ id }) => centresOf(id).length > 1);
  if (!isSiteOfOneCentre || largerSites.length === 0 || onlyFailure !== undefined) return classified;

  // A failure with random times may occur in no run. If it does occur, `untestedSelectors` counts it.
  const certainLosses = failures
    .filter(({ occurrence }) => occurrence.kind === "at")
    .map((other) => classifyFailure(other, topology));
  const losesNone = (places: readonly FailureSelector[]): boolean =>
    !places.some((place) => certainLosses.some((loss) => selects(place, loss)));
  const sites = largerSites.map(({ name }) => ({ site: name }));
  const centres = largerSites.flatMap(({ id }) => centresOf(id)).map(({ name }) => ({ centre: name }));
  // A failure that names the centre is the user's choice of a centre, which stands for the others like any other choice.
  const namesSite = failure.targets.some(({ kind }) => kind === "site");
  const leavesUntested = {
    ...(losesNone(sites) && { anySite: sites }),
    ...(namesSite && losesNone(centres) && { anyCentre: centres }),
  };
  return Object.keys(leavesUntested).length === 0 ? classified : { ...classified, leavesUntested };
}

/** A rack, centre or site that contains everything that a failure takes. */
export interface EnclosingPlace {
  /** For example `centre a`. */
  readonly name: string;
  /** The loss of the whole place, which objectives can select. */
  readonly loss: ClassifiedFailure;
}

/** The smallest comes first. A failure that stops no machines, or that takes a whole site or cluster, has none. */
export function enclosingPlaces(
  { kind, targets }: FailureModel,
  { topology, terms }: Pick<Model, "topology" | "terms">,
): EnclosingPlace[] {
  const isPart = (target: FailureTarget): boolean =>
    isMachine(target) && target.kind !== "site" && target.kind !== "cluster";
  if (!hasTrait(kind, "stopsNodes") || !targets.every(isPart)) return [];
  if (lostPlace(targets, topology)?.site !== undefined) return [];
  return PLACE_LEVELS.flatMap((level): EnclosingPlace[] => {
    const [id, ...others] = new Set(targets.map((target) => placeAround(target, level, topology)));
    const term = level === "rack" ? level : termFor(level, terms);
    if (id === undefined || others.length > 0) return [];
    if (id === "unknown") {
      const loss = { name: `a ${term}`, classes: [level === "site" ? "anySite" : "anyCentre"] } as const;
      return targets.length === 1 ? [{ name: loss.name, loss }] : [];
    }
    const name = `${term} ${present(topology[`${level}s`][id], "a part is in a known place").name}`;
    const whole = [{ kind: level, [level]: id } as FailureTarget];
    const loss = {
      name: standardName({ subject: name, state: "lost" }),
      key: failureKey("power", whole),
      ...(lostPlace(whole, topology) ?? { classes: ["anyRack"] as const }),
    };
    return [{ name, loss }];
  });
}

const PLACE_LEVELS = ["rack", "centre", "site"] as const;

/** Returns the id of the larger place that contains the target. The node of a workload is chosen only during a run. */
function placeAround(
  target: FailureTarget,
  level: (typeof PLACE_LEVELS)[number],
  { nodes, racks, centres, sites }: Topology,
): number | "unknown" | undefined {
  const around = (centre: number | undefined): number | undefined =>
    level === "site" ? centres[centre ?? -1]?.site : centre;
  if (level === "rack") return target.kind === "node" ? racks[nodes[target.node]?.rack ?? -1]?.id : undefined;
  if (target.kind === "node") return around(nodes[target.node]?.centre);
  if (target.kind === "rack") return around(racks[target.rack]?.centre);
  if (target.kind === "centre") return level === "site" ? around(target.centre) : undefined;
  return (level === "site" ? sites : centres).length === 1 ? 0 : "unknown";
}

function failureKey(kind: FailureModel["kind"], targets: readonly FailureTarget[]): string {
  return `${kind} ${sortTexts(targets.map((target) => Object.values(target).join(":")))}`;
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

/**
 * Prepares the objectives of a derived scenario for a file of its own, in which the replaced failures have no names.
 * The name of a loss becomes its place. An objective that names only other failures is left out.
 */
export function objectivesWithoutReplacedNames({
  scenario,
  replacedFailures = [],
}: ScenarioFile): Pick<ScenarioSpec, "objectives"> {
  const { objectives, failures = [] } = scenario.spec;
  // A failure without a name gets one from its kind and its targets.
  const keyOf = ({ name, kind, scope, cluster }: FailureInput): string =>
    name ?? JSON.stringify([kind, scope, cluster]);
  const kept = new Set(failures.map(keyOf));
  const replaced = replacedFailures.filter((one) => !kept.has(keyOf(one)));
  const separated = replacedFailures.flatMap(({ name, separateRuns }) =>
    name !== undefined && !separateRuns && failures.some((one) => one.name === name && one.separateRuns)
      ? `${name}/`
      : [],
  );
  if (objectives === undefined || replaced.length + separated.length === 0) return {};
  const rewritten = objectives.flatMap((objective) => {
    if (objective.under === undefined) return objective;
    const under = [objective.under].flat().flatMap((item) => {
      if (typeof item !== "string" || FAILURE_CLASSES.some((name) => name === item)) return item;
      const prefix = separated.find((one) => item.startsWith(one));
      if (prefix !== undefined) return prefix + targetInSeparateRuns(item.slice(prefix.length));
      if (replaced.length === 0) return item;
      const isNamed = ({ name }: FailureInput): boolean => name !== undefined && namePattern(item).test(name);
      return [...(failures.some(isNamed) ? [item] : []), ...replaced.filter(isNamed).flatMap(lossSelectors)];
    });
    return under.length === 0 ? [] : { ...objective, under };
  });
  return { objectives: rewritten };
}

/** With `separateRuns`, the failure `loss/centre-a` is called `loss/a`. */
export function targetInSeparateRuns(target: string): string {
  return target.replace(/^(?:centre|node|rack|cluster)-/, "");
}

function lossSelectors({
  kind,
  scope,
  for: duration,
}: FailureInput): Extract<ObjectiveInput["under"], unknown[]> {
  if (kind !== "power" || duration !== undefined) return [];
  if (scope.centre !== undefined) return [{ centre: scope.centre }];
  if (scope.site !== undefined) return [{ site: scope.site }];
  if (scope.cluster !== undefined) return [{ cluster: scope.cluster }];
  if (scope.eachCluster) return ["anyCluster"];
  if (scope.eachCentre) return ["anyCentre"];
  return scope.eachRack ? ["anyRack"] : scope.eachNode ? ["anyNode"] : [];
}
