/**
 * The table of workload kinds. A workload is an object that creates pods from a template.
 *
 * Seatrial models five controllers, and each kind names the one that manages it. The controller determines which pods
 * the workload wants and how it replaces them. Other code switches on the controller, never on the kind, so a custom
 * resource that behaves like a built-in kind needs only an entry here and a member in `WorkloadObject`.
 */

import { formatSubject, parseSubject } from "../../base/metrics/subject.ts";
import type { KubernetesObject } from "../api/objects.ts";
import type { PodSpec } from "../api/pods.ts";
import type {
  DaemonSet,
  Deployment,
  Job,
  ReplicaSet,
  StatefulSet,
  WorkloadObject,
} from "../api/workloads.ts";
import type { Field } from "../read/field.ts";
import {
  readDaemonSet,
  readDeployment,
  readJob,
  readReplicaSet,
  readReplicationController,
  readStatefulSet,
} from "../read/kinds/workloads.ts";

export interface WorkloadKind<Workload = WorkloadObject> {
  readonly apiVersion: string;
  /** Reads a manifest and applies the API server's defaults. */
  readonly read: (manifest: Field) => Workload;
  /**
   * The simulated controller that creates and replaces this kind's pods. The type ensures that the workload
   * has every field that the controller reads.
   */
  readonly controller: ControllerFor<Workload>;
  /**
   * What determines the number of pods: the `replicas` field, a Job's `parallelism`, or the number of nodes.
   * Only a kind with `replicas` can be scaled and gives a PodDisruptionBudget its expected pod count.
   */
  readonly size: SizeFor<Workload>;
  /** The first segment of the workload's name in results and scenarios, as in `deployment/shop/web`. */
  readonly subjectPrefix: string;
}

export const WORKLOAD_KINDS: {
  readonly [Workload in WorkloadObject as Workload["kind"]]: WorkloadKind<Workload>;
} = {
  Deployment: {
    apiVersion: "apps/v1",
    read: readDeployment,
    controller: "Deployment",
    size: "replicas",
    subjectPrefix: "deployment",
  },
  StatefulSet: {
    apiVersion: "apps/v1",
    read: readStatefulSet,
    controller: "StatefulSet",
    size: "replicas",
    subjectPrefix: "statefulset",
  },
  DaemonSet: {
    apiVersion: "apps/v1",
    read: readDaemonSet,
    controller: "DaemonSet",
    size: "nodes",
    subjectPrefix: "daemonset",
  },
  ReplicaSet: {
    apiVersion: "apps/v1",
    read: readReplicaSet,
    controller: "ReplicaSet",
    size: "replicas",
    subjectPrefix: "replicaset",
  },
  ReplicationController: {
    apiVersion: "v1",
    read: readReplicationController,
    controller: "ReplicaSet",
    size: "replicas",
    subjectPrefix: "replicationcontroller",
  },
  Job: {
    apiVersion: "batch/v1",
    read: readJob,
    controller: "Job",
    size: "parallelism",
    subjectPrefix: "job",
  },
};

/** The fields that each controller reads. */
interface ControllerInputs {
  readonly Deployment: Omit<Deployment, "kind">;
  readonly ReplicaSet: Omit<ReplicaSet, "kind">;
  readonly StatefulSet: Omit<StatefulSet, "kind">;
  readonly DaemonSet: Omit<DaemonSet, "kind">;
  readonly Job: Omit<Job, "kind">;
}

export type WorkloadController = keyof ControllerInputs;

type ControllerFor<Workload> = {
  [Controller in WorkloadController]: Workload extends ControllerInputs[Controller] ? Controller : never;
}[WorkloadController];

type SizeFor<Workload> = Workload extends { readonly replicas: number }
  ? "replicas"
  : Workload extends { readonly parallelism: number }
    ? "parallelism"
    : "nodes";

/** A workload of any kind that the controller can manage. */
export type ManagedBy<Controller extends WorkloadController> = Extract<
  WorkloadObject,
  ControllerInputs[Controller]
>;

/** A workload together with its controller, for exhaustive switches. */
export type ManagedWorkload = {
  [Controller in WorkloadController]: {
    readonly controller: Controller;
    readonly workload: ManagedBy<Controller>;
  };
}[WorkloadController];

/** A workload that has the scale subresource. */
export type ScalableWorkload = Extract<WorkloadObject, { readonly replicas: number }>;

const BY_KIND: ReadonlyMap<string, WorkloadKind> = new Map(Object.entries(WORKLOAD_KINDS));

/** Looks up any kind, such as that of an owner reference. Returns undefined if it is not a workload kind. */
export function workloadKindOf(kind: string): WorkloadKind | undefined {
  return BY_KIND.get(kind);
}

/**
 * Returns the workload kind of a name in the results, such as `deployment/shop/web`, or undefined if it does
 * not name a workload.
 */
export function workloadKindOfSubject(subject: string): WorkloadKind | undefined {
  const { kind } = parseSubject(subject);
  return Object.values(WORKLOAD_KINDS).find(({ subjectPrefix }) => subjectPrefix === kind);
}

/**
 * Returns the name prefixes (such as `deployment`) of the workload kinds that pass the test, in the order of
 * `WORKLOAD_KINDS`.
 */
export function workloadPrefixes(test: (kind: WorkloadKind) => boolean): string[] {
  return [...BY_KIND.values()].filter(test).map(({ subjectPrefix }) => subjectPrefix);
}

/** Returns the name that identifies an object in results, scenarios and random streams: `deployment/shop/web`. */
export function subjectOf(object: {
  readonly kind: string;
  readonly metadata: { readonly namespace: string; readonly name: string };
}): string {
  const { namespace, name } = object.metadata;
  const kind = BY_KIND.get(object.kind)?.subjectPrefix ?? object.kind.toLowerCase();
  return formatSubject(object.kind === "Node" ? { kind, name } : { kind, namespace, name });
}

/** Like {@link subjectOf}, but the Job of a CronJob is named after the CronJob. */
export function ownerSubjectOf(object: Pick<KubernetesObject, "kind" | "metadata">): string {
  const { namespace, ownerReferences } = object.metadata;
  const owner = ownerReferences.find(({ controller, kind }) => controller && kind === "CronJob");
  return subjectOf(
    owner === undefined ? object : { kind: owner.kind, metadata: { namespace, name: owner.name } },
  );
}

export function isWorkload(object: KubernetesObject): object is WorkloadObject {
  return BY_KIND.has(object.kind);
}

export function isScalable(object: KubernetesObject): object is ScalableWorkload {
  return BY_KIND.get(object.kind)?.size === "replicas";
}

export function withController(workload: WorkloadObject): ManagedWorkload {
  // The cast is safe, because the type of `WORKLOAD_KINDS` guarantees that the controller fits the workload's
  // kind.
  return { controller: WORKLOAD_KINDS[workload.kind].controller, workload } as ManagedWorkload;
}

/** Returns the object if the controller manages it, and undefined otherwise. */
export function managedBy<Controller extends WorkloadController>(
  controller: Controller,
  object: KubernetesObject,
): ManagedBy<Controller> | undefined {
  return BY_KIND.get(object.kind)?.controller === controller ? (object as ManagedBy<Controller>) : undefined;
}

/**
 * Returns the workload's `replicas`, or a Job's `parallelism`. Returns undefined for a workload that runs one
 * pod on each node.
 */
export function workloadSize(workload: WorkloadObject): number | undefined {
  return isScalable(workload) ? workload.replicas : managedBy("Job", workload)?.parallelism;
}

/**
 * Returns the workload with its `replicas` (or a Job's `parallelism`) set to `pods`. A workload that runs one
 * pod on each node is returned unchanged.
 */
export function withSize(workload: WorkloadObject, pods: number): WorkloadObject {
  const { size } = WORKLOAD_KINDS[workload.kind];
  return size === "nodes" ? workload : { ...workload, [size]: pods };
}

/** Returns the spec of a pod, or of the pods that a workload creates. */
export function podSpecOf(object: KubernetesObject): PodSpec | undefined {
  if (object.kind === "Pod") return object.spec;
  return isWorkload(object) ? object.template.spec : undefined;
}

export function withPodSpec(object: KubernetesObject, spec: PodSpec): KubernetesObject {
  if (object.kind === "Pod") return { ...object, spec };
  return isWorkload(object) ? { ...object, template: { ...object.template, spec } } : object;
}

/** Returns the workload that a HorizontalPodAutoscaler scales, or undefined for any other object. */
export function scaleTargetOf(object: KubernetesObject): string | undefined {
  if (object.kind !== "HorizontalPodAutoscaler") return undefined;
  const { kind, name } = object.spec.scaleTargetRef;
  return subjectOf({ kind, metadata: { namespace: object.metadata.namespace, name } });
}
