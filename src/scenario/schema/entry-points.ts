/**
 * The schema of `spec.network.entryPoints`: the DNS names, virtual IPs, load balancers and ingress
 * controllers through which clients reach the cluster.
 */
import { z } from "zod";
import { CLOUD_PROVIDERS } from "../../kube/api/cloud-providers.ts";
import { ENTRY_POINT_DEFAULTS } from "../defaults.ts";
import { flag, oneOf, optional } from "../fields.ts";
import {
  duration,
  fraction,
  locationName,
  name,
  namespacedName,
  positiveDuration,
  positiveRate,
  wholeNumber,
} from "../scalars.ts";

export const check = z.strictObject({
  every: optional(positiveDuration, "The interval between health checks.", "10s for dns, otherwise 2s"),
  timeout: optional(
    positiveDuration,
    "How long a health check waits for a response.",
    "4s to connect and then 2s for dns, otherwise the interval between checks",
  ),
  failures: optional(
    wholeNumber(1, 100),
    "The number of consecutive failed checks that mark a backend as down (HAProxy `fall`).",
    3,
  ),
  successes: optional(
    wholeNumber(1, 100),
    "The number of consecutive successful checks that mark a backend as up again (HAProxy `rise`).",
    "3 for dns, otherwise 2",
  ),
});

export const ejection = z.strictObject({
  failures: optional(
    wholeNumber(1, 1000),
    "The number of failed requests after which a backend is ejected (nginx `max_fails`).",
    ENTRY_POINT_DEFAULTS.failures,
  ),
  for: optional(
    positiveDuration,
    "How long a backend stays ejected before a request tries it again (nginx `fail_timeout`).",
    ENTRY_POINT_DEFAULTS.failTimeout,
  ),
  maxFraction: optional(
    fraction,
    "The largest fraction of the backends that may be ejected at once (Envoy `max_ejection_percent`, which defaults to 10%). With a value below 1, requests go to all backends when no healthy backend is left.",
    1,
  ),
});

const ALL_UNHEALTHY_EXPECTED = "expected failOpen, noAddress or { fallback: CENTRE }";

export const entryPoint = z.strictObject({
  name: name.describe("A unique name, used in results and in failure scopes."),
  kind: oneOf([
    "dns",
    "vrrp",
    "bgp",
    "loadBalancer",
    "cloudLoadBalancer",
    "nginx",
    "nodePort",
    "ingress",
  ]).describe(
    "The kind of entry point. `dns`: a DNS name that resolves to the nearest healthy centre. `vrrp`: a virtual IP that one host holds at a time (keepalived). `bgp`: an anycast address that all hosts announce (BIRD). `loadBalancer`: distributes connections among the nodes that pass its health checks (HAProxy). `cloudLoadBalancer`: the load balancers of AWS, Google Cloud or Azure, with their defaults and the annotations in the manifests. `nginx`: a load balancer without active health checks, like open-source nginx. `nodePort`: clients connect to node addresses, without health checks. `ingress`: proxies that run as pods.",
  ),
  in: optional(
    z.array(locationName).min(1),
    "A list of centres. A site or cluster stands for its centres. For `vrrp`, `bgp`, `loadBalancer` and `nginx`, each centre creates one host, so a centre may be listed twice. For `vrrp`, the first host initially holds the address. For `dns`, the name can resolve to these centres. For `nodePort`, clients connect to the nodes in these centres. For `cloudLoadBalancer`, they are its zones. Default: all centres.",
  ),
  nodes: optional(
    z.array(locationName).min(1),
    "For `vrrp`, `bgp`, `loadBalancer` and `nginx`: the cluster nodes that the entry point runs on. Use it instead of `in`, which creates dedicated hosts.",
  ),
  check: optional(
    check.extend({
      service: optional(
        namespacedName,
        "For `dns`: the Service that the check requests through each centre. The check then fails if the Service's pods or their calls do. By default, it only tests whether the centre answers, which with several clusters takes a node of its cluster.",
      ),
    }),
    "The health check. For `dns`, `loadBalancer` and `cloudLoadBalancer`, it detects failed backends. A cloud load balancer has its provider's defaults. For `vrrp` and `bgp`, it models a script that makes a host give up the address when none of its backends responds. By default, those two kinds have no health check.",
  ),
  ttl: optional(
    duration,
    "For `dns`: the TTL of the record, for which the clients' resolvers cache an answer. external-dns's TTL in the manifests replaces the default. For `cloudLoadBalancer` on AWS: the TTL of its name, 60s by default.",
    ENTRY_POINT_DEFAULTS.ttl,
  ),
  prefer: optional(
    z.array(locationName).min(1),
    "For `dns`: centres, sites or clusters in the order in which all users are sent to them, as in an active-passive pair. Those that are not listed come last. Default: each user goes to the nearest healthy centre.",
  ),
  weights: optional(
    z.record(locationName, wholeNumber(0, 1_000_000)),
    "For `dns`, instead of `prefer`: divides the users among the healthy centres, sites or clusters, as in `{ main: 80, dr: 20 }`. Within each, they go to the nearest healthy centre. Those with weight 0 or without one get users only if all others are unhealthy (Route 53).",
  ),
  whenAllUnhealthy: optional(
    z.union(
      [
        z.enum(["failOpen", "noAddress"], { error: ALL_UNHEALTHY_EXPECTED }),
        z.strictObject({
          fallback: locationName.describe(
            "The centre, site or cluster that gets the users, whatever its health.",
          ),
        }),
      ],
      { error: ALL_UNHEALTHY_EXPECTED },
    ),
    "For `dns`: the answer if every centre fails its check. `failOpen`: the nearest or the preferred centre, as if all were healthy (Route 53). `noAddress`: none (k8gb). `{ fallback: CENTRE }`: that centre, site or cluster (Cloudflare's fallback pool).",
    "failOpen",
  ),
  failback: optional(
    oneOf(["automatic", "manual"]),
    "For `dns`: whether users return to a withdrawn centre as soon as it passes its checks, or only after an actor's `restoreTrafficTo`.",
    "automatic",
  ),
  stepsIncludeTtl: optional(
    flag,
    "For `dns`: whether the `duration` of `shiftTrafficFrom` and `restoreTrafficTo` includes the TTL. With `false`, or if the TTL is the longer of the two, users move during one TTL after the step. Default: `true`, and the challenge tries `false` as a doubt.",
  ),
  advert: optional(
    positiveDuration,
    "For `vrrp`: the interval between advertisements (keepalived `advert_int`). On `nodes`, a third of kube-vip's or Cilium's Lease replaces the default, and so does 3s with MetalLB's L2Advertisement.",
    ENTRY_POINT_DEFAULTS.advert,
  ),
  preempt: optional(
    flag,
    "For `vrrp`: whether a host with a higher priority takes the address back. `false` corresponds to keepalived's `nopreempt`.",
    true,
  ),
  followsEndpoints: optional(
    flag,
    "For `vrrp` and `bgp` on `nodes`: whether only nodes with a pod announce the address of a Service that has `externalTrafficPolicy: Local`, as with MetalLB and kube-vip's `svc_election`. Set `false` for keepalived or BIRD without a `check`, whose nodes without a pod drop the requests.",
    true,
  ),
  hold: optional(
    positiveDuration,
    "For `bgp`: the hold time, after which a silent peer's routes are withdrawn. On `nodes`, MetalLB's BGPPeer and BFDProfile replace the defaults of `hold` and `bfd`.",
    ENTRY_POINT_DEFAULTS.hold,
  ),
  bfd: optional(
    z.strictObject({
      interval: optional(
        positiveDuration,
        "The interval between BFD packets.",
        ENTRY_POINT_DEFAULTS.bfdInterval,
      ),
      multiplier: optional(
        wholeNumber(1, 255),
        "The number of missed BFD packets after which the session is down.",
        ENTRY_POINT_DEFAULTS.bfdMultiplier,
      ),
    }),
    "For `bgp`: detects failures with BFD. By default, only the hold timer detects them.",
  ),
  paths: optional(
    oneOf(["equal", "nearest"]),
    "For `bgp`: whether connections are spread equally over all hosts (ECMP) or go to the nearest host.",
    "equal",
  ),
  hostCapacity: optional(
    positiveRate,
    "For `vrrp`, `bgp`, `loadBalancer` and `nginx`: the highest request rate that one host can handle. Requests above it fail. Default: no limit.",
  ),
  to: optional(
    z.array(locationName).min(1),
    "For `loadBalancer` and `nginx`: the centres whose nodes are the backends. Default: the centre of each host.",
  ),
  redispatch: optional(
    flag,
    "For `loadBalancer`: whether a connection that fails on one node is retried on another (HAProxy `option redispatch`).",
    false,
  ),
  provider: optional(
    oneOf(CLOUD_PROVIDERS),
    "For `cloudLoadBalancer`, where it is required: the cloud provider.",
  ),
  type: optional(
    oneOf(["network", "application"]),
    "For `cloudLoadBalancer`: the provider's product. Default: `application` for the backends of an Ingress or HTTPRoute that the provider serves, and `network` for other Services.",
  ),
  targets: optional(
    oneOf(["nodes", "pods"]),
    "For `cloudLoadBalancer`: whether it sends to node ports or directly to pods. Default: from the annotations, or the product's default.",
  ),
  registration: optional(
    duration,
    "For `cloudLoadBalancer`: the time from a new node or Ready pod until its health checks begin. Default: an estimate for the product.",
  ),
  deregistration: optional(
    duration,
    "For `cloudLoadBalancer`: how long a removed target still gets new requests. This is not the time for draining open connections. Default: an estimate for the product.",
  ),
  readinessGate: optional(
    flag,
    "For `cloudLoadBalancer` with pods as targets: whether a new pod is Ready only when the load balancer uses it. Default: whether the manifests or the provider add such a gate.",
  ),
  crossZone: optional(
    flag,
    "For `cloudLoadBalancer` on AWS: whether each zone's address uses the targets of all zones. Default: from the annotations, or `false` for `network` and `true` for `application`.",
  ),
  workload: optional(
    z.string().min(1),
    "For `ingress`: the workload that runs the proxies, such as `deployment/ingress/nginx`. A Service must select its pods.",
  ),
  connectTimeout: optional(
    positiveDuration,
    "For `ingress`, `nginx` and a `loadBalancer` with `redispatch`: how long the proxy waits for an unresponsive backend before it tries the next one (`proxy_connect_timeout`, `timeout connect`). Clients without a `timeout` give up after 5 s. For `ingress`, it overrides the annotations of ingress-nginx.",
    `${ENTRY_POINT_DEFAULTS.connectTimeout} for ingress, ${ENTRY_POINT_DEFAULTS.passiveConnectTimeout} for nginx, no wait for loadBalancer`,
  ),
  tries: optional(
    wholeNumber(1, 100),
    "For `ingress`: the largest number of pods that one request is tried on (ingress-nginx proxy-next-upstream-tries). It overrides that annotation.",
    ENTRY_POINT_DEFAULTS.tries,
  ),
  topologyAware: optional(
    flag,
    "For `ingress`: whether the proxies follow a Service's `trafficDistribution` and topology hints (ingress-nginx `--enable-topology-aware-routing`).",
    false,
  ),
  ejection: optional(
    ejection,
    "For `ingress` and `nginx`: passive health checking, which ejects backends after failed requests. By default, nginx uses `max_fails` 1 and `fail_timeout` 10s, and ingress ejects nothing.",
  ),
});

export type EntryPointInput = z.infer<typeof entryPoint>;
