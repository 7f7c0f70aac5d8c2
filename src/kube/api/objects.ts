/**
 * The union of all Kubernetes API objects. The objects in this folder are plain, read-only data that can be
 * sent between threads. They hold the manifests' values after API defaulting, under Kubernetes' own names.
 * Resource amounts are exact quantities in nano-units.
 */
import type { HorizontalPodAutoscaler } from "./autoscaling.ts";
import type { DeviceObject } from "./devices.ts";
import type { PodDisruptionBudget, PriorityClass } from "./disruptions.ts";
import type { Gang, HyperNode, PodGroup } from "./gangs.ts";
import type { Gateway, ReferenceGrant } from "./gateways.ts";
import type { NodeClaim, NodePool } from "./karpenter.ts";
import type { KueueObject } from "./kueue.ts";
import type { ControllerClass, TargetGroupBinding } from "./load-balancers.ts";
import type { MeshObject } from "./meshes.ts";
import type { LimitRange, Namespace, ResourceQuota } from "./namespaces.ts";
import type { NetworkPolicy } from "./network-policies.ts";
import type { Node } from "./nodes.ts";
import type { Pod } from "./pods.ts";
import type { RouteObject } from "./routes.ts";
import type { RuntimeClass } from "./runtime-classes.ts";
import type { Service } from "./services.ts";
import type { VolumeObject } from "./storage.ts";
import type { WebhookConfiguration } from "./webhooks.ts";
import type { CronJob, WorkloadObject } from "./workloads.ts";

/** The kinds for gangs and queues, which are read through `BATCH_KINDS`. */
export type BatchObject = Gang | HyperNode | KueueObject;

/** Every kind that Seatrial understands. */
export type KubernetesObject =
  | Pod
  | PodGroup
  | BatchObject
  | NodePool
  | NodeClaim
  | WorkloadObject
  | Service
  | PriorityClass
  | PodDisruptionBudget
  | LimitRange
  | ResourceQuota
  | RuntimeClass
  | Node
  | Namespace
  | NetworkPolicy
  | RouteObject
  | Gateway
  | ReferenceGrant
  | ControllerClass
  | TargetGroupBinding
  | MeshObject
  | WebhookConfiguration
  | CronJob
  | HorizontalPodAutoscaler
  | DeviceObject
  | VolumeObject;
