apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: shop }
spec:
  extends: ../../common/damaged-database.yaml
  horizon: 30m
  storage: [{ class: disks, zones: [a, b] }]
  failures:
    - { name: wrong-delete, kind: dataDamage, scope: { data: storageclass/disks }, at: 2m, unnoticedFor: 20m }
  data:
    - { of: storageclass/disks, writes: 10/s, backup: { every: 30m, in: b, restore: 5m, retention: 2d } }
  actors:
    - name: restore
      when: { dataDamaged: { of: storageclass/disks } }
      after: 5m
      do: [{ restoreData: { of: storageclass/disks, in: a } }]
  objectives:
    - { metric: rto, of: statefulset/default/db, atMost: 15m, over: worst }
    - { metric: rpo, of: statefulset/default/db, atMost: 1h, over: worst }
