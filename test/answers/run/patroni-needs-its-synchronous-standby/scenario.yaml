apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: shop }
spec:
  warmUp: 1m
  horizon: 8m
  replications: 1
  controlPlane: { managed: true }
  topology:
    sites:
      - name: city
        centres:
          - { name: a, nodePools: [{ name: app, count: 1, price: 1, allocatable: { cpu: "8", memory: 32Gi } }] }
          - { name: b, nodePools: [{ name: app, count: 1, price: 1, allocatable: { cpu: "8", memory: 32Gi } }] }
      - name: remote
        centres:
          - { name: far, nodePools: [{ name: app, count: 1, price: 1, allocatable: { cpu: "8", memory: 32Gi } }] }
  workload:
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
              containers: [{ name: main, image: "registry.example/web:1", resources: { requests: { cpu: "1", memory: 1Gi } } }]
      - { apiVersion: v1, kind: Service, metadata: { name: web }, spec: { selector: { app: web }, ports: [{ port: 80 }] } }
      - apiVersion: apps/v1
        kind: StatefulSet
        metadata: { name: pg }
        spec:
          replicas: 3
          serviceName: pg
          selector: { matchLabels: { app: pg } }
          template:
            metadata: { labels: { app: pg } }
            spec:
              topologySpreadConstraints: [{ maxSkew: 1, topologyKey: topology.kubernetes.io/zone, whenUnsatisfiable: DoNotSchedule, labelSelector: { matchLabels: { app: pg } } }]
              containers: [{ name: main, image: "registry.example/pg:1", resources: { requests: { cpu: "500m", memory: 1Gi } } }]
      - { apiVersion: v1, kind: Service, metadata: { name: pg }, spec: { selector: { app: pg, spilo-role: master }, ports: [{ port: 80 }] } }
    traffic: [{ service: default/web, from: { city: 100/s } }]
    calls: [{ from: deployment/default/web, to: default/pg }]
  applications:
    rules:
      - { of: statefulset/default/pg, profile: patroni, primaryIn: [a], replication: { mode: semiSync, lag: 5s } }
  data: [{ of: statefulset/default/pg, writes: 50/s }]
  failures:
    - { name: city-lost, kind: power, scope: { site: city }, at: 2m, separateRuns: true }
  objectives:
    - { metric: rto, of: deployment/default/web, atMost: 5m, over: worst }
