/** What to change, for each root of a bad state. These entries complete the table in roots.ts. */

import type { CauseFacts, Shortage } from "../../base/metrics/cause-facts.ts";
import type { CauseName, DatabaseFacts } from "../../base/metrics/conditions.ts";
import type { Slowness } from "../../base/metrics/state-facts.ts";
import { parseSubject } from "../../base/metrics/subject.ts";
import { bytesText, listText, subjectText } from "../../base/words.ts";
import type { StateRoot } from "../../outages/diagnosis/types.ts";
import { COMMIT_FIXES, commitAdvice } from "./commits.ts";
import { etcdQuorum } from "./quorum.ts";
import { fix, notSimulated, type Remedies, type Words, worded } from "./remedy.ts";

type Entry<Kind> = (root: StateRoot & { readonly kind: Kind }, words: Words) => Remedies;

const SPARE_NODES = fix("nodes", "keep spare nodes, for example with placeholder pods of negative priority");

const ONLY_IN_ETCD_STUDY = "only an EtcdStudy has this state, and its events are the question";
const STATED_GROWTH = "the scenario states that growth, so it is a part of the question";

const LEADER_REMEDIES: Partial<Record<CauseName, Remedies>> = {
  quorumRaised: notSimulated(
    "remove a dead member before adding its successor, add that as a learner, and keep the strict reconfiguration check on",
    ONLY_IN_ETCD_STUDY,
  ),
  slowDisk: [
    notSimulated(
      "give etcd faster disks of its own",
      "the speed of the disks is what the scenario asks about",
    ),
    fix("electionTimeout", "raise its election timeout"),
  ],
  expired: notSimulated(
    "renew the certificates before they expire, and restart the components",
    "their expiry is the failure that the scenario asks about",
  ),
  processesLost: worded("run another instance that does not fail together with these", [
    fix("moreInstances"),
    fix("etcdLayout", "", "etcd"),
    fix("thirdPlaceForEtcd", "", "etcd"),
  ]),
  defragmenting: notSimulated(
    "take a member out of the API servers' endpoints while it is defragmented",
    "the model's API servers keep their list of members for the whole run",
  ),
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
    fix(
      "forbidOverlap",
      `set concurrencyPolicy: Forbid on ${subjectText(of)}, or limit its Jobs with a ResourceQuota`,
      of,
    ),
  newNodes: newNodesAdvice,
  daemonPod: (_, { object }) =>
    fix(
      "daemonPriority",
      `give ${object} a priorityClassName above that of the other pods, so that it can preempt them`,
    ),
  notAttempted: () => "",
  zeroMaxUnavailable: (_, { kind }) =>
    kind === "daemonset"
      ? fix("daemonsWithoutSurge", "set maxSurge: 0 and maxUnavailable: 1")
      : [fix("unblockRollout", "set maxUnavailable: 1"), fix("nodes", "add a node for the extra pod")],
  lostPods: () =>
    worded("bring the node back or delete its Node object, or raise maxUnavailable", [
      fix("unblockRollout"),
      fix("deleteLostNodes"),
    ]),
  // With OrderedReady, the controller waits for the broken pod even after a rollback ("Forced rollback" in its manual).
  brokenRevision: (_, { object, kind }) => {
    const text = `roll ${object} back with kubectl rollout undo${kind === "statefulset" ? ", and then delete its broken pods" : ""}`;
    return kind === "deployment"
      ? fix("rollback", text)
      : notSimulated(text, "the model rolls back only Deployments");
  },
  rolloutWait: ({ waitsFor }) =>
    waitsFor === "deletion" ? fix("rollingUpdate", "delete the old pods, or use RollingUpdate") : "",
  slow: (root, { facts, callee }) => slownessAdvice(root, facts, callee),
  noRequest: ({ of, resource }) =>
    fix(
      "missingRequests",
      `give every container of ${subjectText(of)} a ${resource} request, sidecars included`,
      of,
    ),
  twoAutoscalers: ({ of }) =>
    fix("oneAutoscaler", `give ${subjectText(of)} one autoscaler with all the metrics`, of),
  leaderless: ({ cause }, { causes }) =>
    cause === "quorumLost" || cause === "cutOff" ? etcdQuorum(causes) : (LEADER_REMEDIES[cause] ?? ""),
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
    return worded(steps === "" ? prevention : `${steps}${order}; to prevent it, ${prevention}`, [
      fix("etcdCompaction", "", "etcd"),
      fix("etcdQuota", "", "etcd"),
      fix("recoverEtcdSpace", "", "etcd"),
    ]);
  },
  strictReconfigCheck: () =>
    notSimulated("remove the member that is down first, or bring it back", ONLY_IN_ETCD_STUDY),
  providerWait: ({ call }) =>
    call === "launches"
      ? SPARE_NODES
      : worded("keep enough registered targets in every zone, and hold rollouts back with a readiness gate", [
          fix("spread"),
          fix("spareReplicas"),
        ]),
  inFlightLimit: () =>
    fix("inFlightLimits", "raise the in-flight limits of the API servers, or add an API server"),
};

function newNodesAdvice({ outcome, timedOut, pools }: Extract<StateRoot, { kind: "newNodes" }>): Remedies {
  // More nodes of the other pools stand for those that the autoscaler would then get.
  const others = fix("nodes", "let the autoscaler use other machine types or zones");
  if (outcome === "joined" || outcome === "provisioning") return SPARE_NODES;
  if (outcome === "cancelled")
    return fix("longerProvisionTime", "raise max-node-provision-time above the time that a new node needs");
  if (!timedOut) return others;
  if (outcome !== "outOfStock")
    return [
      fix(
        "shorterProvisionTime",
        "let the autoscaler try another node group sooner, with a shorter max-node-provision-time",
      ),
      fix("nodes"),
    ];
  // A group whose back-off has ended is tried again before any less preferred one.
  return pools.length > 1
    ? worded(
        `make the back-off outlast the max-node-provision-time of all these groups together, and ${others.text}`,
        [fix("longerBackOff"), others],
      )
    : others;
}

function shortageAdvice({ resource, limit, holder, isNodeTooSmall }: Shortage): Remedies {
  if (holder === undefined)
    return fix("largerDisks", "remove that data, or give the nodes larger disks; evictions do not free it");
  const { of, usedBytes, growsWith, isOnHost } = holder;
  const owner = subjectText(of);
  if (isOnHost)
    return [
      notSimulated(
        `make ${owner} delete its old data, or move that data to a volume of its own`,
        STATED_GROWTH,
      ),
      fix("largerDisks"),
    ];
  if (growsWith === "queue")
    return [
      fix("boundedQueue", `bound the request queue of ${owner}`, of),
      fix("spareReplicas", "give it more replicas", of),
    ];
  if (growsWith === undefined && isNodeTooSmall)
    return fix(
      "enoughResources",
      `give ${owner} nodes with more than ${bytesText(usedBytes)} of memory, and request that much`,
      of,
    );
  if (growsWith === undefined)
    return fix(
      "enoughResources",
      limit === undefined
        ? `raise the ${resource} request of ${owner} to the ${bytesText(usedBytes)} that its pods use`
        : `raise the ${resource} request and limit of ${owner} above ${bytesText(usedBytes)}`,
      of,
    );
  const stop =
    resource === "memory" ? `stop the memory growth of ${owner}` : `make ${owner} delete what it writes`;
  return limit === undefined
    ? fix(
        "resourceLimit",
        `${stop}; until then, a limit on its ${resource} keeps it from harming other pods`,
        of,
      )
    : fix("enoughResources", `${stop}, or raise the limit if the growth ends by itself`, of);
}

function slownessAdvice(slowness: Slowness, facts: CauseFacts, callee: string | undefined): Remedies {
  const subject = subjectText(slowness.of);
  if (slowness.by === "commit")
    return fix(COMMIT_FIXES[slowness.delayedBy], commitAdvice(slowness, subject, facts), slowness.of);
  const { of } = slowness;
  const keepLocal = fix("localTraffic", "", parseSubject(of).kind === "service" ? of : callee);
  const advice: Readonly<Record<typeof slowness.by, Remedies>> = {
    work: notSimulated(
      `make the requests to ${subject} cheaper; more replicas do not shorten them`,
      "the work of a request is a part of the question",
    ),
    cpuLimit: [
      fix("cpuLimit", `raise or remove the CPU limit of ${subject}`, of),
      fix("spareReplicas", "give it more replicas", of),
    ],
    nodeCpu: worded(`raise the CPU request of ${subject} to what its pods use, and add nodes or replicas`, [
      fix("cpuRequest", "", of),
      fix("spareReplicas", "", of),
      fix("nodes", "", of),
    ]),
    concurrency: fix(
      "spareReplicas",
      `give ${subject} more replicas, or let each pod serve more requests at a time`,
      of,
    ),
    lookup: [
      fix("dnsReplicas", "give cluster DNS more replicas"),
      fix("nodeLocalDns", "cache lookups on the nodes"),
    ],
    silence: worded(`give the calls to ${subject} a short timeout and a retry`, [
      fix("retries", "", of),
      fix("gracePeriod"),
    ]),
    network: worded(`keep the calls to ${subject} in their zone with trafficDistribution`, keepLocal),
    stalledCommit: fix(
      "members",
      `give ${subject} another replica that can confirm writes, and the calls to it a short timeout`,
      of,
    ),
    usersLink: notSimulated(
      "let these users enter at a nearer location that runs the application",
      "the places of the users and their links are a part of the question",
    ),
    podLink: worded(
      `run pods of ${subject} where the requests arrive, and keep them there with trafficDistribution`,
      [keepLocal, fix("spread", "", of)],
    ),
  };
  return slowness.by === "podLink" && slowness.from === slowness.to ? "" : advice[slowness.by];
}
