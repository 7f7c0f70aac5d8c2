apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: shop }
spec:
  extends: ../../common/one-node-in-each-centre.yaml
  network: { entryFailover: 80s }
  controlPlane: { controllerManager: { nodeMonitorGracePeriod: 80s } }
  workload:
    manifests: [app.yaml]
    traffic: [{ service: web, from: { metro: 10/s } }]
  failures: [{ name: c-lost, kind: power, scope: { centre: c }, at: 1m }]
  objectives: [{ metric: rto, of: deployment/default/web, atMost: 65s }]
