apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: shop }
spec:
  replications: 1
  horizon: 20m
  topology: { sites: [{ name: lab, centres: [{ name: dc, nodePools: [{ name: w, count: 3, allocatable: { cpu: "8", memory: 16Gi } }] }] }] }
  kubelet: { shutdownGracePeriod: 30s }
  workload:
    objects:
      - apiVersion: apps/v1
        kind: Deployment
        metadata: { name: gw }
        spec:
          replicas: 1
          selector: { matchLabels: { app: gw } }
          template:
            metadata: { labels: { app: gw } }
            spec: { containers: [{ name: a, image: "example.com/gw:1", resources: { requests: { cpu: 500m, memory: 256Mi } } }] }
      - { apiVersion: policy/v1, kind: PodDisruptionBudget, metadata: { name: gw }, spec: { minAvailable: 1, selector: { matchLabels: { app: gw } } } }
  failures:
    - { kind: drain, scope: { nodeOf: deployment/default/gw }, at: 5m }
