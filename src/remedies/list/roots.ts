/** The remedies for each root of a diagnosis. A change that the scenario may already have goes through `unlessSet`. */
import { NODE_RULE_TEXTS, type Recoveries, USUAL_RECOVERIES } from "../../base/metrics/cause-facts.js";
import { percentText } from "../../base/metrics/metric-text.js";
import { listText, nameText, subjectText } from "../../base/words.js";
import { HIGHEST_USER_DEFINABLE_PRIORITY } from "../../kube/api/well-known.js";
import type { RecoveryStep, Root } from "../../outages/diagnosis/types.js";
import { LABEL_REGION } from "../../topology/topology.js";
import { pendingPods } from "./capacity.js";
import { CAUSE_REMEDIES } from "./causes.js";
import { standbyRegionText } from "./external.js";
import { protect, SPREAD, secondReplica, thenReplicate } from "./pods.js";
import { moreMembersAdvice, quorumAdvice } from "./quorum.js";
import { fix, type Remedies, type Remedy, textOf, unlessSet, type Words, worded } from "./remedy.js";
import { keepLocal, moveUsers, retry } from "./requests.js";
import { STATE_REMEDIES } from "./states.js";
import { lateBinding } from "./storage.js";

const RECOVERY_STEPS: Readonly<Record<RecoveryStep, (object: string) => string>> = {
  promoteReplica: (object) => `promotes a replica of ${object}`,
  relaxReplication: () => "lets it write without a synchronous replica",
  forceQuorum: (object) => `forces a quorum of the surviving members of ${object} once the others are fenced`,
  restoreData: (object) => `restores ${object} from a backup once its other members are fenced`,
  forceNewCluster: () => "restores etcd from a surviving member once the others are fenced",
};

/** What helps a store whose product has no step for a loss. */
const WITHOUT_RUNBOOK: Readonly<Record<keyof Recoveries, (words: Words) => Remedies>> = {
  primary: ({ object }) => `give ${object} an automatic failover to a replica that survives this failure`,
  quorum: ({ object, facts }) => [
    `run the members of ${object} in at least three sites`,
    facts.recoveries?.cluster ? `give it a standby cluster${standbyRegionText(facts.storeTrait)}` : "",
  ],
  cluster: ({ object }) => `run the members of ${object} in one cluster over at least three sites`,
  replica: ({ object, facts }) => [
    facts.storeTrait === "allConfirm"
      ? fix("fewerConfirmations", `let fewer replicas of ${object} confirm each write`)
      : "",
    fix("members", `give ${object} one more member that survives this failure`),
  ],
};

export const ROOT_REMEDIES: {
  readonly [Kind in Root["kind"]]: (root: Root & { readonly kind: Kind }, words: Words) => Remedies;
} = {
  ...STATE_REMEDIES,
  oneReplica: (_, words) => (words.facts.eviction ? protect(words) : secondReplica(words)),
  lastPod: (_, words) => `remove what keeps ${words.object} from having all its pods`,
  orderedWait: (_, words) => CAUSE_REMEDIES.orderedStart(words),
  neverReady: ({ lastHealthyPod }, words) => {
    const undo = textOf(STATE_REMEDIES.brokenRevision({ kind: "brokenRevision" }, words));
    if (lastHealthyPod === "rolledOut") return `${undo}; also, ${textOf(CAUSE_REMEDIES.rollout(words))}`;
    return lastHealthyPod === "evicted"
      ? `${undo}; also, make sure that a PodDisruptionBudget keeps one pod Ready`
      : undo;
  },
  evictedWhileCutOff: (_, { object }) =>
    `let ${object} tolerate node.kubernetes.io/unreachable for longer than a partition lasts (tolerationSeconds)`,
  nowhereElse: () => fix("nodes", "add nodes that do not fail together with these"),
  pinned: (root, words) => thenReplicate(unpin(root, words), words),
  drawnTogether: (_, words) =>
    words.facts.replicas === 1
      ? thenReplicate(fix("unpin", `remove the pod affinity of ${words.object}`), words)
      : fix("unpin", `remove the pod affinity of ${words.object}, and spread its pods with ${SPREAD}`),
  noNewNode: ({ groupToSplit }) =>
    groupToSplit
      ? `replace node group ${groupToSplit} with one node group for each zone`
      : fix("nodes", "remove what keeps the autoscaler from adding a node, or lower the requests"),
  sharedClaim: () => "give each replica its own claim and replicate the data, or use a ReadWriteMany volume",
  lostApiEndpoint: () =>
    fix(
      "apiLoadBalancer",
      "put a load balancer or a virtual IP in front of the API servers, and make it kubeadm's controlPlaneEndpoint",
    ),
  onePodService: ({ service }) =>
    `give the clients of ${subjectText(service)} a Service that selects every pod that can serve them`,
  noFailover: (_, { object, facts }) =>
    facts.hasCopies
      ? `give ${object} a serving rule with a failover (applications.rules) in place of its copies, which nothing promotes`
      : [
          "add automatic failover, for example with an operator, Patroni or Sentinel",
          (facts.recoveries ?? USUAL_RECOVERIES).primary
            ? fix("runbookStep", unlessSet(facts, "promoteReplica", "a runbook with promoteReplica"))
            : "",
        ],
  blockedMirror: (_, { object }) =>
    fix(
      "weakerReplication",
      `let ${object} continue alone after a short timeout (mode: semiSync), which gives up an RPO of 0 until the copy is back`,
    ),
  notRerouted: ({ isRouted }, words) => [
    fix(
      "rerouting",
      isRouted
        ? `let the routers notice a failed link sooner, with ${unlessSet(words.facts, "bfd", "bfd or ")}shorter timers in topology.routing`
        : "route around a failed link, with topology.routing",
    ),
    words.facts.canStayLocal ? keepLocal(words) : "",
  ],
  usersCutOff: moveUsers,
  reducedCluster: ({ cluster, isPlanned }) =>
    fix(
      "runbookStep",
      `${
        isPlanned
          ? `let the runbook reach scaleUp before users reach cluster ${cluster}`
          : `add a runbook step that scales up cluster ${cluster} (scaleUp)`
      }, or raise its replicas in spec.clusters`,
    ),
  needsRunbook: ({ step, isPlanned, atEnd }, words) => {
    const { object, facts } = words;
    if (!isPlanned && step === "relaxReplication" && facts.storeTrait === "arbiter")
      return fix("dataMember", `replace the arbiter of ${object} with a member that holds data`);
    if (!isPlanned && facts.outage === "noCopy")
      return `keep a backup of ${object} (backup in spec.data), and add a runbook step that restores it (restoreData)`;
    // A restore is slow and loses writes, so a layout that needs none comes first.
    const isLastResort = step === "restoreData" && facts.recoveries?.quorum === step;
    const layout = isLastResort ? WITHOUT_RUNBOOK.quorum(words) : "";
    const member = step === "relaxReplication" ? WITHOUT_RUNBOOK.replica(words) : "";
    const add = (text: string) => fix("runbookStep", text, step === "forceNewCluster" ? "etcd" : undefined);
    if (!isPlanned)
      return [layout, member, add(`add a runbook step that ${RECOVERY_STEPS[step](object)} (${step})`)];
    if (atEnd === "working") return "raise the horizon, because the run ended before the runbook was done";
    if (atEnd === "refused") return `remove the reason for which the step ${step} was refused`;
    return atEnd === "notReached"
      ? [
          worded("", member),
          add(
            `check the runbook's trigger, its earlier steps and the horizon, because it did not reach ${step}`,
          ),
        ]
      : [layout, `let the runbook reach ${step} sooner, with an earlier decision or fewer steps before it`];
  },
  noProcedure: ({ lacks }, words) => WITHOUT_RUNBOOK[lacks](words),
  operatorLost: () => "",
  notKeptApart: (root, words) => fix("spread", stricterSpread(root, words)),
  noRule: ({ domain, otherMember }, { object }) =>
    fix(
      "spread",
      otherMember
        ? spreadBoth(object, otherMember)
        : `spread the pods of ${object} over ${domain}s with ${SPREAD}`,
    ),
  tooFewMembers: (root, { object, facts }) =>
    worded(
      facts.storeTrait === "redisQuorum"
        ? `lower min-replicas-to-write or the Sentinel quorum of ${object}, or add pods`
        : facts.storeTrait === "lowParity" && (root.over?.count ?? 3) >= 3
          ? `raise the parity of ${object} (MINIO_STORAGE_CLASS_STANDARD), and rewrite its objects`
          : moreMembersAdvice(root, object),
      [
        facts.storeTrait === "redisQuorum" ? fix("redisQuorum") : [],
        // A selector can be what confines the members to fewer than three places.
        (root.over?.count ?? 3) < 3 ? fix("unpin") : [],
        root.over?.domain === "site" ? [] : fix("members"),
      ],
    ),
  maxReplicas: ({ autoscaler }) =>
    fix("maxReplicas", `raise the maxReplicas of HorizontalPodAutoscaler ${nameText(autoscaler)}`),
  rejected: (root, words) => [lateBinding(root), pendingPods(root, words)],
  cordoned: ({ nodes }) =>
    nodes === 1
      ? "run kubectl uncordon; before a drain, add a node, for example with maxSurge"
      : "run kubectl uncordon; in an upgrade, drain fewer nodes at a time, or add nodes first with maxSurge",
  blockedDrain: ({ budgets, nodes }, { object }) =>
    worded(
      `${nodes.length > 1 ? "drain one node at a time, " : ""}add nodes first with maxSurge, let PodDisruptionBudget ${listText(budgets.map(({ of }) => nameText(of)))} allow a disruption, or protect ${object} with a budget of its own`,
      [fix("budget"), fix("nodes")],
    ),
  notAdmitted: ({ rejection }) =>
    rejection.by === "priority"
      ? "replace the priority with the name of a PriorityClass"
      : `change the pods so that they meet the level ${rejection.level}`,
  overQuota: () =>
    "give the pods the requests and limits that the ResourceQuota admits or, if it is used up, raise it",
  webhook: ({ blocksItself }) =>
    blocksItself
      ? fix(
          "exemptWebhook",
          "exempt the webhook's own pods with a namespaceSelector, because it blocks their replacement, and spread them over nodes",
        )
      : "keep the webhook available, or set its failurePolicy to Ignore",
  noLeader: (_, { facts, causes }) => [
    facts.isControlPlaneManaged ? "" : fix("etcdLayout", quorumAdvice("etcd", causes), "etcd"),
    retry(facts),
  ],
  evicted: (root, words) => {
    const { object } = words;
    if (root.by === "scheduler")
      return [
        root.priority > HIGHEST_USER_DEFINABLE_PRIORITY
          ? ""
          : fix("priority", `give ${object} a priority of at least ${root.priority}`),
        fix("nodes", "add nodes for both workloads"),
      ];
    if ("nodePool" in root) {
      const pool = `NodePool ${root.nodePool}`;
      if (root.forcedAfterUs !== undefined)
        return `let the pods of ${object} be evicted one at a time, or raise the terminationGracePeriod of ${pool}`;
      return root.by === "drift"
        ? protect(words)
        : protectAnd(words, `; a longer expireAfter of ${pool} only makes this rarer`);
    }
    if (root.by === "karpenter")
      return protectAnd(words, `; or annotate its pods with karpenter.sh/do-not-disrupt: "true"`);
    if (root.by === "clusterAutoscaler")
      return protectAnd(
        words,
        `; or annotate its pods with cluster-autoscaler.kubernetes.io/safe-to-evict: "false"`,
      );
    const exempt = `exempt ${object} with the labelSelector of the DefaultEvictor`;
    const { threshold } = root;
    // Such a pod overloads whichever node it gets, so further replicas would only be evicted in turn.
    if (threshold !== undefined && threshold.podRequests > threshold.target)
      return `raise targetThresholds for ${threshold.resource} above the ${percentText(threshold.nodeRequests / 100)} of its node, or ${exempt}`;
    // A budget keeps the Service up, but does not end the evictions.
    return words.effect === "direct" ? exempt : protectAnd(words, `; or ${exempt}`);
  },
};

function stricterSpread(
  { topologyKey, state, needsRegions, otherMember }: Extract<Root, { kind: "notKeptApart" }>,
  { object }: Words,
): string {
  if (state === "selectsOthers") return `make that labelSelector match the pods of ${object}`;
  if (otherMember) return spreadBoth(object, otherMember);
  if (needsRegions) return `also spread ${object} by ${LABEL_REGION}, with DoNotSchedule`;
  if (topologyKey !== undefined)
    return `also spread the pods of ${object} by a label that separates what failed from the rest, with ${SPREAD}`;
  return state === "strict"
    ? ""
    : `make the spread of ${object} a requirement, with maxSkew: 1 and DoNotSchedule`;
}

function spreadBoth(object: string, other: string): string {
  return `spread ${object} and ${subjectText(other)} together, with DoNotSchedule and a labelSelector that covers both`;
}

/** A selector that names no place asks for a kind of node, which the other places can get too. */
function unpin({ rules, isByLocation }: Extract<Root, { kind: "pinned" }>, { object }: Words): Remedy {
  if (rules.join() === "resources.requests")
    return fix("nodes", `add nodes elsewhere that can hold the pods of ${object}`);
  if (rules.join() === "volumes") return { text: `provide volumes for ${object} elsewhere too` };
  const change = `change ${listText(rules.map((rule) => NODE_RULE_TEXTS[rule]))}`;
  return isByLocation
    ? fix("unpin", `${change} so that ${object} can run elsewhere`)
    : fix("nodes", `add nodes elsewhere that ${object} accepts, or ${change}`);
}

function protectAnd(words: Words, ending: string): Remedies {
  const remedies = protect(words);
  return worded(textOf(remedies) + ending, remedies);
}
