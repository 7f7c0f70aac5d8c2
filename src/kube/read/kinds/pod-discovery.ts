/** Reads how the containers of a pod can find Services. These fields are inert, so an invalid value counts as absent. */
import type { PodResolver, PodSpec } from "../../api/pods.ts";
import { itemsOf } from "../api-rules/rule.ts";
import type { Field } from "../field.ts";
import { aliasedNames, lacksClusterDns } from "../reduce/resolver-settings.ts";

export function readPodDiscovery(
  spec: Field,
  hostNetwork: boolean,
): Pick<PodSpec, "resolver" | "withoutServiceLinks"> {
  const resolver = readResolver(spec, hostNetwork);
  return {
    ...(resolver && { resolver }),
    ...(spec.at("enableServiceLinks").value === false && { withoutServiceLinks: true }),
  };
}

function readResolver(spec: Field, hostNetwork: boolean): PodResolver | undefined {
  const policy = spec.at("dnsPolicy").value || "ClusterFirst";
  if (!lacksClusterDns(policy, hostNetwork)) return undefined;
  return {
    policy,
    nameservers: textsOf(spec.in("dnsConfig", "nameservers")),
    aliases: aliasedNames(spec.at("hostAliases").value),
  };
}

function textsOf(list: Field): string[] {
  return itemsOf(list).flatMap(({ value }) => (typeof value === "string" ? value : []));
}
