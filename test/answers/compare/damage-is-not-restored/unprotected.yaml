apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: unprotected }
spec:
  extends: ../../common/damaged-database.yaml
  horizon: 1h
  failures:
    - { name: ransomware, kind: dataDamage, scope: { data: statefulset/default/db }, at: 2m, destroysBackups: true }
  data:
    - { of: statefulset/default/db, writes: 10/s, backup: { every: 1h, in: b, restore: 30m, retention: 7d, protected: false } }
  objectives:
    - { metric: rto, of: statefulset/default/db, atMost: 1h, over: worst }
    - { metric: rpo, of: statefulset/default/db, atMost: 2h, over: worst }
