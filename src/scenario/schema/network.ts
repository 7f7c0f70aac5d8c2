/** The schema of `spec.network`. */
import { z } from "zod";
import { addresses } from "../addresses.ts";
import { container } from "../container-network.ts";
import { NETWORK_DEFAULTS } from "../defaults.ts";
import { dns } from "../discovery.ts";
import { flag, oneOf, optional } from "../fields.ts";
import { distribution, duration, locationName, namespacedName } from "../scalars.ts";
import { entryPoint } from "./entry-points.ts";

export const network = z.strictObject({
  proxySync: optional(
    distribution,
    "The duration of a kube-proxy sync, from a change of endpoints until all proxies in a centre apply it.",
    NETWORK_DEFAULTS.proxySync,
  ),
  proxyMinSyncPeriod: optional(
    duration,
    "The shortest interval between kube-proxy syncs, during which changes are batched (KubeProxyConfiguration `minSyncPeriod`). In `ipvs` mode, the default is `0s`.",
    NETWORK_DEFAULTS.proxyMinSyncPeriod,
  ),
  proxy: optional(
    z.strictObject({
      mode: optional(
        oneOf(["iptables", "ipvs", "nftables"]),
        "The proxy mode (KubeProxyConfiguration mode). By default, `ipvs` applies each change immediately, and the other modes wait for `proxyMinSyncPeriod` after a sync.",
        "iptables",
      ),
    }),
    "The settings of kube-proxy.",
  ),
  entryFailover: optional(
    distribution,
    "The time that health checks and DNS take to redirect the clients of a failed centre, or of one of several clusters that has no node up, to the next one. It takes equally long to send them back after the centre recovers.",
    NETWORK_DEFAULTS.entryFailover,
  ),
  healRetransmission: optional(
    flag,
    "If `true`, traffic over a repaired link resumes only at the next TCP retransmission, whose interval doubles during the outage. If `false`, it resumes immediately.",
    NETWORK_DEFAULTS.healRetransmission,
  ),
  entryPoints: optional(
    z.array(entryPoint).min(1),
    "The DNS names, load balancers and proxies through which clients reach the cluster, outermost first. They replace `entryFailover`, unless all are of the kind `ingress`. If none is, the ingress controllers that the manifests show are added.",
  ),
  standby: optional(
    z.array(locationName).min(1),
    "The centres that host a standby cluster, which has its own control plane and a copy of every workload. A request that is sent there succeeds while the centre has power, if each store that it needs is a cache or has one of its `copies` there. The standby cluster itself is not simulated.",
  ),
  globalServices: optional(
    z.array(namespacedName).min(1),
    "With several clusters: the Services, as `namespace/name`, that callers reach in the nearest other cluster while their own has no ready endpoint. Requests that need an application's primary go to its primary cluster. Default: a request stays in its cluster.",
  ),
  container: optional(
    container,
    "The container network (CNI plugin). By default, pods are reachable whenever their nodes are.",
  ),
  dns: optional(dns, "The cluster DNS, which `workload.calls` uses."),
  addresses: optional(
    addresses,
    "The cluster's address ranges. They are checked for overlaps, and `seatrial addresses` reports their capacity.",
  ),
});
