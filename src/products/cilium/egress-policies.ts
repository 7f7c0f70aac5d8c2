import { sortTexts } from "../../base/units/lists.ts";
import { itemsOf } from "../../kube/read/api-rules/rule.ts";
import type { EgressPolicy } from "../../scenario/balancers/balancer.ts";
import {
  nameIn,
  productManifestsOf,
  type RawManifest,
  selectorIn,
} from "../../scenario/evidence/manifests.ts";
import type { TopologyNode } from "../../topology/topology.ts";

/** Cilium takes the first matching node by name for each gateway, whatever its health. */
export function egressPolicies(
  manifests: readonly RawManifest[],
  nodes: readonly TopologyNode[],
): EgressPolicy[] {
  return productManifestsOf(manifests, "CiliumEgressGatewayPolicy").map((policy) => {
    const listed = itemsOf(policy.in("spec", "egressGateways"));
    const gateways = (listed.length > 0 ? listed : [policy.in("spec", "egressGateway")]).flatMap(
      (gateway) => {
        const selects = selectorIn(gateway.at("nodeSelector"));
        const names = nodes.flatMap(({ name, labels }) => (selects(labels) ? name : []));
        return sortTexts(names).slice(0, 1);
      },
    );
    return {
      source: `CiliumEgressGatewayPolicy ${nameIn(policy)}`,
      gateways,
      selectors: itemsOf(policy.in("spec", "selectors")),
    };
  });
}
