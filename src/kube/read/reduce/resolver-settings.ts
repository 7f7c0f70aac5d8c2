/** Keeps what decides whether a pod finds Services by name. */
import { isMapping } from "../../../base/units/plain-data.ts";

type Mapping = Readonly<Record<string, unknown>>;

/** A valid alias needs an address, but only its names are read. This one is reserved for documentation (RFC 5737). */
const PLACEHOLDER_ADDRESS = "192.0.2.1";

/** Returns the members to add to a reduced pod spec. The default policy is written out, for migration/reduced-copy.ts. */
export function resolverSettings({ hostNetwork, dnsPolicy, hostAliases }: Mapping): Mapping {
  const policy = dnsPolicy || "ClusterFirst";
  if (!lacksClusterDns(policy, hostNetwork === true)) return {};
  const hostnames = aliasedNames(hostAliases);
  return {
    dnsPolicy: policy,
    ...(hostnames.length > 0 && { hostAliases: [{ ip: PLACEHOLDER_ADDRESS, hostnames }] }),
  };
}

/** Follows getPodDNSType in pkg/kubelet/network/dns. */
export function lacksClusterDns(
  policy: unknown,
  hostNetwork: boolean,
): policy is "ClusterFirst" | "Default" | "None" {
  return policy === "Default" || policy === "None" || (policy === "ClusterFirst" && hostNetwork);
}

/** Returns the first label of each name in `hostAliases`, which is where the name of a Service would be. */
export function aliasedNames(hostAliases: unknown): string[] {
  const names = [hostAliases].flat().flatMap((alias) => (isMapping(alias) ? alias.hostnames : []));
  return [
    ...new Set(names.flatMap((name) => (typeof name === "string" && /^[a-z0-9-]+/.exec(name)?.[0]) || [])),
  ];
}
