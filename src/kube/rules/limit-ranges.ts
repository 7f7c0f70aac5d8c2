/**
 * The LimitRanger admission plugin (plugin/pkg/admission/limitranger). It fills in missing container requests
 * and limits, and then checks the minimums, maximums and ratios.
 */

import { formatQuantity, type Quantity } from "../../base/units/quantity.ts";
import type { Container } from "../api/containers.ts";
import { addResources, type ResourceList } from "../api/metadata.ts";
import type { LimitRange } from "../api/namespaces.ts";
import type { KubernetesObject } from "../api/objects.ts";
import type { PodSpec } from "../api/pods.ts";
import { podLevelResources } from "../read/kinds/resources.ts";

/** The LimitRanges in a set of objects, indexed by namespace. */
export class LimitRanges {
  readonly #ranges = new Map<string, LimitRange[]>();

  constructor(objects: Iterable<KubernetesObject>) {
    for (const object of objects) {
      if (object.kind !== "LimitRange") continue;
      const { namespace } = object.metadata;
      this.#ranges.getOrInsert(namespace, []).push(object);
    }
  }

  /** Returns the spec with defaults for any missing container requests and limits. */
  admit(spec: PodSpec, namespace: string): PodSpec {
    const items = this.#itemsOf(namespace, "Container");
    if (items.length === 0) return spec;
    const admitted = (container: Container): Container => {
      let { requests, limits } = container.resources;
      for (const item of items) {
        limits = { ...item.default, ...limits };
        requests = { ...item.defaultRequest, ...requests };
      }
      return { ...container, resources: { requests, limits } };
    };
    const containers = spec.containers.map(admitted);
    const initContainers = spec.initContainers.map(admitted);
    const { resources } = spec;
    return {
      ...spec,
      containers,
      initContainers,
      // Missing pod-level requests are defaulted again from the updated containers.
      ...(resources && { resources: podLevelResources(resources, containers, initContainers) }),
    };
  }

  /** Returns the reasons why the API server rejects the pod, in the API server's wording. */
  refusals(spec: PodSpec, namespace: string): string[] {
    const containers = [...spec.initContainers, ...spec.containers];
    const violations = [
      ...this.#itemsOf(namespace, "Container").flatMap((item) =>
        containers.flatMap(({ resources }) => boundViolations(item, resources.requests, resources.limits)),
      ),
      ...this.#itemsOf(namespace, "Pod").flatMap((item) =>
        boundViolations(item, amountsOf(spec, "requests"), amountsOf(spec, "limits")),
      ),
    ];
    if (violations.length > 0) return violations;
    // Also apply the API server's validation, which runs after admission. A request can exceed a default
    // limit that the LimitRange has just added.
    return [...containers.flatMap(({ resources }) => aboveLimit(resources)), ...belowContainers(spec)];
  }

  #itemsOf(namespace: string, type: string): readonly LimitRange["limits"][number][] {
    return (this.#ranges.get(namespace) ?? []).flatMap(({ limits }) =>
      limits.filter((item) => item.type === type),
    );
  }
}

/** Reports pod-level requests that are below the containers' aggregate requests. */
function belowContainers(spec: PodSpec): string[] {
  const aggregate = sumOf(spec, "requests");
  return Object.entries(spec.resources?.requests ?? {}).flatMap(([name, request]) => {
    const sum = aggregate[name] ?? 0n;
    return sum <= request
      ? []
      : [
          `the pod's request of ${formatQuantity(request)} ${name} must be greater than or equal to aggregate container requests of ${formatQuantity(sum)}`,
        ];
  });
}

function aboveLimit({ requests, limits }: Container["resources"]): string[] {
  return Object.entries(requests).flatMap(([name, request]) => {
    const limit = limits[name];
    return limit === undefined || request <= limit
      ? []
      : [
          `the request of ${formatQuantity(request)} must be less than or equal to ${name} limit of ${formatQuantity(limit)}`,
        ];
  });
}

function boundViolations(
  { type, min, max, maxLimitRequestRatio }: LimitRange["limits"][number],
  requests: ResourceList,
  limits: ResourceList,
): string[] {
  const found: string[] = [];
  const text = formatQuantity;
  for (const [name, bound] of Object.entries(min)) {
    const [request, limit] = [requests[name], limits[name]];
    if (request === undefined)
      found.push(`minimum ${name} usage per ${type} is ${text(bound)}. No request is specified`);
    else if (request < bound)
      found.push(`minimum ${name} usage per ${type} is ${text(bound)}, but request is ${text(request)}`);
    else if (limit !== undefined && limit < bound) {
      found.push(`minimum ${name} usage per ${type} is ${text(bound)}, but limit is ${text(limit)}`);
    }
  }
  for (const [name, bound] of Object.entries(max)) {
    const [request, limit] = [requests[name], limits[name]];
    if (limit === undefined)
      found.push(`maximum ${name} usage per ${type} is ${text(bound)}. No limit is specified`);
    else if (limit > bound)
      found.push(`maximum ${name} usage per ${type} is ${text(bound)}, but limit is ${text(limit)}`);
    else if (request !== undefined && request > bound) {
      found.push(`maximum ${name} usage per ${type} is ${text(bound)}, but request is ${text(request)}`);
    }
  }
  for (const [name, ratio] of Object.entries(maxLimitRequestRatio)) {
    const [request, limit] = [requests[name], limits[name]];
    const missing = (request ?? 0n) === 0n ? "request" : (limit ?? 0n) === 0n ? "limit" : undefined;
    if (missing !== undefined || request === undefined || limit === undefined) {
      found.push(
        `${name} max limit to request ratio per ${type} is ${text(ratio)}, but no ${missing} is specified or ${missing} is 0`,
      );
    } else if (limit * UNIT > ratio * request) {
      found.push(
        `${name} max limit to request ratio per ${type} is ${text(ratio)}, but provided ratio is ${(Number(limit) / Number(request)).toFixed(6)}`,
      );
    }
  }
  return found;
}

/** A quantity of 1. */
const UNIT = 1_000_000_000n;

/**
 * Returns the pod-level requests or limits, and the containers' aggregate for resources that have no
 * pod-level value.
 */
export function amountsOf(spec: PodSpec, which: "requests" | "limits"): ResourceList {
  return { ...sumOf(spec, which), ...spec.resources?.[which] };
}

/**
 * Aggregates the containers' requests or limits. The result is the sum of the regular containers and
 * sidecars, or the peak during initialisation if that is larger.
 */
function sumOf(
  { containers, initContainers }: PodSpec,
  which: "requests" | "limits",
): Record<string, Quantity> {
  const sum: Record<string, Quantity> = {};
  const steps: ResourceList[] = [];
  for (const { resources, restartPolicy } of initContainers) {
    if (restartPolicy === "Always") addResources(sum, resources[which]);
    else {
      const during = { ...resources[which] };
      addResources(during, sum);
      steps.push(during);
    }
  }
  for (const { resources } of containers) addResources(sum, resources[which]);
  for (const step of steps) {
    for (const [name, amount] of Object.entries(step)) if (amount > (sum[name] ?? 0n)) sum[name] = amount;
  }
  return sum;
}
