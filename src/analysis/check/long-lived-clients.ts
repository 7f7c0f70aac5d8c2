/** Decides which Services have clients that keep their connections open, and how long those keep a dead one. */
import { namePattern } from "../../base/name-pattern.js";
import type { Micros } from "../../base/units/time.js";
import { listText, nameText } from "../../base/words.js";
import type { Model } from "../../cluster/model/model.js";
import type { Service, ServicePort } from "../../kube/api/services.js";
import { exposingRoutes } from "../../kube/rules/exposure.js";
import { subjectOf } from "../../kube/rules/workload-kinds.js";
import type { Guess } from "../../scenario/init/part.js";
import type { CheckConnections } from "./types.js";

export interface LongLivedClients {
  /** `service/NAMESPACE/NAME`. */
  readonly service: string;
  /** True if they are pods of the cluster, whose requests pass no entry point. */
  readonly inCluster: boolean;
  /** The index of the port that suggests them. It is undefined if the user has stated them. */
  readonly port?: number;
  /** The user's `deadConnectionTimeout`. */
  readonly timeoutUs?: Micros;
}

/** gRPC-Web is left out, because browsers send it through a proxy. */
const MULTIPLEXED = /(?:^|[-/])(?:grpcs?(?!-?web)|h2c?|http2)(?:-|$)/i;
/** The port of gRPC's examples and of many servers, and that of OTLP over gRPC. */
const GRPC_PORTS: ReadonlySet<number> = new Set([50_051, 4317]);

export function longLivedClients(model: Model, stated: readonly CheckConnections[]): LongLivedClients[] {
  const services = new Map(
    model.objects.flatMap((one) => (one.kind === "Service" ? [[subjectOf(one), one] as const] : [])),
  );
  const routed = new Set(
    exposingRoutes(model.objects).flatMap(({ rules }) =>
      rules.flatMap(({ backends }) => backends.map(({ service }) => `service/${service}`)),
    ),
  );
  const calls = model.discovery?.calls ?? [];
  return model.traffic.flatMap((traffic): LongLivedClients[] => {
    const service = `service/${traffic.namespace}/${traffic.service}`;
    const own = calls.filter(
      (call) => call.namespace === traffic.namespace && call.service === traffic.service,
    );
    const ofCalls = own.flatMap(({ keepAlive }) => (keepAlive?.fraction ? keepAlive.deadAfterUs : []));
    const timeoutUs =
      stated.findLast(({ of }) => namePattern(of).test(service))?.timeoutUs ??
      (ofCalls.length > 0 ? Math.max(...ofCalls) : undefined);
    const inCluster = traffic.inCluster === true || own.length > 0;
    // An ingress controller closes its connections to a pod that has left the endpoints.
    if (!inCluster && routed.has(service)) return [];
    if (timeoutUs !== undefined) return [{ service, inCluster, timeoutUs }];
    const port = multiplexedPort(services.get(service));
    return port < 0 ? [] : [{ service, inCluster, port }];
  });
}

function multiplexedPort(service: Service | undefined): number {
  return service?.ports.findIndex(isMultiplexed) ?? -1;
}

function isMultiplexed({ port, targetPort, protocol, name, appProtocol }: ServicePort): boolean {
  const signs = appProtocol === undefined ? [name, port, targetPort] : [appProtocol];
  return (
    protocol === "TCP" &&
    signs.some((sign = "") => (typeof sign === "number" ? GRPC_PORTS.has(sign) : MULTIPLEXED.test(sign)))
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
