# Question: after a wrong DELETE or ransomware, when is a shop back, and what is lost?
#
# PostgreSQL has a replica in each of three centres, and all of them copy the damage. Only the backups help: a daily one
# with its archived log, and a weekly one that is kept offline.
#
# By hand:        RTO                                                   RPO
#   wrong-delete  30m to decide + 40m to restore + 15m to replay        the 20m until the notice
#   ransomware    30m to decide + 3h to restore the offline backup      2d until the notice + 7d between backups
apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata:
  name: damaged-data
spec:
  seed: "damage"
  replications: 2
  warmUp: 3m
  horizon: 5h

  topology:
    sites:
      - name: city
        centres:
          - { name: a, nodePools: &pools [{ name: nodes, count: 1, allocatable: { cpu: "8", memory: 32Gi } }] }
          - { name: b, nodePools: *pools }
      - name: remote
        centres:
          - { name: far, nodePools: *pools }
  controlPlane: { managed: true }

  workload:
    manifests: [manifests]
    traffic:
      - { service: shop/web, from: { city: 40/s } }
    calls:
      - { from: deployment/shop/web, to: shop/pg }
  applications:
    rules:
      - { of: statefulset/shop/pg, profile: patroni, primaryIn: [a, b], replication: { mode: sync, lag: 2s } }
  data:
    - of: statefulset/shop/pg
      writes: 40/s
      size: 200GB
      copyRate: 1Gbit/s
      backup:
        - { every: 24h, in: b, restore: 40m, retention: 14d, protected: false, pointInTime: { archiveEvery: 5m, replay: 15m } }
        - { every: 7d, in: far, restore: 3h, retention: 90d, protected: true }

  failures:
    - { name: wrong-delete, kind: dataDamage, scope: { data: statefulset/shop/pg }, at: 5m, unnoticedFor: 20m, separateRuns: true }
    - { name: ransomware, kind: dataDamage, scope: { data: statefulset/shop/pg }, at: 5m, unnoticedFor: 2d, destroysBackups: true, separateRuns: true }
  actors:
    - name: restore
      when: { dataDamaged: { of: statefulset/shop/pg } }
      after: 30m
      do:
        - restoreData: { of: statefulset/shop/pg, in: city }
        # Writes would otherwise wait for 27m more, until a replica has copied the 200 GB.
        - relaxReplication: { of: statefulset/shop/pg }
        - rebuildReplica: { of: statefulset/shop/pg, in: city }
        - restoreReplication: { of: statefulset/shop/pg }

  objectives:
    - { metric: rto, of: deployment/shop/web, atMost: 4h, over: worst }
    - { metric: rpo, of: statefulset/shop/pg, atMost: 1h, over: worst, under: wrong-delete }
    - { metric: rpo, of: statefulset/shop/pg, atMost: 4d, over: worst, under: ransomware }
