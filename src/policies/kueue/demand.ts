/** Computes what a Workload asks for (totalRequestsFromPodSets in pkg/workload). */
import type { KueueSettings, PodSet } from "../../kube/api/kueue.ts";
import type { PodSpec } from "../../kube/api/pods.ts";
import { podRequestsOf } from "../framework/pod-requests.ts";
import { amountOf } from "./quota-tree.ts";
import type { PodSetRequest, QuotaDemand } from "./types.ts";

/** The resource that counts pods. It applies only in a ClusterQueue that covers it. */
export const PODS = "pods";

/** Returns the devices that a pod claims by quota resource, or the reason why Kueue cannot count them. */
export type DeviceCounter = (spec: PodSpec) => ReadonlyMap<string, number> | string;

export function demandOf(
  priority: number,
  podSets: readonly PodSet[],
  { excludeResourcePrefixes }: KueueSettings,
  devicesOf: DeviceCounter,
): QuotaDemand {
  let refusal: string | undefined;
  const requests = podSets.map((podSet): PodSetRequest => {
    const amounts = new Map<string, number>();
    const counted = podSet.countedRequests && Object.entries(podSet.countedRequests);
    for (const [name, quantity] of counted ?? podRequestsOf(podSet.spec).effective) {
      if (!excludeResourcePrefixes.some((prefix) => name.startsWith(prefix)))
        amounts.set(name, amountOf(name, quantity));
    }
    const devices = counted === undefined ? devicesOf(podSet.spec) : [];
    if (typeof devices === "string") refusal = devices;
    else for (const [name, count] of devices) amounts.set(name, (amounts.get(name) ?? 0) + count);
    amounts.set(PODS, 1);
    return { ...podSet, perPod: [...amounts].sort(([a], [b]) => (fnv1a(a) < fnv1a(b) ? -1 : 1)) };
  });
  const shape = JSON.stringify([priority, requests.map(shapeOf)], (_, value: unknown) =>
    typeof value === "bigint" ? String(value) : value,
  );
  return { priority, podSets: requests, shape, refusal };
}

function shapeOf({ name, count, minCount, perPod, spec }: PodSetRequest): unknown[] {
  const containers = [spec.initContainers, spec.containers].map((list) =>
    list.map(({ resources, ports }) => [sortedEntries(resources.requests), ports]),
  );
  const { affinity, tolerations, runtimeClassName, priority, topologySpreadConstraints } = spec;
  const placement = [sortedEntries(spec.nodeSelector), affinity, tolerations, topologySpreadConstraints];
  return [
    name,
    count,
    minCount,
    perPod,
    containers,
    placement,
    runtimeClassName,
    priority,
    spec.resourceClaims,
  ];
}

function sortedEntries(record: Readonly<Record<string, unknown>>): unknown[] {
  return Object.entries(record).sort(([a], [b]) => (a < b ? -1 : 1));
}

/** Kueue visits resources in the order of this 64-bit hash of their names, which decides what a message reports. */
function fnv1a(name: string): bigint {
  let hash = 0xcbf29ce484222325n;
  for (let index = 0; index < name.length; index++) {
    hash = BigInt.asUintN(64, (hash ^ BigInt(name.charCodeAt(index))) * 0x100000001b3n);
  }
  return hash;
}
