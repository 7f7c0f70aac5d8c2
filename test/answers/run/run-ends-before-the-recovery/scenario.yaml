apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: shop }
spec:
  extends: ../../common/three-zones.yaml
  horizon: 5m
  workload:
    objects:
      - apiVersion: apps/v1
        kind: Deployment
        metadata: { name: web }
        spec:
          replicas: 1
  failures: [{ name: node-lost, kind: power, scope: { nodeOf: deployment/default/web }, at: 2m }]
  objectives: [{ metric: rto, of: deployment/default/web, atMost: 7m, over: worst }]
