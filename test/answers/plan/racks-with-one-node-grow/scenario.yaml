apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: shop }
spec:
  replications: 1
  warmUp: 2m
  horizon: 15m
  controlPlane: { managed: true }
  topology:
    sites:
      - name: city
        centres:
          - { name: a, racks: 3, nodePools: [{ name: app, count: 3, allocatable: { cpu: "4", memory: 16Gi } }] }
  objectives: [{ metric: rto, of: deployment/default/web, atMost: 8m, under: fire }]
  failures: [{ name: fire, kind: power, scope: { eachRack: true }, at: 3m, separateRuns: true }]
  workload:
    traffic: [{ service: default/web, from: { city: 5/s } }]
    objects:
      - { apiVersion: v1, kind: Service, metadata: { name: web }, spec: { selector: { app: web }, ports: [{ port: 80 }] } }
      - apiVersion: apps/v1
        kind: Deployment
        metadata: { name: web }
        spec:
          replicas: 10
          selector: { matchLabels: { app: web } }
          template:
            metadata: { labels: { app: web } }
            spec: { containers: [{ name: web, image: web, resources: { requests: { cpu: "2" } } }] }
