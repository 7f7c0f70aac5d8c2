/** Lists the objects that take part in the trials, but whose behaviour is only partly simulated. */

import { qualifiedName } from "../../base/metrics/subject.ts";
import type { Omission } from "../../base/problem.ts";
import { newOmission } from "../../base/problem.ts";
import { ROLES } from "../../cluster/applications/rules/model.ts";
import type { KubernetesObject } from "../../kube/api/objects.ts";
import { ANNOTATION_SCALE_DOWN_DELAY } from "../../kube/api/well-known.ts";
import { keepsRunning } from "../../kube/rules/pod-index.ts";
import { isServiceUnknown, podWebhooks } from "../../kube/rules/pod-webhooks.ts";
import { controllerOf } from "../../kube/rules/snapshot/controllers.ts";
import { subjectOf, workloadKindOf } from "../../kube/rules/workload-kinds.ts";
import { ownerFinder } from "../../remedies/manifests/owners.ts";
import { suspectedQuorums } from "../../scenario/applications/unrecognised.ts";
import { evidenceOf } from "../../simplifications/lists/evidence.ts";
import type { CheckedCluster } from "../cluster.ts";
import { type Context, type EntryOf, gap, harmless, unscheduled, usersOfSchedulers } from "./context.ts";

export function unknownWebhooks({ model: { objects }, facts }: CheckedCluster, entryOf: EntryOf): Omission[] {
  return podWebhooks(objects)
    .filter((one) => one.webhook.failurePolicy === "Fail" && isServiceUnknown(one, objects, facts.isSnapshot))
    .map(({ configuration }) =>
      entryOf(
        "feature",
        configuration,
        harmless("its Service is not in the input, so the trials assume that it admits all pods"),
      ),
    );
}

export function partlySimulated(context: Context, entryOf: EntryOf): Omission[] {
  const { cluster } = context;
  const { workloads, all } = cluster.facts.applications;
  return [
    ...unknownControllers(cluster),
    ...suspectedQuorums(workloads, all).map(({ object }) =>
      entryOf(
        "feature",
        object,
        gap(
          "its pods may need a quorum, but the trials assume that any one can serve; say which in applications.rules",
        ),
      ),
    ),
    ...assumedPartitions(cluster, entryOf),
    ...riskySettings(cluster, entryOf),
    ...runningRollouts(cluster.model.objects),
    ...blueGreenTargets(context).map((one) =>
      entryOf(
        "feature",
        one,
        gap(
          "its blue-green switch replaces all targets of a cloud load balancer at once, which can cause an outage that is not simulated",
        ),
      ),
    ),
    ...usersOfSchedulers(cluster, "standIn").map(([one, name]) =>
      entryOf(
        "feature",
        one,
        gap(`its scheduler ${name} is not simulated, so the default profile places its new pods`),
      ),
    ),
    ...usersOfSchedulers(cluster, "missing").flatMap(([one, name]) =>
      context.checked.has(subjectOf(one)) ? entryOf("feature", one, unscheduled(name)) : [],
    ),
  ];
}

/** Lists the settings with which requests fail after a single failure, although the trials do not show it. */
function riskySettings({ model, evidence }: CheckedCluster, entryOf: EntryOf): Omission[] {
  const events = ["podLoss", "nodeLoss", ...(model.topology.centres.length > 1 ? ["zoneLoss"] : [])];
  return evidenceOf("storeSetting", evidence).flatMap(
    ({ of, setting, effect, harms, after, tolerates = 0 }) => {
      if (harms === "data" || tolerates >= lostAtOnce(of, model) || !events.includes(after)) return [];
      const reason = gap(`with ${setting}, ${effect}, which is not simulated`);
      return model.objects.flatMap((object) =>
        subjectOf(object) === of ? entryOf("feature", object, reason) : [],
      );
    },
  );
}

/** Returns how many pods with data one failure takes from a store that is spread evenly. */
function lostAtOnce(
  of: string,
  { applications = [], topology: { centres } }: CheckedCluster["model"],
): number {
  const members = applications.find(({ name }) => name === of)?.members ?? [];
  const count = members.reduce((sum, { role, replicas }) => sum + (ROLES[role].holdsData ? replicas : 0), 0);
  return centres.length > 1 ? Math.max(1, Math.ceil(count / centres.length)) : 1;
}

/** The product's own default for the in-sync replicas applies, so its absence alone is no gap. */
function assumedPartitions({ model }: CheckedCluster, entryOf: EntryOf): Omission[] {
  return (model.applications ?? []).flatMap(({ name, partitions }) => {
    const missing = partitions?.assumed.find(({ about }) => about !== "minInSync");
    if (missing === undefined) return [];
    const reason = gap(
      `its topics are assumed to have ${partitions?.factor} replicas, spread over the zones; state ${missing.setting} in applications.rules`,
    );
    return model.objects.flatMap((one) => (subjectOf(one) === name ? entryOf("feature", one, reason) : []));
  });
}

/** Argo Rollouts warns of this for AWS's Application Load Balancer (docs/features/bluegreen.md). */
function blueGreenTargets({ cluster: { model }, servicesOf }: Context): KubernetesObject[] {
  const cloud = model.network.entryPoints?.find((one) => one.kind === "cloudLoadBalancer");
  const targetsPods = ({ service }: { readonly service: string }): boolean =>
    cloud?.services[qualifiedName(service)]?.targets === "pods";
  return model.objects.filter(
    (one) =>
      ANNOTATION_SCALE_DOWN_DELAY in one.metadata.annotations &&
      servicesOf.get(subjectOf(one))?.some(targetsPods),
  );
}

/** In a snapshot, an Argo Rollout is simulated as the ReplicaSets that it owns. */
function runningRollouts(objects: readonly KubernetesObject[]): Omission[] {
  return objects.flatMap(({ kind: ownKind, metadata }): Omission[] => {
    const { kind, name = "" } = controllerOf(metadata) ?? {};
    if (ownKind !== "ReplicaSet" || kind !== "Rollout") return [];
    const subject = subjectOf({ kind, metadata: { namespace: metadata.namespace, name } });
    return [
      newOmission({
        type: "feature",
        subject,
        kind,
        ...gap("it gets no rollout trial in a snapshot; check its manifest for that"),
      }),
    ];
  });
}

/** Finds the pods of a snapshot that an operator creates itself, unless their application is recognised. */
function unknownControllers({ facts, model }: CheckedCluster): Omission[] {
  const members = new Set(model.applications?.flatMap((one) => one.members.map(({ workload }) => workload)));
  const ownerOf = ownerFinder(facts.given);
  return facts.given.flatMap((pod): Omission[] => {
    const { kind = "Node", name = "" } = controllerOf(pod.metadata) ?? {};
    if (pod.kind !== "Pod" || kind === "Node" || workloadKindOf(kind) !== undefined) return [];
    if (members.has(ownerOf(pod)) || !keepsRunning({ object: pod, owner: pod })) return [];
    const subject = subjectOf({ kind, metadata: { namespace: pod.metadata.namespace, name } });
    const reason = gap(
      "its operator is not simulated, so a lost pod is assumed to be replaced by an identical one",
    );
    return [newOmission({ type: "feature", subject, kind, ...reason })];
  });
}
