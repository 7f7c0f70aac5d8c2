apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: one-centre }
spec:
  extends: centre-lost.yaml
  topology: { sites: [{ name: metro, centres: [{ name: b, $patch: delete }] }] }
  failures: [{ $patch: replace }, { name: node-lost, kind: power, scope: { node: a-w-0 }, at: 2m }]
