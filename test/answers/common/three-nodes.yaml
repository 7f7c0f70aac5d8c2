# Three nodes of 4 CPUs in one centre, and three pods of 1 CPU.
apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: small }
spec:
  seed: cli
  replications: 2
  horizon: 1m
  controlPlane: { managed: true }
  topology:
    sites:
      - name: here
        centres: [{ name: one, nodePools: [{ name: web, count: 3, allocatable: { cpu: "4", memory: 8Gi } }] }]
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
            spec: { containers: [{ name: main, image: "web:1", resources: { requests: { cpu: "1", memory: 256Mi } } }] }
