apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: rate }
spec:
  horizon: 15m
  replications: 1
  controlPlane: { managed: true }
  topology:
    regions:
      - name: region
        zones:
          - { name: a, nodePools: [{ name: apps, count: 2, allocatable: { cpu: "8", memory: 32Gi } }] }
  workload:
    objects:
      - apiVersion: apps/v1
        kind: Deployment
        metadata: { name: web }
        spec:
          replicas: 6
          selector: { matchLabels: { app: web } }
          template:
            metadata: { labels: { app: web } }
            spec:
              containers: [{ name: main, image: web, resources: { requests: { cpu: "1" } } }]
      - apiVersion: v1
        kind: Service
        metadata: { name: web }
        spec: { selector: { app: web }, ports: [{ port: 80 }] }
    traffic: [{ service: default/web, from: { a: 100/s } }]
  objectives:
    - { metric: availability, of: service/default/web, atLeast: 97.7% }
