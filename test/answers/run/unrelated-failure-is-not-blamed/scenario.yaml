apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: shop }
spec:
  replications: 1
  warmUp: 2m
  horizon: 20m
  controlPlane: { managed: true }
  topology:
    sites:
      - name: r
        centres:
          - { name: a, nodePools: [{ name: app, count: 2, allocatable: { cpu: "8", memory: 32Gi } }] }
          - { name: b, nodePools: [{ name: app, count: 2, allocatable: { cpu: "8", memory: 32Gi } }] }
          - { name: c, nodePools: [{ name: spare, count: 1, allocatable: { cpu: 10m, memory: 32Gi } }] }
  workload:
    traffic: [{ service: default/web, from: { r: 10/s }, inCluster: true }]
    objects:
      - apiVersion: apps/v1
        kind: Deployment
        metadata: { name: web }
        spec:
          replicas: 1
          selector: { matchLabels: { app: web } }
          template:
            metadata: { labels: { app: web } }
            spec:
              containers: [{ name: web, image: registry.example/web:1, resources: { requests: { cpu: "1" } } }]
      - { apiVersion: v1, kind: Service, metadata: { name: web }, spec: { selector: { app: web }, ports: [{ port: 80 }] } }
  failures:
    - { name: real, kind: power, scope: { nodeOf: deployment/default/web }, at: 5m }
    - { name: idle, kind: power, scope: { node: c-spare-0 }, at: 272s }
  objectives: [{ metric: rto, of: deployment/default/web, atMost: 7m }]
