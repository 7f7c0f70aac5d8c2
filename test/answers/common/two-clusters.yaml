# The main cluster is in the city. A standby cluster has a copy of the database, and a runbook promotes it.
apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: standby }
spec:
  extends: patroni.yaml
  clusters:
    - { name: main, centres: [city] }
    - { name: dr, centres: [far] }
  controlPlane: { etcd: null, managed: true }
  horizon: 25m
  network:
    entryPoints:
      - { name: gslb, kind: dns, prefer: [main], ttl: 60s, check: { every: 10s, failures: 3, service: default/web } }
  applications: { rules: [{ of: statefulset/default/db, primaryIn: null }] }
  data: [{ of: statefulset/default/db, acrossClusters: { mode: async, lag: 5s } }]
  failures: [{ $patch: replace }, { name: city-lost, kind: power, scope: { site: city }, at: 3m }]
  actors:
    - name: disaster
      when: { unreachable: { location: city, for: 2m } }
      after: 5m
      do:
        - { fence: { of: statefulset/default/db, in: main } }
        - { promoteReplica: { of: statefulset/default/db, in: dr }, duration: 2m }
  objectives:
    - { $patch: replace }
    - { metric: rto, of: deployment/default/web, atMost: 15m, over: worst }
    - { metric: rpo, of: statefulset/default/db, atMost: 30s, over: worst }
