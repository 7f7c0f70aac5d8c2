apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: shop }
spec:
  warmUp: 2m
  horizon: 14m
  replications: 1
  kubelet: {boot: 1s}
  topology:
    sites:
    - name: city
      centres:
      - name: a
        nodePools:
        - name: app
          count: 1
          allocatable: {cpu: '8', memory: 32Gi}
      - name: b
        nodePools:
        - name: app
          count: 1
          allocatable: {cpu: '8', memory: 32Gi}
    - name: remote
      centres:
      - name: far
        nodePools:
        - name: app
          count: 1
          allocatable: {cpu: '8', memory: 32Gi}
    links:
    - between: [a, b]
      oneWay: 500us
      bandwidth: 1Gbit/s
    - between: [a, far]
      oneWay: 7ms
      bandwidth: 1Gbit/s
    - between: [b, far]
      oneWay: 7ms
      bandwidth: 1Gbit/s
  controlPlane:
    etcd:
      members: {a: 1, b: 1, far: 1}
  applications:
    rules:
    - of: statefulset/default/db
      profile: patroni
      primaryIn: [a]
      replication: {mode: sync, lag: 1s}
  data:
  - {of: statefulset/default/db, writes: 100/s, size: 1GB}
  failures:
  - kind: power
    scope: {site: city}
    at: 3m
    for: 3m
  - kind: isolate
    scope: {centre: far}
    at: 5m30s
    for: 6m
  actors:
  - name: disaster
    when:
      unreachable: {location: city, for: 30s}
    after: 30s
    do:
    - {forceNewCluster: etcd-far-0}
    - promoteReplica: {of: statefulset/default/db, in: far}
    - relaxReplication: {of: statefulset/default/db}
  workload:
    traffic:
    - service: default/db
      from: {far: 100/s}
    objects:
    - apiVersion: apps/v1
      kind: StatefulSet
      metadata: {name: db}
      spec:
        replicas: 3
        serviceName: db
        selector:
          matchLabels: {app: db}
        template:
          metadata:
            labels: {app: db}
          spec:
            topologySpreadConstraints:
            - maxSkew: 1
              topologyKey: topology.kubernetes.io/zone
              whenUnsatisfiable: DoNotSchedule
              labelSelector:
                matchLabels: {app: db}
            containers:
            - name: db
              image: registry.example/db:1
              resources:
                requests: {cpu: '1', memory: 1Gi}
    - apiVersion: v1
      kind: Service
      metadata: {name: db}
      spec:
        selector: {app: db, spilo-role: master}
        ports:
        - {port: 5432}
  objectives:
  - {metric: rpo, of: statefulset/default/db, atMost: 10s, over: worst}
  - {metric: rto, of: statefulset/default/db, atMost: 10m, over: worst}
