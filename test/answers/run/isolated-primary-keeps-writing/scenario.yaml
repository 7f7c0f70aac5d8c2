apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: shop }
spec:
  horizon: 15m
  warmUp: 2m
  replications: 1
  topology:
    regions:
    - name: home
      zones:
      - { name: a, nodePools: [{ name: w, count: 1, allocatable: { cpu: "4", memory: 16Gi } }] }
      - { name: b, nodePools: [{ name: w, count: 1, allocatable: { cpu: "4", memory: 16Gi } }] }
      - { name: c, nodePools: [{ name: w, count: 1, allocatable: { cpu: "4", memory: 16Gi } }] }
  workload:
    manifests: [app.yaml]
    traffic: [{ service: default/pg-rw, from: { home: 90/s }, inCluster: true, keepAliveFraction: 1 }]
  applications: { rules: [{ of: statefulset/default/pg, primaryIn: [a] }] }
  data: [{ of: statefulset/default/pg, writes: 90/s }]
  failures: [{ kind: isolate, scope: { zone: a }, at: 3m, for: 5m }]
  objectives: [{ metric: rpo, of: statefulset/default/pg, atMost: 1m, over: worst }]
