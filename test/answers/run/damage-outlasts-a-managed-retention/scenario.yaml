apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: shop }
spec:
  extends: ../../common/damaged-database.yaml
  horizon: 1h
  external: [{ name: invoices, preset: rds-multi-az, centres: [a, b] }]
  workload:
    calls: [{ from: statefulset/default/db, to: default/invoices }]
  actors:
    - name: restore
      when: { dataDamaged: { of: external/invoices } }
      after: 10m
      do: [{ restoreData: { of: external/invoices, in: a } }]
  failures:
    - { name: month, kind: dataDamage, scope: { data: external/invoices }, at: 2m, unnoticedFor: 30d, separateRuns: true }
    - { name: quarter, kind: dataDamage, scope: { data: external/invoices }, at: 2m, unnoticedFor: 90d, separateRuns: true }
  data:
    - of: external/invoices
      writes: 1/s
      backup: { every: 24h, in: b, restore: 20m, retention: 7d, pointInTime: { archiveEvery: 5m, replay: 5m } }
  objectives:
    - { metric: rpo, of: external/invoices, atMost: 100d, over: worst }
