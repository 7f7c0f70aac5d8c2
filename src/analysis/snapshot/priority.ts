/** With which priority preemption would make room for a pod. */
import type { Change } from "./changes.js";
import { keyOfInfo, podKey } from "./cluster.js";
import { areSiblings, isDaemonPod } from "./nodes.js";
import type { Sandbox } from "./sandbox.js";

/** Every cluster has it, for pods that their node cannot do without (pkg/apis/scheduling/v1/helpers.go). */
const NODE_CRITICAL = { name: "system-node-critical", value: 2_000_001_000 };
/** The highest that a class of one's own may have (scheduling.HighestUserDefinablePriority). */
const USER_PRIORITY_MAX = 1_000_000_000;
const TRIES = 4;

export interface PriorityFound {
  readonly change: Extract<Change, { kind: "setPriority" }>;
  readonly node: string;
  readonly victims: readonly string[];
}

/**
 * The lowest priority that helps: of the cluster's classes, else just above pods that are in the way. Leaves its changes
 * in the sandbox.
 */
export function priorityFor(sandbox: Sandbox): PriorityFound | undefined {
  const { cluster } = sandbox;
  const pod = podKey(sandbox.pod);
  const own = sandbox.info.shape.priority;
  const classes = cluster.priorityClasses
    .filter(({ value }) => value > own)
    .map(({ metadata, value }) => ({ name: metadata.name, value }));
  if (isDaemonPod(sandbox.pod)) classes.push(NODE_CRITICAL);
  const others = new Set<number>();
  for (const { info } of cluster.pods) {
    const above = info.shape.priority + 1;
    if (info.shape.priority >= own && above <= USER_PRIORITY_MAX) others.add(above);
  }
  const named = classes.sort((a, b) => a.value - b.value).slice(0, TRIES);
  const unnamed = [...others].sort((a, b) => a - b).slice(0, TRIES);
  const ways = [
    ...named.map(({ name, value }) => ({ priority: value, priorityClassName: name })),
    ...unnamed.map((priority) => ({ priority })),
  ];
  for (const way of ways) {
    const change = { kind: "setPriority", pod, ...way } as const;
    const mark = sandbox.mark();
    sandbox.apply(change);
    const decision = cluster.framework(sandbox.info)?.schedule(sandbox.info);
    sandbox.back(mark);
    const preemption = decision?.kind === "unschedulable" ? decision.preemption : undefined;
    if (preemption?.kind !== "nominated") continue;
    const victims = preemption.victims.map(keyOfInfo);
    // Those come back, as important as this one, and wait in its place.
    if (victims.some((key) => areSiblings(cluster.pod(key).object, sandbox.pod))) continue;
    return { change, node: cluster.cache.node(preemption.node).name, victims };
  }
  return undefined;
}
