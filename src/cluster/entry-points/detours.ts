/**
 * Decides what happens to a request that arrives in a centre where the next entry point is not deployed.
 *
 * A request passes every entry point, so it makes a detour to the hosts elsewhere. For example, a virtual IP has hosts in a and
 * b, and the load balancer behind it has one in a. When the address is in b, the requests cross the link to a, and they fail
 * while a is down.
 *
 * The exception is a DNS name, whose record for a centre can name that centre's nodes instead. The scenario does not say
 * whether it does, so the model assumes it, and the doubt `skippedEntryPoint` simulates the other reading.
 */
import type { Model } from "../model/model.ts";
import type { EntryPointModel } from "./rules/model.ts";

/** Returns undefined for the kinds that take requests in every centre. */
export function deployedCentresOf(model: EntryPointModel): readonly number[] | undefined {
  if (model.kind === "dns" || model.kind === "ingress") return undefined;
  if (model.kind === "nodePort" || model.kind === "cloudLoadBalancer") return model.centres;
  return [...new Set(model.hosts.map(({ centre }) => centre))];
}

export function isDeployedIn(model: EntryPointModel, centre: number): boolean {
  return deployedCentresOf(model)?.includes(centre) ?? true;
}

/**
 * Returns the centres to which the DNS name at `position` can resolve, and which have nodes but not the next entry point. A standby
 * centre is left out, because its cluster is not simulated, and neither are that cluster's entry points.
 */
export function centresSkippingNext({ network, topology }: Model, position: number): number[] {
  const [name, next] = network.entryPoints?.slice(position) ?? [];
  if (name?.kind !== "dns" || next === undefined) return [];
  const fallback = typeof name.whenAllUnhealthy === "object" ? name.whenAllUnhealthy.fallback : [];
  return [...new Set([...name.centres, ...fallback])]
    .filter((id) => !isDeployedIn(next, id) && !network.standby?.includes(id))
    .filter((id) => topology.nodes.some(({ centre }) => centre === id));
}
