/**
 * Lists the dependencies that the manifests suggest, but that the scenario's own runs leave out. The challenge simulates
 * those that it can (assessment/doubts/table.ts). Any other is reported if a run lost what it needs.
 */

import { YEAR } from "../../base/units/time.ts";
import { nameText } from "../../base/words.ts";
import type { HiddenDependency } from "../../cluster/model/dependencies.ts";
import type { Model } from "../../cluster/model/model.ts";
import { workloadsBehind } from "../../cluster/model/request-rates.ts";
import { isMultiplexed, type Service } from "../../kube/api/services.ts";
import { subjectOf } from "../../kube/rules/workload-kinds.ts";
import type { FoundApplications } from "../applications/find.ts";
import type { WrittenObjects } from "../compile/objects.ts";
import { servicesWithoutEndpoints } from "../compile/unreachable-ports.ts";
import type { ScenarioSpec } from "../schema/scenario.ts";
import { registries, secretStores, storageServers, targetRegistration } from "./add-ons.ts";
import { shortestChains } from "./call-chains.ts";
import { unsimulatedAutoscalerFlags } from "./cluster-autoscaler.ts";
import { ciliumGateways, egressIps, forwardProxies, meshGateways, natGateways } from "./egress.ts";
import { type Evidence, hostResolver } from "./hosts.ts";
import { inferCalls, runs, withEntries } from "./infer-calls.ts";
import { unlistedControllers } from "./ingress.ts";
import { initWaits } from "./init-waits.ts";
import { cacheOf } from "./jvm-cache.ts";
import { leaseWebhooks } from "./lease-webhooks.ts";
import { clusterAddresses, entrances } from "./network.ts";
import { earlyProxies } from "./pod-proxies.ts";
import { unsimulatedAddresses } from "./service-addresses.ts";
import { nameOf, serviceGraph } from "./service-graph.ts";
import { strayEndpoints } from "./stray-endpoints.ts";
import { doubtfulResolvers } from "./unfound-services.ts";

const FINDERS = [
  clusterAddresses,
  entrances,
  unsimulatedAddresses,
  unlistedControllers,
  natGateways,
  ciliumGateways,
  egressIps,
  forwardProxies,
  meshGateways,
  earlyProxies,
  registries,
  secretStores,
  storageServers,
  targetRegistration,
  initWaits,
  multiplexedCalls,
  cachedAddresses,
  wrongPorts,
  strayEndpoints,
  doubtfulResolvers,
  leaseWebhooks,
  unsimulatedAutoscalerFlags,
];

export function withHiddenDependencies(
  model: Model,
  spec: ScenarioSpec,
  { loaded, found }: { readonly loaded: WrittenObjects; readonly found: FoundApplications },
): Model {
  if (model.traffic.length === 0) return model;
  const graph = serviceGraph(loaded.objects, loaded.configuration, found);
  const evidence = { ...loaded, spec, model, graph, resolve: hostResolver(model, loaded, graph) };
  // A list of calls counts as complete, because its author may have deleted the optional ones.
  const finders = spec.workload?.calls === undefined ? [...FINDERS, unlistedCalls] : FINDERS;
  const hiddenDependencies = finders.flatMap((find) => find(evidence));
  return hiddenDependencies.length === 0 ? model : { ...model, hiddenDependencies };
}

/** A call that closes a cycle can be needed too, by the users of another workload. */
function unlistedCalls({ model, graph }: Evidence): HiddenDependency[] {
  const requested = new Set(model.traffic.flatMap((traffic) => workloadsBehind(traffic, model)));
  const frontEnds = graph.running.filter((workload) => requested.has(subjectOf(workload)));
  const { calls, cyclic } = inferCalls(graph, frontEnds);
  // A proxy's callback is no upstream, so it takes no share of the requests from the other calls.
  const all = [...withEntries(calls), ...withEntries([...calls, ...cyclic]).slice(calls.length)];
  const chains = (cyclic.length === 0 ? [] : frontEnds).map((frontEnd) => ({
    of: subjectOf(frontEnd),
    calls: shortestChains(all, [frontEnd], graph.backends).calls,
  }));
  return all.map((inferred) => {
    const { from, to, setting } = inferred;
    const { from: _, ...call } = inferred.entry;
    const inChainsOf = chains.flatMap((chain) => (chain.calls.has(inferred) ? chain.of : []));
    return {
      name: "unlistedCall",
      users: [subjectOf(from)],
      needs: { kind: "somePod", workloads: (graph.backends.get(to) ?? []).map(subjectOf) },
      ...(setting.isForStart
        ? { isForStart: true }
        : {
            call,
            worse: `${nameText(subjectOf(from))} needs ${nameText(subjectOf(to))}, which it names in ${setting.name}`,
          }),
      ...(inChainsOf.length > 0 && { inChainsOf }),
      text: `${nameText(subjectOf(from))} does not need ${nameText(subjectOf(to))}, which it names in ${setting.name} and which lost its pods`,
    };
  });
}

function multiplexedCalls({ model, graph }: Evidence): HiddenDependency[] {
  if (model.mesh !== undefined) return [];
  return [...graph.backends].flatMap(([service, workloads]): HiddenDependency[] => {
    const ports = service.ports.filter(({ name = "" }) => !/metrics|health/.test(name));
    if (ports.length === 0 || !ports.every(isMultiplexed)) return [];
    const users = callsTo(service, model)
      .filter((one) => one.keepAlive === undefined)
      .map(({ from }) => from);
    const text = `the gRPC or HTTP/2 clients of ${nameText(subjectOf(service))} drop their connections to a lost pod, which takes about 15m without keep-alive pings`;
    const needs = { kind: "everyPod", workloads: workloads.map(subjectOf) } as const;
    const worse = `the gRPC or HTTP/2 clients of ${nameText(subjectOf(service))} keep their connections to a lost pod`;
    const call = { to: nameOf(service) };
    return users.length === 0 ? [] : [{ name: "hungConnections", users, needs, text, worse, call }];
  });
}

/** The name of a headless Service resolves to its pods, whose successors have other addresses. */
function cachedAddresses({ model, graph, configuration }: Evidence): HiddenDependency[] {
  return [...graph.backends]
    .filter(([service]) => service.headless)
    .flatMap(([service, pods]) => {
      const callers = callsTo(service, model).map(({ from }) => from);
      const workloads = pods.map(subjectOf);
      return graph.running
        .filter((one) => callers.includes(subjectOf(one)))
        .flatMap((caller): HiddenDependency[] => {
          const lines = configuration.linesOf(caller).join("\n");
          const isStatic = runs(caller, /nginx/) && /proxy_pass\s/.test(lines) && !/\bresolver\s/.test(lines);
          const source = isStatic
            ? "nginx's proxy_pass without a resolver"
            : cacheOf(caller, configuration).find(({ us }) => us >= YEAR)?.source;
          if (source === undefined) return [];
          const text = `${nameText(subjectOf(caller))} learns the new addresses of the headless Service ${nameOf(service)}, despite ${source}`;
          return (["somePod", "everyPod"] as const).map((kind) => ({
            name: "cachedAddress",
            users: [subjectOf(caller)],
            needs: { kind, workloads },
            text,
          }));
        });
    });
}

function wrongPorts({ objects, graph }: Evidence): HiddenDependency[] {
  return [...servicesWithoutEndpoints(objects)].flatMap(([service, port]): HiddenDependency[] => {
    const workloads = graph.backends.get(service) ?? [];
    if (service.unreachablePort !== undefined || workloads.length === 0) return [];
    const text = `Service ${nameOf(service)} has endpoints, although no container declares its targetPort "${port}"`;
    return [{ name: "wrongPort", users: workloads.map(subjectOf), needs: { kind: "absent" }, text }];
  });
}

function callsTo(service: Service, { discovery }: Model) {
  return (discovery?.calls ?? []).filter(
    (one) => one.fraction > 0 && `${one.namespace}/${one.service}` === nameOf(service),
  );
}
