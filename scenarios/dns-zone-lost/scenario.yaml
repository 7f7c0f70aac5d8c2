# Question: all pods of CoreDNS stand in the zone that is lost. What becomes of a shop whose own pods are spread well?
#
# The storefront asks the stock service for each page, by name, on a new connection in half of the cases. Zone a goes dark five minutes
# in. The second policy is the same cluster with two more CoreDNS pods in the other zones.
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
    - { metric: availability, of: service/shop/storefront, atLeast: 60% }
