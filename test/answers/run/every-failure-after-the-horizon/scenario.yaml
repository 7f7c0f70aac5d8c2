apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: bank }
spec:
  extends: ../../common/bank.yaml
  failures:
    - { name: b-lost, kind: power, scope: { centre: b }, at: 9m, separateRuns: true }
    - { name: metro-lost, kind: power, scope: { site: metro }, at: 9m, separateRuns: true }
  objectives:
    - { metric: rpo, of: statefulset/default/db, atMost: 5s }
    - { metric: rto, of: statefulset/default/db, atMost: 5m }
