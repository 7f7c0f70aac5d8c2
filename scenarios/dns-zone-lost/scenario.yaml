# Question: all CoreDNS pods run in the zone that fails. What happens to a shop whose own pods are well
# spread, and does it help to spread CoreDNS too?
#
# For each page, the storefront calls the stock service by name, and half of those calls open a new
# connection. Zone a loses power after five minutes. The second policy adds two CoreDNS pods in the other
# zones.
#
# The first policy misses the RTO objective, so the exit code is 1.
apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata:
  name: dns-zone-lost
spec:
  seed: "dns"
  replications: 10
  warmUp: 2m
  horizon: 20m

  topology:
    sites:
      - name: region
        centres:
          - { name: a, nodePools: [{ name: web, count: 4, allocatable: { cpu: "4", memory: 16Gi } }] }
          - { name: b, nodePools: [{ name: web, count: 4, allocatable: { cpu: "4", memory: 16Gi } }] }
          - { name: c, nodePools: [{ name: web, count: 4, allocatable: { cpu: "4", memory: 16Gi } }] }

  controlPlane:
    etcd: { members: { a: 1, b: 1, c: 1 } }
    apiServers: { a: 1, b: 1, c: 1 }
    controllerManager: { instances: [b, c] }
    scheduler: { instances: [b, c] }

  network:
    dns: { lookups: 50% }
    entryPoints:
      - { name: shop.example, kind: dns, ttl: 30s }

  workload:
    manifests: [manifests]
    traffic:
      - { service: shop/storefront, from: { region: 90/s } }
    calls:
      - { from: deployment/shop/storefront, to: shop/stock, by: dns, retries: 1 }

  policies:
    - { name: one-zone, without: [deployment/kube-system/coredns-elsewhere] }
    - { name: all-zones }

  failures:
    - { name: zone-a-dark, kind: power, scope: { centre: a }, at: 5m }

  objectives:
    - { metric: rto, of: deployment/shop/storefront, atMost: 2m, over: worst }
