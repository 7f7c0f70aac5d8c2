/** Finds the priority at which a pod could be scheduled by preemption. */

import { keyOfInfo, podKey } from "../placement/cluster.ts";
import { areSiblings, isDaemonPod } from "../placement/nodes.ts";
import type { Change } from "./changes.ts";
import type { Sandbox } from "./sandbox.ts";

/**
 * The built-in PriorityClass for pods that are essential to their node (pkg/apis/scheduling/v1/helpers.go).
 */
const NODE_CRITICAL = { name: "system-node-critical", value: 2_000_001_000 };
/** The highest value that a user-defined PriorityClass may have (scheduling.HighestUserDefinablePriority). */
const USER_PRIORITY_MAX = 1_000_000_000;
const TRIES = 4;

export interface PriorityFound {
  readonly change: Extract<Change, { kind: "setPriority" }>;
  readonly node: string;
  readonly victims: readonly string[];
}

/**
 * Finds a priority at which the sandbox's Pending pod could be scheduled by preempting others. It first tries
 * the cluster's higher PriorityClasses, and then values just above the priorities of other pods. In each
 * group it tries the `TRIES` lowest values in ascending order, and returns the first that works.
 */
export function priorityFor(sandbox: Sandbox): PriorityFound | undefined {
  const { cluster } = sandbox;
  const pod = podKey(sandbox.pod);
  const currentPriority = sandbox.info.shape.priority;
  const classes = cluster.priorityClasses
    .filter(({ value }) => value > currentPriority)
    .map(({ metadata, value }) => ({ name: metadata.name, value }));
  if (isDaemonPod(sandbox.pod)) classes.push(NODE_CRITICAL);
  const others = new Set<number>();
  for (const { info } of cluster.pods) {
    const above = info.shape.priority + 1;
    if (info.shape.priority >= currentPriority && above <= USER_PRIORITY_MAX) others.add(above);
  }
  const named = classes.sort((a, b) => a.value - b.value).slice(0, TRIES);
  const unnamed = [...others].sort((a, b) => a - b).slice(0, TRIES);
  const options = [
    ...named.map(({ name, value }) => ({ priority: value, priorityClassName: name })),
    ...unnamed.map((priority) => ({ priority })),
  ];
  for (const option of options) {
    const change = { kind: "setPriority", pod, ...option } as const;
    const mark = sandbox.mark();
    sandbox.apply(change);
    const decision = cluster.framework(sandbox.info)?.schedule(sandbox.info);
    sandbox.rollBack(mark);
    const preemption = decision?.kind === "unschedulable" ? decision.preemption : undefined;
    if (preemption?.kind !== "nominated") continue;
    const victims = preemption.victims.map(keyOfInfo);
    // Skip this priority if a victim has the same controller as the Pending pod. The victim's replacement
    // would just be Pending instead.
    if (victims.some((key) => areSiblings(cluster.pod(key).object, sandbox.pod))) continue;
    return { change, node: cluster.cache.node(preemption.node).name, victims };
  }
  return undefined;
}
