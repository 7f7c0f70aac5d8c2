/** Explains why the loss of a zone or node took a Service completely down. */
import { counted } from "../../../base/text-table.js";
import { capitalised, listText, nameText, subjectText } from "../../../base/words.js";
import { type ApplicationModel, ROLES } from "../../../cluster/applications/rules/model.js";
import { majorityOf } from "../../../cluster/applications/rules/quorum.js";
import { isScalable } from "../../../kube/rules/workload-kinds.js";
import { LABEL_ZONE } from "../../../topology/topology.js";
import { causeSentence } from "../trials/causes.js";
import { zoneOf } from "../trials/setup.js";
import type { Explanation, Observation } from "./diagnose.js";
import { replacementText } from "./replacements.js";
import {
  eligibleNodes,
  exclusiveClaims,
  initialPods,
  isAutoscaled,
  podField,
  podsOf,
  REPLICAS,
  specOf,
} from "./workload-facts.js";

export function outageInFailure(observation: Observation): Explanation {
  const { application, backends } = observation.target;
  const leaders = application ? membersWith(application, "canLead") : [];
  const explanation =
    (application && (lostQuorum(observation, application) ?? missingFailover(observation, application))) ??
    allPodsLost(observation, backends) ??
    allPodsLost(observation, leaders) ??
    (application && lostOperator(observation, application));
  if (explanation !== undefined) return explanation;
  return { rule: "service-down", workloads: backends, why: causeText(observation), field: [] };
}

/** Explains the outage of a Service that names one pod, however many others there are. */
export function fixedPod({ setup, target }: Observation): Explanation | undefined {
  const { service, isForOnePod, backends } = target;
  const [workload = ""] = backends;
  if (service === undefined || isForOnePod !== true || initialPods(setup, workload).length < 2)
    return undefined;
  const why = `The selector of ${subjectText(service)} names one pod of ${subjectText(workload)}, so no other pod takes over its requests.`;
  return { rule: "no-failover", workloads: backends, why, object: service, field: ["spec", "selector"] };
}

/** The cause to which the simulation attributed most failed requests, as a sentence. */
export function causeText({ run, timed, target }: Observation): string {
  return `${capitalised(causeSentence(run.result, target.service ?? "", timed.fromUs, timed.untilUs))}.`;
}

/** Explains an outage by the loss of all pods of these workloads, if that is what happened. */
export function allPodsLost(observation: Observation, workloads: readonly string[]): Explanation | undefined {
  const { all, hit } = podsOf(observation, workloads);
  const [first] = hit;
  if (first === undefined || hit.length < all.length) return undefined;
  const ordered = workloads.filter((one) => all.some(({ workload }) => workload === one)).sort();
  const [main = first.workload] = ordered;
  const single = singlePoint(observation, ordered);
  if (single !== undefined) return single;
  const owners = listText(ordered.map(subjectText));
  const pods =
    all.length === 1
      ? `The only running pod of ${owners}`
      : `${all.length === 2 ? "Both" : `All ${all.length}`} pods of ${owners}`;
  const pin = pinOf(observation, main);
  if (pin !== undefined) {
    const why = `${pods} ${all.length === 1 ? "runs" : "run"} there, because ${pin.text}.`;
    return { rule: "pinned-placement", workloads: ordered, why, field: pin.field };
  }
  const wait = replacementText(observation, main);
  if (all.length === 1)
    return { rule: "service-down", workloads: ordered, why: `${pods} runs there. ${wait}`, field: [] };
  const { text, field } = spreadOf(observation, main);
  const why = `${pods} ${runThere(observation)}, ${text}. ${wait}`;
  return { rule: "replicas-not-spread", workloads: ordered, why, field };
}

/** Explains an outage by the workload's only pod or only volume, which no placement can protect. */
export function singlePoint(observation: Observation, workloads: readonly string[]): Explanation | undefined {
  const all = workloads.flatMap((one) => initialPods(observation.setup, one));
  const workload = all[0]?.workload;
  if (workload === undefined || all.some((pod) => pod.workload !== workload)) return undefined;
  const name = subjectText(workload);
  const claims = exclusiveClaims(observation.setup, workload);
  const shared = claims.find((claim) => claim.shared !== undefined)?.shared;
  const wait = replacementText(observation, workload);
  const object = observation.setup.workloads.get(workload);
  if (all.length > 1 || (object !== undefined && isScalable(object) && object.replicas > 1)) {
    if (shared === undefined) return undefined;
    const why = `All replicas of ${name} share the ReadWriteOnce claim ${nameText(shared)}, which attaches to one node at a time. ${wait}`;
    return { rule: "single-volume", workloads: [workload], why, field: podField(workload, "volumes") };
  }
  const hasOne = `${name} has one replica${isAutoscaled(observation.setup, workload) ? " at the minimum of its autoscaler" : ""}`;
  if (claims.length > 0) {
    const why = `${hasOne}, and its data is on one ReadWriteOnce volume. ${wait}`;
    return { rule: "single-volume", workloads: [workload], why, field: REPLICAS };
  }
  const isBare = workload.startsWith("pod/");
  const why = `${isBare ? `It depends on the ${name}` : hasOne}. ${wait}`;
  return { rule: "single-replica", workloads: [workload], why, field: isBare ? [] : REPLICAS };
}

export function lostQuorum(observation: Observation, application: ApplicationModel): Explanation | undefined {
  if (application.serves === "primary" && application.election !== "members") return undefined;
  const { setup, timed } = observation;
  const voting = membersWith(application, "votes");
  const { all, hit } = podsOf(observation, voting);
  const voters = application.members.reduce(
    (sum, { role, replicas }) => sum + (ROLES[role].votes ? replicas : 0),
    0,
  );
  const quorum = application.quorum ?? majorityOf(voters);
  // A drain or a rollout can wait for each member to return, so only the number of members makes it unsafe.
  const isChange = timed.trial.kind === "rollout" || timed.trial.kind === "drain";
  if (voters < 2 || (isChange ? voters - 1 : all.length - hit.length) >= quorum) return undefined;
  const main = voting.includes(application.name) ? application.name : (voting[0] ?? application.name);
  const workloads = [main, ...voting.filter((one) => one !== main)];
  const needs = `${subjectText(main)} needs ${quorum} of its ${voters} members`;
  if (voters - 1 < quorum)
    return {
      rule: "quorum-size",
      workloads,
      why: `${needs}, so it cannot lose any of them.`,
      field: REPLICAS,
    };
  if (hit.length === 0) return undefined;
  const pin = pinOf(observation, main);
  const there = `${hit.length} of them`;
  if (pin !== undefined)
    return {
      rule: "pinned-placement",
      workloads,
      why: `${needs}, and ${there} run there, because ${pin.text}.`,
      field: pin.field,
    };
  const isZone = timed.trial.kind === "zoneOutage" || timed.trial.kind === "zonePartition";
  const eligible = eligibleNodes(setup, main);
  const domains = isZone ? new Set(eligible.map((node) => zoneOf(setup.model, node))).size : eligible.length;
  const fewest = Math.ceil(voters / domains);
  if (voters - fewest < quorum) {
    const why = `${needs}. However they are spread over ${counted(domains, isZone ? "zone" : "node")}, one has ${fewest} of them.`;
    return { rule: "quorum-size", workloads, why, field: REPLICAS };
  }
  const { text, field } = spreadOf(observation, main);
  return {
    rule: "quorum-not-spread",
    workloads,
    why: `${needs}, and ${there} ${runThere(observation)}, ${text}.`,
    field,
  };
}

export function missingFailover(
  observation: Observation,
  application: ApplicationModel,
): Explanation | undefined {
  const { election, serves, name } = application;
  const holders = membersWith(application, "holdsData");
  if (election !== "none" || serves !== "primary" || podsOf(observation, holders).all.length < 2)
    return undefined;
  // The Service of the replicas serves reads without the primary, so its outage has a cause of its own.
  const replicas = application.members
    .filter(({ role }) => role === "replica")
    .map(({ workload }) => workload);
  if (observation.target.backends.every((one) => replicas.includes(one))) return undefined;
  const why = `${subjectText(name)} has replicas of its data, but nothing promotes one when the primary is lost. ${replacementText(observation, name)}`;
  return { rule: "no-failover", workloads: [name], why, field: [] };
}

export function lostOperator(
  observation: Observation,
  { operators, name }: ApplicationModel,
): Explanation | undefined {
  const { all, hit } = podsOf(observation, operators);
  const [operator] = operators;
  if (operator === undefined || hit.length === 0 || hit.length < all.length) return undefined;
  const pods = all.length === 1 ? "its only replica" : "all its replicas";
  const why = `Only the operator, ${subjectText(operator)}, promotes a replica of ${nameText(name)}, and ${pods} can fail together with the primary. ${replacementText(observation, operator)}`;
  return { rule: "operator-unavailable", workloads: [...operators, name], why, field: REPLICAS };
}

function membersWith({ members }: ApplicationModel, trait: "votes" | "holdsData" | "canLead"): string[] {
  return members.filter(({ role }) => ROLES[role][trait]).map(({ workload }) => workload);
}

function runThere({ setup, timed }: Observation): string {
  if (setup.job.scope === "snapshot") return "run there";
  return timed.trial.kind.startsWith("zone") ? "can end up in one zone" : "can end up on one node";
}

type Reason = Pick<Explanation, "field"> & { readonly text: string };

/** Names the setting that keeps the workload in the failed zone or on the failed node, if one does. */
function pinOf({ setup, timed }: Observation, workload: string): Reason | undefined {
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
function spreadOf({ setup }: Observation, workload: string): Reason {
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
