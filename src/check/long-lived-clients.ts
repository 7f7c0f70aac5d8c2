/** Decides which Services have clients that keep their connections open, and how long those keep a dead one. */
import { namePattern } from "../base/name-pattern.ts";
import type { Micros } from "../base/units/time.ts";
import { listText, nameText } from "../base/words.ts";
import type { EntryPointModel } from "../cluster/entry-points/rules/model.ts";
import type { Model } from "../cluster/model/model.ts";
import type { RouteBackend } from "../kube/api/routes.ts";
import { isMultiplexed, type Service, type ServicePort } from "../kube/api/services.ts";
import { exposingRoutes } from "../kube/rules/exposure.ts";
import { subjectOf } from "../kube/rules/workload-kinds.ts";
import { MESH_FACETS } from "../scenario/compile/mesh-policies.ts";
import { DEAD_CONNECTION_TIMEOUT } from "../scenario/defaults.ts";
import type { Guess } from "../scenario/init/part.ts";
import { durationUs } from "../scenario/scalars.ts";
import type { CheckConnections } from "./types.ts";

export interface LongLivedClients {
  /** `service/NAMESPACE/NAME`. */
  readonly service: string;
  /** The trial sends their requests past the entry points, unless `internalTrafficPolicy: Local` rules that out. */
  readonly inCluster: boolean;
  /** The index of the port that suggests them. It is undefined if seatrial.yaml states them. */
  readonly port?: number;
  /** The user's `deadConnectionTimeout`. */
  readonly timeoutUs?: Micros;
}

export function longLivedClients(model: Model, stated: readonly CheckConnections[]): LongLivedClients[] {
  const services = new Map(
    model.objects.flatMap((one) => (one.kind === "Service" ? [[subjectOf(one), one] as const] : [])),
  );
  const backends = Map.groupBy(
    exposingRoutes(model.objects).flatMap(({ rules }) => rules.flatMap((rule) => rule.backends)),
    ({ service }) => `service/${service}`,
  );
  const calls = Map.groupBy(model.discovery?.calls ?? [], (one) => `service/${one.namespace}/${one.service}`);
  const hasProxy = model.network.entryPoints?.some(closesConnections) === true;
  return model.traffic.flatMap((traffic): LongLivedClients[] => {
    const service = `service/${traffic.namespace}/${traffic.service}`;
    const object = services.get(service);
    if (object === undefined) return [];
    const hasInternalClients = traffic.inCluster === true || calls.has(service);
    const routed = hasInternalClients ? [] : (backends.get(service) ?? []);
    // An ingress controller closes its connections to a pod that has left the endpoints.
    const isDirect = (port: ServicePort): boolean => !routed.some((backend) => leadsTo(backend, port));
    if (!object.ports.some(isDirect)) return [];
    const clients = { service, inCluster: object.routing?.internalLocal !== true };
    const entry = stated.findLast(({ of }) => namePattern(of).test(service));
    if (entry !== undefined) return [{ ...clients, timeoutUs: entry.timeoutUs }];
    const timeoutsUs = (calls.get(service) ?? []).flatMap(({ keepAlive }) =>
      keepAlive?.fraction ? keepAlive.deadAfterUs : [],
    );
    if (timeoutsUs.length > 0) {
      const timeoutUs = Math.max(...timeoutsUs);
      // A call without a deadConnectionTimeout has the default, which is only a guess.
      return [timeoutUs === durationUs(DEAD_CONNECTION_TIMEOUT) ? clients : { ...clients, timeoutUs }];
    }
    if (hasProxy && !hasInternalClients && object.type !== "ClusterIP") return [];
    const port = object.ports.findIndex(
      (candidate) => isDirect(candidate) && isMultiplexed(candidate) && !isGatewayDefault(object, candidate),
    );
    return port < 0 ? [] : [{ ...clients, port }];
  });
}

/**
 * AWS closes the connections to an unhealthy target (target_health_state.unhealthy.connection_termination.enabled).
 * Google (connectionPersistenceOnUnhealthyBackends) and Azure ("Probe down behavior") keep passing their packets.
 */
function closesConnections(entryPoint: EntryPointModel): boolean {
  if (entryPoint.kind === "cloudLoadBalancer") return entryPoint.provider === "aws";
  return entryPoint.kind === "loadBalancer" || entryPoint.kind === "passiveBalancer";
}

function leadsTo(backend: RouteBackend, { port, name }: ServicePort): boolean {
  return backend.port === undefined || backend.port === port || backend.port === name;
}

/** The charts of a mesh give this name to the HTTP port of every gateway, whatever its clients are. */
function isGatewayDefault({ type }: Service, { name, port }: ServicePort): boolean {
  return (
    type !== "ClusterIP" &&
    MESH_FACETS.some(({ gatewayPort }) => gatewayPort?.port === port && gatewayPort.name === name)
  );
}

/** `checked` are the checked Services. */
export function connectionAssumptions(
  clients: readonly LongLivedClients[],
  checked: readonly string[],
): Guess[] {
  const known = new Set(clients.map(({ service }) => service));
  const others = checked.filter((service) => !known.has(service));
  if (others.length === 0) return [];
  const whose =
    others.length === checked.length ? "clients" : `the clients of ${listText(others.map(nameText))}`;
  return [{ text: `${whose} open a new connection when a request times out` }];
}
