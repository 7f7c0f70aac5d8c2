apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: shop }
spec:
  replications: 1
  warmUp: 1m
  horizon: 30m
  controlPlane: { managed: true }
  topology:
    regions:
      - name: region
        zones: [{ name: a, nodePools: [{ name: apps, count: 2, allocatable: { cpu: "4", memory: 8Gi } }] }]
  workload:
    traffic: [{ service: db, from: { region: 1/s }, inCluster: true }]
    objects:
      - apiVersion: apps/v1
        kind: StatefulSet
        metadata: { name: db }
        spec:
          replicas: 2
          serviceName: db
          selector: { matchLabels: { app: db } }
          template:
            metadata: { labels: { app: db } }
            spec: { containers: [{ name: main, image: "db:1" }] }
      - apiVersion: v1
        kind: Service
        metadata: { name: db }
        spec: { selector: { app: db, spilo-role: master }, ports: [{ port: 5432 }] }
  applications:
    rules: [{ of: statefulset/default/db, profile: patroni, replication: { mode: sync } }]
  data:
    - { of: statefulset/default/db, writes: 10/s, backup: { every: 1h, in: a, restore: 5m, retention: 7d } }
  failures:
    - { name: wrong-delete, kind: dataDamage, scope: { data: statefulset/default/db }, at: 2m }
  actors:
    - name: restore
      when: { dataDamaged: { of: statefulset/default/db } }
      after: 2m
      do: [{ restoreData: { of: statefulset/default/db, in: a } }]
  objectives:
    - { metric: rto, of: statefulset/default/db, atMost: 15m, over: worst }
    - { metric: rpo, of: statefulset/default/db, atMost: 1h, over: worst }
