/**
 * The ResourceQuota admission plugin (plugin/pkg/admission/resourcequota). A pod that would exceed a quota is
 * not created, and its controller keeps retrying. A workload therefore gets only as many replicas as fit.
 */

import { formatQuantity, type Quantity } from "../../base/units/quantity.ts";
import { addResources, type ResourceList } from "../api/metadata.ts";
import type { QuotaScope, ResourceQuota } from "../api/namespaces.ts";
import type { KubernetesObject } from "../api/objects.ts";
import type { PodSpec } from "../api/pods.ts";
import { qosClassOf } from "../api/qos.ts";
import { amountsOf } from "./limit-ranges.ts";

const ONE = 1_000_000_000n;
const OBJECT_COUNT = "count/pods";

/** Returns the quota usage of one pod, keyed by quota resource name (pkg/quota/v1/evaluator/core/pods.go). */
export function podUsage(spec: PodSpec): Record<string, Quantity> {
  const usage: Record<string, Quantity> = { pods: ONE, [OBJECT_COUNT]: ONE };
  for (const [name, amount] of Object.entries(withOverhead(spec, amountsOf(spec, "requests")))) {
    usage[`requests.${name}`] = amount;
    if (["cpu", "memory", "ephemeral-storage"].includes(name)) usage[name] = amount;
  }
  const limits = amountsOf(spec, "limits");
  for (const [name, amount] of Object.entries(withOverhead(spec, limits))) {
    if (limits[name] !== undefined) usage[`limits.${name}`] = amount;
  }
  return usage;
}

function withOverhead({ overhead }: PodSpec, amounts: ResourceList): ResourceList {
  const sum: Record<string, Quantity> = { ...amounts };
  for (const [name, amount] of Object.entries(overhead)) sum[name] = (sum[name] ?? 0n) + amount;
  return sum;
}

/** If a quota limits one of these resources, every container must specify it. */
const REQUIRED_RESOURCE = /^((requests|limits)\.)?(cpu|memory)$/;

export interface QuotaAnswer {
  /** The number of pods that were created. */
  readonly pods: number;
  /** The API server's message for the first pod that was rejected. */
  readonly reason: string | undefined;
  /** The quota that rejected it. */
  readonly quota?: ResourceQuota;
}

interface QuotaUsage {
  readonly quota: ResourceQuota;
  readonly used: Record<string, Quantity>;
}

/** Tracks the usage of the ResourceQuotas in a set of objects. Creating a pod adds to the usage. */
export class Quotas {
  readonly #quotas: readonly QuotaUsage[];

  /** If a quota has no status, its initial usage is computed from the pods in `objects`. */
  constructor(objects: readonly KubernetesObject[]) {
    this.#quotas = objects.flatMap((object) =>
      object.kind === "ResourceQuota" ? [{ quota: object, used: { ...object.used } }] : [],
    );
    const uncounted = this.#quotas.filter(({ quota }) => quota.used === undefined);
    for (const pod of objects) {
      if (pod.kind !== "Pod" || pod.status.phase === "Succeeded" || pod.status.phase === "Failed") continue;
      for (const { used } of matchingQuotas(uncounted, pod.spec, pod.metadata.namespace))
        addResources(used, podUsage(pod.spec));
    }
  }

  /** Adds the usage of an existing pod, even if that exceeds a quota. */
  take(spec: PodSpec, namespace: string): void {
    for (const { used } of matchingQuotas(this.#quotas, spec, namespace)) addResources(used, podUsage(spec));
  }

  /** Subtracts the usage of a pod that no longer runs. Its object still counts towards `count/pods`. */
  release(spec: PodSpec, namespace: string): void {
    for (const { used } of matchingQuotas(this.#quotas, spec, namespace)) {
      for (const [name, amount] of Object.entries(podUsage(spec)))
        if (name !== OBJECT_COUNT) used[name] = (used[name] ?? 0n) - amount;
    }
  }

  /** Subtracts a deleted Pod object from `count/pods`. */
  remove(spec: PodSpec, namespace: string): void {
    for (const { used } of matchingQuotas(this.#quotas, spec, namespace))
      addResources(used, { [OBJECT_COUNT]: -ONE });
  }

  /**
   * Admits up to `count` identical pods in the namespace and adds their usage. It stops at the first pod that
   * a quota rejects.
   */
  create(spec: PodSpec, namespace: string, count: number): QuotaAnswer {
    const own = matchingQuotas(this.#quotas, spec, namespace);
    if (own.length === 0) return { pods: count, reason: undefined };
    const usage = podUsage(spec);
    for (let pods = 0; pods < count; pods++) {
      for (const { quota, used } of own) {
        const reason = missingResourcesMessage(quota, spec) ?? exceededMessage(quota, used, usage);
        if (reason !== undefined) return { pods, reason, quota };
      }
      for (const { used } of own) addResources(used, usage);
    }
    return { pods: count, reason: undefined };
  }
}

/** Returns the quotas that apply to the pod. */
function matchingQuotas(quotas: readonly QuotaUsage[], spec: PodSpec, namespace: string): QuotaUsage[] {
  return quotas.filter(
    ({ quota }) =>
      quota.metadata.namespace === namespace && quota.scopes.every((scope) => isInScope(scope, spec)),
  );
}

/**
 * Whether the pod matches one scope of a ResourceQuota (podMatchesScopeFunc in
 * pkg/quota/v1/evaluator/core/pods.go).
 */
function isInScope({ name, operator, values }: QuotaScope, spec: PodSpec): boolean {
  switch (name) {
    case "BestEffort":
      return qosClassOf(spec) === "BestEffort";
    case "NotBestEffort":
      return qosClassOf(spec) !== "BestEffort";
    case "Terminating":
      return spec.activeDeadlineSeconds !== undefined;
    case "NotTerminating":
      return spec.activeDeadlineSeconds === undefined;
    case "CrossNamespacePodAffinity":
      return hasCrossNamespaceAffinity(spec);
    case "VolumeAttributesClass":
      return false;
    case "PriorityClass": {
      const own = spec.priorityClassName;
      if (operator === "Exists") return own !== undefined;
      if (operator === "DoesNotExist") return own === undefined;
      return values.includes(own ?? "") === (operator === "In");
    }
  }
}

function hasCrossNamespaceAffinity({ affinity }: PodSpec): boolean {
  return [affinity?.podAffinity, affinity?.podAntiAffinity].some((terms) =>
    [
      ...(terms?.required ?? []),
      ...(terms?.preferred.map(({ podAffinityTerm }) => podAffinityTerm) ?? []),
    ].some(({ namespaces, namespaceSelector }) => namespaces.length > 0 || namespaceSelector !== undefined),
  );
}

/**
 * Returns the API server's error message if the quota limits CPU or memory and a container does not specify
 * that request or limit. A pod with pod-level resources is exempt.
 */
function missingResourcesMessage({ metadata, hard }: ResourceQuota, spec: PodSpec): string | undefined {
  const containers = spec.resources === undefined ? [...spec.containers, ...spec.initContainers] : [];
  const missing = Object.keys(hard)
    .filter((name) => REQUIRED_RESOURCE.test(name))
    .sort()
    .flatMap((name) => {
      const which = name.startsWith("limits.") ? "limits" : "requests";
      const resource = name.slice(name.indexOf(".") + 1);
      const incomplete = containers.filter(({ resources }) => resources[which][resource] === undefined);
      return incomplete.length === 0
        ? []
        : [
            `${name} for: ${incomplete
              .map((container) => container.name)
              .sort()
              .join(",")}`,
          ];
    });
  return missing.length === 0
    ? undefined
    : `failed quota: ${metadata.name}: must specify ${missing.join("; ")}`;
}

function exceededMessage(
  { metadata, hard }: ResourceQuota,
  used: Readonly<Record<string, Quantity>>,
  usage: Readonly<Record<string, Quantity>>,
): string | undefined {
  const over = Object.entries(hard).filter(([name, bound]) => {
    const requested = usage[name] ?? 0n;
    return requested > 0n && (used[name] ?? 0n) + requested > bound;
  });
  if (over.length === 0) return undefined;
  const list = (amountOf: (name: string) => Quantity): string =>
    over.map(([name]) => `${name}=${formatQuantity(amountOf(name))}`).join(",");
  return `exceeded quota: ${metadata.name}, requested: ${list((name) => usage[name] ?? 0n)}, used: ${list((name) => used[name] ?? 0n)}, limited: ${list((name) => hard[name] ?? 0n)}`;
}
