/** The schema of `spec.actors`: operators and runbooks, with their triggers and steps. */
import { z } from "zod";
import { SIMULATION_LIMITS } from "../../kube/read/size-limits.ts";
import { exactlyOne, flag, keysGiven, optional, trueOnly, withExactlyOneOf } from "../fields.ts";
import {
  distribution,
  duration,
  fraction,
  locationName,
  name,
  namespacedName,
  poolName,
  positiveDuration,
  wholeNumber,
  workloadReference,
} from "../scalars.ts";
import { dataSteps } from "./data-steps.ts";
import { deletedAmount } from "./etcd-database.ts";

const nodeScope = exactlyOne({
  node: name.describe("One node, by name.").optional(),
  rack: locationName.describe("All nodes in a rack.").optional(),
  centre: locationName.describe("All nodes in a centre.").optional(),
  site: locationName.describe("All nodes in a site.").optional(),
  nodeOf: workloadReference
    .describe("The node that runs this workload or pod when the step starts, as `kind/namespace/name`.")
    .optional(),
});
const NODES_EXPECTED =
  'expected {node | rack | centre | site | nodeOf: NAME}, or "observed" for the nodes that triggered `when`';
const nodeTarget = z.union([z.literal("observed"), nodeScope], { error: NODES_EXPECTED });
const nodes = nodeTarget.optional();

const workload = workloadReference;

const awaitedState = exactlyOne({
  reachable: locationName
    .describe(
      "All centres of this centre or site have power, and are connected to each other and to a centre elsewhere, if one has power.",
    )
    .optional(),
  serviceUp: namespacedName
    .describe("The success rate of this Service's users is at least `metrics.recoveryThreshold`.")
    .optional(),
  podsReady: workload.describe("All replicas of this workload are Ready in the API.").optional(),
  nodesReady: nodeScope.describe("These nodes are Ready in the API.").optional(),
  etcdHasLeader: trueOnly.describe("etcd has a leader.").optional(),
  finished: name
    .describe("This other actor has completed all its steps since it was last triggered.")
    .optional(),
});

const actions = {
  cordon: nodes.describe("Marks nodes as unschedulable (kubectl cordon)."),
  uncordon: nodes.describe("Marks nodes as schedulable again (kubectl uncordon)."),
  drain: nodes.describe(
    "Drains nodes (kubectl drain `--ignore-daemonsets --force`). The step cordons them, evicts their pods through the Eviction API, and waits until the pods are gone. An eviction that a PodDisruptionBudget blocks is retried every 5 s.",
  ),
  outOfService: nodes.describe(
    "Adds the taint `node.kubernetes.io/out-of-service` to nodes that are down, so that their pods are deleted and their volumes are detached.",
  ),
  inService: nodes.describe("Removes the taint `node.kubernetes.io/out-of-service` from nodes."),
  deleteNode: nodes.describe(
    "Deletes Node objects (kubectl delete node). Their pods are garbage-collected about a minute later, which lets a StatefulSet replace them. A kubelet registers its Node again when it restarts.",
  ),
  deletePods: z
    .strictObject({
      of: optional(
        workload,
        "The workload whose pods are deleted, as `kind/namespace/name`, or one pod, as `pod/namespace/name`. Default: the pods that triggered `when`.",
      ),
      in: optional(
        locationName,
        "A centre or a site. Only the pods there are deleted, and their Pending replacements. Default: anywhere.",
      ),
      force: optional(
        flag,
        "Whether to remove the Pod objects immediately (kubectl delete `--force --grace-period=0`).",
        false,
      ),
      claims: optional(
        flag,
        "For a StatefulSet in `of`, or with `force` a Deployment: whether to delete the claims of these pods too (kubectl delete pvc) and to create them again. Their replacements get empty volumes, and can therefore move to another zone.",
        false,
      ),
    })
    .describe("Deletes pods (kubectl delete pod).")
    .optional(),
  scale: z
    .strictObject({
      of: workload.describe(
        "The workload to scale, as `deployment/namespace/name` or another kind that has replicas.",
      ),
      replicas: wholeNumber(0, SIMULATION_LIMITS.podsPerWorkload).describe("The new number of replicas."),
    })
    .describe("Changes a workload's number of replicas (kubectl scale).")
    .optional(),
  scaleUp: name
    .describe(
      "Undoes the `replicas` of this cluster: each workload that it reduced gets the number of replicas in its manifest.",
    )
    .optional(),
  rolloutUndo: workload
    .describe(
      "Rolls a Deployment back to its previous revision (kubectl rollout undo). It is refused if the Deployment is paused, or has had no rollout in the run. Give it as `deployment/namespace/name`.",
    )
    .optional(),
  rolloutRestart: z
    .union([workload, z.array(workload).min(1)], {
      error: "expected a workload as kind/namespace/name, or a list of them",
    })
    .describe(
      "Replaces the pods of Deployments, StatefulSets or DaemonSets by their update strategy (kubectl rollout restart). The step does not wait for the rollouts. After a repair, it spreads the pods again if it follows `waitUntil: {nodesReady}`.",
    )
    .optional(),
  shiftTrafficFrom: locationName
    .describe(
      "Moves traffic away from a centre or site, as a zonal shift does. Users enter at the other centres, and Services stop using the pods there unless they have no others. The pods keep running. Behind a `dns` entry point, users move as their cached answers expire.",
    )
    .optional(),
  restoreTrafficTo: locationName
    .describe(
      "Undoes `shiftTrafficFrom` for a centre or site, and lets a DNS entry point with `failback: manual` use it again.",
    )
    .optional(),
  promote: name
    .describe(
      "Promotes an etcd learner to a voting member (etcdctl member promote). The step is retried every second until it succeeds.",
    )
    .optional(),
  removeMember: z
    .union([z.literal("observed"), name], { error: 'expected the name of an etcd member, or "observed"' })
    .describe("Removes an etcd member (etcdctl member remove). `observed` removes the members that are down.")
    .optional(),
  addMember: name
    .describe(
      "Adds back an etcd member that was removed (etcdctl member add). It starts with an empty data directory, once it can be reached. A member that was only fenced keeps its data. `all` adds every such voting member, one at a time.",
    )
    .optional(),
  forceNewCluster: name
    .describe(
      "After quorum is lost, restarts this etcd member as a single-member cluster (etcd `--force-new-cluster`). The other members are left out until `addMember`; those that are down or cut off keep their old quorum unless they are fenced. Writes that this member had not recorded as committed are lost.",
    )
    .optional(),
  backup: name
    .describe(
      "Takes a snapshot of this etcd member (etcdctl snapshot save). It is refused if the member does not run.",
    )
    .optional(),
  restore: z
    .array(name)
    .min(1)
    .describe(
      "Restores these etcd members from the latest backup as a new cluster (etcdutl snapshot restore). The other members are left out until `addMember`; those that are down or cut off keep their old quorum unless they are fenced. All writes since the backup are lost, and the API servers, controller managers and schedulers are restarted.",
    )
    .optional(),
  deleteKeys: deletedAmount
    .describe(
      "Deletes this much of etcd's `liveData` and `growth`, as a size or a percentage (etcdctl del). No simulated object is deleted.",
    )
    .optional(),
  compact: trueOnly
    .describe("Compacts etcd up to its current revision (etcdctl compact). The files keep their size.")
    .optional(),
  defragment: z
    .strictObject({
      member: optional(name, "The etcd member. Default: each running member in turn."),
      for: optional(
        positiveDuration,
        "The time for each member. Default: 9s for each GB in use, which is an assumption.",
      ),
    })
    .describe(
      "Shrinks the files of etcd members to the size in use (etcdctl defrag). A member answers no request meanwhile.",
    )
    .optional(),
  disarm: trueOnly
    .describe(
      "Clears etcd's NOSPACE alarm (etcdctl alarm disarm). It returns if a member's file is still at the quota.",
    )
    .optional(),
  upgrade: z
    .strictObject({
      nodes: z
        .union([...nodeTarget.options, z.array(nodeScope).min(1)], { error: NODES_EXPECTED })
        .describe("The nodes to upgrade. A list gives their order."),
      duration: optional(
        distribution,
        "How long each node stays powered off. With `maxSurge`: the time to provision each new node.",
        "5m",
      ),
      concurrency: optional(wholeNumber(1), "The number of nodes that are upgraded at the same time.", 1),
      maxSurge: optional(
        wholeNumber(1),
        "Replaces the nodes instead, this many at a time. A new node named `<node>-new` joins, and the old one is drained and deleted once the new one is Ready. Control plane nodes are still upgraded in place.",
      ),
      drainTimeout: optional(
        positiveDuration,
        "Gives up a drain after this time, uncordons its node and continues with the next one. Default: the limit of the `provider`, or none.",
      ),
    })
    .refine(({ concurrency, maxSurge }) => concurrency === undefined || maxSurge === undefined, {
      error: "expected either concurrency or maxSurge",
    })
    .describe(
      "Performs a rolling upgrade. Each node is drained, shut down and powered on again, and is uncordoned once it has booted and is Ready. Then the next node follows. With `spec.provider` and without `concurrency`, each pool is upgraded as its provider does it instead; `maxSurge` and `duration` then replace its number of nodes and its time between two drains.",
    )
    .optional(),
  reconfigure: exactlyOne({
    nodeMonitorGracePeriod: positiveDuration
      .describe("A new value for kube-controller-manager `--node-monitor-grace-period`.")
      .optional(),
    policy: z
      .string()
      .min(1)
      .describe(
        "A new policy for kube-scheduler: `default`, a policy of this scenario, or a built-in policy.",
      )
      .optional(),
  })
    .describe(
      "Changes a setting of a control plane component. All of its instances restart at once, so the component does no work until one of them becomes the leader.",
    )
    .optional(),
  ...dataSteps,
  addNodes: z
    .strictObject({
      like: z
        .union([locationName, poolName], { error: 'expected the name of a node, or "centre/pool"' })
        .describe(
          "An existing node, whose resources, labels and taints the new nodes copy. It can also be a pool, as `centre/pool`, even one without nodes.",
        ),
      count: wholeNumber(1, 10_000).describe("The number of new nodes."),
      centre: optional(locationName, "The centre of the new nodes. Default: that of the node in `like`."),
      name: name
        .describe(
          "The nodes are named `<centre>-<name>-<ordinal>`. Default: `added`, then `added2` and so on.",
        )
        .optional(),
    })
    .describe(
      "Adds nodes, which register when the step's `duration` has passed. That field is required here. If the step runs again, it adds no further nodes.",
    )
    .optional(),
  wait: positiveDuration.describe("Waits for this duration.").optional(),
  waitUntil: awaitedState.describe("Waits until a condition holds, which is checked every 10 s.").optional(),
};

const ACTIONS = Object.keys(actions);

const step = z
  .strictObject({
    ...actions,
    duration: optional(
      distribution,
      "Beside any step but a wait: the time that people need for it. The step acts when this time has passed. Default: it acts at once, and the standby of a managed database then takes 5m to promote.",
    ),
    cluster: optional(
      name,
      "With several clusters: the one whose API, etcd or nodes the step uses. Default: that of the actor. Steps on data and on traffic need none.",
    ),
  })
  .refine((value) => keysGiven(value).filter((key) => ACTIONS.includes(key)).length === 1, {
    error: `expected exactly one of ${ACTIONS.join(", ")}`,
    params: { alternatives: ACTIONS },
  })
  .meta({ oneOf: ACTIONS.map((key) => ({ required: [key] })) });

const outageLength = duration.describe("How long that must last without a break.");

const condition = exactlyOne({
  serviceDown: z
    .strictObject({
      service: namespacedName.describe("A Service with traffic, as `namespace/name`."),
      for: outageLength,
      below: optional(
        fraction,
        "The success rate below which the Service counts as down. Default: `metrics.recoveryThreshold`.",
      ),
    })
    .describe(
      "Triggers when a Service has been down for its users. It requires `after`. If the outage has ended by then, no step runs.",
    )
    .optional(),
  unreachable: z
    .strictObject({
      location: locationName.describe("A centre, a site or a cluster."),
      from: optional(
        locationName,
        "The centre or site that must reach it. Default: the largest group of centres that reach each other.",
      ),
      unless: optional(
        locationName,
        "Another location. While it is without power or cut off too, the trigger does not fire, because the outage is a larger one or the centres have split into equal groups.",
      ),
      for: outageLength,
    })
    .describe(
      "Triggers when every centre of a location has been without power, cut off, or in one of several clusters that has no node up. It requires `after`. If the outage has ended by then, no step runs.",
    )
    .optional(),
  dataDamaged: z
    .strictObject({
      of: workload.describe("The store, as `of` in `spec.data`."),
      for: optional(duration, "The time from the notice until the people on call know of it.", "0s"),
    })
    .describe(
      "Triggers when damage to the data of this store is noticed (a failure `dataDamage`), even if few requests need it. It requires `after`.",
    )
    .optional(),
  nodeNotReadyFor: positiveDuration
    .describe("Triggers when a node has been NotReady for this duration.")
    .optional(),
  podTerminatingFor: positiveDuration
    .describe("Triggers when a pod has been Terminating for this duration.")
    .optional(),
  podPendingFor: positiveDuration
    .describe("Triggers when a pod has been waiting for a node for this duration.")
    .optional(),
  rolloutFailed: workload
    .describe(
      "Triggers when a rollout of this Deployment has made no progress for its `progressDeadlineSeconds`, which defaults to 600. Give it as `deployment/namespace/name`.",
    )
    .optional(),
  noEtcdLeaderFor: positiveDuration
    .describe("Triggers when etcd has had no leader, and so has accepted no writes, for this duration.")
    .optional(),
  etcdNoSpaceFor: positiveDuration
    .describe("Triggers when etcd's NOSPACE alarm has been raised for this duration.")
    .optional(),
  etcdMemberDownFor: positiveDuration
    .describe("Triggers when a voting etcd member has been down for this duration.")
    .optional(),
});

const failedPlace = exactlyOne({
  node: locationName.describe("A node, by name.").optional(),
  rack: locationName.describe("A rack, by name.").optional(),
  centre: locationName.describe("A centre, by name.").optional(),
  site: locationName.describe("A site, by name.").optional(),
  cluster: name.describe("A cluster, by name.").optional(),
});

export const actor = withExactlyOneOf(
  z.strictObject({
    name: name.describe("A unique name for the actor."),
    cluster: optional(
      name,
      "With several clusters: the one whose nodes, pods or etcd `when` watches, and the default for the steps.",
    ),
    at: optional(
      z.union([duration, z.array(duration).min(1)], { error: "expected a duration, or a list of them" }),
      "The time or times at which the actor is triggered.",
    ),
    onlyWith: optional(
      z.array(failedPlace).min(1),
      "The actor takes part only in the runs that have a failure of one of these targets, at any time. With `separateRuns`, each loss can thus follow another drain. Default: all runs.",
    ),
    when: optional(condition, "The condition that triggers the actor. The actor checks it every 10 s."),
    after: optional(
      distribution,
      "The reaction time, from the trigger to the first step. The triggers `serviceDown`, `unreachable` and `dataDamaged` require it, and so does any `when` with a step on data.",
      "0s",
    ),
    do: z
      .array(step)
      .min(1)
      .describe(
        "The steps, in order. Each starts when the previous one has finished. One whose goal holds already is recorded as not needed. If one cannot work, the actor stops there.",
      ),
  }),
  ["at", "when"],
);

export type ActorInput = z.infer<typeof actor>;
export type StepInput = z.infer<typeof step>;
