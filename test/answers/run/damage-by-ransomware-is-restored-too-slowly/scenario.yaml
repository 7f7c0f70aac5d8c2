apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: shop }
spec:
  extends: ../../common/damaged-database.yaml
  failures:
    - { name: ransomware, kind: dataDamage, scope: { data: statefulset/default/db }, at: 2m, unnoticedFor: 20m, destroysBackups: true }
  data:
    - of: statefulset/default/db
      writes: 10/s
      backup:
        { every: 24h, in: b, restore: 50m, retention: 7d, protected: true, pointInTime: { archiveEvery: 5m, replay: 40m } }
  objectives:
    - { metric: rto, of: statefulset/default/db, atMost: 1h, over: worst }
    - { metric: rpo, of: statefulset/default/db, atMost: 30m, over: worst }
