/** The schema of `spec.clusters`. */
import { z } from "zod";
import { PROVIDER_NAMES } from "../../kube/providers/table.ts";
import { SIMULATION_LIMITS } from "../../kube/read/size-limits.ts";
import { oneOf, optional } from "../fields.ts";
import { locationName, name, wholeNumber } from "../scalars.ts";
import { autoscaling } from "./autoscaling.ts";
import { controlPlane } from "./control-plane.ts";
import { workload } from "./workload.ts";

export const CLUSTERS_MAX = 20;

const SIZE_EXPECTED = 'expected a number of replicas, or a percentage such as "25%"';
const size = z.union(
  [
    wholeNumber(0, SIMULATION_LIMITS.podsPerWorkload),
    z.string().regex(/^(100|\d{1,2})%$/, { error: SIZE_EXPECTED }),
  ],
  { error: SIZE_EXPECTED },
);

export const cluster = z.strictObject({
  name: name.describe("A unique name, which failures, runbooks and results use."),
  centres: z
    .array(locationName)
    .min(1)
    .describe(
      "The cluster's centres. A site stands for all its centres. Each centre belongs to exactly one cluster.",
    ),
  replicas: optional(
    z.union([size, z.record(z.string().min(1), size)], {
      error: `${SIZE_EXPECTED}, or a mapping from workloads to these`,
    }),
    "The size of workloads in this cluster: a number, or a percentage of the manifests' replicas, rounded up. One value applies to every Deployment except those of `kube-system`, of applications and of their operators, and adds no replicas. A mapping names workloads, such as `statefulset/shop/db` or `deployment/shop/*`, and a later entry wins. The `minReplicas` of their HorizontalPodAutoscalers changes in the same way. The runbook step `scaleUp` restores the replicas.",
  ),
  workload: optional(
    workload
      .pick({
        manifests: true,
        objects: true,
        overrides: true,
        placement: true,
        arrivals: true,
        rollouts: true,
      })
      .refine(({ overrides = [] }) => overrides.every(({ traffic }) => traffic === undefined), {
        error: "expected overrides of traffic in spec.workload, because the clusters share their users",
      }),
    "Entries that are added to those of `spec.workload`. With `manifests` or `objects`, the cluster inherits none of these six lists. Traffic, calls, load and timings are always shared.",
  ),
  controlPlane: optional(
    controlPlane,
    "Settings that replace those of `spec.controlPlane`. By default, the cluster has three etcd members, spread over its centres.",
  ),
  autoscaling: optional(autoscaling, "Settings that replace those of `spec.autoscaling`."),
  provider: optional(oneOf(PROVIDER_NAMES), "Replaces `spec.provider`."),
});

export type ClusterInput = z.infer<typeof cluster>;

export function hasSeveralClusters({
  spec,
}: {
  readonly spec: { readonly clusters?: readonly ClusterInput[] | undefined };
}): boolean {
  return (spec.clusters?.length ?? 1) > 1;
}
