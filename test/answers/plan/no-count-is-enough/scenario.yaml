apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: shop }
spec:
  replications: 1
  horizon: 1m
  controlPlane: { mode: ideal }
  topology: { sites: [{ name: s, centres: [{ name: a, nodePools: [{ name: web, count: 2, allocatable: { cpu: "4", memory: 32Gi } }] }] }] }
  workload:
    objects: [{ apiVersion: v1, kind: Pod, metadata: { name: p }, spec: { nodeSelector: { disk: ssd }, containers: [{ name: c, image: i }] } }]
  objectives: [{ metric: podsPendingAtEnd, atMost: 0 }]
  plan: { pool: a/web, min: 1, max: 30 }
