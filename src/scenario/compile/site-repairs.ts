/**
 * Finds the repairs of whole sites that a scenario states.
 *
 * The loss of a site moves its pods to the others, and Kubernetes moves none back. A scenario states the repair by a failure
 * with `for`, or by a runbook with a way back. The challenge then samples the placements that are left
 * (placement/sampling/site-loss.ts). Otherwise it is an assumption that the pods are spread again. The repairs are part of the
 * model, because `--each-failure` replaces the failures that state them.
 *
 * For example, site city is lost for 15m, and its runbook begins after 25m and waits for the nodes. That gives two repairs: the
 * runbook's, after a loss that outlasts its decision, and the failure's. Only a simulation of each tells which steps run
 * (placement/sampling/simulated-repairs.ts).
 */

import { hasTrait } from "../../base/failures/failure-kinds.ts";
import { isStep } from "../../base/step-kinds.ts";
import { placeText, termFor } from "../../base/topology-terms.ts";
import { valueAt } from "../../base/units/plain-data.ts";
import { listText } from "../../base/words.ts";
import { clustersOf } from "../../cluster/model/clusters.ts";
import type { FailureModel } from "../../cluster/model/failures.ts";
import type { ActorModel, ActorStep, SiteRepair } from "../../cluster/model/manual-actions.ts";
import type { Model } from "../../cluster/model/model.ts";
import { lostCentresOf } from "../../cluster/model/requirements.ts";
import { keepsQuorumWithout } from "../../cluster/network/rules/locations.ts";
import { managedBy } from "../../kube/rules/workload-kinds.ts";
import { addAssumption, KEY } from "../assumptions.ts";
import type { ScenarioSpec } from "../schema/scenario.ts";
import type { ObjectContext } from "./objects.ts";

/** One site of one cluster, which has nodes elsewhere too. */
interface SiteOfCluster extends Pick<SiteRepair, "site" | "centres" | "cluster"> {
  /** The model of the cluster. */
  readonly model: Model;
  /** The scenario's actors, each with only the steps that concern the cluster. */
  readonly actors: readonly ActorModel[];
}

const TAKEOVER_STEPS: readonly ActorStep["kind"][] = [
  "fence",
  "fenceEtcd",
  "promoteReplica",
  "forceQuorum",
  "restoreData",
  "relaxReplication",
];

export function withSiteRepairs(
  model: Model,
  spec: ScenarioSpec,
  { place, problems }: Pick<ObjectContext, "place" | "problems">,
): Model {
  if (model.topology.sites.length < 2) return model;
  const unstated = new Set<string>();
  const models = clustersOf(model).map((cluster, index) => {
    const siteRepairs = sitesOf(model, index).flatMap((lost) => {
      const repairs = repairsOf(lost, model);
      if (repairs.length === 0 && movesPods(lost, reactingActors(lost))) unstated.add(lost.site);
      return repairs;
    });
    return siteRepairs.length > 0 ? { ...cluster.model, siteRepairs } : cluster.model;
  });
  if (unstated.size > 0 && dependsOnSpread(spec, model)) {
    const sites = [...unstated].map((site) => placeText(termFor("site", model.terms), site));
    const text = `pods are spread again after the loss and repair of ${listText(sites)}`;
    addAssumption(place, "actors", text, problems, { isAboutPlacement: true });
  }
  const open = models.flatMap(({ siteRepairs = [] }) =>
    siteRepairs.flatMap(({ site, assumesRedundancy }) => (assumesRedundancy ? site : [])),
  );
  if (open.length > 0) {
    const sites = [...new Set(open)].map((site) => placeText(termFor("site", model.terms), site));
    addAssumption(
      place,
      "actors",
      `the takeover is undone after the repair of ${listText(sites)}`,
      problems,
      KEY,
    );
  }
  const clusters = model.clusters?.map((cluster, index) => ({
    ...cluster,
    model: models[index] ?? cluster.model,
  }));
  return clusters ? { ...model, clusters } : (models[0] ?? model);
}

/** Only a Deployment's pods leave a lost site by themselves, and their spread matters only to the loss of something smaller. */
function dependsOnSpread({ objectives = [], requirements }: ScenarioSpec, { objects }: Model): boolean {
  const isSite = (selector: unknown): boolean =>
    selector === "anySite" || valueAt(selector, ["site"]) !== undefined;
  return (
    objects.some((object) => managedBy("Deployment", object) !== undefined) &&
    (requirements !== undefined || objectives.some(({ under }) => ![under].flat().every(isSite)))
  );
}

/** A site of one centre is left out if the quorum survives it, because every history has the loss of such a centre. */
function sitesOf(set: Model, index: number): SiteOfCluster[] {
  const { model = set, name } = set.clusters?.[index] ?? {};
  const used = new Set(model.topology.nodes.map(({ centre }) => centre));
  const actors = set.actors.map((actor) => ({
    ...actor,
    steps: actor.steps.filter(({ cluster = index }) => cluster === index),
  }));
  return model.topology.sites.flatMap(({ id, name: site }): SiteOfCluster | [] => {
    const centres = model.topology.centres
      .filter((centre) => centre.site === id && used.has(centre.id))
      .map((centre) => centre.id);
    if (centres.length === 0 || centres.length === used.size) return [];
    if (centres.length === 1 && keepsQuorumWithout(model, centres)) return [];
    return { site, centres, ...(name !== undefined && { cluster: name }), model, actors };
  });
}

function repairsOf(lost: SiteOfCluster, { failures }: Model): SiteRepair[] {
  if (!movesPods(lost, lost.actors)) return [];
  const { model, actors: _actors, ...names } = lost;
  const site = model.topology.sites.findIndex(({ name }) => name === lost.site);
  const longLoss: SiteRepair["failure"] = {
    name: `${lost.site}-lost`,
    kind: "power",
    targets: [{ kind: "site", site }],
    occurrence: { kind: "at", timesUs: [] },
  };
  const hasWayBack = reactingActors(lost).some((actor) => wayBackOf(actor, lost) >= 0);
  const listed = failures.filter((failure) => isRepairedLoss(failure, lost));
  const assumed = leavesWayBackOpen(lost) && { assumesRedundancy: true as const };
  return [...(hasWayBack ? [longLoss] : []), ...listed].map((failure) => ({ ...names, ...assumed, failure }));
}

/** Most runbooks end with the takeover. Only one that goes on after the repair can forget a step of the way back. */
function leavesWayBackOpen(lost: SiteOfCluster): boolean {
  const has = ({ steps }: ActorModel, kinds: readonly ActorStep["kind"][]): boolean =>
    steps.some(({ kind }) => kinds.includes(kind));
  const takeovers = lost.actors.filter((actor) => restoresEtcd(actor) || has(actor, TAKEOVER_STEPS));
  return (
    takeovers.length > 0 &&
    takeovers.every((actor) => wayBackOf(actor, lost) < 0) &&
    !lost.actors.some((actor) => has(actor, ["addMember", "rebuildReplica", "restoreReplication"]))
  );
}

function isRepairedLoss(failure: FailureModel, { centres, model: { topology } }: SiteOfCluster): boolean {
  const { kind, repairUs } = failure;
  if (repairUs === undefined || !(hasTrait(kind, "stopsProcesses") || hasTrait(kind, "partitionsNetwork")))
    return false;
  const names = lostCentresOf(failure, topology);
  const down = topology.centres.filter(({ name }) => names.includes(name));
  return (
    centres.every((id) => down.some((centre) => centre.id === id)) &&
    new Set(down.map(({ site }) => site)).size === 1
  );
}

/** Without a quorum of etcd, no pod is evicted. */
function movesPods({ model, centres }: SiteOfCluster, acting: readonly ActorModel[]): boolean {
  return keepsQuorumWithout(model, centres) || acting.some(restoresEtcd);
}

function restoresEtcd({ steps }: ActorModel): boolean {
  return steps.some(({ kind }) => isStep(kind, "rollsBackEtcd"));
}

/** A trigger that names no place counts if its runbook restores etcd, or waits for this site. */
function reactingActors(lost: SiteOfCluster): ActorModel[] {
  const isLost = (centre: number): boolean => lost.centres.includes(centre);
  return lost.actors.filter((actor) => {
    const { trigger } = actor;
    if (trigger.kind === "at" || trigger.kind === "rolloutFailed") return false;
    if (trigger.kind !== "outage" || trigger.state.kind !== "unreachable")
      return restoresEtcd(actor) || wayBackOf(actor, lost) >= 0;
    const { centres, unless } = trigger.state;
    return lost.centres.every((centre) => centres.includes(centre)) && unless?.every(isLost) !== true;
  });
}

/** Returns the position of the step that waits for the site, or -1. */
function wayBackOf(actor: ActorModel, lost: SiteOfCluster): number {
  return actor.steps.findIndex((step) => awaitedCentres(step, lost).length === lost.centres.length);
}

function awaitedCentres(step: ActorStep, { centres, model: { topology } }: SiteOfCluster): number[] {
  if (step.kind !== "waitUntil") return [];
  const { state } = step;
  if (state.kind === "reachable") return centres.filter((centre) => state.centres.includes(centre));
  const names = state.kind === "nodesReady" ? lostCentresOf({ targets: state.nodes }, topology) : [];
  return centres.filter((centre) => names.includes(topology.centres[centre]?.name ?? ""));
}
