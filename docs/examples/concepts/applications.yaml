apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: applications }
spec:
  replications: 2
  warmUp: 2m
  horizon: 25m
  topology:
    regions:
      - name: europe
        zones:
          - { name: a, nodePools: [{ name: apps, count: 2, allocatable: &size { cpu: 4, memory: 16Gi } }] }
          - { name: b, nodePools: [{ name: apps, count: 1, allocatable: *size }] }
  controlPlane: { managed: true }
  workload:
    manifests: [zookeeper.yaml] # a StatefulSet with one pod on each node, and its Service
    traffic: [{ service: shop/zookeeper, from: { europe: 100/s }, inCluster: true }]
  failures:
    - { name: outage, kind: power, scope: { eachZone: true }, at: 5m, separateRuns: true }
