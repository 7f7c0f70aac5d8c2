apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: two }
spec:
  extends: ../../common/three-zones.yaml
  workload:
    overrides: [{ of: deployment/default/web, replicas: 2 }]
  failures:
    - { name: a-lost, kind: power, scope: { zone: a }, at: 2m }
    - { name: b-lost, kind: power, scope: { zone: b }, at: 3m }
  objectives: [{ metric: rto, of: deployment/default/web, atMost: 9m, over: worst }]
