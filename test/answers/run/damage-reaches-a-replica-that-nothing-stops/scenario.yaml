apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: shop }
spec:
  extends: ../../common/damaged-database.yaml
  horizon: 10m
  actors: []
  workload: { traffic: [] }
  failures:
    - { name: wrong-delete, kind: dataDamage, scope: { data: statefulset/default/db }, at: 2m, unnoticedFor: 20m }
  data:
    - of: statefulset/default/db
      writes: 10/s
      delayedReplica: { in: b, delay: 1h, restore: 5m }
  objectives:
    - { metric: rpo, of: statefulset/default/db, atMost: 30m, over: worst }
