# Question: both clusters serve users and write to the one primary, which moves by itself. What do the users notice?
# The automation cannot tell a lost city from one that is cut off, and then there are two primaries.
apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: active-active }
spec:
  replications: 4
  warmUp: 3m
  horizon: 15m
  topology:
    currency: EUR
    sites:
      - name: city
        centres:
          - { name: a, nodePools: [&app { name: app, count: 3, price: 0.4, allocatable: { cpu: "8", memory: 32Gi } }] }
          - { name: b, nodePools: [*app] }
      - name: remote
        centres:
          - { name: far, nodePools: [*app] }
  controlPlane: { price: 0.2 }
  clusters:
    - { name: main, centres: [city] }
    - { name: remote, centres: [far] }
  network:
    globalServices: [shop/pg]
    entryPoints:
      - name: gslb
        kind: dns
        weights: { main: 1, remote: 1 }
        ttl: 60s
        check: { every: 10s, failures: 3, service: shop/portal }
  workload:
    manifests: [manifests/shop.yaml]
    traffic: [{ service: shop/portal, from: { city: 100/s } }]
    calls: [{ from: deployment/shop/portal, to: shop/pg }]
    timings: [{ of: deployment/shop/portal, ready: 90s }]
  applications:
    rules: [{ of: statefulset/shop/pg, profile: patroni }]
  data:
    - of: statefulset/shop/pg
      writes: 150/s
      acrossClusters: { mode: async, lag: 5s, promoteAfter: 30s }
  failures:
    - { name: city-lost, kind: power, scope: { site: city }, at: 5m }
  objectives:
    - { metric: rto, of: deployment/shop/portal, atMost: 1h, over: worst, under: { site: city } }
    - { metric: rpo, of: statefulset/shop/pg, atMost: 1m, over: worst, under: { site: city } }
