/** The remedies for each root of a diagnosis. A change that the scenario may already have goes through `unlessSet`. */
import { NODE_RULE_TEXTS, type Recoveries, USUAL_RECOVERIES } from "../../base/metrics/cause-facts.ts";
import { percentText } from "../../base/metrics/metric-text.ts";
import { listText, nameText, subjectText } from "../../base/words.ts";
import { HIGHEST_USER_DEFINABLE_PRIORITY } from "../../kube/api/well-known.ts";
import type { RecoveryStep, Root } from "../../outages/diagnosis/types.ts";
import { LABEL_REGION } from "../../topology/topology.ts";
import { pendingPods } from "./capacity.ts";
import { CAUSE_REMEDIES } from "./causes.ts";
import { standbyRegionText } from "./external.ts";
import { protect, SPREAD, secondReplica, thenReplicate } from "./pods.ts";
import { productExamples } from "./products.ts";
import { etcdQuorum, moreMembersAdvice, moreMembersFixes } from "./quorum.ts";
import {
  fix,
  notSimulated,
  type Remedies,
  type Remedy,
  textOf,
  unlessSet,
  type Words,
  worded,
} from "./remedy.ts";
import { keepLocal, moveUsers, retry } from "./requests.ts";
import { STATE_REMEDIES } from "./states.ts";
import { lateBinding } from "./storage.ts";

const RECOVERY_STEPS: Readonly<Record<RecoveryStep, (object: string) => string>> = {
  promoteReplica: (object) => `promotes a replica of ${object}`,
  relaxReplication: () => "lets it write without a synchronous replica",
  forceQuorum: (object) => `forces a quorum of the surviving members of ${object} once the others are fenced`,
  restoreData: (object) => `restores ${object} from a backup once its other members are fenced`,
  forceNewCluster: () => "restores etcd from a surviving member once the others are fenced",
};

const OTHER_CLUSTERS =
  "other clusters need other failures, runbooks and objectives, which is another question; seatrial plan compares such designs";

/** What helps a store whose product has no step for a loss. */
const WITHOUT_RUNBOOK: Readonly<Record<keyof Recoveries, (words: Words) => Remedies>> = {
  primary: ({ object }) =>
    worded(`give ${object} an automatic failover to a replica that survives this failure`, [
      fix("automaticFailover"),
      fix("spread"),
      fix("members"),
    ]),
  quorum: ({ object, facts }) => [
    fix("thirdPlace", `run the members of ${object} in at least three sites`),
    facts.recoveries?.cluster
      ? notSimulated(`give it a standby cluster${standbyRegionText(facts.storeTrait)}`, OTHER_CLUSTERS)
      : "",
  ],
  cluster: ({ object }) =>
    notSimulated(`run the members of ${object} in one cluster over at least three sites`, OTHER_CLUSTERS),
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
  orderedWait: (_, words) => CAUSE_REMEDIES.orderedStart(words),
  lastPod: (_, words) =>
    worded(`remove what keeps ${words.object} from having all its pods`, [fix("unblock"), fix("nodes")]),
  neverReady: ({ lastHealthyPod }, words) => {
    const undo = STATE_REMEDIES.brokenRevision({ kind: "brokenRevision" }, words);
    const and = (prevention: Remedies) =>
      worded(`${textOf(undo)}; also, ${textOf(prevention)}`, [prevention, undo]);
    if (lastHealthyPod === "rolledOut") return and(CAUSE_REMEDIES.rollout(words));
    return lastHealthyPod === "evicted"
      ? and(fix("budget", "make sure that a PodDisruptionBudget keeps one pod Ready"))
      : undo;
  },
  evictedWhileCutOff: (_, { object }) =>
    fix(
      "longerTolerations",
      `let ${object} tolerate node.kubernetes.io/unreachable for longer than a partition lasts (tolerationSeconds)`,
    ),
  nowhereElse: () => [fix("nodes", "add nodes that do not fail together with these"), fix("thirdPlace")],
  pinned: (root, words) => thenReplicate(unpin(root, words), words),
  drawnTogether: (_, words) =>
    words.facts.replicas === 1
      ? thenReplicate(fix("unpin", `remove the pod affinity of ${words.object}`), words)
      : fix("unpin", `remove the pod affinity of ${words.object}, and spread its pods with ${SPREAD}`),
  noNewNode: ({ groupToSplit }) =>
    groupToSplit
      ? fix("zonalGroups", `replace node group ${groupToSplit} with one node group for each zone`)
      : worded("remove what keeps the autoscaler from adding a node, or lower the requests", [
          fix("clusterLimit"),
          fix("nodes"),
        ]),
  sharedClaim: () =>
    worded("give each replica its own claim and replicate the data, or use a ReadWriteMany volume", [
      fix("spanningStorage"),
      fix("replicatedStore"),
    ]),
  sharedDisk: ({ claim, domain }) =>
    fix(
      "spanningStorage",
      `move the claim ${nameText(claim)} to a file share that survives the loss of a ${domain}`,
    ),
  lostApiEndpoint: () =>
    fix(
      "apiLoadBalancer",
      "put a load balancer or a virtual IP in front of the API servers, and make it kubeadm's controlPlaneEndpoint",
    ),
  onePodService: ({ service }) =>
    fix(
      "selectAllPods",
      `give the clients of ${subjectText(service)} a Service that selects every pod that can serve them`,
    ),
  noFailover: ({ setting }, { object, facts }) =>
    facts.hasCopies
      ? fix(
          "automaticFailover",
          `give ${object} a serving rule with a failover (applications.rules) in place of its copies, which nothing promotes`,
        )
      : [
          setting === undefined
            ? fix(
                "automaticFailover",
                `add automatic failover, for example with an operator, ${productExamples("failoverManager")}`,
              )
            : fix("storeSetting", `change that setting, so that ${object} can promote a replica`),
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
    worded(
      `${
        isPlanned
          ? `let the runbook reach scaleUp before users reach cluster ${cluster}`
          : `add a runbook step that scales up cluster ${cluster} (scaleUp)`
      }, or raise its replicas in spec.clusters`,
      [fix(isPlanned ? "stepOrder" : "runbookStep"), fix("fullStandby")],
    ),
  needsRunbook: ({ step, isPlanned, atEnd }, words) => {
    const { object, facts } = words;
    if (!isPlanned && step === "relaxReplication" && facts.storeTrait === "arbiter")
      return fix("dataMember", `replace the arbiter of ${object} with a member that holds data`);
    if (!isPlanned && facts.outage === "noCopy")
      return fix(
        "backupAndRestore",
        `keep a backup of ${object} (backup in spec.data), and add a runbook step that restores it (restoreData)`,
      );
    // A restore is slow and loses writes, so a layout that needs none comes first.
    const isLastResort = step === "restoreData" && facts.recoveries?.quorum === step;
    const layout = isLastResort ? WITHOUT_RUNBOOK.quorum(words) : "";
    const member = step === "relaxReplication" ? WITHOUT_RUNBOOK.replica(words) : "";
    const add = (text: string) => fix("runbookStep", text, step === "forceNewCluster" ? "etcd" : undefined);
    if (!isPlanned)
      return [
        layout,
        member,
        add(`add a runbook step that ${RECOVERY_STEPS[step](object)} (${step})`),
        withoutPeople(step),
      ];
    if (atEnd === "working")
      return [
        notSimulated(
          "raise the horizon, because the run ended before the runbook was done",
          "the horizon is a part of the question",
        ),
        fix("stepOrder"),
      ];
    if (atEnd === "refused")
      return worded(`remove the reason for which the step ${step} was refused`, [
        fix("stepOrder"),
        add(""),
        member,
        step === "restoreData" ? fix("backupPlace") : "",
      ]);
    return atEnd === "notReached"
      ? [
          worded("", member),
          add(
            `check the runbook's trigger, its earlier steps and the horizon, because it did not reach ${step}`,
          ),
          fix("stepOrder"),
        ]
      : [
          layout,
          fix(
            "stepOrder",
            `let the runbook reach ${step} sooner, with an earlier decision or fewer steps before it`,
          ),
          withoutPeople(step),
        ];
  },
  noProcedure: ({ lacks }, words) => WITHOUT_RUNBOOK[lacks](words),
  operatorLost: () => "",
  notKeptApart: (root, words) => [fix("spread", stricterSpread(root, words)), fix("restartAfterOutage")],
  noRule: ({ domain, otherMember }, { object }) => [
    fix(
      "spread",
      otherMember
        ? spreadBoth(object, otherMember)
        : `spread the pods of ${object} over ${domain}s with ${SPREAD}`,
    ),
    fix("restartAfterOutage"),
  ],
  tooFewMembers: (root, { object }) => worded(moreMembersAdvice(root, object), moreMembersFixes(root)),
  maxReplicas: ({ autoscaler }) =>
    fix("maxReplicas", `raise the maxReplicas of HorizontalPodAutoscaler ${nameText(autoscaler)}`),
  rejected: (root, words) => [lateBinding(root), pendingPods(root, words)],
  cordoned: ({ nodes }) =>
    worded(
      nodes === 1
        ? "run kubectl uncordon; before a drain, add a node, for example with maxSurge"
        : "run kubectl uncordon; in an upgrade, drain fewer nodes at a time, or add nodes first with maxSurge",
      [fix("surgeUpgrade"), fix("nodes")],
    ),
  blockedDrain: ({ budgets, nodes }, { object }) =>
    worded(
      `${nodes.length > 1 ? "drain one node at a time, " : ""}add nodes first with maxSurge, let PodDisruptionBudget ${listText(budgets.map(({ of }) => nameText(of)))} allow a disruption, or protect ${object} with a budget of its own`,
      [fix("budget"), fix("surgeUpgrade"), fix("nodes")],
    ),
  notAdmitted: ({ rejection }) =>
    rejection.by === "priority"
      ? fix("noBarePriority", "replace the priority with the name of a PriorityClass")
      : fix("podSecurity", `change the pods so that they meet the level ${rejection.level}`),
  overQuota: () =>
    worded(
      "give the pods the requests and limits that the ResourceQuota admits or, if it is used up, raise it",
      [fix("higherQuota"), fix("missingRequests")],
    ),
  webhook: ({ blocksItself, write }) => [
    write === undefined
      ? ""
      : notSimulated(
          "limit the webhook's rules to the resources that it checks",
          "the manifests do not show which resources those are",
        ),
    blocksItself
      ? fix(
          "exemptWebhook",
          "exempt the webhook's own pods with a namespaceSelector, because it blocks their replacement, and spread them over nodes",
        )
      : [
          fix("webhookReplicas", "keep the webhook available"),
          fix("ignoreWebhook", "set its failurePolicy to Ignore"),
        ],
  ],
  noLeader: (_, { facts, causes }) => [facts.isControlPlaneManaged ? "" : etcdQuorum(causes), retry(facts)],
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
        return worded(
          `let the pods of ${object} be evicted one at a time, or raise the terminationGracePeriod of ${pool}`,
          [fix("unblockDrain"), fix("budget")],
        );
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
    const exempt = fix(
      "exemptFromDescheduler",
      `exempt ${object} with the labelSelector of the DefaultEvictor`,
    );
    const { threshold } = root;
    // Such a pod overloads whichever node it gets, so further replicas would only be evicted in turn.
    if (threshold !== undefined && threshold.podRequests > threshold.target)
      return worded(
        `raise targetThresholds for ${threshold.resource} above the ${percentText(threshold.nodeRequests / 100)} of its node, or ${exempt.text}`,
        exempt,
      );
    // A budget keeps the Service up, but does not end the evictions.
    return words.effect === "direct"
      ? exempt
      : [protectAnd(words, `; or ${exempt.text}`), fix("exemptFromDescheduler")];
  },
};

/** A quorum or a replica that survives needs no runbook, so it can meet an RTO that people cannot. Only the search tries it. */
function withoutPeople(step: RecoveryStep): Remedies {
  if (step === "forceNewCluster") return fix("thirdPlaceForEtcd", "", "etcd");
  if (step === "restoreData") return [fix("replicas"), fix("replicatedStore")];
  return step === "forceQuorum" ? fix("thirdPlace") : "";
}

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
  if (rules.join() === "volumes") return fix("nodes", `provide volumes for ${object} elsewhere too`);
  const change = `change ${listText(rules.map((rule) => NODE_RULE_TEXTS[rule]))}`;
  return isByLocation
    ? fix("unpin", `${change} so that ${object} can run elsewhere`)
    : fix("nodes", `add nodes elsewhere that ${object} accepts, or ${change}`);
}

function protectAnd(words: Words, ending: string): Remedies {
  const remedies = protect(words);
  return worded(textOf(remedies) + ending, remedies);
}
