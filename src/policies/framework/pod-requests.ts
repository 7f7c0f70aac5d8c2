/**
 * Computes a pod's requests (k8s.io/component-helpers/resource.PodRequests) from its containers, init
 * containers, sidecars, pod-level resources and overhead. Amounts are exact, in nano-units, until they are
 * rounded up at the end.
 */

import { fromMilli, fromWhole, milliValue, type Quantity, wholeValue } from "../../base/units/quantity.ts";
import type { Container } from "../../kube/api/containers.ts";
import type { PodSpec } from "../../kube/api/pods.ts";

/** Amounts by resource name. */
export type Requests = ReadonlyMap<string, Quantity>;

/**
 * The CPU that scoring assumes for a container without a request (schedutil.DefaultMilliCPURequest, 0.1
 * core).
 */
const DEFAULT_CPU = fromMilli(100);
/**
 * The memory that scoring assumes for a container without a request (schedutil.DefaultMemoryRequest, 200
 * MiB).
 */
const DEFAULT_MEMORY = fromWhole(200 * 1024 * 1024);

const NO_DEFAULTS: Requests = new Map();
const BOTH_DEFAULTS: Requests = new Map([
  ["cpu", DEFAULT_CPU],
  ["memory", DEFAULT_MEMORY],
]);

/** The three ways in which the scheduler counts a pod's requests. */
export interface PodRequests {
  /** The amounts that must fit on the node. */
  readonly effective: Requests;
  /**
   * The requests with which a pod that is already on a node counts in NodeResourcesFit's score. A container
   * without a CPU or memory request counts as 100m or 200 MiB.
   */
  readonly nonZero: Requests;
  /**
   * The requests with which the pod being scheduled counts in NodeResourcesFit's score. The same defaults
   * apply as in `nonZero`, but pod-level resources are ignored.
   */
  readonly score: Requests;
}

/** Every gang has a spec of its own, but the copies of one Job share the parts that determine the requests. */
const byContainers = new WeakMap<PodSpec["containers"], readonly [PodSpec, PodRequests]>();

export function podRequestsOf(spec: PodSpec): PodRequests {
  const [other, known] = byContainers.get(spec.containers) ?? [];
  const isSame =
    other?.initContainers === spec.initContainers &&
    other.resources === spec.resources &&
    other.overhead === spec.overhead;
  if (known !== undefined && isSame) return known;
  const requests = computeRequests(spec);
  byContainers.set(spec.containers, [spec, requests]);
  return requests;
}

function computeRequests(spec: PodSpec): PodRequests {
  const effective = total(spec, NO_DEFAULTS, true);
  const defaults = nonZeroDefaults(spec, effective);
  return {
    effective,
    nonZero: defaults.size === 0 ? effective : total(spec, defaults, true),
    score: total(spec, BOTH_DEFAULTS, false),
  };
}

/** Returns the amount rounded up: to millicores for CPU, and to whole units for everything else. */
export function roundedAmount(requests: Requests, name: string): number {
  const quantity = requests.get(name);
  return quantity === undefined ? 0 : amountOf(name, quantity);
}

/** Converts to the scheduler's units: millicores for CPU, and whole units for everything else. */
export function amountOf(name: string, quantity: Quantity): number {
  return name === "cpu" ? milliValue(quantity) : wholeValue(quantity);
}

/**
 * Returns the default requests for containers that have none. If the pod has pod-level requests, a default
 * applies only to a resource that the pod does not request at all.
 */
function nonZeroDefaults(spec: PodSpec, effective: Requests): Requests {
  if (!hasPodLevelRequests(spec)) return BOTH_DEFAULTS;
  const defaults = new Map<string, Quantity>();
  for (const [name, amount] of BOTH_DEFAULTS) if (!effective.has(name)) defaults.set(name, amount);
  return defaults;
}

function total(spec: PodSpec, defaults: Requests, podLevel: boolean): Requests {
  const requests = aggregate(spec, defaults);
  if (podLevel && hasPodLevelRequests(spec)) {
    for (const [name, amount] of Object.entries(spec.resources?.requests ?? {})) {
      if (isPodLevelResource(name)) requests.set(name, amount);
    }
  }
  addAll(requests, Object.entries(spec.overhead));
  return requests;
}

/**
 * Returns, for each resource, the sum of the requests of the containers and sidecars. If an init container
 * together with the sidecars started before it needs more, that amount is used instead.
 */
function aggregate(spec: PodSpec, defaults: Requests): Map<string, Quantity> {
  const requests = new Map<string, Quantity>();
  for (const container of spec.containers) addAll(requests, requestsOf(container, defaults));
  const sidecars = new Map<string, Quantity>();
  const greatestStep = new Map<string, Quantity>();
  for (const container of spec.initContainers) {
    const own = requestsOf(container, defaults);
    const step = new Map(sidecars);
    addAll(step, own);
    if (container.restartPolicy === "Always") {
      addAll(requests, own);
      addAll(sidecars, own);
    }
    keepGreatest(greatestStep, step);
  }
  keepGreatest(requests, greatestStep);
  return requests;
}

function requestsOf(container: Container, defaults: Requests): Iterable<readonly [string, Quantity]> {
  const requests = new Map(defaults);
  for (const [name, amount] of Object.entries(container.resources.requests)) requests.set(name, amount);
  return requests;
}

function hasPodLevelRequests(spec: PodSpec): boolean {
  return Object.keys(spec.resources?.requests ?? {}).some(isPodLevelResource);
}

/**
 * Returns true for a resource that may be set in a pod's spec.resources
 * (resource.IsSupportedPodLevelResource).
 */
function isPodLevelResource(name: string): boolean {
  return name === "cpu" || name === "memory" || name.startsWith("hugepages-");
}

function addAll(to: Map<string, Quantity>, amounts: Iterable<readonly [string, Quantity]>): void {
  for (const [name, amount] of amounts) to.set(name, (to.get(name) ?? 0n) + amount);
}

function keepGreatest(of: Map<string, Quantity>, amounts: Iterable<readonly [string, Quantity]>): void {
  for (const [name, amount] of amounts) {
    const existing = of.get(name);
    if (existing === undefined || amount > existing) of.set(name, amount);
  }
}
