apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: shop }
spec:
  extends: ../../common/three-zones.yaml
  failures: [{ name: c-lost, kind: power, scope: { zone: d }, at: 2m }]
