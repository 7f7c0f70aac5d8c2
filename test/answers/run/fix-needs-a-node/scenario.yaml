apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: shop }
spec:
  warmUp: 40s
  horizon: 18m
  controlPlane: { managed: true }
  topology:
    regions:
      - name: region
        zones: [{ name: a, nodePools: [{ name: apps, count: 1, price: 1, allocatable: { cpu: "2", memory: 8Gi } }] }]
  workload:
    manifests: [app.yaml]
    traffic: [{ service: web, from: { a: 10/s }, inCluster: true }]
  objectives: [{ metric: rto, of: deployment/default/web, atMost: 70s, over: worst, under: [anyNode] }]
