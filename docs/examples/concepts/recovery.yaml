apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: recovery }
spec:
  replications: 1
  horizon: 1h
  topology:
    regions:
      - name: europe
        zones:
          - { name: a, nodePools: &pools [{ name: apps, count: 1, allocatable: { cpu: 4, memory: 16Gi } }] }
          - { name: b, nodePools: *pools }
  controlPlane: { managed: true }
  external: # a database outside the cluster, without an automatic failover
    - { name: db, centres: [a], election: none, failover: 1m, standby: { centres: [b], lag: 2m } }
  data: [{ of: external/db, writes: 10/s }]
  workload:
    traffic: [{ service: default/db, from: { b: 100/s }, inCluster: true }]
  failures:
    - { name: a-lost, kind: power, scope: { zone: a }, at: 10m }
  actors:
    - name: runbook
      when: { unreachable: { location: a, for: 1m } }
      after: 5m # the time to decide
      do:
        - { fence: { of: external/db, in: a }, duration: 1m }
        - { promoteReplica: { of: external/db, in: b }, duration: 2m }
  objectives:
    - { metric: rto, of: external/db, atMost: 15m }
    - { metric: rpo, of: external/db, atMost: 5m }
