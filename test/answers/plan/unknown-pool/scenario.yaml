apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: shop }
spec:
  extends: ../../common/three-zones.yaml
  objectives: [{ metric: podsPendingAtEnd, atMost: 0 }]
