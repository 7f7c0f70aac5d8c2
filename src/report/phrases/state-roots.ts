/**
 * Puts the roots that explain a bad state, such as a stuck rollout or slow requests, into words. As in roots.ts, each is a
 * clause without a full stop in which "it" is the workload.
 */

import { unreachable } from "../../base/assert.ts";
import type { CommitFacts } from "../../base/metrics/cause-facts.ts";
import { CAUSES } from "../../base/metrics/conditions.ts";
import { percentText } from "../../base/metrics/metric-text.ts";
import type { Slowness } from "../../base/metrics/state-facts.ts";
import { durationText } from "../../base/units/duration-text.ts";
import { bytesText, countText, listText, nameText, subjectText } from "../../base/words.ts";
import type { StateRoot } from "../../outages/diagnosis/types.ts";

type RootOf<Kind extends StateRoot["kind"]> = Extract<StateRoot, { kind: Kind }>;

const NEW_NODE_OUTCOMES: Readonly<Record<RootOf<"newNodes">["outcome"], string>> = {
  joined: "had to start first",
  provisioning: "have not joined yet",
  zoneDown: "never joined, as their zone had no power",
  outOfStock: "were out of stock",
  providerDown: "never joined, as the provider was down",
  notRegistered: "never registered as Nodes",
  cancelled: "were cancelled, as they took longer than max-node-provision-time",
};

const ROLLOUT_WAITS: Readonly<Record<RootOf<"rolloutWait">["waitsFor"], string>> = {
  api: "no API server has accepted the change",
  controller: "its controller has not completed its next step",
  resume: "it is paused",
  creation: "its new pods have not been created",
  backOff: "its controller is in back-off after a pod failed",
  unreadyPods: "its old pods have to be Ready first",
  newPods: "its new pods are still starting",
  oldPods: "its old pods are still terminating",
  minReadySeconds: "its new pods have not been Ready for minReadySeconds yet",
  deletion: "its updateStrategy is OnDelete, and nothing deletes its old pods",
};

export function stateRootText(root: StateRoot): string {
  switch (root.kind) {
    case "shortage":
      return shortageText(root);
    case "overlappingJobs":
      return `${root.jobs} Jobs of ${subjectText(root.of)} run at once, and have ${percentText(root.fraction)} of the ${root.resource === "pods" ? "pods" : `${root.resource} requests`}`;
    case "newNodes":
      return `the nodes that ${root.autoscaler} requested in ${listText(root.pools)} ${NEW_NODE_OUTCOMES[root.outcome]}`;
    case "providerWait":
      return `the provider failed in ${root.places}, and ${root.call === "launches" ? "launched no node" : "registered no target"}`;
    case "daemonPod":
      return "the pod of a DaemonSet cannot use another node";
    case "notAttempted":
      return "no scheduler has tried to place them";
    case "zeroMaxUnavailable": {
      const rounding = root.value.endsWith("%") ? ` (${root.value} of ${root.replicas}, rounded down)` : "";
      return `maxUnavailable is 0${rounding}, so no old pod is removed first`;
    }
    case "lostPods":
      return `the pod on the lost node ${root.nodes} uses up maxUnavailable`;
    case "brokenRevision":
      return "its new revision never becomes healthy";
    case "rolloutWait":
      return ROLLOUT_WAITS[root.waitsFor];
    case "slow":
      return slownessText(root);
    case "noRequest":
      return `its autoscaler measures ${root.resource} against the requests, and a container of ${subjectText(root.of)} requests none`;
    case "twoAutoscalers":
      return "two autoscalers select its pods, and neither acts";
    case "leaderless":
      return `${root.of} has no leader: ${CAUSES[root.cause]}`;
    case "databaseFull":
      return databaseText(root);
    case "strictReconfigCheck":
      return CAUSES.strictReconfigCheck;
    case "inFlightLimit":
      return "its clients sent more requests at once than its in-flight limit allows";
    default:
      return unreachable(root);
  }
}

/** `holder` is the workload that uses up the memory or the disk. */
function shortageText(root: RootOf<"shortage">): string {
  const { resource, limit, holder, isOwn, hasNodeAutoscaler, isNodeTooSmall } = root;
  if (holder === undefined) return "data that belongs to no pod fills the disk of the node";
  const { of, usedBytes, requestBytes, growsWith, isOnHost } = holder;
  const pods = isOwn ? "its pods" : `the pods of ${subjectText(of)}`;
  const used = bytesText(usedBytes);
  if (isOnHost) return `${pods} fill the disk through a hostPath or local volume, which no eviction frees`;

  const usage = resource === "memory" ? "memory" : "disk use";
  const driver = growsWith === "queue" ? "the requests in their queue" : "their age";
  const growth = `the ${usage} of ${pods} grows with ${driver}`;
  if (limit !== undefined)
    return growsWith === undefined
      ? `each of ${pods} needs ${used}, and its limit is ${bytesText(limit.bytes)}`
      : `${growth}, up to the limit of ${bytesText(limit.bytes)}`;
  if (growsWith !== undefined)
    return `${growth} (to ${used}), and no limit stops it before the eviction threshold`;
  if (isNodeTooSmall) return `each of ${pods} needs ${used}, which is more than its node has`;

  const requested = requestBytes === 0 ? "none" : bytesText(requestBytes);
  const scaling = hasNodeAutoscaler ? ", and the node autoscaler sees no Pending pod" : "";
  return `each of ${pods} uses ${used} of ${resource} but requests ${requested}, so the scheduler puts too many pods on a node${scaling}`;
}

function slownessText(slowness: Slowness): string {
  const subject = subjectText(slowness.of);
  switch (slowness.by) {
    case "work":
      return `a request to ${subject} takes ${durationText(slowness.workUs)} on average even without a queue`;
    case "cpuLimit":
      return `requests wait for the CPU limit of ${subject}: ${countText(slowness.limitCores, "core")}, on a node with ${slowness.nodeCores}`;
    case "nodeCpu":
      return `requests to ${subject} wait for the CPU of its nodes${slowness.neighbour ? `, most of which ${subjectText(slowness.neighbour)} uses` : ""}`;
    case "concurrency":
      return `requests wait for the pods of ${subject}, which serve ${slowness.concurrency} at a time`;
    case "lookup":
      return `the DNS lookups for ${subject} are slow`;
    case "silence":
      return `calls wait for pods of ${subject} that cannot be reached`;
    case "network":
      return `the network path to ${subject} is slow or loses packets`;
    case "stalledCommit":
      return `writes wait for ${subject}, which cannot confirm them`;
    case "commit":
      return commitText(slowness, nameText(slowness.of));
    case "usersLink":
      return `users in ${slowness.from} enter at ${slowness.to}`;
    case "podLink":
      return slowness.from === slowness.to
        ? `the network inside ${slowness.from} takes that long`
        : `requests to ${subject} go from ${slowness.from} to pods in ${slowness.to}`;
    default:
      return unreachable(slowness);
  }
}

/** A store replaces a member only if its heartbeats stop, so one behind a bad link keeps slowing the writes. */
function commitText(commit: CommitFacts, store: string): string {
  const link = `${commit.isLossy ? "lossy" : "slow"} link`;
  const whileAlive = "as long as its heartbeats arrive";
  switch (commit.delayedBy) {
    case "primary":
      return `the primary of ${store} in ${commit.centre} has only ${link}s, but does not fail over ${whileAlive}`;
    case "standby":
      return `${store} keeps its synchronous standby in ${commit.centre}, behind a ${link}, ${whileAlive}`;
    case "anyMember":
      return `${store} waits for every member, and keeps the one behind a ${link} in ${commit.centre} ${whileAlive}`;
    case "member":
      return `the member of ${store} in ${commit.centre} takes part in writes over a ${link} ${whileAlive}`;
    case "everyPath":
      return `each write to ${store} must cross a ${link} to be confirmed, so a failover would not help`;
    case "distance":
      return `each write to ${store} in ${commit.from} waits for a round trip to its replica in ${commit.to}, on a healthy link`;
    default:
      return unreachable(commit);
  }
}

function databaseText({ cause, quotaBytes, liveBytes, compactionUs = 0 }: RootOf<"databaseFull">): string {
  const quota = `etcd's quota of ${bytesText(quotaBytes)}`;
  const live = `the live data is ${bytesText(liveBytes)}`;
  if (cause === "liveData") return `${bytesText(liveBytes)} of live data fill ${quota}`;
  if (cause === "neverCompacted")
    return `nothing compacts the database, so old revisions fill ${quota}; ${live}`;
  if (cause === "freePages") return `the file fills ${quota} with free pages; ${live}`;
  return `a compaction every ${durationText(compactionUs)} leaves enough old revisions to fill ${quota}; ${live}`;
}
