# A Patroni database with 3 s of lag has a pod in each of three centres, and its primary in a. The users are in c.
# The centre spare runs nothing.
apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: bank }
spec:
  replications: 1
  warmUp: 30s
  horizon: 4m
  controlPlane: { managed: true }
  topology:
    sites:
      - name: metro
        centres:
          - { name: a, nodePools: &pools [{ name: w, count: 1, allocatable: { cpu: "8", memory: 32Gi } }] }
          - { name: b, nodePools: *pools }
      - { name: away, centres: [{ name: c, nodePools: *pools }, { name: spare }] }
  applications:
    rules: [{ of: statefulset/default/db, profile: patroni, primaryIn: [a, b], replication: { mode: async, lag: 3s } }]
  data: [{ of: statefulset/default/db, writes: 20/s }]
  workload:
    traffic: [{ service: default/db, from: { c: 20/s } }]
    objects:
      - apiVersion: apps/v1
        kind: StatefulSet
        metadata: { name: db }
        spec:
          replicas: 3
          podManagementPolicy: Parallel
          serviceName: db
          selector: { matchLabels: { app: db } }
          template:
            metadata: { labels: { app: db } }
            spec: { containers: [{ name: db, image: spilo, resources: { requests: { cpu: "1" } } }] }
      - { apiVersion: v1, kind: Service, metadata: { name: db }, spec: { selector: { app: db, spilo-role: master }, ports: [{ port: 5432 }] } }
