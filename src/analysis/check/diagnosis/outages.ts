/** Facts about an outage that several rules read. */
import { capitalised, listText, subjectText } from "../../../base/words.js";
import { type ApplicationModel, ROLES } from "../../../cluster/applications/rules/model.js";
import { majorityOf } from "../../../cluster/applications/rules/quorum.js";
import { isScalable } from "../../../kube/rules/workload-kinds.js";
import { LABEL_ZONE } from "../../../topology/topology.js";
import type { Explanation, Impact } from "../rules/rule.js";
import { causeSentence } from "../trials/causes.js";
import { zoneOf } from "../trials/setup.js";
import {
  eligibleNodes,
  exclusiveClaims,
  initialPods,
  isAutoscaled,
  podField,
  podsOf,
  specOf,
} from "./workload-facts.js";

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
export function causeText({ run, timed, target }: Impact): string {
  return `${capitalised(causeSentence(run.result, target.service ?? "", timed.fromUs, timed.untilUs))}.`;
}

/**
 * Returns the loss of all backends, or else of all members that can lead. `pods` names them. A change counts only if
 * it drains the one node on which they may run, because it can otherwise move them one at a time.
 */
export function lostPods(impact: Impact): (Loss & { readonly pods: string }) | undefined {
  const { setup, timed, target } = impact;
  const { application, backends } = target;
  if (isChange(impact)) {
    const isOnlyNode = timed.trial.kind === "drain" && eligibleNodes(setup, backends[0] ?? "").length === 1;
    return isOnlyNode ? lossOfAll(impact, backends) : undefined;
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

export function oneReplicaText({ setup }: Impact, workload: string): string {
  return `${subjectText(workload)} has one replica${isAutoscaled(setup, workload) ? " at the minimum of its autoscaler" : ""}`;
}

interface LostQuorum extends Loss {
  readonly voters: number;
  readonly quorum: number;
  /** The same as a clause. */
  readonly needs: string;
}

export function lostQuorum(impact: Impact): LostQuorum | undefined {
  const { application } = impact.target;
  if (application === undefined) return undefined;
  if (application.serves === "primary" && application.election !== "members") return undefined;
  const voting = membersWith(application, "votes");
  const { all, hit } = podsOf(impact, voting);
  const voters = application.members.reduce(
    (sum, { role, replicas }) => sum + (ROLES[role].votes ? replicas : 0),
    0,
  );
  const quorum = application.quorum ?? majorityOf(voters);
  // A drain or a rollout can wait for each member to return, so only the number of members makes it unsafe.
  if (voters < 2 || (isChange(impact) ? voters - 1 : all.length - hit.length) >= quorum) return undefined;
  if (hit.length === 0 && voters > quorum) return undefined;
  const main = voting.includes(application.name) ? application.name : (voting[0] ?? application.name);
  const workloads = [main, ...voting.filter((one) => one !== main)];
  const needs = `${subjectText(main)} needs ${quorum} of its ${voters} members`;
  return { main, workloads, lostCount: hit.length, voters, quorum, needs };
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

type Reason = Pick<Explanation, "field"> & { readonly text: string };

/** Names the setting that keeps the workload in the failed zone or on the failed node, if one does. */
export function pinOf({ setup, timed }: Impact, workload: string): Reason | undefined {
  const { kind, target } = timed.trial;
  const isZone = kind === "zoneOutage" || kind === "zonePartition";
  const eligible = eligibleNodes(setup, workload);
  const zones = new Set(eligible.map((node) => zoneOf(setup.model, node)));
  const hasOneZone = zones.size === 1 && setup.zones.length > 1 && (!isZone || zones.has(target));
  if (!hasOneZone && eligible.length !== 1) return undefined;
  const { nodeName, nodeSelector, affinity } = specOf(setup, workload);
  const only = eligible.length === 1 ? `allows only the node ${eligible[0]?.name}` : "allows no other zone";
  if (nodeName !== undefined) return { text: `its nodeName ${only}`, field: podField(workload, "nodeName") };
  if (affinity?.nodeAffinity?.required !== undefined)
    return { text: `its node affinity ${only}`, field: podField(workload, "affinity", "nodeAffinity") };
  if (Object.keys(nodeSelector).length > 0)
    return { text: `its nodeSelector ${only}`, field: podField(workload, "nodeSelector") };
  if (exclusiveClaims(setup, workload).length > 0 && setup.nodes.length > 1)
    return { text: `the StorageClass of its volumes ${only}`, field: ["spec", "volumeClaimTemplates"] };
  return {
    text: `no ${isZone ? "node in another zone" : "other node"} accepts its pods`,
    field: podField(workload),
  };
}

/** Says why the workload's own rules do not keep its pods apart, as a clause that starts with a conjunction. */
export function spreadOf({ setup }: Impact, workload: string): Reason {
  const { affinity, topologySpreadConstraints } = specOf(setup, workload);
  const { podAffinity, podAntiAffinity } = affinity ?? {};
  if ((podAffinity?.required.length ?? 0) + (podAffinity?.preferred.length ?? 0) > 0)
    return {
      text: "because its pod affinity draws them together",
      field: podField(workload, "affinity", "podAffinity"),
    };
  const domain = setup.zones.length > 1 ? "zones" : "nodes";
  const isRelevant = ({ topologyKey }: { readonly topologyKey: string }): boolean =>
    domain === "nodes" || topologyKey === LABEL_ZONE;
  const constraints = podField(workload, "topologySpreadConstraints");
  if (topologySpreadConstraints.some(isRelevant))
    return { text: "because its topologySpreadConstraints did not keep them apart", field: constraints };
  const terms = [
    ...(podAntiAffinity?.required ?? []),
    ...(podAntiAffinity?.preferred ?? []).map(({ podAffinityTerm }) => podAffinityTerm),
  ];
  const antiAffinity = podField(workload, "affinity", "podAntiAffinity");
  if (terms.some(isRelevant))
    return { text: "because its pod anti-affinity did not keep them apart", field: antiAffinity };
  if (terms.length + topologySpreadConstraints.length > 0)
    return {
      text: "because they are spread over nodes, but not over zones",
      field: terms.length > 0 ? antiAffinity : constraints,
    };
  return { text: `because no rule spreads them over ${domain}`, field: podField(workload) };
}
