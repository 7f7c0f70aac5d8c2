# etcd, web and an asynchronous Patroni cluster have one member in each of three centres. Centre a loses its power.
apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: shop }
spec:
  replications: 1
  warmUp: 2m
  horizon: 15m
  controlPlane: { etcd: { members: { a: 1, b: 1, far: 1 } } }
  topology:
    sites:
      - name: city
        centres:
          - { name: a, nodePools: [{ name: app, count: 1, allocatable: { cpu: "8", memory: 32Gi } }] }
          - { name: b, nodePools: [{ name: app, count: 1, allocatable: { cpu: "8", memory: 32Gi } }] }
      - name: remote
        centres:
          - { name: far, nodePools: [{ name: app, count: 1, allocatable: { cpu: "8", memory: 32Gi } }] }
    links:
      - { between: [a, b], oneWay: 500us }
      - { between: [a, far], oneWay: 5ms }
      - { between: [b, far], oneWay: 5ms }
    routing: { protocol: bgp, bfd: { interval: 300ms, multiplier: 3 } }
  failures: [{ name: a-lost, kind: power, scope: { centre: a }, at: 3m }]
  applications: { rules: [{ of: statefulset/default/db, profile: patroni, primaryIn: [a], replication: { mode: async, lag: 2s } }] }
  data: [{ of: statefulset/default/db, writes: 50/s }]
  objectives:
    - { metric: rto, of: deployment/default/web, atMost: 3m, over: worst }
    - { metric: rpo, of: statefulset/default/db, atMost: 30s, over: worst }
  workload:
    traffic: [{ service: default/web, from: { city: 10/s } }]
    calls: [{ from: deployment/default/web, to: default/db }]
    objects:
      - apiVersion: apps/v1
        kind: Deployment
        metadata: { name: web }
        spec:
          replicas: 3
          selector: { matchLabels: { app: web } }
          template:
            metadata: { labels: { app: web } }
            spec:
              topologySpreadConstraints:
                - { maxSkew: 1, topologyKey: topology.kubernetes.io/zone, whenUnsatisfiable: ScheduleAnyway, labelSelector: { matchLabels: { app: web } } }
              containers: [{ name: main, image: registry.example/app:1, resources: { requests: { cpu: "1" } } }]
      - { apiVersion: v1, kind: Service, metadata: { name: web }, spec: { selector: { app: web }, ports: [{ port: 80 }] } }
      - apiVersion: apps/v1
        kind: StatefulSet
        metadata: { name: db }
        spec:
          serviceName: db
          replicas: 3
          selector: { matchLabels: { app: db } }
          template:
            metadata: { labels: { app: db } }
            spec:
              topologySpreadConstraints:
                - { maxSkew: 1, topologyKey: topology.kubernetes.io/zone, whenUnsatisfiable: DoNotSchedule, labelSelector: { matchLabels: { app: db } } }
              containers: [{ name: main, image: registry.example/app:1, resources: { requests: { cpu: "1" } } }]
      - { apiVersion: v1, kind: Service, metadata: { name: db }, spec: { selector: { app: db }, ports: [{ port: 80 }] } }
