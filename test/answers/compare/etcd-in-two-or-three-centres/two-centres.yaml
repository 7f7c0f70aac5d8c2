apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: two-centres }
spec:
  extends: ../../common/patroni.yaml
  horizon: 19m
  failures: []
  controlPlane: { etcd: { members: { a: 2, b: 1, far: null } } }
  objectives: [{ $patch: replace }, { metric: rto, of: deployment/default/web, atMost: 3m, over: worst, under: anyCentre }]
