/** Infers the calls between workloads from the Services that their containers are configured with. */

import { present } from "../../base/assert.ts";
import type { Service } from "../../kube/api/services.ts";
import type { WorkloadObject } from "../../kube/api/workloads.ts";
import type { Setting } from "../../kube/read/pod-configuration.ts";
import { subjectOf } from "../../kube/rules/workload-kinds.ts";
import { anySign } from "../applications/signs.ts";
import { imagesNamed, PROXY_PROGRAMS } from "../balancers/registry.ts";
import { type Address, addressesIn } from "./addresses.ts";
import { withoutCycles } from "./call-chains.ts";
import { isDataStore, MONITOR_IMAGE, programOf, rankOf, runs, TELEMETRY_SERVICE } from "./roles.ts";
import { nameOf, type ServiceGraph } from "./service-graph.ts";

export interface InferredCall {
  readonly from: WorkloadObject;
  readonly to: Service;
  readonly setting: Setting;
  readonly lineIndex: number;
}

export interface InferredCalls {
  readonly calls: readonly InferredCall[];
  /** The calls that a request is not assumed to need: telemetry, optional, uncertain and cyclic ones. */
  readonly leftOut: readonly InferredCall[];
  /** Those of `leftOut` that are left out only because they would close a cycle. */
  readonly cyclic: readonly InferredCall[];
  /** Those of `leftOut` that are left out only because the callee usually serves one feature, such as uploads. */
  readonly forFeatures: readonly InferredCall[];
}

const MONITORING_WORD = anySign(({ monitoring }) => monitoring?.settingWords);
export const TELEMETRY_KEY = new RegExp(
  `otel|otlp|jaeger|zipkin|trac(?:e|ing)|statsd|metric|telemetry|sentry|datadog|(?<![a-z])(?:apm|dd|logs?|logging)(?![a-z])|collector|${MONITORING_WORD}`,
  "i",
);
const CLEAR_TELEMETRY_KEY = new RegExp(`otel_|otlp|${MONITORING_WORD}`, "i");
/** An address that a program only hands to others: to the pods that it injects into, or to browsers. */
const PASSED_ON_KEY = /inject|cors|origin|redirect|external|public/i;
/** The clients of a cache and of a feature flag server fall back to the source or to a default. */
const FALLBACK_SERVICE = /memcached|flagd|unleash/;
/** Virus scanners, mail relays and search engines. Elasticsearch is not among them, because it is often the main store. */
const FEATURE_SERVER =
  /(?<![a-z])(?:clamav|clamd|smtp|postfix|exim|mailhog|mailpit|maildev|mailcatcher|solr|meilisearch|typesense)(?![a-z])/;

/** A reverse proxy passes each request to one of its upstreams. */
const PROXY_IMAGE = imagesNamed([/caddy|openresty/, ...PROXY_PROGRAMS.map(({ imageName }) => imageName)]);
const PROXY_NAME = /(?:^|-)(?:proxy|gateway)$/;
/** Such a program need not route, as an authenticating proxy shows. With this many backends, it is taken to choose among them. */
const ROUTING_PROGRAM = /(?:^|[-_])(?:proxy|gateway|bungeecord)(?:[-_]|$)/;
const ROUTED_BACKENDS_MIN = 3;

interface NamedAddress extends Address {
  readonly setting: Setting;
}

/** `frontEnds` are the workloads at which requests arrive. By default, they are those that the manifests expose. */
export function inferCalls(graph: ServiceGraph, frontEnds = exposedWorkloads(graph)): InferredCalls {
  const hard: InferredCall[] = [];
  const soft: InferredCall[] = [];
  for (const [from, settings] of graph.settings) {
    if (runs(from, MONITOR_IMAGE)) continue;
    const all = settings.flatMap((setting) =>
      addressesIn(setting, from.metadata.namespace, graph.lookUpFrom(from)).map((one) => ({
        ...one,
        setting,
      })),
    );
    const isOwn = ({ service }: Address): boolean =>
      graph.applicationsBehind(service).includes(graph.applicationOf(from));
    const own = all.filter(isOwn);
    const named = all
      .filter((one) => !isOwn(one))
      .sort((a, b) => rankOf(a.service, graph) - rankOf(b.service, graph));
    // A client that is given several Services of one application needs only one of them.
    for (const [callee, addresses] of Map.groupBy(named, (one) => graph.applicationsBehind(one.service)[0])) {
      const needed = addresses.find(
        (address) =>
          graph.clientsOf(address.service) !== "metrics" &&
          !isOptional(from, address.service, address.context) &&
          !isUncertain(from, address, own, graph),
      );
      const best = needed ?? addresses[0];
      if (callee === undefined || best === undefined) continue;
      const call = { from, to: best.service, setting: best.setting, lineIndex: best.lineIndex };
      (needed === undefined ? soft : hard).push(call);
    }
  }
  const forFeatures = hard.filter((call) => isForFeature(call, graph));
  const needed = hard.filter((call) => !forFeatures.includes(call));
  const kept = withoutCycles(needed, frontEnds, graph.backends);
  const cyclic = needed.filter((call) => !kept.has(call));
  const calls = needed.filter((call) => kept.has(call));
  return { calls, leftOut: [...soft, ...cyclic, ...forFeatures], cyclic, forFeatures };
}

/** A proxy in front of such a server needs it, and so does another part of the same feature. */
function isForFeature({ from, to }: InferredCall, { backends }: ServiceGraph): boolean {
  const servesFeature = (workload: WorkloadObject): boolean =>
    FEATURE_SERVER.test(`${programOf(workload)} ${workload.metadata.name}`);
  return backends.get(to)?.some(servesFeature) === true && !servesFeature(from) && !isProxy(from);
}

function isProxy(workload: WorkloadObject): boolean {
  return runs(workload, PROXY_IMAGE) || PROXY_NAME.test(workload.metadata.name);
}

function exposedWorkloads({ backends, clientsOf }: ServiceGraph): readonly WorkloadObject[] {
  return [...backends].flatMap(([service, workloads]) => (clientsOf(service) === "outside" ? workloads : []));
}

/** Returns each call with its entry of `workload.calls`. */
export function withEntries(calls: readonly InferredCall[], graph: ServiceGraph) {
  const byCaller = Map.groupBy(calls, ({ from }) => from);
  return calls.map((call) => {
    const { from, to } = call;
    const upstreams = upstreamsOf(from, present(byCaller.get(from), "a caller has its calls"), graph);
    const isShared = upstreams.length > 1 && upstreams.includes(call);
    const fraction = isShared && { fraction: Math.ceil(100 / upstreams.length) / 100 };
    return { ...call, entry: { from: subjectOf(from), to: nameOf(to), ...fraction } };
  });
}

/** Returns those calls of a workload of which each request makes only one. */
function upstreamsOf(
  caller: WorkloadObject,
  calls: readonly InferredCall[],
  { backends }: ServiceGraph,
): readonly InferredCall[] {
  if (isProxy(caller)) return calls;
  if (!ROUTING_PROGRAM.test(programOf(caller))) return [];
  // It keeps its own sessions or routes in a store.
  const routed = calls.filter(({ to }) => !backends.get(to)?.some(isDataStore));
  return routed.length >= ROUTED_BACKENDS_MIN ? routed : [];
}

/** Whether the address may be there for another reason than to answer requests. `own` are the caller's own addresses. */
function isUncertain(
  from: WorkloadObject,
  { service, setting: { source, isForStart } }: NamedAddress,
  own: readonly NamedAddress[],
  { backends, settings }: ServiceGraph,
): boolean {
  const callees = backends.get(service) ?? [];
  const isSameProgram = callees.some((callee) => programOf(callee) === programOf(from));
  // A program needs its data store, however it learns the address. A replica, though, serves without its primary.
  if (callees.some(isDataStore) && !isDataStore(from)) return false;
  if (isForStart === true || (isDataStore(from) && isSameProgram)) return true;
  if (source === undefined) return false;
  const readsSource = (one: WorkloadObject): boolean =>
    settings.get(one)?.some((setting) => setting.source === source) === true;
  // A configuration that components share does not say which of them calls which. The exception is a separate
  // program that the configuration does not list: nothing there calls it, so it is the client of those listed.
  const isListed = own.some(({ setting }) => setting.source === source);
  if (!isListed && !isSameProgram && !isDataStore(from)) return false;
  if (callees.some(readsSource)) return true;
  return (
    isListed && [...settings.keys()].some((one) => programOf(one) !== programOf(from) && readsSource(one))
  );
}

/** The components of a monitoring system need each other, although their names sound like telemetry. */
export function isOptional(from: WorkloadObject, { metadata }: Service, context: string): boolean {
  if (FALLBACK_SERVICE.test(metadata.name) || PASSED_ON_KEY.test(context)) return true;
  const word = TELEMETRY_SERVICE.exec(metadata.name)?.[0];
  return word === undefined
    ? TELEMETRY_KEY.test(context)
    : !from.metadata.name.includes(word) || CLEAR_TELEMETRY_KEY.test(context);
}
