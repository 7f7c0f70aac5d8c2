apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: shop }
spec:
  extends: ../../common/one-node-in-each-centre.yaml
  controlPlane: { managed: true }
  workload:
    manifests: [app.yaml]
    traffic: [{ service: web, from: { b: 10/s } }]
  failures: [{ name: a-lost, kind: power, scope: { centre: a }, at: 1m }]
  objectives: [{ metric: rto, of: deployment/default/web, atMost: 10s }]
