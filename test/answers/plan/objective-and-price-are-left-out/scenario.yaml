apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: clusters }
spec:
  extends: ../../common/city-and-far-clusters.yaml
  controlPlane: { price: 1 }
  objectives: [{ metric: availability, atLeast: 0.5, under: { site: city } }]
