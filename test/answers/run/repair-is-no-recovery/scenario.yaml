apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: bank }
spec:
  extends: ../../common/bank.yaml
  failures:
    - { name: link, kind: linkDown, scope: { between: [a, c] }, for: 90s, at: 1m, separateRuns: true }
    - { name: b-lost, kind: power, scope: { centre: b }, at: 1m, separateRuns: true }
  objectives:
    - { metric: rpo, of: statefulset/default/db, atMost: 5s }
    - { metric: rto, of: statefulset/default/db, atMost: 5m }
