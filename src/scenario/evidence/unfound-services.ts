/**
 * Finds the calls whose caller cannot find its callee, because of its own pod spec.
 *
 * A pod with hostNetwork and the default dnsPolicy, or with `dnsPolicy: Default`, gets the resolver of its node, which does
 * not know the cluster's names. That is a fact, and so is a list of public name servers: the calls fail. A private name server
 * is taken to be the cluster's, unless the manifests give that another address. It may still forward to it, which is a doubt.
 *
 * For example, `web` has `hostNetwork: true` and calls `api` by DNS. All its calls fail, with the cause `noClusterDns`.
 */
import { nameText } from "../../base/words.ts";
import type { CallModel, DiscoveryModel, Unfound } from "../../cluster/discovery/rules/model.ts";
import type { KubernetesObject } from "../../kube/api/objects.ts";
import type { PodResolver, PodSpec } from "../../kube/api/pods.ts";
import { isWorkload, subjectOf } from "../../kube/rules/workload-kinds.ts";
import type { ObjectContext } from "../compile/objects.ts";
import { assumeFact } from "./facts.ts";
import { routingProxies } from "./ingress-controllers.ts";

/** The ranges in which clusters have their Services: RFC 1918, shared, benchmarking, link-local and IPv6 unique local. */
const PRIVATE_ADDRESS =
  /^(?:10\.|172\.(?:1[6-9]|2\d|3[01])\.|192\.168\.|100\.|198\.1[89]\.|127\.|169\.254\.|f[cd])/i;

export function withUnfoundServices(
  discovery: DiscoveryModel,
  objects: readonly KubernetesObject[],
  context: ObjectContext,
): DiscoveryModel {
  const callers = unusualCallers(objects);
  if (callers.size === 0) return discovery;
  const calls = discovery.calls.map((call) => {
    const spec = callers.get(call.from);
    const unfound = spec && whyUnfound(call, spec, objects);
    if (unfound === undefined || !context.facts?.use("unfoundService")) return call;
    const text = `${nameText(call.from)} cannot find Services, because it has ${unfound.setting}`;
    assumeFact(context, text, "assumptions[].accepts: unfoundService");
    return { ...call, unfound };
  });
  return { ...discovery, calls };
}

/** The pod specs that can hide a Service, by workload. An ingress controller gets the endpoints from the API instead. */
export function unusualCallers(objects: readonly KubernetesObject[]): Map<string, PodSpec> {
  const unusual = objects
    .filter(isWorkload)
    .filter(({ template: { spec } }) => spec.resolver !== undefined || spec.withoutServiceLinks);
  const controllers = routingProxies(unusual);
  return new Map(
    unusual
      .filter((workload) => !controllers.includes(workload))
      .map((workload) => [subjectOf(workload), workload.template.spec]),
  );
}

function whyUnfound(
  call: CallModel,
  { resolver, withoutServiceLinks }: PodSpec,
  objects: readonly KubernetesObject[],
): Unfound | undefined {
  if (call.by === "environment" && withoutServiceLinks)
    return { cause: "noServiceLinks", setting: "enableServiceLinks: false" };
  if (resolver === undefined || !needsLookup(call, resolver, objects)) return undefined;
  const { policy, nameservers } = resolver;
  if (nameservers.some((address) => PRIVATE_ADDRESS.test(address))) return undefined;
  if (policy === "None" && nameservers.length === 0) return undefined;
  const setting = {
    ClusterFirst: "hostNetwork without dnsPolicy: ClusterFirstWithHostNet",
    Default: "dnsPolicy: Default",
    None: "dnsPolicy: None with only public nameservers",
  }[policy];
  return { cause: "noClusterDns", setting };
}

/** A Service of type ExternalName, or in `spec.external`, stands for a host that has a name outside the cluster. */
export function needsLookup(
  call: CallModel,
  { aliases }: PodResolver,
  objects: readonly KubernetesObject[],
): boolean {
  if (call.by !== "dns" || aliases.includes(call.service)) return false;
  const callee = objects.find((object) => object.kind === "Service" && isNamed(object, call));
  return callee?.kind === "Service" && callee.type !== "ExternalName" && callee.externalStore === undefined;
}

export function isNamed({ metadata }: KubernetesObject, name: DiscoveryModel["dns"]["server"]): boolean {
  return metadata.namespace === name?.namespace && metadata.name === name.service;
}
