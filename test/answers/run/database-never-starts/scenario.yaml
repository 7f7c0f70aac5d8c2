apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: bank }
spec:
  extends: ../../common/bank.yaml
  failures:
    - { name: a-lost, kind: power, scope: { centre: a }, at: 1m, separateRuns: true }
  objectives:
    - { metric: rpo, of: statefulset/default/db, atMost: 5s }
    - { metric: rto, of: statefulset/default/db, atMost: 5m }
  workload:
    objects:
      - apiVersion: apps/v1
        kind: StatefulSet
        metadata: { name: db }
        spec: { template: { spec: { containers: [{ name: db, resources: { requests: { cpu: "64" } } }] } } }
