apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: two-centres }
spec:
  replications: 1
  warmUp: 1m
  horizon: 12m
  controlPlane: { managed: true }
  topology:
    sites:
      - name: metro
        centres:
          - { name: a, nodePools: [{ name: w, count: 2, allocatable: { cpu: "4", memory: 8Gi } }] }
          - { name: b, nodePools: [{ name: w, count: 2, allocatable: { cpu: "4", memory: 8Gi } }] }
  workload:
    objects:
      - apiVersion: apps/v1
        kind: Deployment
        metadata: { name: web }
        spec:
          replicas: 4
          selector: { matchLabels: { app: web } }
          template:
            metadata: { labels: { app: web } }
            spec: { containers: [{ name: main, image: "web:1", resources: { requests: { cpu: "1" } } }] }
      - { apiVersion: v1, kind: Service, metadata: { name: web }, spec: { selector: { app: web }, ports: [{ port: 80 }] } }
    traffic: [{ service: web, from: { metro: 10/s } }]
  failures: [{ name: centre-lost, kind: power, scope: { centre: a }, at: 2m }]
  objectives: [{ metric: rto, of: deployment/default/web, atMost: 10m }]
