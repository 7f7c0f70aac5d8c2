apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: small }
spec:
  replications: 1
  horizon: 1m
  controlPlane: { mode: ideal }
  topology: { sites: [{ name: s, centres: [{ name: a, nodePools: [{ name: w, count: 4, allocatable: { cpu: "8", memory: 32Gi } }] }] }] }
  policies:
    - { name: low, plugin: TargetLoadPacking, args: { targetUtilization: 1 } }
    - { name: high, plugin: TargetLoadPacking, args: { targetUtilization: 100 } }
    - { name: NodeResourcesFit, args: { scoringStrategy: { type: MostAllocated } } }
  workload:
    objects:
      - apiVersion: apps/v1
        kind: Deployment
        metadata: { name: web }
        spec:
          replicas: 8
          selector: { matchLabels: { app: web } }
          template:
            metadata: { labels: { app: web } }
            spec: { containers: [{ name: main, image: "web:1", resources: { requests: { cpu: "1", memory: 256Mi } } }] }
