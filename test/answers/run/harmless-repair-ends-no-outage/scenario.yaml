apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: bank }
spec:
  extends: ../../common/bank.yaml
  controlPlane: { managed: false, etcd: { members: { a: 1, b: 1, c: 1 } } }
  failures:
    - { name: a-lost, kind: power, scope: { centre: a }, at: 1m, separateRuns: true }
    - { name: blip, kind: crash, scope: { scheduler: c }, at: 65s, for: 10s }
  actors: [{ name: admin, at: 70s, do: [{ uncordon: { node: c-w-0 } }] }]
