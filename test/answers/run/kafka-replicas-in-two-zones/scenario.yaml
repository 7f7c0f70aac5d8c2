apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: shop }
spec:
  horizon: 15m
  warmUp: 2m
  replications: 1
  topology:
    regions:
    - name: home
      zones:
      - { name: a, nodePools: [{ name: w, count: 2, allocatable: { cpu: "4", memory: 16Gi } }] }
      - { name: b, nodePools: [{ name: w, count: 2, allocatable: { cpu: "4", memory: 16Gi } }] }
      - { name: c, nodePools: [{ name: w, count: 1, allocatable: { cpu: "4", memory: 16Gi } }] }
  workload:
    manifests: [app.yaml]
    placement:
    - { of: statefulset/default/bus-kafka, nodes: [a-w-0, a-w-1, b-w-0, b-w-1] }
    - { of: statefulset/default/bus-zookeeper, nodes: [a-w-0, b-w-0, c-w-0] }
    traffic: [{ service: default/bus-kafka-bootstrap, from: { b: 100/s }, inCluster: true }]
  failures: [{ kind: power, scope: { zone: a }, at: 3m }]
  objectives: [{ metric: availability, atLeast: 95% }]
