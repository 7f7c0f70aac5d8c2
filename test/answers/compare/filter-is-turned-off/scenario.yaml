apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: shop }
spec:
  extends: ../../common/twelve-nodes.yaml
  replications: 1
  horizon: 1m
  controlPlane: { managed: null, mode: ideal }
