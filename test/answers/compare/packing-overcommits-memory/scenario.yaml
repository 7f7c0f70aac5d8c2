apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: memory }
spec:
  horizon: 3m
  warmUp: 0s
  replications: 2
  topology:
    sites: [{ name: s, centres: [{ name: a, nodePools: [{ name: w, count: 3, allocatable: { cpu: "4", memory: 8Gi } }] }] }]
  controlPlane: { managed: true }
  policies: [default, BestFit]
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
            spec: { containers: [{ name: main, image: "web:1", resources: { requests: { cpu: 100m, memory: 100Mi }, limits: { memory: 3Gi } } }] }
    load: [{ of: deployment/default/web, memory: 2Gi }]
