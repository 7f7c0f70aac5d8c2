apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: shop }
spec:
  extends: ../../common/damaged-database.yaml
  horizon: 1h
  external: [{ name: invoices, preset: rds-multi-az, centres: [a, b] }]
  workload:
    calls: [{ from: statefulset/default/db, to: default/invoices }]
  failures:
    - { name: ransomware, kind: dataDamage, scope: { data: statefulset/default/db }, at: 2m, unnoticedFor: 20m, destroysBackups: true, separateRuns: true }
    - { name: wrong-delete, kind: dataDamage, scope: { data: statefulset/default/db }, at: 2m, unnoticedFor: 20m, separateRuns: true }
  data:
    - of: statefulset/default/db
      writes: 10/s
      backup: { every: 1h, in: b, restore: 30m, retention: 7d, protected: false }
    - { of: external/invoices, writes: 1/s }
  objectives:
    - { metric: rto, of: statefulset/default/db, atMost: 1h, over: worst }
    - { metric: rpo, of: "*", atMost: 2h, over: worst }
