/** An address that the cluster's nodes announce for a Service that keeps external requests on the node. */
import type { Mapping } from "./draft.ts";
import type { Feature } from "./features.ts";

export const ANNOUNCING_NODES: Readonly<Record<string, Feature>> = {
  announcedLocalService: {
    chance: 0.15,
    excludes: ["loadBalancer", "cloudLoadBalancer"],
    apply: (d) => {
      Object.assign(d.web.service, { type: "LoadBalancer", externalTrafficPolicy: "Local" });
      const following = d.pick<Mapping>([{}, {}, { check: {} }, { followsEndpoints: false }]);
      d.add("network.entryPoints", {
        name: "address",
        kind: d.pick(["vrrp", "bgp"]),
        nodes: d.nodes,
        ...following,
      });
    },
  },
  metalLbAdvertisement: {
    chance: 0.08,
    excludes: ["loadBalancer", "cloudLoadBalancer", "announcedLocalService"],
    apply: (d) => {
      Object.assign(d.web.service, { type: "LoadBalancer" });
      const nodeSelectors = [{ matchLabels: { "topology.kubernetes.io/zone": d.pick(d.centres) } }];
      const kind = d.pick(["L2Advertisement", "BGPAdvertisement"]);
      d.addObject("metallb.io/v1beta1", kind, { name: "public" }, { spec: d.sometimes({ nodeSelectors }) });
    },
  },
};
