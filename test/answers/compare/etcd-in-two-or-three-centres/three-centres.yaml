apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: three-centres }
spec:
  extends: ../../common/patroni.yaml
  horizon: 19m
  failures: []
  objectives: [{ $patch: replace }, { metric: rto, of: deployment/default/web, atMost: 3m, over: worst, under: anyCentre }]
