/** Formats numbers and names for use in sentences. */

import type { BudgetLimit } from "./metrics/cause-facts.ts";
import { isOneCluster, isPlacedStore, parseSubject, qualifiedName } from "./metrics/subject.ts";

/** The number of nines of an availability: 0.999 has 3, and 0.9995 has 3.3. */
export function ninesText(availability: number): string {
  if (availability >= 1) return "infinite";
  return Math.max(0, -Math.log(1 - Math.max(0, availability)) / Math.LN10).toFixed(1);
}

/** For example `1 pod` or `3 pods`. A mean over runs keeps one decimal. */
export function countText(count: number, noun: string): string {
  const shown = Number(count.toFixed(1));
  return `${shown} ${noun}${shown === 1 ? "" : "s"}`;
}

/** For example `3 pods`, or `3 to 4 pods` if the runs differ. */
export function rangeText(counts: readonly number[], noun: string): string {
  const [lowest, highest] = [Math.min(...counts), Math.max(...counts)];
  return lowest === highest ? countText(highest, noun) : `${lowest} to ${countText(highest, noun)}`;
}

/** For example `3`, or `3 to 4` if the runs differ. */
export function boundsText(values: readonly number[], textOf: (value: number) => string = String): string {
  return [...new Set([textOf(Math.min(...values)), textOf(Math.max(...values))])].join(" to ");
}

/** For example `a`, `a and b` or `a, b, c and 3 more`. */
export function listText(names: readonly string[], max = 3): string {
  if (names.length <= 1) return names[0] ?? "";
  if (names.length > max) return `${names.slice(0, max).join(", ")} and ${names.length - max} more`;
  return `${names.slice(0, -1).join(", ")} and ${names.at(-1)}`;
}

/** For example `a`, `a or b` or `a, b or c`. */
export function orList(words: readonly string[]): string {
  return words.length <= 1 ? words.join("") : `${words.slice(0, -1).join(", ")} or ${words.at(-1)}`;
}

/** For example `2Gi`, `1500Mi` or `12.4Gi`. It is a valid quantity, and rounded up so that it suffices as a request. */
export function bytesText(bytes: number): string {
  const [mebibytes, gibibytes] = [bytes / 2 ** 20, bytes / 2 ** 30];
  if (mebibytes < 1) return `${Math.ceil(bytes / 2 ** 10)}Ki`;
  const isShorter = gibibytes >= 10 || Number.isInteger(gibibytes);
  return isShorter ? `${Math.ceil(10 * gibibytes) / 10}Gi` : `${Math.ceil(mebibytes)}Mi`;
}

/** The display name of each kind of metric subject. */
const KINDS: Readonly<Record<string, string>> = {
  deployment: "Deployment",
  statefulset: "StatefulSet",
  daemonset: "DaemonSet",
  replicaset: "ReplicaSet",
  replicationcontroller: "ReplicationController",
  job: "Job",
  cronjob: "CronJob",
  pod: "pod",
  service: "Service",
  horizontalpodautoscaler: "HorizontalPodAutoscaler",
  nodepool: "NodePool",
  arrival: "arrival stream",
  entryPoint: "entry point",
  event: "event",
  centre: "centre",
};

/** Returns `shop/web` for `deployment/shop/web`. The namespace `default` is omitted. */
export function nameText(of: string): string {
  const { kind, namespace, name } = parseSubject(of);
  if (of === "etcd/objects") return "etcd objects";
  if (kind === "storageclass") return `StorageClass ${name}`;
  if (kind === "external" || kind === "priority" || kind === "queue" || isOneCluster(of))
    return `${kind} ${name}`;
  return (namespace === "default" ? name : qualifiedName(of)) || of;
}

/** Returns ` in cluster dr`, or "" if there are no names. */
export function inClustersText(names: readonly string[] = []): string {
  return names.length === 0 ? "" : ` in ${names.length === 1 ? "cluster" : "clusters"} ${listText(names)}`;
}

/** Returns `StatefulSet db` for `statefulset/default/db`. */
export function subjectText(of: string): string {
  if (isPlacedStore(of)) return nameText(of);
  const kind = KINDS[parseSubject(of).kind];
  return kind === undefined ? of : `${kind} ${nameText(of)}`;
}

/** Capitalises the first letter, unless the text starts with a name such as etcd, zone-a or shop/web. */
export function capitalised(text: string): string {
  if (/^(?:etcd|kube-|zone-|[^\s/]+\/)/.test(text)) return text;
  return text.slice(0, 1).toUpperCase() + text.slice(1);
}

/** For example `shop/web (minAvailable: 2)`. */
export function budgetText({ of, field, limit }: BudgetLimit): string {
  return `${nameText(of)}${limit === undefined ? "" : ` (${field}: ${limit})`}`;
}
