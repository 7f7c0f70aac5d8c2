apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: shop }
spec:
  extends: ../../common/three-zones.yaml
  replications: 6
  failures: [{ name: c-lost, kind: power, scope: { zone: c }, at: 2m }]
  objectives: [{ metric: rto, of: deployment/default/web, atMost: 3m, over: worst }]
