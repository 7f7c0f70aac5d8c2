/** The schema of `spec.actors`: operators and runbooks, with their triggers and steps. */
import { z } from "zod";
import { exactlyOne, flag, optional, withExactlyOneOf } from "../fields.js";
import {
  distribution,
  duration,
  name,
  positiveDuration,
  wholeNumber,
  workloadReference,
} from "../scalars.js";

const nodeTarget = z.union(
  [
    z.literal("seen"),
    exactlyOne({
      node: name.describe("A node.").optional(),
      rack: name.describe("All nodes of a rack.").optional(),
      centre: name.describe("All nodes of a centre.").optional(),
      site: name.describe("All nodes of a site.").optional(),
      nodeOf: workloadReference
        .describe("The node where this runs at that moment: kind/namespace/name.")
        .optional(),
    }),
  ],
  { error: 'expected {node | rack | centre | site | nodeOf: NAME}, or "observed": what `when` has observed' },
);
const nodes = nodeTarget.optional();

const workload = workloadReference;

const step = exactlyOne({
  cordon: nodes.describe("kubectl cordon: no new pods."),
  uncordon: nodes.describe("kubectl uncordon."),
  drain: nodes.describe(
    "kubectl drain, with --ignore-daemonsets and --force: cordons, evicts all pods through the eviction API, tries again each 5 s where a budget refuses, and waits until they are gone.",
  ),
  outOfService: nodes.describe(
    "Marks nodes that are off with the taint node.kubernetes.io/out-of-service: their pods and volumes are freed.",
  ),
  inService: nodes.describe("Takes that taint off."),
  deletePods: z
    .strictObject({
      of: optional(
        workload,
        "kind/namespace/name of a workload, or pod/namespace/name; default: those seen.",
      ),
      force: optional(flag, "kubectl delete --force --grace-period=0: the object goes at once.", false),
    })
    .describe("kubectl delete pod.")
    .optional(),
  scale: z
    .strictObject({
      of: workload.describe("deployment/namespace/name, or another kind that has replicas."),
      replicas: wholeNumber(0).describe("Its new size."),
    })
    .describe("kubectl scale.")
    .optional(),
  rolloutUndo: workload
    .describe("kubectl rollout undo deployment/namespace/name: back to the version before.")
    .optional(),
  promote: name
    .describe("etcdctl member promote, for a learner; tried again each second until the group agrees.")
    .optional(),
  removeMember: z
    .union([z.literal("seen"), name], { error: 'expected a member of etcd, or "observed"' })
    .describe('etcdctl member remove; "observed": those that are down.')
    .optional(),
  addMember: name
    .describe("etcdctl member add, for one that was removed: it starts with an empty disk.")
    .optional(),
  forceNewCluster: name
    .describe(
      "This member of etcd goes on alone (--force-new-cluster) when its majority is lost; the others are stopped and out until they are added. Writes that it has not heard of are lost.",
    )
    .optional(),
  backup: name.describe("etcdctl snapshot save, of this member of etcd.").optional(),
  restore: z
    .array(name)
    .min(1)
    .describe(
      "These members of etcd become a new group, made of the last backup (etcdutl snapshot restore); the others are stopped and out until they are added. What was written since is lost: the API's objects are those of the backup, and its servers, controller managers and schedulers are started again.",
    )
    .optional(),
  upgrade: z
    .strictObject({
      nodes: nodeTarget.describe("Which."),
      takes: optional(distribution, "Between switching a node off and on.", "5m"),
      atOnce: optional(wholeNumber(1), "So many nodes at a time.", 1),
    })
    .describe(
      "A rolling upgrade: each node is drained, shut down, switched on, and uncordoned when it is Ready; then comes the next.",
    )
    .optional(),
  reconfigure: exactlyOne({
    nodeMonitorGracePeriod: positiveDuration
      .describe("Of kube-controller-manager: a silent node counts as lost after this.")
      .optional(),
    policy: z
      .string()
      .min(1)
      .describe("Of kube-scheduler: `default`, a policy of this scenario, or a word of the shelf.")
      .optional(),
  })
    .describe(
      "Another setting for a component of the control plane, all processes of which restart with it at once. Until one of them leads again nobody does its work.",
    )
    .optional(),
  wait: positiveDuration.describe("Nothing, for so long.").optional(),
});

const condition = exactlyOne({
  nodeNotReadyFor: positiveDuration.describe("A node is NotReady for so long.").optional(),
  podTerminatingFor: positiveDuration
    .describe("A pod is being deleted for so long and still there.")
    .optional(),
  podPendingFor: positiveDuration.describe("A pod has no node for so long.").optional(),
  rolloutFailed: workload
    .describe(
      "A roll-out of this deployment/namespace/name made no progress for its progressDeadlineSeconds (600 where the manifest says nothing).",
    )
    .optional(),
  noEtcdLeaderFor: positiveDuration
    .describe("Nobody leads etcd for so long: nothing can be written.")
    .optional(),
  etcdMemberDownFor: positiveDuration
    .describe("A member of etcd with a vote does not run for so long.")
    .optional(),
});

export const actor = withExactlyOneOf(
  z.strictObject({
    name: name.describe("Unique."),
    at: optional(
      z.union([duration, z.array(duration).min(1)], { error: "expected a duration, or a list of them" }),
      "When they act.",
    ),
    when: optional(
      condition,
      "They act on what they see in the API, or of etcd's members; they look every 10 s.",
    ),
    after: optional(distribution, "From that moment to their first step.", "0s"),
    do: z.array(step).min(1).describe("One step after another; each waits for the one before."),
  }),
  ["at", "when"],
);

export type ActorInput = z.infer<typeof actor>;
export type StepInput = z.infer<typeof step>;
