/** Small companies with one ordinary mistake in their entry points or their control plane. */
import { type Company, workload } from "../capacity/designs/support.ts";

export const NLB = "service.beta.kubernetes.io/aws-load-balancer-";
export const TTL = "external-dns.alpha.kubernetes.io/ttl";
export const DNS = { name: "gslb", kind: "dns" };
export const CLOUD = { name: "lb", kind: "cloudLoadBalancer", provider: "aws" };
export const HAPROXY = { name: "lb", kind: "loadBalancer" };

export const entries = (...entryPoints: readonly object[]): Company => ({
  spec: { network: { entryPoints } },
});
export const exposed = (annotations: object, ...entryPoints: readonly object[]): Company => ({
  ...entries(...entryPoints),
  objects: [
    {
      apiVersion: "v1",
      kind: "Service",
      metadata: { name: "front", namespace: "shop", annotations },
      spec: { type: "LoadBalancer", selector: { app: "portal" }, ports: [{ port: 80 }] },
    },
  ],
});

const peer = {
  apiVersion: "metallb.io/v1beta2",
  kind: "BGPPeer",
  metadata: { name: "router", namespace: "metallb-system" },
  spec: { myASN: 64500, peerASN: 64501, peerAddress: "10.0.0.1" },
};
export const METALLB: Company = {
  ...entries({ name: "lb", kind: "bgp", nodes: ["a-app-0", "b-app-0"] }),
  objects: [peer],
};

export const OWN_MANIFESTS: Company = {
  workload: { traffic: [], calls: [] },
  spec: {
    controlPlane: undefined,
    network: undefined,
    applications: undefined,
    data: undefined,
    clusters: [
      {
        name: "one",
        centres: ["city", "remote"],
        workload: { objects: [workload("Deployment", "own", 1)] },
      },
    ],
  },
};

export const ONE_API_ADDRESS: Company = {
  spec: {
    controlPlane: {
      nodes: ["a-app-0", "b-app-0", "b-app-1"],
      apiServer: { clients: { node: "a-app-0" } },
    },
  },
};

export const PROXY_BEHIND_VRRP: Company = {
  spec: {
    network: {
      entryPoints: [
        { name: "lb", kind: "vrrp", in: ["a"] },
        { ...HAPROXY, name: "proxy", in: ["a"] },
      ],
    },
    failures: [{ kind: "power", scope: { centre: "a" }, at: "3m" }],
  },
};
