apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: small }
spec:
  extends: ../../common/three-nodes.yaml
  requirements: { recoverFrom: [anyNode, anyCentre] }
