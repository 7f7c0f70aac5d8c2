/**
 * ResourceQuotas as the API server's admission holds pods to them (plugin/pkg/admission/resourcequota): a pod that would
 * pass a bound is not created, and its controller tries again for ever. Of a workload so many replicas are left as fit.
 */

import { formatQuantity, type Quantity } from "../../base/units/quantity.js";
import type { KubernetesObject, PodSpec, QuotaScope, ResourceList, ResourceQuota } from "../api/objects.js";
import { qosClassOf } from "../api/qos.js";
import { amountsOf } from "./limit-ranges.js";

const ONE = 1_000_000_000n;

/** What one pod takes from a quota, by the quota's own names (pkg/quota/v1/evaluator/core/pods.go). */
function usageOf(spec: PodSpec): Record<string, Quantity> {
  const usage: Record<string, Quantity> = { pods: ONE, "count/pods": ONE };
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

/** Must be said by every container of a pod where a quota bounds it. */
const DEMANDED = /^((requests|limits)\.)?(cpu|memory)$/;

export interface QuotaAnswer {
  /** So many of the pods are created. */
  readonly pods: number;
  /** The API server's words for the first that is not. */
  readonly reason: string | undefined;
}

interface Held {
  readonly quota: ResourceQuota;
  readonly used: Record<string, Quantity>;
}

/** The quotas of a number of objects with what is used of them; asking for pods takes them. */
export class Quotas {
  readonly #quotas: readonly Held[];

  /** Without a status the objects' own pods are what is used. */
  constructor(objects: readonly KubernetesObject[]) {
    this.#quotas = objects.flatMap((object) =>
      object.kind === "ResourceQuota" ? [{ quota: object, used: { ...object.used } }] : [],
    );
    const uncounted = this.#quotas.filter(({ quota }) => quota.used === undefined);
    for (const pod of objects) {
      if (pod.kind !== "Pod" || pod.status.phase === "Succeeded" || pod.status.phase === "Failed") continue;
      for (const { used } of holding(uncounted, pod.spec, pod.metadata.namespace))
        take(used, usageOf(pod.spec));
    }
  }

  /** A pod that is there all the same counts. */
  take(spec: PodSpec, namespace: string): void {
    for (const { used } of holding(this.#quotas, spec, namespace)) take(used, usageOf(spec));
  }

  /** A pod has ended or is gone. */
  release(spec: PodSpec, namespace: string): void {
    for (const { used } of holding(this.#quotas, spec, namespace)) {
      for (const [name, amount] of Object.entries(usageOf(spec))) used[name] = (used[name] ?? 0n) - amount;
    }
  }

  /** Creates up to `count` alike pods in the namespace. */
  create(spec: PodSpec, namespace: string, count: number): QuotaAnswer {
    const own = holding(this.#quotas, spec, namespace);
    if (own.length === 0) return { pods: count, reason: undefined };
    const usage = usageOf(spec);
    for (let pods = 0; pods < count; pods++) {
      for (const { quota, used } of own) {
        const reason = unsaid(quota, spec) ?? refusal(quota, used, usage);
        if (reason !== undefined) return { pods, reason };
      }
      for (const { used } of own) take(used, usage);
    }
    return { pods: count, reason: undefined };
  }
}

/** The quotas that hold such a pod. */
function holding(quotas: readonly Held[], spec: PodSpec, namespace: string): Held[] {
  return quotas.filter(
    ({ quota }) =>
      quota.metadata.namespace === namespace && quota.scopes.every((scope) => isInScope(scope, spec)),
  );
}

/** podMatchesScopeFunc in pkg/quota/v1/evaluator/core/pods.go. */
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
      return looksElsewhere(spec);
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

function looksElsewhere({ affinity }: PodSpec): boolean {
  return [affinity?.podAffinity, affinity?.podAntiAffinity].some((terms) =>
    [
      ...(terms?.required ?? []),
      ...(terms?.preferred.map(({ podAffinityTerm }) => podAffinityTerm) ?? []),
    ].some(({ namespaces, namespaceSelector }) => namespaces.length > 0 || namespaceSelector !== undefined),
  );
}

/** Cpu and memory that a quota bounds have to be said by every container, or by the pod as a whole. */
function unsaid({ metadata, hard }: ResourceQuota, spec: PodSpec): string | undefined {
  const parts = spec.resources === undefined ? [...spec.containers, ...spec.initContainers] : [];
  const missing = Object.keys(hard)
    .filter((name) => DEMANDED.test(name))
    .sort()
    .flatMap((name) => {
      const which = name.startsWith("limits.") ? "limits" : "requests";
      const resource = name.slice(name.indexOf(".") + 1);
      const silent = parts.filter(({ resources }) => resources[which][resource] === undefined);
      return silent.length === 0
        ? []
        : [
            `${name} for: ${silent
              .map((one) => one.name)
              .sort()
              .join(",")}`,
          ];
    });
  return missing.length === 0
    ? undefined
    : `failed quota: ${metadata.name}: must specify ${missing.join("; ")}`;
}

function refusal(
  { metadata, hard }: ResourceQuota,
  used: Readonly<Record<string, Quantity>>,
  usage: Readonly<Record<string, Quantity>>,
): string | undefined {
  const over = Object.entries(hard).filter(([name, bound]) => {
    const more = usage[name] ?? 0n;
    return more > 0n && (used[name] ?? 0n) + more > bound;
  });
  if (over.length === 0) return undefined;
  const list = (amountOf: (name: string) => Quantity): string =>
    over.map(([name]) => `${name}=${formatQuantity(amountOf(name))}`).join(",");
  return `exceeded quota: ${metadata.name}, requested: ${list((name) => usage[name] ?? 0n)}, used: ${list((name) => used[name] ?? 0n)}, limited: ${list((name) => hard[name] ?? 0n)}`;
}

function take(used: Record<string, Quantity>, usage: Readonly<Record<string, Quantity>>): void {
  for (const [name, amount] of Object.entries(usage)) used[name] = (used[name] ?? 0n) + amount;
}
