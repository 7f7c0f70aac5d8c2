# Question: the remote cluster runs everything at a quarter of its size. How long does it take to promote its database?
apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: warm-standby }
spec:
  replications: 4
  warmUp: 3m
  horizon: 45m
  topology:
    currency: EUR
    sites:
      - name: city
        centres:
          - { name: a, nodePools: [&app { name: app, count: 3, price: 0.4, allocatable: { cpu: "8", memory: 32Gi } }] }
          - { name: b, nodePools: [*app] }
      - name: remote
        centres:
          - { name: far, nodePools: [{ <<: *app, count: 2 }] }
  controlPlane: { price: 0.2 }
  clusters:
    - { name: main, centres: [city] }
    - { name: dr, centres: [far], replicas: 25% }
  network:
    entryPoints:
      - name: gslb
        kind: dns
        prefer: [main]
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
      acrossClusters: { mode: async, lag: 5s }
  failures:
    - { name: city-lost, kind: power, scope: { site: city }, at: 5m }
  actors:
    - name: disaster
      when: { unreachable: { location: city, for: 2m } }
      after: 5m
      do:
        - { fence: { of: statefulset/shop/pg, in: main } }
        - { scaleUp: dr }
        - { promoteReplica: { of: statefulset/shop/pg, in: dr }, duration: 2m }
        - { addNodes: { like: far-app-0, count: 1 }, cluster: dr, duration: 20m }
  objectives:
    - { metric: rto, of: deployment/shop/portal, atMost: 1h, over: worst, under: { site: city } }
    - { metric: rpo, of: statefulset/shop/pg, atMost: 1m, over: worst, under: { site: city } }
