import type { Description } from "../description.ts";

export const DESCRIPTION: Description = {
  title: "MetalLB",
  category: "load balancer",
  summary: "The addresses of Services, which its speakers announce in layer 2 mode or with BGP",
  names: /metal-?lb/i,
  details: [
    "Its objects give each Service of type LoadBalancer an [address in the manifests](../concepts/traffic.md#addresses-in-the-manifests). An L2Advertisement becomes a `vrrp` entry point, which moves in about 10 s. A BGPAdvertisement becomes a `bgp` entry point, with the timers of the BGPPeers. Their nodes are those that the advertisements of the Service's pool select, if they run a speaker and, for BGP, have a peer.",
    "If a Service can get its address from several pools, the pool with the most nodes is simulated. A run that loses all nodes of another pool gets a `WARN`, because the address might be in that one. To settle it, name the pool in the annotation `metallb.io/address-pool`.",
    "Its objects also complete a listed entry point on `nodes`. With an L2Advertisement, `advert` is 3s by default. The BGPPeers and BFDProfiles replace the defaults of `hold` and `bfd`. Only nodes with a pod announce a Service that has `externalTrafficPolicy: Local`, which is the default of `followsEndpoints`.",
  ],
  sources: [
    "https://github.com/metallb/metallb: controller/service.go, internal/allocator/allocator.go, internal/config/config.go, speaker",
  ],
};
