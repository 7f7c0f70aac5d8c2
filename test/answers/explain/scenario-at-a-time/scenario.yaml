apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: full }
spec:
  horizon: 1m
  controlPlane: { mode: ideal }
  topology:
    sites: [{ name: s, centres: [{ name: a, nodePools: [{ name: w, count: 3, allocatable: { cpu: "4", memory: 8Gi } }] }] }]
  workload:
    objects:
      - apiVersion: apps/v1
        kind: Deployment
        metadata: { name: web }
        spec:
          replicas: 15
          selector: { matchLabels: { app: web } }
          template:
            metadata: { labels: { app: web } }
            spec: { containers: [{ name: main, image: "web:1", resources: { requests: { cpu: "1" } } }] }
