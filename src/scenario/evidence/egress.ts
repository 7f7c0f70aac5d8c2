/** Finds the gateways and proxies through which calls leave a cluster. */

import { namePattern } from "../../base/name-pattern.ts";
import { listText, nameText } from "../../base/words.ts";
import type { Service } from "../../kube/api/services.ts";
import type { WorkloadObject } from "../../kube/api/workloads.ts";
import { itemsOf } from "../../kube/read/api-rules/rule.ts";
import type { Field } from "../../kube/read/field.ts";
import { subjectOf } from "../../kube/rules/workload-kinds.ts";
import { NETWORK_AGENTS } from "../balancers/registry.ts";
import type { CompiledInput } from "./compiled-input.ts";
import { type HostReference, nodeHost, referencesTo } from "./hosts.ts";
import { manifestsOf, nameIn, selectorIn, textIn } from "./manifests.ts";
import { nameOf } from "./service-graph.ts";

const CLUSTER_HOST = /\.svc(?:\.|$)/;
const PRIVATE_HOST = /\.(?:internal|local|(?:rds|cache|docdb|vpce)\.amazonaws\.com)\.?$/;
const CLAIM = "calls leave the cluster";

/** In a VPC of its own, eksctl by default routes all private subnets through the first zone (`singleNAT` in pkg/cfn/builder). */
export function natGateways(input: CompiledInput): HostReference[] {
  const { model, rawManifests } = input;
  return manifestsOf(rawManifests, "ClusterConfig").flatMap((config): HostReference[] => {
    const groups = ["nodeGroups", "managedNodeGroups"].flatMap((key) => itemsOf(config.at(key)));
    const mode = textIn(config, "vpc", "nat", "gateway");
    const isPrivate =
      groups.length === 0 ? mode !== "" : groups.some((one) => one.at("privateNetworking").value === true);
    if (!isPrivate || (mode || "Single") !== "Single" || config.in("vpc", "subnets").present) return [];
    const zone = textIn(itemsOf(config.at("availabilityZones"))[0]);
    const centre = model.topology.centres.find(({ name }) => name === zone)?.id;
    const label = `the only NAT gateway (vpc.nat.gateway: Single in ClusterConfig ${nameIn(config)})`;
    const hosts = [{ kind: "zone", centre, label }] as const;
    const referrer = `ClusterConfig ${nameIn(config)}`;
    const role = centre === undefined ? "which may be in the lost zone" : `which is in zone ${zone}`;
    const calls = callsOutside(input, (service) => isOnInternet(service, input));
    const claim = `calls reach ${listText([...new Set(calls.map(({ service }) => service))])}`;
    return [
      ...referencesTo(hosts, { referrer, users: calls.map(({ from }) => from), claim, role }),
      ...referencesTo(hosts, {
        referrer: `${referrer} images`,
        users: ["cluster"],
        isForStart: true,
        claim: "nodes pull images",
        role,
      }),
    ];
  });
}

/** Finds the nodes to which a network's policies pin the calls of some pods. */
export function pinnedGateways(input: CompiledInput): HostReference[] {
  const { nodes } = input.model.topology;
  return NETWORK_AGENTS.flatMap((agent) => agent.egressPolicies?.(input.rawManifests, nodes) ?? []).flatMap(
    ({ source, gateways, selectors }) =>
      referencesTo(gateways.map(nodeHost), {
        referrer: source,
        users: selectedCallers(selectors, input),
        claim: CLAIM,
        role: `the gateway of ${source}, which does not fail over`,
      }),
  );
}

/** OVN-Kubernetes moves an egress IP, but only among the nodes with this label. */
export function egressIps(input: CompiledInput): HostReference[] {
  return manifestsOf(input.rawManifests, "EgressIP").flatMap((address) => {
    const nodes = input.model.topology.nodes.filter(
      ({ labels }) => "k8s.ovn.org/egress-assignable" in labels,
    );
    return referencesTo(nodes.length === 1 ? nodes.map(({ name }) => nodeHost(name)) : [], {
      referrer: `EgressIP ${nameIn(address)}`,
      users: selectedCallers([address.at("spec")], input),
      claim: CLAIM,
      role: `the only node that can hold EgressIP ${nameIn(address)}`,
    });
  });
}

/** In Istio, a VirtualService for an external host names the egress gateway as a destination. */
export function meshGateways(input: CompiledInput): HostReference[] {
  return manifestsOf(input.rawManifests, "VirtualService").flatMap((manifest) => {
    // Without `gateways`, it applies to the mesh.
    const appliesTo = itemsOf(manifest.in("spec", "gateways")).map((one) => textIn(one));
    if (appliesTo.length > 0 && !appliesTo.includes("mesh")) return [];
    const hosts = itemsOf(manifest.in("spec", "hosts")).map((one) => namePattern(textIn(one)));
    const calls = callsOutside(input, (service) =>
      hosts.some((host) => host.test(externalNameOf(service, input))),
    );
    const gateways = ["http", "tls", "tcp"]
      .flatMap((protocol) => itemsOf(manifest.in("spec", protocol)))
      .flatMap((rule) => itemsOf(rule.at("route")))
      .flatMap((route) => input.resolve(textIn(route, "destination", "host")));
    const role = `the egress gateway of VirtualService ${nameIn(manifest)}`;
    return referencesTo(gateways, {
      referrer: `VirtualService ${nameIn(manifest)}`,
      users: calls.map(({ from }) => from),
      claim: CLAIM,
      role,
    });
  });
}

export function forwardProxies(input: CompiledInput): HostReference[] {
  const { graph, resolve } = input;
  const callers = new Set(
    callsOutside(input, (service) => isOnInternet(service, input)).map(({ from }) => from),
  );
  return [...graph.settings].flatMap(([workload, settings]) => {
    const of = subjectOf(workload);
    const proxy = callers.has(of) && settings.find(({ name }) => /^https?_proxy$/i.test(name));
    if (!proxy) return [];
    const host = /^(?:\w+:\/\/)?(?:.*@)?([\w.-]*)/.exec(proxy.text)?.[1] ?? "";
    const hosts = host.includes(".") ? [host] : [host, `${host}.${workload.metadata.namespace}`];
    return referencesTo(hosts.flatMap(resolve), {
      referrer: `${of} proxy`,
      users: [of],
      claim: CLAIM,
      role: `the ${proxy.name} of ${nameText(of)}`,
    });
  });
}

function selectedCallers(selectors: readonly Field[], input: CompiledInput): string[] {
  const { graph, objects, spec } = input;
  const callers = new Set(callsOutside(input, () => true).map(({ from }) => from));
  const namespaces = new Map(
    objects.filter((one) => one.kind === "Namespace").map(({ metadata }) => [metadata.name, metadata.labels]),
  );
  const tests = selectors.map(
    (one) => [selectorIn(one.at("podSelector")), selectorIn(one.at("namespaceSelector"))] as const,
  );
  const isSelected = ({ template, metadata: { namespace } }: WorkloadObject): boolean =>
    tests.some(
      ([selectsPod, selectsNamespace]) =>
        selectsPod({ ...template.labels, "io.kubernetes.pod.namespace": namespace }) &&
        selectsNamespace({ ...namespaces.get(namespace), "kubernetes.io/metadata.name": namespace }),
    );
  // Without a list of calls, the selector itself is the evidence that a workload makes some.
  return graph.running
    .filter(isSelected)
    .map(subjectOf)
    .filter((of) => spec.workload?.calls === undefined || callers.has(of));
}

function callsOutside(input: CompiledInput, counts: (service: Service) => boolean) {
  const names = input.objects
    .filter((one) => one.kind === "Service")
    .filter((one) => one.type === "ExternalName" || one.externalStore !== undefined)
    .filter((service) => !CLUSTER_HOST.test(externalNameOf(service, input)) && counts(service))
    .map(nameOf);
  return (input.model.discovery?.calls ?? []).filter(
    (one) => one.fraction > 0 && names.includes(`${one.namespace}/${one.service}`),
  );
}

/** A preset is a managed store in the private network. So is a service without a host name in a site with nodes. */
function isOnInternet(service: Service, input: CompiledInput): boolean {
  const { spec, model } = input;
  if (spec.external?.some(({ name, preset }) => preset && `external/${name}` === service.externalStore))
    return false;
  const host = externalNameOf(service, input);
  if (host !== "") return !PRIVATE_HOST.test(host);
  const { centres, nodes } = model.topology;
  const sites = model.placedStores
    ?.find(({ name }) => name === service.externalStore)
    ?.centres.map((id) => centres[id]?.site);
  return !nodes.some(({ centre }) => sites?.includes(centres[centre]?.site));
}

function externalNameOf(service: Service, { configuration }: CompiledInput): string {
  return textIn(configuration.manifestOf(service), "spec", "externalName");
}
