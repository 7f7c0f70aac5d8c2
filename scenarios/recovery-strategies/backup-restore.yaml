# Question: the remote centre has only backups and an empty cluster. How long does it take to restore the shop there?
apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: backup-restore }
spec:
  replications: 4
  warmUp: 3m
  horizon: 4h
  topology:
    currency: EUR
    sites:
      - name: city
        centres:
          - { name: a, nodePools: [&app { name: app, count: 3, price: 0.4, allocatable: { cpu: "8", memory: 32Gi } }] }
          - { name: b, nodePools: [*app] }
      - name: remote
        centres:
          - { name: far, nodePools: [{ <<: *app, count: 1 }] }
  controlPlane: { price: 0.2 }
  clusters:
    - { name: main, centres: [city] }
    - { name: dr, centres: [far], replicas: { deployment/shop/portal: 0, statefulset/shop/pg: 0 } }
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
      acrossClusters: { mode: none }
      backup: { every: 1h, in: far, restore: 2h }
  failures:
    - { name: city-lost, kind: power, scope: { site: city }, at: 5m }
  actors:
    - name: disaster
      when: { unreachable: { location: city, for: 5m } }
      after: 25m
      do:
        - { fence: { of: statefulset/shop/pg, in: main } }
        - { addNodes: { like: far-app-0, count: 2 }, cluster: dr, duration: 20m }
        - { scaleUp: dr }
        - { restoreData: { of: statefulset/shop/pg, in: dr } }
  objectives:
    - { metric: rto, of: deployment/shop/portal, atMost: 1h, over: worst, under: { site: city } }
    - { metric: rpo, of: statefulset/shop/pg, atMost: 1m, over: worst, under: { site: city } }
