/** The workloads behind the Services that users call, with what their requests are known to reach. */

import type { Service } from "../../kube/api/services.ts";
import type { WorkloadObject } from "../../kube/api/workloads.ts";
import { subjectOf } from "../../kube/rules/workload-kinds.ts";
import { serviceRolesOf } from "../importance/service-roles.ts";
import { isCallForbidden } from "../network-policies.ts";
import { shortestChains } from "./call-chains.ts";
import type { CompiledInput } from "./compiled-input.ts";
import { hasHiddenSettings } from "./hidden-settings.ts";
import { inferCalls, TELEMETRY_KEY } from "./infer-calls.ts";
import { isClient, isConnectionPool } from "./roles.ts";
import { nameOf, type ServiceGraph } from "./service-graph.ts";

export interface Call {
  readonly from: WorkloadObject;
  readonly to: Service;
}

/** A call that the input does not show. */
export interface SuspectedCall extends Call {
  /** The Service that the caller may need. `to` is another if only that one may connect to it. */
  readonly needed: Service;
}

export interface FrontEnd {
  readonly workload: WorkloadObject;
  /** The workloads that its requests can reach, starting with itself. */
  readonly reached: readonly WorkloadObject[];
  /** Those of them with hidden settings. */
  readonly hiding: readonly WorkloadObject[];
}

export interface KnownRequests {
  readonly calls: readonly Call[];
  /** The most important comes first. */
  readonly frontEnds: readonly FrontEnd[];
  /** The subjects of the Services that serve administrators or tools. */
  readonly auxiliary: readonly string[];
}

/** The doubts and the inventory ask for them. */
const FOUND = new WeakMap<CompiledInput, KnownRequests>();

export function knownRequestsOf(input: CompiledInput): KnownRequests {
  return FOUND.getOrInsertComputed(input, findKnownRequests);
}

function findKnownRequests(input: CompiledInput): KnownRequests {
  const { graph, configuration } = input;
  const roles = serviceRolesOf(input);
  const calls = knownCalls(input);
  const backends = new Map(Array.from(graph.backends, ([service, pods]) => [subjectOf(service), pods]));
  const frontEnds = [...new Set(roles.entry.flatMap((service) => backends.get(service) ?? []))]
    .filter(isClient)
    .map((workload): FrontEnd => {
      const reached = reachedFrom([workload], calls, graph);
      const hiding = reached.filter((callee) => isClient(callee) && hasHiddenSettings(callee, configuration));
      return { workload, reached, hiding };
    });
  const auxiliary = roles.internal.flatMap(({ of, isAuxiliary }) => (isAuxiliary ? of : []));
  return { calls, frontEnds, auxiliary };
}

export function reachedFrom(
  workloads: readonly WorkloadObject[],
  calls: readonly Call[],
  graph: ServiceGraph,
): WorkloadObject[] {
  return [...shortestChains(calls, workloads, graph.backends).distances.keys()];
}

/** Policies that admit no workload are written for other labels, such as those of the real release name, so they show nothing. */
export function admissionOf(
  callee: Service,
  { graph, objects }: CompiledInput,
): (caller: WorkloadObject) => boolean {
  const isAllowed = (caller: WorkloadObject): boolean => !isCallForbidden(caller, callee, objects);
  const isOtherClient = (other: WorkloadObject): boolean =>
    (isClient(other) || isConnectionPool(other)) && !graph.backends.get(callee)?.includes(other);
  let admitsNone: boolean | undefined;
  return (caller) => {
    if (isAllowed(caller)) return true;
    admitsNone ??= !graph.running.filter(isOtherClient).some(isAllowed);
    return admitsNone;
  };
}

/** An inferred call that is not listed is a doubt of its own, or the user has deleted it. */
function knownCalls({ graph, model }: CompiledInput): Call[] {
  const workloads = new Map(graph.running.map((workload) => [subjectOf(workload), workload]));
  const services = new Map(Array.from(graph.backends.keys(), (service) => [nameOf(service), service]));
  const listed = (model.discovery?.calls ?? []).flatMap((call) => {
    const [from, to] = [workloads.get(call.from), services.get(`${call.namespace}/${call.service}`)];
    return from && to ? { from, to } : [];
  });
  const { calls, cyclic, forFeatures, leftOut } = inferCalls(graph);
  // These explain why a store exists. Any other call that is left out may be the one that requests need.
  const forTelemetry = leftOut.filter(({ setting }) => TELEMETRY_KEY.test(setting.name));
  return [...listed, ...calls, ...cyclic, ...forFeatures, ...forTelemetry];
}
