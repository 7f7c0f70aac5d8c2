/** What to change, for each root of a bad state. These entries complete the table in roots.ts. */

import type { CauseFacts, Shortage } from "../../base/metrics/cause-facts.js";
import type { CauseName, DatabaseFacts } from "../../base/metrics/conditions.js";
import type { Slowness } from "../../base/metrics/state-facts.js";
import { bytesText, listText, subjectText } from "../../base/words.js";
import type { StateRoot } from "../../outages/diagnosis/types.js";
import { COMMIT_FIXES, commitAdvice } from "./commits.js";
import { quorumAdvice } from "./quorum.js";
import { fix, type Remedies, type Words } from "./remedy.js";

type Entry<Kind> = (root: StateRoot & { readonly kind: Kind }, words: Words) => Remedies;

const SPARE_NODES = fix("nodes", "keep spare nodes, for example with placeholder pods of negative priority");

const LEADER_REMEDIES: Partial<Record<CauseName, string>> = {
  quorumRaised:
    "remove a dead member before adding its successor, add that as a learner, and keep the strict reconfiguration check on",
  slowDisk: "give etcd faster disks of its own, or raise its election timeout",
  expired: "renew the certificates before they expire, and restart the components",
  processesLost: "run another instance that does not fail together with these",
  defragmenting: "take a member out of the API servers' endpoints while it is defragmented",
};

const SPACE_REMEDIES: Partial<Record<CauseName, string>> = {
  liveData: "store less, or raise the quota",
  neverCompacted: "turn on periodic compaction",
  freePages: "defragment regularly",
};

const RECOVERY_STEPS: Readonly<Record<DatabaseFacts["missingSteps"][number], string>> = {
  delete: "delete data",
  compact: "compact",
  defragment: "defragment every member",
  disarm: "disarm the alarm",
};

export const STATE_REMEDIES: { readonly [Kind in StateRoot["kind"]]: Entry<Kind> } = {
  shortage: shortageAdvice,
  overlappingJobs: ({ of }) =>
    `set concurrencyPolicy: Forbid on ${subjectText(of)}, or limit its Jobs with a ResourceQuota`,
  newNodes: newNodesAdvice,
  daemonPod: (_, { object }) =>
    fix(
      "daemonPriority",
      `give ${object} a priorityClassName above that of the other pods, so that it can preempt them`,
    ),
  notAttempted: () => "",
  zeroMaxUnavailable: (_, { kind }) =>
    kind === "daemonset"
      ? "set maxSurge: 0 and maxUnavailable: 1"
      : [fix("unblockRollout", "set maxUnavailable: 1"), fix("nodes", "add a node for the extra pod")],
  lostPods: () => "bring the node back or delete its Node object, or raise maxUnavailable",
  // With OrderedReady, the controller waits for the broken pod even after a rollback ("Forced rollback" in its manual).
  brokenRevision: (_, { object, kind }) =>
    `roll ${object} back with kubectl rollout undo${kind === "statefulset" ? ", and then delete its broken pods" : ""}`,
  rolloutWait: ({ waitsFor }) => (waitsFor === "deletion" ? "delete the old pods, or use RollingUpdate" : ""),
  slow: (root, { facts }) => slownessAdvice(root, facts),
  noRequest: ({ of, resource }) =>
    `give every container of ${subjectText(of)} a ${resource} request, sidecars included`,
  twoAutoscalers: ({ of }) => `give ${subjectText(of)} one autoscaler with all the metrics`,
  leaderless: ({ cause }, { causes }) =>
    cause === "quorumLost" || cause === "cutOff"
      ? fix("etcdLayout", quorumAdvice("etcd", causes), "etcd")
      : (LEADER_REMEDIES[cause] ?? ""),
  databaseFull: ({ cause, missingSteps, liveBytes, quotaBytes }) => {
    // A compaction can free only what is not live.
    const isMostlyLive = liveBytes > quotaBytes / 2 && cause === "history";
    const prevention =
      SPACE_REMEDIES[isMostlyLive ? "liveData" : cause] ??
      "raise the quota, compact more often, or write less";
    const steps = listText(
      missingSteps.map((step) => RECOVERY_STEPS[step]),
      4,
    );
    const order = missingSteps.length > 1 ? ", in that order" : "";
    return steps === "" ? prevention : `${steps}${order}; to prevent it, ${prevention}`;
  },
  strictReconfigCheck: () => "remove the member that is down first, or bring it back",
  providerWait: ({ call }) =>
    call === "launches"
      ? SPARE_NODES
      : "keep enough registered targets in every zone, and hold rollouts back with a readiness gate",
  inFlightLimit: () => "raise the in-flight limits of the API servers, or add an API server",
};

function newNodesAdvice({ outcome, timedOut, pools }: Extract<StateRoot, { kind: "newNodes" }>): Remedies {
  const others = "let the autoscaler use other machine types or zones";
  if (outcome === "joined" || outcome === "provisioning") return SPARE_NODES;
  if (outcome === "cancelled") return "raise max-node-provision-time above the time that a new node needs";
  if (!timedOut) return others;
  if (outcome !== "outOfStock")
    return "let the autoscaler try another node group sooner, with a shorter max-node-provision-time";
  // A group whose back-off has ended is tried again before any less preferred one.
  return pools.length > 1
    ? `make the back-off outlast the max-node-provision-time of all these groups together, and ${others}`
    : others;
}

function shortageAdvice({ resource, limit, holder, isNodeTooSmall }: Shortage): string {
  if (holder === undefined)
    return "remove that data, or give the nodes larger disks; evictions do not free it";
  const { of, usedBytes, growsWith, isOnHost } = holder;
  const owner = subjectText(of);
  if (isOnHost) return `make ${owner} delete its old data, or move that data to a volume of its own`;
  if (growsWith === "queue") return `bound the request queue of ${owner}, or give it more replicas`;
  if (growsWith === undefined && isNodeTooSmall)
    return `give ${owner} nodes with more than ${bytesText(usedBytes)} of memory, and request that much`;
  if (growsWith === undefined)
    return limit === undefined
      ? `raise the ${resource} request of ${owner} to the ${bytesText(usedBytes)} that its pods use`
      : `raise the ${resource} request and limit of ${owner} above ${bytesText(usedBytes)}`;
  const stop =
    resource === "memory" ? `stop the memory growth of ${owner}` : `make ${owner} delete what it writes`;
  return limit === undefined
    ? `${stop}; until then, a limit on its ${resource} keeps it from harming other pods`
    : `${stop}, or raise the limit if the growth ends by itself`;
}

function slownessAdvice(slowness: Slowness, facts: CauseFacts): Remedies {
  const subject = subjectText(slowness.of);
  if (slowness.by === "commit")
    return fix(COMMIT_FIXES[slowness.delayedBy], commitAdvice(slowness, subject, facts), slowness.of);
  const advice: Readonly<Record<typeof slowness.by, string>> = {
    work: `make the requests to ${subject} cheaper; more replicas do not shorten them`,
    cpuLimit: `raise or remove the CPU limit of ${subject}, or give it more replicas`,
    nodeCpu: `raise the CPU request of ${subject} to what its pods use, and add nodes or replicas`,
    concurrency: `give ${subject} more replicas, or let each pod serve more requests at a time`,
    lookup: "give cluster DNS more replicas, or cache lookups on the nodes",
    silence: `give the calls to ${subject} a short timeout and a retry`,
    network: `keep the calls to ${subject} in their zone with trafficDistribution`,
    stalledCommit: `give ${subject} another replica that can confirm writes, and the calls to it a short timeout`,
    usersLink: "let these users enter at a nearer location that runs the application",
    podLink: `run pods of ${subject} where the requests arrive, and keep them there with trafficDistribution`,
  };
  return slowness.by === "podLink" && slowness.from === slowness.to ? "" : advice[slowness.by];
}
