/** Facts about an outage that several rules read. */
import type { PlacementCause } from "../../base/metrics/cause-facts.ts";
import { capitalised, listText, subjectText } from "../../base/words.ts";
import {
  type ApplicationModel,
  type Quorum,
  quorumOf,
  ROLES,
} from "../../cluster/applications/rules/model.ts";
import { isScalable } from "../../kube/rules/workload-kinds.ts";
import { fieldOfRoot } from "../../outages/diagnosis/blame.ts";
import { rootOfLoss } from "../../outages/diagnosis/diagnose.ts";
import type { Root } from "../../outages/diagnosis/types.ts";
import { causeText, rootText } from "../../report/phrases/roots.ts";
import type { TopologyNode } from "../../topology/topology.ts";
import type { Explanation, Impact, Outage } from "../rules/rule.ts";
import { isHit } from "../trials/measure.ts";
import { zoneOf } from "../trials/setup.ts";
import { autoscalerOf, exclusiveClaims, initialPods, podsOf, templateOf } from "./workload-facts.ts";

/** The pods whose loss took a Service down. */
export interface Loss {
  readonly main: string;
  readonly workloads: readonly string[];
  readonly lostCount: number;
}

export function isChange({ timed: { trial } }: Impact): boolean {
  return trial.kind === "drain" || trial.kind === "rollout";
}

/** The cause to which the simulation attributed most failed requests, as a sentence. */
export function causeSentence({ diagnosis }: Outage): string {
  return diagnosis === undefined ? "" : `${capitalised(causeText(diagnosis.cause))}.`;
}

/**
 * Returns the loss of all backends, or else of all members that can lead. `pods` names them. A change counts only if
 * it drains the one node on which they may run, because it can otherwise move them one at a time.
 */
export function lostPods(impact: Impact): (Loss & { readonly pods: string }) | undefined {
  const { setup, timed, target } = impact;
  const { application, backends } = target;
  if (isChange(impact)) {
    const nodes =
      timed.trial.kind === "drain"
        ? setup.placements.eligibleNodes(templateOf(setup, backends[0] ?? ""))
        : [];
    return nodes.length === 1 ? lossOfAll(impact, backends) : undefined;
  }
  return (
    lossOfAll(impact, backends) ?? (application && lossOfAll(impact, membersWith(application, "canLead")))
  );
}

function lossOfAll(impact: Impact, candidates: readonly string[]): ReturnType<typeof lostPods> {
  const { all, hit } = podsOf(impact, candidates);
  const workloads = candidates.filter((one) => all.some(({ workload }) => workload === one)).sort();
  const [main] = workloads;
  if (main === undefined || hit.length < all.length) return undefined;
  const owners = listText(workloads.map(subjectText));
  const pods =
    all.length === 1
      ? `The only running pod of ${owners}`
      : `${all.length === 2 ? "Both" : `All ${all.length}`} pods of ${owners}`;
  return { main, workloads, lostCount: all.length, pods };
}

/** Returns the workload with only one pod, or with replicas that share one volume. No placement can protect it. */
export function singlePoint(impact: Impact): { workload: string; sharedClaim?: string } | undefined {
  const { setup, target } = impact;
  const workloads = lostPods(impact)?.workloads ?? (isChange(impact) ? target.backends : []);
  const all = workloads.flatMap((one) => initialPods(setup, one));
  const workload = all[0]?.workload;
  if (workload === undefined || all.some((pod) => pod.workload !== workload)) return undefined;
  const object = setup.workloads.get(workload);
  const hasReplicas = all.length > 1 || (object !== undefined && isScalable(object) && object.replicas > 1);
  if (!hasReplicas) return { workload };
  const sharedClaim = exclusiveClaims(setup, workload).find(({ shared }) => shared !== undefined)?.shared;
  return sharedClaim === undefined ? undefined : { workload, sharedClaim };
}

/** Returns a sentence to append if a workload has one Ready pod although it has more replicas, or else "". */
export function lastPodText({ setup }: Impact, workload: string): string {
  const object = setup.workloads.get(workload);
  const replicas = object !== undefined && isScalable(object) ? object.replicas : 1;
  if (replicas <= 1 || initialPods(setup, workload).length !== 1) return "";
  return ` Only one of its ${replicas} replicas is Ready to begin with.`;
}

/** Explains the outage of a workload with one pod. `more` continues the first clause. */
export function onlyPod(impact: Impact, workload: string, more = ""): Explanation {
  const autoscaler = autoscalerOf(impact.setup, workload);
  // A rollout does not depend on where the pod may run.
  const root: Root =
    impact.timed.trial.kind === "rollout"
      ? { kind: "oneReplica", autoscaler }
      : rootOfLoss(1, placementOf(impact, workload), autoscaler);
  const confined = root.kind === "oneReplica" ? "" : `, and ${rootText(root)}`;
  const why = `${subjectText(workload)} has one replica${autoscaler ? " at the minimum of its autoscaler" : ""}${more}${confined}.`;
  return { workloads: [workload], why, field: fieldOfRoot(root, workload), hasOnePod: true };
}

/** `voters` are the members that vote, and `needs` says the same as a clause. */
type LostQuorum = Loss & { readonly voters: Quorum; readonly needs: string };

export function lostQuorum(impact: Impact): LostQuorum | undefined {
  const { application } = impact.target;
  const voters = application && quorumOf(application);
  if (application === undefined || voters === undefined) return undefined;
  const { workloads: voting, members, quorum } = voters;
  const { all, hit } = podsOf(impact, voting);
  // A drain or a rollout can wait for each member to return, so only the number of members makes it unsafe.
  if ((isChange(impact) ? members - 1 : all.length - hit.length) >= quorum) return undefined;
  if (hit.length === 0 && members > quorum) return undefined;
  const main = voting.includes(application.name) ? application.name : (voting[0] ?? application.name);
  const workloads = [main, ...voting.filter((one) => one !== main)];
  const needs = `${subjectText(main)} needs ${quorum} of its ${members} members`;
  return { main, workloads, lostCount: hit.length, voters, needs };
}

export function membersWith(
  { members }: ApplicationModel,
  trait: "votes" | "holdsData" | "canLead",
): string[] {
  return members.filter(({ role }) => ROLES[role][trait]).map(({ workload }) => workload);
}

export function runThere({ setup, timed }: Impact): string {
  if (setup.job.scope === "snapshot") return "run there";
  return timed.trial.kind.startsWith("zone") ? "can end up in one zone" : "can end up on one node";
}

/**
 * Says why the pods of a workload were on the nodes that the trial took. If one node failed, a rule that confines them
 * to its zone comes first, so that the trials of the node and of the zone make one finding.
 */
export function placementOf({ setup, timed }: Impact, workload: string, voters?: Quorum): PlacementCause {
  const { placements, model, nodes } = setup;
  const pod = templateOf(setup, workload);
  const hasFailed = (node: TopologyNode): boolean =>
    isHit(timed, { node: node.name, zone: zoneOf(model, node) });
  const explain = (test: typeof hasFailed): PlacementCause =>
    voters ? placements.explainQuorum(pod, test, voters) : placements.explain(pod, test);
  const zone = nodes.find(hasFailed)?.centre;
  const inZone = explain(({ centre }) => centre === zone);
  return inZone.kind === "pinned" ? inZone : explain(hasFailed);
}

/** Completes a clause about the lost pods with the reason for their placement. */
export function placed({ main, workloads }: Loss, clause: string, placement: PlacementCause): Explanation {
  return {
    workloads,
    why: `${clause}, because ${rootText(placement)}.`,
    field: fieldOfRoot(placement, main),
  };
}
