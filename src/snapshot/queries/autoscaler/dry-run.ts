/** Chooses the node autoscaler of a snapshot and runs its decisions once. Nothing in the snapshot is changed. */

import { assumed } from "../../../base/assumption.ts";
import { assumptionPhrases } from "../../../base/released-assumptions.ts";
import { SECOND } from "../../../base/units/time.ts";
import { timeUs } from "../../../cluster/autoscaling/rules/karpenter/from-objects.ts";
import { BadInput, type Warn } from "../../../experiments/input/bad-input.ts";
import { readPriceFile } from "../../../experiments/input/price-file.ts";
import type { KubernetesObject } from "../../../kube/api/objects.ts";
import { Budgets } from "../../../placement/budgets.ts";
import { hasEnded, type PlacementCluster } from "../../../placement/cluster.ts";
import type { ChangedSnapshot } from "../../../placement/what-if.ts";
import { movedPod } from "../../changes.ts";
import type { OpenedSnapshot } from "../scenario-snapshot.ts";
import { clusterAutoscalerDryRun } from "./cluster-autoscaler.ts";
import { karpenterDryRun } from "./karpenter.ts";
import { snapshotGroups } from "./node-groups.ts";
import type { DryRun } from "./types.ts";

export interface AutoscalerOptions {
  /** Default: Karpenter if there are NodePools, and else the Cluster Autoscaler if node groups have size limits. */
  readonly autoscaler?: DryRun["by"] | "none";
  /** The Cluster Autoscaler's node groups, each as `NAME=MIN:MAX`. */
  readonly nodeGroup?: readonly string[];
  /** The path of a table with the prices of Karpenter's instance types. */
  readonly prices?: string;
  /** The encoding of that table, if it has no byte order mark. */
  readonly encoding?: string;
  /** Karpenter's feature gate SpotToSpotConsolidation. */
  readonly spotToSpot?: boolean;
}

/** `cluster` has the pods where they are now. Returns undefined if there is no autoscaler. */
export function autoscalerDryRun(
  opened: OpenedSnapshot,
  cluster: PlacementCluster,
  changed: ChangedSnapshot | undefined,
  options: AutoscalerOptions,
  warn: Warn,
): DryRun | undefined {
  const given = changed?.objects ?? opened.snapshot.objects;
  const declared = [opened.snapshot, opened.added].flatMap(({ nodeGroups = [] }) => nodeGroups);
  const hasNodePools = given.some(({ kind }) => kind === "NodePool");
  const by = choose(options, opened, hasNodePools, declared.length > 0);
  if (by === "none") return undefined;
  const objects = [
    ...given.filter((object) => object.kind !== "Pod" || hasEnded(object)),
    ...Array.from(cluster.pods, ({ object, node }) =>
      node === undefined || node === object.spec.nodeName ? object : movedPod(object, node),
    ),
  ];
  const input = {
    objects,
    cluster,
    budgets: changed?.budgets ?? new Budgets(objects),
    nowUs: snapshotTimeUs(opened),
  };
  const run =
    by === "karpenter"
      ? karpenterDryRun(
          input,
          options.prices === undefined ? undefined : readPriceFile(options.prices, options, warn),
          options.spotToSpot === true,
        )
      : clusterAutoscalerDryRun(input, snapshotGroups(cluster.nodes, declared, options.nodeGroup ?? []));
  const ignoresOther =
    options.autoscaler === undefined && hasNodePools && (by !== "karpenter" || declared.length > 0);
  const aboutOther = ignoresOther ? [assumed("the other autoscaler does nothing", "--autoscaler")] : [];
  return { ...run, assumptions: assumptionPhrases([...run.assumptions, ...aboutOther]) };
}

export interface DryRunInput {
  readonly objects: readonly KubernetesObject[];
  readonly cluster: PlacementCluster;
  readonly budgets: Budgets;
  /** When the snapshot was taken, in µs since 1970. Undefined if it has no timestamps. */
  readonly nowUs: number | undefined;
}

function choose(
  options: AutoscalerOptions,
  opened: OpenedSnapshot,
  hasNodePools: boolean,
  hasGroups: boolean,
) {
  const { autoscaler, nodeGroup, prices, spotToSpot } = options;
  if (opened.snapshot.nodeGroups === undefined) {
    if ((autoscaler ?? "none") === "none" && (nodeGroup ?? prices ?? spotToSpot) === undefined) return "none";
    throw new BadInput([
      "--snapshot: expected a cluster's objects for an autoscaler's dry run; for a scenario, use seatrial run",
    ]);
  }
  const found = hasNodePools ? "karpenter" : hasGroups ? "cluster-autoscaler" : "none";
  const by = autoscaler ?? (nodeGroup === undefined ? found : "cluster-autoscaler");
  const errors = [
    by === "karpenter" &&
      !hasNodePools &&
      "--autoscaler: expected NodePools in the snapshot (kubectl get nodepools,nodeclaims)",
    by !== "karpenter" &&
      prices !== undefined &&
      "--prices: expected a dry run of Karpenter, which needs NodePools",
    by !== "karpenter" &&
      spotToSpot === true &&
      "--spot-to-spot: expected a dry run of Karpenter, which needs NodePools",
    by !== "cluster-autoscaler" &&
      nodeGroup !== undefined &&
      "--node-group: expected --autoscaler cluster-autoscaler",
  ].filter((error) => error !== false);
  if (errors.length > 0) throw new BadInput(errors);
  return by;
}

/** A snapshot does not record its own time. The latest of its timestamps is close, because kubelets report every 5 minutes. */
function snapshotTimeUs({ snapshot }: OpenedSnapshot): number | undefined {
  let latestUs: number | undefined;
  for (const object of snapshot.objects) {
    const status = snapshot.raw.get(object)?.status as { readonly conditions?: unknown } | undefined;
    const conditions = object.kind === "Node" && Array.isArray(status?.conditions) ? status.conditions : [];
    const times = [
      object.metadata.creationTimestamp,
      object.kind === "NodeClaim" ? object.lastPodEventTime : undefined,
      object.kind === "Pod" ? object.status.startTime : undefined,
      ...conditions.map((one: { readonly lastHeartbeatTime?: unknown } | null) =>
        String(one?.lastHeartbeatTime),
      ),
    ];
    for (const time of times.map(timeUs))
      if (time !== undefined) latestUs = Math.max(latestUs ?? time, time + SECOND);
  }
  return latestUs;
}
