apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: shop }
spec:
  extends: ../../common/damaged-database.yaml
  failures:
    - { name: wrong-delete, kind: dataDamage, scope: { data: statefulset/default/db }, at: 2m, unnoticedFor: 20m }
  data:
    - of: statefulset/default/db
      writes: 10/s
      backup:
        - { every: 1h, in: a, restore: 15m, retention: 2d }
        - { every: 24h, in: b, restore: 50m, retention: 7d, pointInTime: { archiveEvery: 5m, replay: 40m } }
  objectives:
    - { metric: rto, of: statefulset/default/db, atMost: 30m, over: worst }
    - { metric: rpo, of: statefulset/default/db, atMost: 2h, over: worst }
