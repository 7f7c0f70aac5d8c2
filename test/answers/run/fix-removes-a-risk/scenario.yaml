apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: shop }
spec:
  extends: ../../common/one-node-in-each-centre.yaml
  horizon: 8m
  controlPlane: { managed: true }
  topology: { sites: [{ name: metro, centres: [{ name: a, nodePools: [{ name: apps, count: 2 }] }] }] }
  workload:
    manifests: [app.yaml]
    traffic: [{ service: web, from: { b: 10/s }, inCluster: true }]
  failures: [{ name: a-lost, kind: power, scope: { centre: a }, at: 1m }]
  objectives: [{ metric: rto, of: deployment/default/web, atMost: 3m }]
