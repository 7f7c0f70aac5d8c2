import type { Evidence } from "../base/evidence.ts";
import { parseNamespacedName, withNamespace } from "../base/metrics/subject.ts";
import { formatDuration, MILLISECOND, type Micros } from "../base/units/time.ts";
import { nameText } from "../base/words.ts";
import type { Model } from "../cluster/model/model.ts";
import { workloadsBehind } from "../cluster/model/request-rates.ts";
import type { OutageRun } from "../outages/recovery-time.ts";
import { durationUs } from "../scenario/scalars.ts";
import type {
  DoubtReading,
  ReadingChange,
  ReadingSources,
  RunContext,
  Simplification,
  Use,
} from "./shared/definition.ts";
import { REQUESTS } from "./shared/metrics.ts";
import { metricOf } from "./shared/run-queries.ts";
import { slowCommitsUs, slowRoundTripsUs } from "./shared/slow-waits.ts";

/** Its id is the workload to which a route of the mesh leads, or `ingress`. */
export interface ProxyTimeout extends Evidence {
  /** `connect` is the `connectTimeout` of the first ingress entry point. */
  readonly kind: "connect" | "route";
  readonly timeoutUs: Micros;
}

export const SIMPLIFICATION: Simplification<ProxyTimeout> = {
  name: "proxyTimeout",
  rank: 370,
  help: {
    description:
      "The timeouts of a VirtualService or an ingress controller end only the requests to pods that do not respond at all.",
    when: "A commit, or the round trip on a slow link, took a tenth of a route's timeout. Or that round trip took the whole `connectTimeout`.",
  },
  remedy: { field: "workload.calls[].timeout", text: "give the call or the traffic the same timeout" },
  metrics: REQUESTS,
  detectInModel: (model) => [...connectTimeoutsOf(model), ...routeTimeoutsOf(model)],
  reliedOn: (run, context) => [...usesOfIngress(run, context), ...usesOfRoutes(run, context)],
  doubt: {
    rank: 140,
    reading: "The callers have that timeout.",
    assumed: "no proxy ends a slow request",
    canRelieve: true,
    worse: readingsOf,
  },
};

function connectTimeoutsOf({ network }: Model): ProxyTimeout[] {
  const timeoutUs = network.entryPoints?.find((entry) => entry.kind === "ingress")?.connectTimeoutUs;
  return timeoutUs === undefined ? [] : [{ id: "ingress", kind: "connect", timeoutUs }];
}

function routeTimeoutsOf({ mesh }: Model): ProxyTimeout[] {
  return (mesh?.routes ?? [])
    .flatMap(({ destinations }) => destinations)
    .flatMap(({ workloads, timeoutUs }) =>
      timeoutUs === undefined ? [] : workloads.map((id): ProxyTimeout => ({ id, kind: "route", timeoutUs })),
    );
}

function usesOfIngress(run: OutageRun, { evidence, facts }: RunContext<ProxyTimeout>): Use[] {
  const text = "the ingress controller connects to pods however slow the network is";
  return evidence
    .filter(
      ({ kind, timeoutUs }) =>
        kind === "connect" && slowRoundTripsUs(run, facts).some((us) => us >= timeoutUs),
    )
    .map(({ id }) => ({ id, of: "cluster", text }));
}

/** A request can need several round trips and commits. */
const WAITS_PER_REQUEST = 10;

function usesOfRoutes(run: OutageRun, { evidence, facts }: RunContext<ProxyTimeout>): Use[] {
  const routes = evidence.filter(({ kind }) => kind === "route");
  if (routes.length === 0) return [];
  const writeLatenciesUs = facts.stores.map(
    ({ of }) => (metricOf(run, "writeLatency", of) ?? 0) * MILLISECOND,
  );
  const waitsUs = [...slowRoundTripsUs(run, facts), ...slowCommitsUs(run), ...writeLatenciesUs];
  return routes
    .filter(({ timeoutUs }) => waitsUs.some((us) => WAITS_PER_REQUEST * us >= timeoutUs))
    .map(({ id }) => ({
      id,
      of: id,
      text: `${nameText(id)} responds within the timeout of its VirtualService`,
    }));
}

/** The model ends a slow request only at the timeout of its caller, so the callers get the timeout of the proxy. */
function readingsOf({ spec, model, evidence, facts }: ReadingSources<ProxyTimeout>): DoubtReading[] {
  // The default traffic cannot have a timeout.
  if (spec.workload?.defaultTraffic !== undefined) return [];
  const ofRoutes = evidence
    .filter(({ kind }) => kind === "route")
    .map(({ id, timeoutUs }) => ({
      id,
      of: id,
      worse: `the timeout of its VirtualService ends the slow requests to ${nameText(id)}`,
      fields: withTimeout(timeoutUs, (service) => leadsTo(service, id, model)),
    }));
  const ofIngress = evidence
    .filter(({ kind }) => kind === "connect" && facts.slowdowns.length > 0)
    .map(({ id, timeoutUs }) => ({
      id,
      of: "cluster",
      worse: "the ingress controller gives up on slow connections",
      fields: withTimeout(timeoutUs, () => true),
    }));
  return [...ofRoutes, ...ofIngress];
}

/** `service` is `namespace/name`. */
function leadsTo(service: string, workload: string, model: Model): boolean {
  const { namespace, name } = parseNamespacedName(service);
  return workloadsBehind({ namespace, service: name }, model).includes(workload);
}

/** Gives the timeout to the traffic and the calls to the affected Services, unless they have a shorter one. */
function withTimeout(timeoutUs: Micros, isAffected: (service: string) => boolean): ReadingChange {
  const limited = <Caller extends { readonly timeout?: string | undefined }>(
    caller: Caller,
    service: string | undefined,
  ): Caller => {
    // Traffic for a host names no Service, and can go to any.
    if (service !== undefined && !isAffected(withNamespace(service))) return caller;
    const waitsLonger = caller.timeout === undefined || durationUs(caller.timeout) > timeoutUs;
    return waitsLonger ? { ...caller, timeout: formatDuration(timeoutUs) } : caller;
  };
  return ({ workload: { traffic, calls } = {} }) => ({
    workload: {
      ...(traffic && { traffic: traffic.map((entry) => limited(entry, entry.service)) }),
      ...(calls && { calls: calls.map((call) => limited(call, call.to)) }),
    },
  });
}
