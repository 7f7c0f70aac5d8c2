/** Reads from a simulated cluster what is needed to place its pods again without time. */

import { assert, present } from "../../base/assert.ts";
import type { ScaleDown } from "../../base/metrics/cluster-state.ts";
import { sortTexts } from "../../base/units/lists.ts";
import type { Application } from "../../cluster/applications/application.ts";
import { ROLES } from "../../cluster/applications/rules/model.ts";
import { majorityOf } from "../../cluster/applications/rules/quorum.ts";
import type { Cluster } from "../../cluster/cluster.ts";
import { rollingLimits } from "../../cluster/controllers/deployment-sizes.ts";
import { isActive } from "../../cluster/controllers/pods.ts";
import type { Model } from "../../cluster/model/model.ts";
import { clustersIn, type Simulated } from "../../cluster/simulate.ts";
import { objectsOf } from "../../cluster/store/objects-at.ts";
import type { PodRecord } from "../../cluster/store/records.ts";
import type { KubernetesObject } from "../../kube/api/objects.ts";
import { beforeKubeletAdmission, type Pod } from "../../kube/api/pods.ts";
import { LABEL_POD_TEMPLATE_HASH } from "../../kube/api/well-known.ts";
import type { ReplicaSet } from "../../kube/api/workloads.ts";
import { Budgets } from "../budgets.ts";
import { podKey } from "../cluster.ts";
import { asCreated } from "../displacement.ts";
import type { AssignedRoles } from "./roles.ts";
import type { SimulatedRepair } from "./simulated-repairs.ts";

/** A pod that its controller replaces. The replacement keeps its key. */
export interface ReplacedPod {
  /** `namespace/name` */
  readonly key: string;
  readonly workload: string;
  /** The Pending pod of two revisions, between which rollouts alternate. They are the same unless it is a Deployment's. */
  readonly revisions: readonly [Pod, Pod];
  /** Where it runs in the simulated cluster, unless it is Pending. */
  readonly node: string | undefined;
  /** False if a PodDisruptionBudget never lets it go. */
  readonly isEvictable: boolean;
}

export interface MovableWorkload {
  readonly name: string;
  /** In the order of their ordinals. */
  readonly replicas: readonly ReplacedPod[];
  /** Set if a snapshot or `workload.placement` says where the pods start. */
  readonly isPinned: boolean;
  /** Set if each pod is created only when the previous one is Ready. */
  readonly startsInTurn: boolean;
  /** Set if an autoscaler has reduced it from more pods. */
  readonly scaledFrom?: ScaleDown;
  /** The Services that select its pods, as `namespace/name`. */
  readonly services: readonly string[];
  /** The limits of a Deployment's rollout, in pods. */
  readonly rollout: { readonly surge: number; readonly unavailable: number } | undefined;
}

export interface StartedCluster {
  readonly model: Model;
  /** Whether a node autoscaler can still add nodes for Pending pods. */
  readonly scalesUp: boolean;
  /** Everything but the replicas. */
  readonly objects: readonly KubernetesObject[];
  /** By name, so that the order of the manifests changes no sample. */
  readonly workloads: readonly MovableWorkload[];
  /** By the key of the pod of either revision. */
  readonly replicas: ReadonlyMap<string, ReplacedPod>;
  readonly roles: readonly AssignedRoles[];
  /** What the stated losses and repairs of its sites do, if histories are sampled. */
  readonly repairs?: readonly SimulatedRepair[];
}

const BOUND_KINDS: readonly string[] = ["PersistentVolumeClaim", "PersistentVolume"];

export function startedClusters(simulated: Simulated): StartedCluster[] {
  return clustersIn(simulated).map((cluster) => {
    const { model } = cluster.core;
    const all = objectsOf(cluster);
    // A pod that waits for a new node is left out, because no sample has that node.
    const scalesUp = canScaleUp(model, all);
    const records = [...cluster.store.livePods].filter(
      (pod) => isMovable(pod) && !(scalesUp && pod.node < 0),
    );
    const keys = new Set(records.map(keyOfRecord));
    const staying = all.filter(
      (one) =>
        one.kind === "Pod" &&
        one.spec.nodeName !== undefined &&
        !one.metadata.deletionTimestamp &&
        !keys.has(podKey(one)),
    );
    const next = all.filter((one) => one.kind === "ReplicaSet").map(nextReplicaSet);
    const workloads = workloadsOf(cluster, records, all);
    const replicas = workloads.flatMap((one) => one.replicas);
    return {
      model,
      scalesUp,
      objects: [...objectsBeforeStart(all, model), ...staying, ...next],
      workloads,
      replicas: new Map(replicas.flatMap((one) => one.revisions.map((pod) => [podKey(pod), one]))),
      roles: (simulated.applications?.all ?? []).flatMap((one) => rolesOf(one, records, model.cluster ?? 0)),
    };
  });
}

/** Leaves out the pods. The volumes are those of the manifests, so that new pods bind them anew. */
export function objectsBeforeStart(objects: readonly KubernetesObject[], model: Model): KubernetesObject[] {
  const kept = objects.flatMap((one): KubernetesObject | [] => {
    if (one.kind !== "StatefulSet") return one.kind === "Pod" || BOUND_KINDS.includes(one.kind) ? [] : one;
    // The simulated scheduler's default constraints count the pods that have all the labels of the template.
    return { ...one, selector: { matchLabels: one.template.labels, matchExpressions: [] } };
  });
  return [...kept, ...model.objects.filter(({ kind }) => BOUND_KINDS.includes(kind))];
}

function canScaleUp({ autoscaling, topology }: Model, objects: readonly KubernetesObject[]): boolean {
  if (autoscaling?.nodes?.autoscaler === undefined) return false;
  const joined = new Set(objects.flatMap(({ kind, metadata }) => (kind === "Node" ? metadata.name : [])));
  const { groups } = autoscaling.nodes;
  const sizeOf = (some: typeof groups): number =>
    some.flatMap(({ nodes }) => nodes).filter((id) => joined.has(topology.nodes[id]?.name ?? "")).length;
  return groups.some(
    (group) =>
      sizeOf([group]) < group.maxSize &&
      sizeOf(groups.filter(({ parent }) => parent?.name === group.parent?.name)) <
        (group.parent?.maxSize ?? Infinity),
  );
}

function isMovable(pod: PodRecord): boolean {
  return isActive(pod) && ["ReplicaSet", "StatefulSet"].includes(pod.owner.kind);
}

export function keyOfRecord({ namespace, name }: Pick<PodRecord, "namespace" | "name">): string {
  return `${namespace}/${name}`;
}

function workloadsOf(
  { store, core: { model } }: Cluster,
  records: readonly PodRecord[],
  objects: readonly KubernetesObject[],
): MovableWorkload[] {
  const pods = new Map(objects.flatMap((one) => (one.kind === "Pod" ? [[podKey(one), one]] : [])));
  const given = new Set(
    model.objects.flatMap((one) => (one.kind === "Pod" && one.spec.nodeName ? podKey(one) : [])),
  );
  const budgets = new Budgets(objects);
  const byWorkload = Map.groupBy(records, ({ workload }) => workload);
  return sortTexts([...byWorkload.keys()]).map((name) => {
    const own = (byWorkload.get(name) ?? []).toSorted((a, b) => a.ordinal - b.ordinal);
    const { owner, services, readyUs } = present(own[0], "a group is not empty");
    const deployment =
      owner.kind === "ReplicaSet" ? store.deployments[store.replicaSet(owner.id).deployment] : undefined;
    const replicas = own.map((record): ReplacedPod => {
      const key = keyOfRecord(record);
      const pod = present(pods.get(key), "a live pod has an object");
      const pending = beforeKubeletAdmission({ ...asCreated(pod), spec: replacementSpec(record, store) });
      return {
        key,
        workload: name,
        revisions: [pending, deployment ? nextPod(pending) : pending],
        node: record.node < 0 ? undefined : pod.spec.nodeName,
        isEvictable: budgets.refusal(pod) === undefined,
      };
    });
    return {
      name,
      replicas,
      isPinned:
        [model.placement, model.exactPlacement].some((one) => one?.has(name)) ||
        replicas.some(({ key }) => given.has(key)),
      startsInTurn: owner.kind === "StatefulSet" && own.some(({ createdUs }) => createdUs >= readyUs),
      services: services.map((id) => keyOfRecord(store.service(id))),
      rollout: deployment?.recreate
        ? { surge: 0, unavailable: own.length }
        : deployment && rollingLimits(deployment),
    };
  });
}

/** A snapshot's pod names the node that it has now. Its replacement names one only if the controller's template does. */
function replacementSpec({ owner, template }: PodRecord, store: Cluster["store"]): Pod["spec"] {
  if (owner.kind === "ReplicaSet") return store.replicaSet(owner.id).template.spec;
  assert(owner.kind === "StatefulSet", "a replica has one of two controllers");
  const { nodeName, ...unbound } = template.spec;
  return nodeName === store.statefulSet(owner.id).template.spec.nodeName ? template.spec : unbound;
}

const NEXT = "next";

function nextPod({ metadata, ...pod }: Pod): Pod {
  return {
    ...pod,
    metadata: {
      ...metadata,
      name: `${metadata.name}.${NEXT}`,
      labels: { ...metadata.labels, [LABEL_POD_TEMPLATE_HASH]: NEXT },
      ownerReferences: metadata.ownerReferences.map((one) => ({ ...one, name: `${one.name}.${NEXT}` })),
    },
  };
}

/** The scheduler's default constraints count only the pods of the same ReplicaSet. */
function nextReplicaSet({ metadata, selector, ...set }: ReplicaSet): ReplicaSet {
  return {
    ...set,
    metadata: { ...metadata, name: `${metadata.name}.${NEXT}` },
    selector: { ...selector, matchLabels: { ...selector.matchLabels, [LABEL_POD_TEMPLATE_HASH]: NEXT } },
  };
}

/** Returns nothing for a store without a primary in this cluster. */
function rolesOf(
  { model: application, officeHolders, members: running }: Application,
  records: readonly PodRecord[],
  cluster: number,
): AssignedRoles[] {
  const { shards, partitions, election, firstPrimary } = application;
  if (running.primary.instance.cluster !== cluster) return [];
  const all = application.members.flatMap(({ workload, role }) =>
    records.flatMap((pod) =>
      pod.workload === workload && pod.node >= 0 ? { pod, traits: ROLES[role] } : [],
    ),
  );
  const holders = officeHolders.map(keyOfRecord);
  const groups = shards?.pods.map((names) => all.filter(({ pod }) => names.includes(pod.name))) ?? [all];
  return groups.flatMap((own): AssignedRoles | [] => {
    const readyUs = own.flatMap(({ pod, traits }) => (traits.votes ? pod.readyUs : [])).sort((a, b) => a - b);
    const electedUs = readyUs[election === "members" ? majorityOf(readyUs.length) - 1 : 0] ?? 0;
    const members = own.map(({ pod, traits }) => {
      const key = keyOfRecord(pod);
      const startsFirst = shards
        ? holders.includes(key)
        : firstPrimary
          ? pod.name === firstPrimary
          : pod.createdUs < electedUs;
      return { key, traits, startsFirst };
    });
    const [primary, ...named] = holders.flatMap((key) => members.find((one) => one.key === key) ?? []);
    return primary ? { group: { application, members }, primary, synchronous: partitions ? [] : named } : [];
  });
}
