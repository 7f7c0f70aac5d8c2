apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: shop }
spec:
  extends: ../../common/three-zones.yaml
  replications: 3
  failures: [{ name: c-lost, kind: power, scope: { zone: c }, at: 2m }]
