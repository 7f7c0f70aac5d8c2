apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: shop }
spec:
  replications: 1
  warmUp: 40s
  horizon: 3m
  controlPlane: { managed: true }
  topology:
    regions:
      - name: region
        zones:
          - { name: a, nodePools: &pools [{ name: apps, count: 1, allocatable: { cpu: "4", memory: 8Gi } }] }
          - { name: b, nodePools: *pools }
  workload:
    manifests: [app.yaml]
    traffic:
      - { service: web, from: { region: 10/s }, inCluster: true }
      - { service: api, from: { region: 10/s }, inCluster: true }
  failures: [{ name: a-lost, kind: power, scope: { zone: a }, at: 1m }]
  objectives: [{ metric: rto, of: "*", atMost: 75s, over: worst }]
