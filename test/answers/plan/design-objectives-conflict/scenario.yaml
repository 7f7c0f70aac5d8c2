apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: shop }
spec:
  replications: 1
  warmUp: 1m
  horizon: 8m
  topology:
    sites:
      - name: city
        centres: [{ name: a, nodePools: [{ name: app, count: 1, price: 1, allocatable: { cpu: "4", memory: 16Gi } }] }]
      - name: remote
        centres: [{ name: far }]
    links: [{ between: [a, far], oneWay: 9ms }]
  controlPlane: { price: 0.1, etcd: { members: { a: 3 } } }
  applications: { rules: [{ of: statefulset/default/pg, profile: patroni, replication: { mode: async, lag: 5s } }] }
  data: [{ of: statefulset/default/pg, writes: 10/s }]
  objectives:
    - { metric: rpo, of: statefulset/default/pg, atMost: 1d, over: worst, under: { site: city } }
    - { metric: rpo, of: statefulset/default/pg, atMost: 0s, over: worst, under: { site: city } }
    - { metric: writeLatency, of: statefulset/default/pg, atMost: 5ms, over: worst }
  plan: { layouts: { only: [stretched], etcd: [{ a: 2, far: 1 }], times: { decide: 1m, restoreEtcd: 1m, promote: 1m } } }
  workload:
    traffic: [{ service: default/pg, from: { city: 10/s } }]
    objects:
      - apiVersion: apps/v1
        kind: StatefulSet
        metadata: { name: pg }
        spec:
          replicas: 2
          serviceName: pg
          selector: { matchLabels: { app: pg } }
          template:
            metadata: { labels: { app: pg } }
            spec: { containers: [{ name: main, image: spilo, resources: { requests: { cpu: "1" } } }] }
      - { apiVersion: v1, kind: Service, metadata: { name: pg }, spec: { selector: { app: pg, spilo-role: master }, ports: [{ port: 5432 }] } }
