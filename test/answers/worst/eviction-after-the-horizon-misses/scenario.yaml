apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: small }
spec:
  extends: ../../common/three-nodes.yaml
  horizon: 4m
  topology:
    sites:
      - name: here
        centres: [{ name: two, nodePools: [{ name: web, count: 1, allocatable: { cpu: "4", memory: 8Gi } }] }]
  objectives: [{ metric: fullCapacity, of: deployment/default/web, atMost: 5m }]
  workload:
    objects: [{ apiVersion: apps/v1, kind: Deployment, metadata: { name: web }, spec: { replicas: 4 } }]
