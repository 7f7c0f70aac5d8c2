apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: small }
spec:
  extends: ../../common/three-nodes.yaml
  objectives: [{ metric: fullCapacity, of: deployment/default/web, atMost: 2h }]
  workload:
    objects: [{ apiVersion: apps/v1, kind: Deployment, metadata: { name: web }, spec: { replicas: 0 } }]
