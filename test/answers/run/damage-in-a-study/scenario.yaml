apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: shop }
spec:
  extends: ../../common/damaged-database.yaml
  failures:
    - { name: wrong-delete, kind: dataDamage, scope: { data: statefulset/default/db }, at: 2m, unnoticedFor: 10d }
  data:
    - { of: statefulset/default/db, writes: 10/s, backup: { every: 24h, in: b, restore: 30m, retention: 7d } }
