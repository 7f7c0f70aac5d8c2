import type { Description } from "../description.ts";

export const DESCRIPTION: Description = {
  title: "kube-vip",
  category: "load balancer",
  summary: "The addresses of Services and of the API, which it holds with a Lease or announces with BGP",
  names: /kube-?_?vip/i,
  details: [
    "Its DaemonSet or its static pods give each Service of type LoadBalancer an [address in the manifests](../concepts/traffic.md#addresses-in-the-manifests), on the nodes where they run. With ARP or `svc_election`, that is a `vrrp` entry point with a Lease, so **the address is lost with the API**. With BGP, it is a `bgp` entry point.",
    "A third of the Lease is the default `advert` of a `vrrp` entry point on `nodes`. Only with `svc_election` does the address of a Service that has `externalTrafficPolicy: Local` follow its pods.",
    "With `cp_enable`, the Lease or the BGP hold time becomes `controlPlane.apiServer.failover`, if it is longer than the default.",
  ],
  sources: [
    "https://github.com/kube-vip/kube-vip: cmd/kube-vip.go, pkg/kubevip/config_envvar.go, pkg/manager/worker, pkg/services/watch_services.go",
  ],
};
