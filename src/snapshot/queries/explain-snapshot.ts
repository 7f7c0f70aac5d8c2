/** Explains why the pods of a snapshot are Pending, or on which node the scheduler would place a pod. */

import { withNamespace } from "../../base/metrics/subject.ts";
import { unknownName, unknownValue, type Warn } from "../../experiments/input/bad-input.ts";
import { presentState } from "../../kube/rules/snapshot/present-state.ts";
import { PlacementCluster } from "../../placement/cluster.ts";
import type { HeldPod } from "../../placement/displacement.ts";
import { admitWorkloads, type QueuedWorkload } from "../../placement/queues.ts";
import { scheduleAfterChanges, withReturnsHeld } from "../../placement/schedule-after-changes.ts";
import { Explainer, type Explanation } from "../explain.ts";
import { type AutoscalerOptions, autoscalerDryRun } from "./autoscaler/dry-run.ts";
import { restricted, withLaunches } from "./autoscaler/explanations.ts";
import type { DryRun } from "./autoscaler/types.ts";
import { type ChangeOptions, changedSnapshot, hasChanges } from "./change-options.ts";
import { openSnapshot, type SnapshotFiles } from "./open-snapshot.ts";

export interface ExplainQuery extends Omit<SnapshotFiles, "settled">, ChangeOptions, AutoscalerOptions {
  /** `namespace/name`. Default: every Pending pod. */
  readonly pod?: string;
  /** Restricts the explanation to this node. */
  readonly node?: string;
}

export interface ExplainedSnapshot {
  readonly kubernetesVersion: string;
  readonly explanations: readonly Explanation[];
  /** The Jobs and Workloads that wait for admission by Kueue, or would get it now. */
  readonly queued?: readonly QueuedWorkload[];
  /** The pods that have a node but are broken. */
  readonly broken?: readonly { readonly pod: string; readonly node: string; readonly reason: string }[];
  /** Pods that a drain cannot evict, or that return to a drained node. */
  readonly held: ReadonlyMap<string, HeldPod>;
  /** Pods of lost nodes that are not replaced, with their node. */
  readonly stranded: ReadonlyMap<string, string>;
  /** What the node autoscaler would do next, if the cluster has one. */
  readonly autoscaler?: DryRun | undefined;
}

/**
 * Explains one pod, or all Pending pods. If the query changes the cluster (for example by draining a node),
 * the pods that still fit are scheduled first. The explanations then cover the pods that remain Pending after
 * the change.
 */
export function explainSnapshot(query: ExplainQuery, warn: Warn): ExplainedSnapshot {
  const opened = openSnapshot({ ...query, settled: hasChanges(query) }, warn);
  const { profiles, kubernetesVersion } = opened;
  const changed = hasChanges(query) ? changedSnapshot(opened, query, warn) : undefined;
  const cluster = PlacementCluster.of(changed?.objects ?? opened.snapshot.objects, {
    profiles,
    volumes: changed?.volumes ?? opened.volumes === true,
  });
  const held =
    changed === undefined
      ? new Map()
      : withReturnsHeld(scheduleAfterChanges(cluster, changed), cluster, query.drain).held;
  const workloads =
    changed?.queued.filter(({ outcome }) => outcome === "waiting") ??
    admitWorkloads(opened.snapshot.objects).workloads;
  const answer = answerOf(cluster, workloads, query);
  const run = autoscalerDryRun(opened, cluster, changed, query, warn);
  const broken = [...presentState(opened.snapshot.objects).faults]
    .map(([{ metadata, spec }, { reason }]) => ({
      pod: `${metadata.namespace}/${metadata.name}`,
      node: spec.nodeName ?? "",
      reason,
    }))
    .filter(({ pod, node }) => pod === withNamespace(query.pod ?? pod) && node === (query.node ?? node));
  return {
    kubernetesVersion,
    ...(broken.length > 0 && { broken }),
    ...answer,
    explanations: withLaunches(answer.explanations, run),
    held,
    stranded: changed?.stranded ?? new Map(),
    autoscaler: run && restricted(run, query.pod && (answer.explanations[0]?.pod ?? query.pod), query.node),
  };
}

/** `--pod` may also name a Job that waits for admission, because such a Job has no pods. */
function answerOf(
  cluster: PlacementCluster,
  workloads: readonly QueuedWorkload[],
  query: ExplainQuery,
): Pick<ExplainedSnapshot, "explanations" | "queued"> {
  const { pod } = query;
  const key = pod === undefined ? undefined : withNamespace(pod);
  const queued = workloads.filter(
    ({ namespace, name }) => key === undefined || key === `${namespace}/${name}`,
  );
  if (queued.length === 0) return { explanations: explanationsOf(cluster, query) };
  return { explanations: key === undefined ? explanationsOf(cluster, query) : [], queued };
}

function explanationsOf(cluster: PlacementCluster, { pod, node }: ExplainQuery): Explanation[] {
  if (node !== undefined && cluster.node(node) === undefined) {
    throw unknownValue(
      "--node",
      "a node of the snapshot",
      node,
      cluster.nodes.map(({ metadata }) => metadata.name),
    );
  }
  const options = node === undefined ? {} : { node };
  const explainer = new Explainer(cluster);
  if (pod === undefined) return explainer.explainPending(options);
  const key = withNamespace(pod);
  if (cluster.find(key) === undefined) {
    const known = Array.from(cluster.pods, (one) => one.key);
    throw unknownName("--pod", "a pod of the snapshot as namespace/name", pod, known);
  }
  return [explainer.explain(key, options)];
}
