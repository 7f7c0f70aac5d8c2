# Benchmark: ten thousand pods start on 1,002 nodes in three centres, as fast as the control plane allows.
apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: thousand-nodes }
spec:
  seed: bench
  replications: 1
  horizon: 5m
  topology:
    sites:
      - name: metro
        centres:
          - { name: a, racks: 4, nodePools: [{ name: web, count: 334, allocatable: { cpu: "16", memory: 64Gi } }] }
          - { name: b, racks: 4, nodePools: [{ name: web, count: 334, allocatable: { cpu: "16", memory: 64Gi } }] }
          - { name: c, racks: 4, nodePools: [{ name: web, count: 334, allocatable: { cpu: "16", memory: 64Gi } }] }
    links:
      - { between: [a, b], oneWay: 1ms }
      - { between: [a, c], oneWay: 1ms }
      - { between: [b, c], oneWay: 1ms }
  controlPlane:
    etcd: { members: { a: 2, b: 2, c: 1 } }
    scheduler: { instances: [a, b] }
  workload: { manifests: [apps.yaml] }
