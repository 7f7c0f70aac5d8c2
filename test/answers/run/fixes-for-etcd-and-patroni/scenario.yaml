apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: shop }
spec:
  extends: ../../common/one-node-in-each-centre.yaml
  controlPlane: { etcd: { members: { a: 3 } } }
  workload:
    manifests: [app.yaml]
    traffic: [{ service: db, from: { b: 10/s } }]
  applications:
    rules: [{ of: statefulset/default/db, profile: patroni, primaryIn: [a], replication: { mode: async, lag: 5s } }]
  failures: [{ name: a-lost, kind: power, scope: { centre: a }, at: 1m }]
  objectives:
    - { metric: rto, of: statefulset/default/db, atMost: 100s }
    - { metric: rpo, of: statefulset/default/db, atMost: 1s }
