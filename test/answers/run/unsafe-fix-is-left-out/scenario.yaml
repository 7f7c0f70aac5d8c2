apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: shop }
spec:
  extends: ../../common/one-node-in-each-centre.yaml
  controlPlane: { managed: true }
  workload:
    manifests: [app.yaml]
    placement: [{ of: deployment/default/web, nodes: [a-apps-0] }, { of: deployment/default/scheduler, nodes: [a-apps-0] }]
    traffic:
      - { service: web, from: { b: 10/s } }
      - { service: scheduler, from: { b: 10/s } }
  failures: [{ name: a-lost, kind: power, scope: { centre: a }, at: 1m }]
  objectives: [{ metric: rto, of: "*", atMost: 75s, over: worst }]
