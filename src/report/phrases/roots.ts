/**
 * Puts the cause of an outage, and the chain of roots that explains it, into words.
 *
 * Each root has one clause, and a conjunction joins it to the one before. Most roots explain their predecessor, and follow
 * "because". For example, the chain `oneReplica`, `webhook` reads "it has one replica; also, the admission webhook policy does
 * not respond, so its new pods are rejected", because the webhook prolongs the outage but does not explain the replica.
 */

import { unreachable } from "../../base/assert.ts";
import type { LastHealthyPod } from "../../base/metrics/cause-facts.ts";
import { causeKind } from "../../base/metrics/cause-kinds.ts";
import type { Cause } from "../../base/metrics/causes.ts";
import { percentText } from "../../base/metrics/metric-text.ts";
import { isPlacedStore } from "../../base/metrics/subject.ts";
import { durationText } from "../../base/units/duration-text.ts";
import { budgetText, countText, listText, nameText, subjectText } from "../../base/words.ts";
import type { Root } from "../../outages/diagnosis/types.ts";
import { LABEL_HOSTNAME } from "../../topology/topology.ts";
import { bindingText, rulesAllowText } from "./rejections.ts";
import { stateRootText } from "./state-roots.ts";

type RootOf<Kind extends Root["kind"]> = Extract<Root, { kind: Kind }>;

/** Says what happened, as a clause in the past tense. */
export function causeText(cause: Cause): string {
  const { kind, object, detail = "", facts } = cause;
  const clause = causeKind(kind).sentence({
    object: subjectText(object),
    isPlaced: isPlacedStore(object),
    detail,
    allDetails: detail,
    replicas: facts?.replicas,
    lostAnnouncers: facts?.lostAnnouncers,
    hasLostAllNodes: facts?.hasLostAllNodes,
    uncheckedKind: facts?.uncheckedKind,
    isolatedStore: facts?.isolatedStore && subjectText(facts.isolatedStore.of),
  });
  return withCluster(clause, cause, true);
}

/**
 * Names the cluster of a cause if there are several. `hasDetail` says that the clause includes the cause's object and detail,
 * which can name the cluster already.
 */
export function withCluster(clause: string, { cluster, object, facts }: Cause, hasDetail: boolean): string {
  const isInDetail = object === `cluster/${cluster}` || facts?.placeCluster === cluster;
  return cluster === undefined || (hasDetail && isInDetail) ? clause : `in cluster ${cluster}, ${clause}`;
}

/** Returns a clause without a full stop in which "it" is the workload, or "" for an empty chain. */
export function chainText(chain: readonly Root[]): string {
  return chain.map((root, index) => `${conjunction(chain[index - 1], root)}${rootText(root)}`).join("");
}

/** These roots add to the one before them, and do not explain it. */
const FURTHER_OBSTACLES: readonly Root["kind"][] = [
  "zeroMaxUnavailable",
  "newNodes",
  "daemonPod",
  "noProcedure",
];

function conjunction(previous: Root | undefined, root: Root): string {
  const { kind } = root;
  if (previous === undefined) return "";
  // A full database explains the root before it, even if that is a control plane without a leader.
  if (kind === "databaseFull") return ", because ";
  // A control plane without a leader and a webhook prolong an outage, but explain no other link.
  const isAboutEtcd = kind === "needsRunbook" && root.step === "forceNewCluster";
  if (previous.kind === "noLeader" || kind === "webhook" || isAboutEtcd) return "; also, ";
  if (previous.kind === "slow" || FURTHER_OBSTACLES.includes(kind)) return ", and ";
  return kind === "needsRunbook" ? ", so " : ", because ";
}

const LAST_HEALTHY_POD_TEXTS: Readonly<Record<LastHealthyPod, string>> = {
  rolledOut: "the update strategy did not keep a healthy pod",
  evicted: "a drain or another eviction took the last healthy pod",
  lost: "the last healthy pod was lost",
  serving: "too few healthy pods were left",
};

export function rootText(root: Root): string {
  switch (root.kind) {
    case "oneReplica":
      return `it has one replica${root.autoscaler ? " at the minimum of its autoscaler" : ""}`;
    case "evictedWhileCutOff":
      return "the pods were evicted during the partition, and their kubelets stopped them when it ended";
    case "lastPod":
      return "its other replicas had no pod before the failure";
    case "orderedWait":
      return `with podManagementPolicy OrderedReady, ${root.pod} is not created again while ${root.waitsFor} is not Ready`;
    case "neverReady":
      return `the new version never became Ready, and ${LAST_HEALTHY_POD_TEXTS[root.lastHealthyPod]}`;
    case "nowhereElse":
      return "the cluster has no worker node outside the failure";
    case "pinned":
      return `${rulesAllowText(root.rules)} ${root.node ? `only the node ${root.node}` : "no node elsewhere"}`;
    case "drawnTogether":
      return "its pod affinity keeps its pods in one place";
    case "sharedClaim":
      return `its pods share the ReadWriteOnce claim ${nameText(root.claim)}, which attaches to one node at a time`;
    case "sharedDisk":
      return `its pods share the claim ${nameText(root.claim)}, and the StorageClass ${root.storageClass} puts that volume ${root.domain === "zone" ? "in one zone" : "on one node"}`;
    case "onePodService":
      return `the selector of ${subjectText(root.service)} names one pod, so no other pod takes over its requests`;
    case "lostApiEndpoint":
      return `the other nodes reach the API only through ${root.node}, so they learn of no change`;
    case "noFailover":
      return root.setting === undefined
        ? "it has replicas of its data, but nothing promotes one when the primary is lost"
        : `it runs with ${root.setting}`;
    case "blockedMirror":
      return "each write needs all its synchronous copies, and nothing replaces one that is lost";
    case "notRerouted":
      return root.isRouted
        ? "the routers had not bypassed the failed link yet"
        : "nothing reroutes the traffic of a failed link";
    case "usersCutOff":
      return "requests kept arriving on one side of the partition, and need pods on the other";
    case "reducedCluster":
      return `cluster ${root.cluster} runs it with fewer replicas than its manifest has`;
    case "needsRunbook":
      return root.step === "forceNewCluster"
        ? "etcd had its majority in the site that failed"
        : "it cannot recover from this by itself";
    case "noProcedure":
      return "Seatrial knows no documented step with which the rest takes over";
    case "operatorLost":
      return `the same failure took its operator, ${subjectText(root.operator)}`;
    case "noNewNode":
      return `${root.autoscaler} adds no node (${root.reason})`;
    case "notKeptApart":
      return notKeptApartText(root);
    case "noRule":
      return `no rule spreads its pods over ${root.domain}s`;
    case "tooFewMembers":
      return tooFewMembersText(root);
    case "maxReplicas":
      return `its autoscaler may not exceed ${countText(root.maxReplicas, "replica")}`;
    case "rejected":
      return `${bindingText(root)}${holderText(root)}`;
    case "cordoned":
      return `${root.nodes === 1 ? "the only" : "every"} node that can run its pods is cordoned`;
    case "blockedDrain":
      return `PodDisruptionBudget ${listText(root.budgets.map(budgetText))} blocks the ${root.nodes.length === 1 ? "drain" : "drains"} of ${listText(root.nodes.map(nameText))}`;
    case "notAdmitted":
      return root.rejection.by === "priority"
        ? "the API server rejects its pods, which set a priority without a priorityClassName"
        : `the Pod Security level ${root.rejection.level} of its namespace rejects its pods (${root.rejection.violation})`;
    case "overQuota":
      return `${root.quota ? `ResourceQuota ${nameText(root.quota)}` : "a ResourceQuota"} rejects its new pods`;
    case "webhook":
      if (root.write !== undefined)
        return `the admission webhook ${root.webhook} does not respond, so ${root.write}, which its rules match, is rejected`;
      return `the admission webhook ${root.webhook} does not respond, so its new pods are rejected${root.blocksItself ? ", as are those that would replace the webhook's own pods" : ""}`;
    case "noLeader":
      return "the control plane had no leader, so it could not remove these pods from the endpoints";
    case "evicted":
      return evictionText(root);
    default:
      return stateRootText(root);
  }
}

function notKeptApartText({ state, otherMember, topologyKey, rule }: RootOf<"notKeptApart">): string {
  if (state === "selectsOthers")
    return "the labelSelector of its spread constraint does not match its own pods";
  if (otherMember) return `no rule keeps its pods apart from those of ${subjectText(otherMember)}`;
  if (topologyKey === LABEL_HOSTNAME) return "its pods are spread over nodes, but not over zones";
  if (topologyKey !== undefined) return `its pods are spread only by ${topologyKey}`;
  return `its ${rule === "podAntiAffinity" ? "pod anti-affinity" : rule} did not keep its pods apart`;
}

function tooFewMembersText({ members, quorum, over }: RootOf<"tooFewMembers">): string {
  const needs = `it needs ${quorum} of its ${members} members`;
  if (over === undefined) return `${needs}, so it cannot lose any of them`;
  const inFullestDomain = Math.ceil(members / over.count);
  return `${needs}, and however they are spread over ${countText(over.count, over.domain)}, one has ${inFullestDomain} of them`;
}

/** Names the workload that holds the capacity which the pod lacks, if there is one. */
function holderText({ holder }: RootOf<"rejected">): string {
  if (holder === undefined) return "";
  const held = holder.resource === "pods" ? "pods" : "requests";
  return ` (${subjectText(holder.of)} has ${percentText(holder.fraction)} of the ${held})`;
}

function evictionText(root: RootOf<"evicted">): string {
  switch (root.by) {
    case "scheduler":
      return `${subjectText(root.preemptor)} has the priority ${root.priority}, and its own is ${root.victimPriority}`;
    case "karpenter":
      return "the consolidationPolicy WhenEmptyOrUnderutilized removes a node whose pods fit on other or cheaper ones";
    case "expiry":
    case "drift": {
      const { by, nodePool, expireAfterUs = 0, forcedAfterUs } = root;
      if (forcedAfterUs !== undefined)
        return `the terminationGracePeriod of NodePool ${nodePool} ends a drain after ${durationText(forcedAfterUs)}, whatever protects the pods`;
      return by === "expiry"
        ? `NodePool ${nodePool} has expireAfter: ${durationText(expireAfterUs)}, and expiry does not wait for a new node`
        : `drift in NodePool ${nodePool} waits for a new node, but not for new pods`;
    }
    case "clusterAutoscaler":
      return `the node's requests were at most ${percentText(root.threshold)} of its capacity (scale-down-utilization-threshold)`;
    case "descheduler":
      return deschedulerText(root);
    default:
      return unreachable(root);
  }
}

/** The descheduler's thresholds are percentages, and not fractions. */
function deschedulerText({ plugin, threshold }: Extract<Root, { by: "descheduler" }>): string {
  if (threshold === undefined) return `the DeschedulerPolicy enables the plugin ${plugin}`;
  const { resource, target, podRequests, nodeRequests } = threshold;
  const rule = `the plugin ${plugin} evicts from nodes above ${percentText(target / 100)} of their ${resource} (targetThresholds)`;
  return podRequests > target
    ? `${rule}, and one of its pods alone requests ${percentText(podRequests / 100)}`
    : `${rule}, and its node was at ${percentText(nodeRequests / 100)}`;
}
